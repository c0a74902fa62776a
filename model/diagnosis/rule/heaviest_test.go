package rule

import (
	"math"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

type crowd struct {
	count        int
	state, query string
}

// watch shows a node for some seconds, and returns the last answer of Heaviest.
func watch(seconds int, edit func(second int, s *model.Sample), crowds ...crowd) (top StatementLoad, ok bool, v *View) {
	past := NewPast()
	for second := range seconds {
		s := &model.Sample{At: time.Unix(int64(1e9+second), 0)}
		for _, c := range crowds {
			for range c.count {
				id := uint64(len(s.Processes.Rows) + 1)
				query := strings.ReplaceAll(c.query, "?", strconv.Itoa(int(id)*(second+1)))
				s.Processes.Rows = append(s.Processes.Rows, model.Process{ID: id, User: "app", Command: "Query", State: c.state, Query: query})
			}
		}
		if edit != nil {
			edit(second, s)
		}
		n := &model.Node{ID: "db1", Link: model.LinkUp, Sample: s}
		v = &View{Snapshot: &model.Snapshot{At: s.At, Nodes: []*model.Node{n}}, Past: past}
		past.Add(v.Snapshot)
		top, ok = Heaviest(v, n)
	}
	return top, ok, v
}

const (
	scan  = "SELECT COUNT(*) FROM orders WHERE note = ?"
	write = "UPDATE stock SET n = n - 1 WHERE id = ?"
)

func TestHeaviestCountsWorkAndNotWaits(t *testing.T) {
	t.Parallel()
	scans := crowd{3, "Sending data", scan}
	for name, c := range map[string]struct {
		crowds []crowd
		edit   func(int, *model.Sample)
		share  float64
	}{
		"among others":  {[]crowd{scans, {1, "Updating", write}}, nil, 0.75},
		"of many":       {[]crowd{{20, "Updating", write}, {60, "executing", scan}}, nil, 0.75},
		"flow control":  {[]crowd{{9, "Waiting for certification", write}, scans}, nil, 1},
		"sleepers":      {[]crowd{{9, "User sleep", "SELECT SLEEP(?)"}, scans}, nil, 1},
		"a slow client": {[]crowd{{9, "Sending to client", "SELECT * FROM t"}, scans}, nil, 1},
		"row locks":     {[]crowd{scans, {9, "Updating", write}}, func(_ int, s *model.Sample) { s.Status.RowLockWaits = model.N(9) }, 1},
		"our own":       {[]crowd{{1, "executing", "SELECT 1"}, scans}, func(_ int, s *model.Sample) { s.Processes.Own = []uint64{1} }, 1},
	} {
		top, ok, _ := watch(20, c.edit, c.crowds...)
		if !ok || top.Form != sqltext.Normalise(scan) || math.Abs(top.Share-c.share) > 0.01 {
			t.Errorf("%s: %+v, %v", name, top, ok)
		}
	}
}

func TestHeaviestNeedsMoreThanOneLook(t *testing.T) {
	t.Parallel()
	if top, ok, _ := watch(1, nil, crowd{12, "Sending data", scan}); ok {
		t.Errorf("after one list: %+v", top)
	}
	if top, ok, _ := watch(9, nil); ok {
		t.Errorf("on an idle node: %+v", top)
	}
}

// digestsOf gives a node digests, read every five seconds, in which the statement takes 0.3 s a second.
func digestsOf(text string) func(int, *model.Sample) {
	return func(second int, s *model.Sample) {
		read := int64(second - second%5)
		grown := func(id, text string, cost time.Duration) model.Digest {
			calls := 1000 + 100*read
			return model.Digest{ID: id, Text: text, Calls: calls, Total: time.Duration(calls) * cost, Examined: 7 * calls, Age: time.Hour}
		}
		s.Server.PerfSchema = model.On
		s.Slow.Digests = &model.Digests{Reading: model.Reading{At: time.Unix(1e9+read, 0)}, Rows: []model.Digest{
			grown("a", "SHOW GLOBAL STATUS", time.Second), grown("b", write, time.Millisecond), grown("c", text, 3*time.Millisecond),
		}}
	}
}

func TestDigestsFindStatementsTooShortToSee(t *testing.T) {
	t.Parallel()
	top, ok, v := watch(7, digestsOf(scan))
	if !ok || top.Form != sqltext.Normalise(scan) || math.Abs(top.Share-0.75) > 0.01 || top.Digested.Recent.Rows() != 7 {
		t.Errorf("%+v, %v", top, ok)
	}
	if v.Wanted["db1"] != model.SubjectDigests {
		t.Errorf("wanted %v", v.Wanted)
	}
}

func TestACutStatementIsCompleted(t *testing.T) {
	t.Parallel()
	const long = "SELECT id, total FROM orders WHERE customer = 5 AND state = 'open' AND created > NOW() - INTERVAL 3 DAY ORDER BY id"
	top, ok, v := watch(7, digestsOf(long), crowd{4, "Sending data", long[:cutAt] + "…"})
	if !ok || top.Form != sqltext.Normalise(long) || v.Wanted["db1"]&model.SubjectProcesses == 0 {
		t.Errorf("%+v, %v, wanted %v", top, ok, v.Wanted)
	}
	if top, ok, _ := watch(7, nil, crowd{4, "Sending data", "/* " + strings.Repeat("trace ", 17) + "…"}); ok {
		t.Errorf("only a comment is left: %+v", top)
	}
}
