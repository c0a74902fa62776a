package recovery

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/model"
)

func (t fixture) with(name, value string, nodes ...int) fixture {
	for _, i := range nodes {
		t.node(i).Sample.Slow.Variables.Values[name] = value
	}
	return t
}

func (t fixture) rejecting(nodes ...int) fixture {
	return t.with("wsrep_reject_queries", "ALL_KILL", nodes...)
}

// keepingDB3 returns a split brain in which db3 has just been chosen, on a machine without a journal.
func keepingDB3() fixture {
	w, losers := split(), []string{"db1:3306", "db2:3306"}
	w.Choices = choicesOf([]entry{{noon, choseSide{named: "db3:3306", losers: losers}}})
	w.Choices.Losers = losers
	w.Snapshot.Partings = []model.Parting{{Known: model.PartingSeen, Ongoing: true, Sides: []model.PartedSide{
		{Nodes: losers, GivenUp: true}, {Nodes: []string{"db3:3306"}},
	}}}
	return w
}

func TestAKeptNodeIsOpenedWhoeverHasClosedIt(t *testing.T) {
	for name, w := range map[string]fixture{
		"it rejects queries":      keepingDB3().rejecting(3),
		"it is only desynced":     keepingDB3().with("wsrep_desync", "ON", 3),
		"it is out at a balancer": keepingDB3().balanced(model.BackendMaintenance),
	} {
		m := w.next()
		expect(t, name, m, "split-brain act undrain db3")
		if m.Agreed || m.Instead == nil {
			t.Errorf("%s: want a step that is confirmed, and can be declined", name)
		}
	}
}

func TestTheLastWriterIsNotStoppedUnaskedWhileTheKeptSideIsClosed(t *testing.T) {
	declined, failed := keepingDB3().rejecting(3), keepingDB3().rejecting(3)
	declined.declare("leave db3 closed")
	failed.failedAt(traffic.Undrain)
	for name, w := range map[string]fixture{"declined": declined, "failed": failed} {
		if m := w.next(); m.Order == nil || m.Order.Action != service.Stop || m.Agreed {
			t.Errorf("%s: got %s, agreed %v; want a stop that is confirmed", name, signature(m), m.Agreed)
		}
	}
}

func TestALoserThatOnlyRejectsQueriesIsDisconnectedToo(t *testing.T) {
	w := keepingDB3().with("wsrep_reject_queries", "ALL", 1, 2)
	expect(t, "open transactions could commit", w.next(), "split-brain act drain-kill db1")
}

func TestARecoveryIsNotDoneWithoutAWriter(t *testing.T) {
	expect(t, "all reject", newFixture(3).rejecting(1, 2, 3).next(), "well act undrain db1")
	expect(t, "all are read-only", newFixture(3).with("read_only", "ON", 1, 2, 3).next(), "well watch: no-writer")

	w := newFixture(3).rejecting(1, 2).balanced(model.BackendMaintenance)
	w.declare("leave db1 closed", "leave db2 closed", "leave db3 closed")
	expect(t, "all are left closed", w.next(), "well watch: no-writer")
}

func TestADrainIsOnlyNamedWhileOthersServe(t *testing.T) {
	for _, w := range []fixture{newFixture(3).rejecting(3), newFixture(3).balanced(model.BackendMaintenance)} {
		m, notes := w.next(), newWorld(w.Evidence).stillClosed()
		if m.Kind != steps.Done || len(notes) != 1 || !slices.Contains(m.Will, notes[0]) {
			t.Errorf("want the end, with a note on db3:\n%s", moveText(m))
		}
	}
}
