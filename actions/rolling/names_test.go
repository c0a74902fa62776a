package rolling

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
)

// A rolling restart is how nodes with one name get their own, so their names change while it runs.
func TestARestartedNodeIsKnownWhateverItIsCalled(t *testing.T) {
	for name, ordered := range map[string][]string{
		"by address":        {"db3", "db2", "db1"},
		"in an old journal": {"galera", "galera", "galera"},
	} {
		s := newFixture()
		for i := range s.order.Nodes {
			s.order.Nodes[i].Name, s.Snapshot.Nodes[i].Name = ordered[i], "galera"
		}
		s.Snapshot.Nodes[2].Name = "third"
		s.addRun(service.Stop, "galera", actions.Done.String(), 20*time.Minute)
		s.addRun(service.Start, "galera", actions.Done.String(), 19*time.Minute)
		for i := range s.History.Runs {
			s.History.Runs[i].Steps[0].Address = "db3:3306"
		}
		m := s.next(t)
		elsewhere := func(s actions.Step) bool { return s.Node != "db2" }
		if m.Kind != Act || len(m.Done) != 1 || len(m.Left) != 2 || slices.ContainsFunc(m.Plan.Steps, elsewhere) {
			t.Errorf("%s: %+v", name, m)
		}
	}
}
