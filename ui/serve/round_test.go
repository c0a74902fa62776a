package serve

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

const everyNode = "db1 db2 db3"

func TestAnUnfitNodeFailsAndSomeStillPassAsTheLastOne(t *testing.T) {
	set := func(name, value string) func(*server) { return func(s *server) { s.variables[name] = value } }
	for _, c := range []struct {
		change func(*server)
		want   judge.Reason
		asLast string
	}{
		{func(s *server) { s.state = model.StateDonor }, judge.Donor, "db3"},
		{func(s *server) { s.state = model.StateJoined }, judge.CatchingUp, "db3"},
		{func(s *server) { s.state = model.StateJoining }, judge.NotReady, ""},
		{func(s *server) { s.primary = false }, judge.NonPrimary, ""},
		{set("wsrep_reject_queries", "ALL_KILL"), judge.Rejecting, ""},
		{set("pxc_maint_mode", "SHUTDOWN"), judge.Maintenance, ""},
		{set("read_only", "ON"), judge.ReadsOnly, ""},
	} {
		t.Run(c.want.String(), func(t *testing.T) {
			w := newWorld(3)
			c.change(w.db("db3"))
			v := w.watch()
			v.ReadOnly = false
			v.look().expect(t, "db1 db2")
			v.expectState(t, "db3", c.want)
			v.disabled = []string{"db1", "db2"}
			v.look().expect(t, c.asLast)
		})
	}
}

func TestDonorsAndReadOnlyNodesPassWhereAllowedButTheWriterCanWrite(t *testing.T) {
	w := newWorld(3)
	w.db("db1").variables["read_only"], w.db("db2").state = "ON", model.StateDonor
	v := w.watch()
	v.Donors = true
	v.look().expect(t, everyNode)
	expectWriter(t, "db2", v)
}

func TestANodeFarBehindReturnsOnlyOnceItKeepsUp(t *testing.T) {
	w := newWorld(3)
	v, slowOne := w.watch(), w.db("db3")
	w.db("db1").writes, slowOne.frozen = 100, true
	w.pass(9, v)
	v.expect(t, everyNode)
	w.pass(4, v)
	v.expectState(t, "db3", judge.Stale)
	slowOne.frozen, slowOne.seqno = false, w.db("db1").seqno-800
	for range 40 {
		w.pass(1, v)
		v.expect(t, "db1 db2")
	}
	slowOne.seqno = w.db("db1").seqno
	w.pass(6, v)
	v.expect(t, everyNode)
}

func TestNodesThatAreAllBehindADrainedOnePass(t *testing.T) {
	w := newWorld(3)
	v := w.watch()
	w.db("db1").writes, w.db("db2").frozen, w.db("db3").frozen = 100, true, true
	w.pass(15, v)
	v.expect(t, "db1")
	v.disabled = []string{"db1"}
	v.look().expect(t, "db2 db3")
}

func TestAMemberThatDoesNotAnswerKeepsItsAnswerForAMoment(t *testing.T) {
	w := newWorld(3)
	v := w.watch().look()
	v.broken["db2"] = model.FailTimeout
	w.pass(5, v)
	v.expect(t, everyNode)
	w.pass(2, v)
	v.expect(t, "db1 db3")
	w.db("db3").running = false
	w.pass(1, v)
	v.expect(t, "db1")
}

func TestWithoutSamplesTheNodesThatWereFitPass(t *testing.T) {
	for _, kind := range []model.FailureKind{model.FailTimeout, model.FailRefused, model.FailAccess, model.FailFull, "stalled"} {
		t.Run(string(kind), func(t *testing.T) {
			w := newWorld(3)
			w.db("db1").variables["wsrep_reject_queries"] = "ALL"
			v, cold := w.watch().look(), w.watch()
			for _, name := range w.names() {
				v.broken[name], cold.broken[name] = kind, kind
			}
			if w.now = w.now.Add(time.Hour); kind != "stalled" {
				v.look()
			}
			v.rejudge().expect(t, "db2 db3")
			expectWriter(t, "db2", v)
			if tableOf(v.snapshot, nil, v.last).sighted {
				t.Error("/health passes")
			}
			cold.look().expect(t, everyNode)
		})
	}
}

func TestNothingPassesWhereTheQuorumIsKnownToBeLost(t *testing.T) {
	w := newWorld(3)
	w.db("db1").running, w.db("db2").running = false, false
	w.form(false, "db3")
	w.watch().look().expect(t, "")
}

func TestBesideItsNodeAClosedPortIsEnough(t *testing.T) {
	w := newWorld(3)
	v := w.watch()
	v.own, v.broken["db2"], v.broken["db3"], w.db("db1").running = "db1:3306", model.FailAccess, model.FailAccess, false
	v.look().expectState(t, "db1", judge.Down)
}

func TestALargerClusterOfTheSameNameThatFeedsThisOneIsNoMajority(t *testing.T) {
	w := newWorld(3)
	w.form(true, "db1")
	w.form(true, "db2", "db3")
	w.db("db1").history = "own"
	v := w.watch()
	v.edit = func(s *model.Snapshot) { s.Nodes[0].Seed, s.Nodes[1].Origin = true, true }
	v.look().expect(t, "db1")
	v.expectState(t, "db3", judge.Foreign)
}

func TestANodeThatRejoinedWithOtherRowsStaysOut(t *testing.T) {
	v := newWorld(3).watch()
	sides := []model.PartedSide{{Nodes: []string{"db1:3306"}}, {Nodes: []string{"db2:3306", "db3:3306"}}}
	v.edit = func(s *model.Snapshot) { s.Partings = []model.Parting{{Sides: sides}} }
	v.look().expect(t, "db2 db3")
	sides[1].GivenUp = true
	v.look().expect(t, "db1")
}
