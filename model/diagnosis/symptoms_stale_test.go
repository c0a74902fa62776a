package diagnosis

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestStaleReadsAreANoticeWhereOneNodeWritesAndAnotherReads(t *testing.T) {
	for name, c := range map[string]struct {
		syncWait, schema string
		idle             time.Duration
		writer           int
		found            bool
	}{
		"an application":        {"0", "shop", time.Second, 0, true},
		"only updates wait":     {"2", "shop", time.Second, 0, true},
		"reads wait":            {"1", "shop", time.Second, 0, false},
		"a monitor":             {"0", "", time.Second, 0, false},
		"a forgotten session":   {"0", "shop", time.Hour, 0, false},
		"it is the only writer": {"0", "shop", time.Second, 1, false},
	} {
		s := diagnosed(Rules(), 4, func(_ int, a, b, third *model.Node) {
			for i, n := range []*model.Node{a, b, third} {
				modeltest.Set(n, "wsrep_sync_wait", c.syncWait)
				if i != c.writer {
					n.Rates.LocalCommits = model.R(0)
				}
			}
			modeltest.AddThreads(b, model.Process{ID: 42, User: "app", Host: "web1", DB: c.schema, Command: "Sleep", Time: c.idle})
		})
		f := findingOf(s, "stale-reads")
		if (f != nil) != c.found || s.Headline.Level != model.LevelOK || (c.found && !slices.Equal(f.Nodes, []string{s.Nodes[1].ID})) {
			t.Errorf("%s: %+v, %+v", name, f, s.Headline)
		}
	}
}
