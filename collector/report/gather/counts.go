package gather

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/report/schema"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// Counts that differ are read this often more, so that a table that grows and shrinks is not taken for a different one.
const (
	recounts     = 5
	recountPause = 200 * time.Millisecond
)

// countRows sets the rows per server of the tables whose engine keeps an exact count.
func (v *Survey) countRows(ctx context.Context, scope *schema.Scope, out *report.Checked) {
	tables := slices.DeleteFunc(slices.Clone(scope.Tables), func(t *schema.Table) bool { return !catalog.CountsExactly(t.Engine) })
	if !v.Cluster || len(v.Servers) < 2 || len(tables) == 0 {
		return
	}
	seen := make(map[string][]catalog.RowCounts, len(tables))
	for _, t := range tables {
		seen[t.Name] = make([]catalog.RowCounts, len(v.Servers))
	}
	what := "the row counts of schema " + model.Printable(scope.Name, 64)
	agreed := func(t *schema.Table) bool { return !catalog.RowCountsApart(seen[t.Name]) }
	err := v.readCounts(ctx, scope.Name, tables, seen)
	doubtful := slices.DeleteFunc(slices.Clone(tables), agreed)
	caught := len(doubtful) == 0 || v.caughtUp(ctx)
	for i := 0; i < recounts && caught && err == nil && len(doubtful) > 0; i++ {
		time.Sleep(recountPause)
		err = v.readCounts(ctx, scope.Name, doubtful, seen)
		doubtful = slices.DeleteFunc(doubtful, agreed)
	}
	switch {
	case err != nil:
		out.Gaps = append(out.Gaps, gap(what, err, "GRANT SELECT ON *.*"))
	case !caught:
		out.Gaps = append(out.Gaps, report.Gap{What: "whether " + what + " really differ", Why: "a node is behind"})
	}
	for _, t := range tables {
		t.Counts, t.CountsDiffer = v.lastCounts(seen[t.Name]), caught && err == nil && !agreed(t)
	}
}

// lastCounts returns the newest count of each server, by name.
func (v *Survey) lastCounts(seen []catalog.RowCounts) (out []schema.Count) {
	for i, counts := range seen {
		if len(counts) > 0 {
			out = append(out, schema.Count{Node: v.Servers[i].Name, Rows: counts.Last()})
		}
	}
	slices.SortFunc(out, func(a, b schema.Count) int { return humanize.CompareNatural(a.Node, b.Node) })
	return out
}

// readCounts adds a reading from each server to seen. It names the tables, so that no others are opened.
func (v *Survey) readCounts(ctx context.Context, name string, tables []*schema.Table, seen map[string][]catalog.RowCounts) error {
	const batch = 500
	for some := range slices.Chunk(tables, batch) {
		names := make([]string, len(some))
		for i, t := range some {
			names[i] = quote.Literal(t.Name)
		}
		sql := "SELECT TABLE_NAME, ENGINE, TABLE_ROWS FROM information_schema.TABLES WHERE TABLE_SCHEMA = " + quote.Literal(name) +
			" AND TABLE_NAME IN (" + strings.Join(names, ", ") + ")"
		for i, s := range v.Servers {
			err := s.rows(ctx, sql, func(r db.Row) {
				if counts := seen[r.Raw(0)]; counts != nil && catalog.CountsExactly(r.Raw(1)) && r.Num(2).Known {
					counts[i] = append(counts[i], r.Num(2).V)
				}
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// replayedEngines returns the engines besides InnoDB whose writes all servers are set to replicate, in lower case.
func (v *Survey) replayedEngines(ctx context.Context) []string {
	engines := []string{"myisam", "aria"}
	for _, s := range v.Servers {
		var mode string
		// After an error the mode stays empty, and the tables are reported as not replicated.
		_ = s.rows(ctx, "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('wsrep_mode', 'wsrep_replicate_myisam')", func(r db.Row) {
			mode += strings.ToLower(r.Raw(1)) + ","
			if model.ParseFlag(r.Raw(1)) == model.On {
				mode += "replicate_myisam,"
			}
		})
		engines = slices.DeleteFunc(engines, func(e string) bool { return !strings.Contains(mode, "replicate_"+e) })
	}
	return engines
}
