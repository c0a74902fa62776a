package servers

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Query holds the totals of one normalised statement across all servers.
type Query struct {
	Schema   string        `json:"schema,omitempty"`
	Text     string        `json:"text"`
	Calls    int64         `json:"calls"`
	Total    time.Duration `json:"total_ns"`
	Examined int64         `json:"rows_examined"`
	Sent     int64         `json:"rows_sent"`
	Scans    int64         `json:"without_index"` // calls that used no index
	OnDisk   int64         `json:"disk_tables"`
	Errors   int64         `json:"errors"`
	Changed  int64         `json:"rows_changed"`
	Plan     []string      `json:"plan,omitempty"`   // from a running instance, one line per table
	Advice   []string      `json:"advice,omitempty"` // that plan in words, and the index that would cure it or why none can
	Share    float64       `json:"share"`            // fraction of total statement time
}

// Average returns the mean time per call.
func (q *Query) Average() time.Duration { return q.Total / time.Duration(max(q.Calls, 1)) }

// Costliest returns up to most statements by descending total time, with Share set.
func Costliest(all []Query, most int) []Query {
	total := time.Duration(0)
	for i := range all {
		total += all[i].Total
	}
	out := slices.Clone(all)
	slices.SortStableFunc(out, func(a, b Query) int { return cmp.Compare(b.Total, a.Total) })
	out = out[:min(len(out), most)]
	for i := range out {
		out[i].Share = out[i].Total.Seconds() / max(total.Seconds(), 1e-9)
	}
	return out
}

// QueryChecks lists the checks on statement digests.
var QueryChecks = []check.Check[[]Query]{
	{
		Kind: check.Kind{
			ID: "full-scans", Name: "Costly statements that scan whole tables", Level: model.LevelNotice,
			Why: "They get slower as the table grows, push other data out of the buffer pool, and if they write, hold locks for a long time.",
		},
		Find: perQuery(func(q *Query) *fault {
			const many, share = 10_000, 0.05 // rows per call; fraction of total time
			if q.Scans*2 < q.Calls || q.Examined/max(q.Calls, 1) < many || q.Share < share {
				return nil
			}
			return &fault{
				Title: fmt.Sprintf("A statement takes %s of all statement time and reads %d rows per call without an index", humanize.Percent(q.Share), q.Examined/max(q.Calls, 1)),
				Do:    []string{"Check its plan in Top queries, and add an index for its WHERE clause."},
			}
		}),
	},
	{
		Kind: check.Kind{
			ID: "spills", Name: "Costly statements that write temporary tables to disk", Level: model.LevelNotice,
			Why: "They compete with the appliers for the disk, and a slow node slows the whole cluster.",
		},
		Find: perQuery(func(q *Query) *fault {
			const some, share = 100, 0.05
			if q.OnDisk < some || q.OnDisk*2 < q.Calls || q.Share < share || strings.Contains(q.Text, "information_schema") {
				return nil
			}
			return &fault{
				Title: fmt.Sprintf("%d calls of a statement wrote %d temporary tables to disk", q.Calls, q.OnDisk),
				Do:    []string{"Add an index for its GROUP BY or ORDER BY, or leave TEXT and BLOB columns out of it."},
			}
		}),
	},
	{
		Kind: check.Kind{
			ID: "large-writes", Name: "Statements that change very many rows at once", Level: model.LevelNotice, ClusterOnly: true,
			Why: "A transaction is one write-set. While the others apply it, later commits wait; above wsrep_max_ws_size it is rolled back.",
		},
		Find: perQuery(func(q *Query) *fault {
			const many = 100_000
			verb, _, _ := strings.Cut(q.Text, " ")
			if q.Changed/max(q.Calls, 1) < many || !slices.Contains([]string{"insert", "update", "delete", "replace", "load"}, verb) {
				return nil
			}
			return &fault{
				Title: fmt.Sprintf("A statement changes %d rows per call", q.Changed/max(q.Calls, 1)),
				Do:    []string{"Split it into transactions of some thousand rows, by ranges of the primary key."},
			}
		}),
	},
	{
		Kind: check.Kind{
			ID: "failing", Name: "Statements that often fail", Level: model.LevelNotice,
			Why: "The application has to retry after deadlocks and other errors. In a cluster, these are mostly conflicts with writes on other nodes.",
		},
		Find: perQuery(func(q *Query) *fault {
			const some, share = 100, 0.01
			if q.Errors < some || float64(q.Errors) < share*float64(q.Calls) {
				return nil
			}
			return &fault{
				Title: fmt.Sprintf("%d of %d calls of a statement failed", q.Errors, q.Calls),
				Do:    []string{"Check the application's log. If it shows conflicts, send writes to one node only, and keep transactions short."},
			}
		}),
	},
}

// perQuery applies a check to each statement.
func perQuery(look func(*Query) *fault) func([]Query) []fault {
	return func(all []Query) []fault {
		var out []fault
		for i := range all {
			q := &all[i]
			if f := look(q); f != nil {
				f.Object = q.Schema + ": " + q.Text
				f.Evidence = []model.Evidence{
					check.Fact("", "statement", q.Text), check.Fact("", "calls", humanize.Int(q.Calls)), check.Fact("", "average", q.Average().Round(time.Millisecond/10).String()),
				}
				out = append(out, *f)
			}
		}
		return out
	}
}
