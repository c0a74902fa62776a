package recovery

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
)

// survivor returns three nodes of which two crashed at once: db1 answers and is non-Primary.
func survivor() fixture {
	t := newFixture(3)
	t.alone(1)
	t.gone(2, 3)
	t.crashed(2, 998)
	t.crashed(3, 1000)
	return t
}

// allIsolated returns three reachable nodes that each see no other.
func allIsolated() fixture {
	t := newFixture(3)
	t.alone(1, 2, 3)
	t.status(2, "wsrep_last_committed", "1004")
	return t
}

func TestARecoveryWithoutTheMajorityEndsWithTheStepForServe(t *testing.T) {
	const touch = "touch /var/tmp/clustercheck.disabled.db2 /var/tmp/clustercheck.disabled.db3"
	for _, c := range []struct {
		left, lost []int
		want       []string
	}{{[]int{1}, []int{2, 3}, []string{touch}}, {[]int{1, 2}, []int{3}, nil}} {
		w := newFixture(3)
		w.gone(c.lost...)
		w.view(c.left...)
		w.running(1)
		for _, i := range c.lost {
			w.unreadable(i)
			w.declare(w.node(i).Name + " is dead")
		}
		m := w.next()
		var lines []string
		for _, command := range m.ByHand {
			lines = append(lines, command.Line)
		}
		if m.Code != "incomplete" || !slices.Equal(lines, c.want) {
			t.Errorf("without %v: %s with %q, want incomplete with %q", c.lost, m.Code, lines, c.want)
		}
	}
}

func TestALostQuorum(t *testing.T) {
	both := []string{"db2 is dead", "db3 is dead"}
	for _, c := range []struct {
		name   string
		world  fixture
		change func(t fixture)
		begins string
		words  []string
	}{
		{"all answer", allIsolated(), func(fixture) {}, "no-primary act make-primary db2", []string{"two would be a split brain", "db1 says non-Primary, Initialized, seqno 1000"}},
		{"equal ones: the one that sees most", allIsolated(), func(t fixture) {
			t.status(2, "wsrep_last_committed", "1000")
			t.status(3, "wsrep_cluster_size", "2")
		}, "no-primary act make-primary db3", nil},
		{"one still applies", allIsolated(), func(t fixture) { t.status(3, "wsrep_local_recv_queue", "12"); t.running(3) }, "no-primary watch: applying (db3); 12 write-sets", []string{"instead no-primary act service-stop db3"}},
		{"the membership moves", allIsolated(), func(t fixture) { t.status(3, "wsrep_evs_state", "GATHER"); t.running(3) }, "no-primary watch: unstable (db3)", []string{"GATHER", "instead no-primary act service-stop db3"}},
		{"the table of members is awaited", allIsolated(), func(t fixture) { t.node(2).Sample.Slow.Members = nil }, "no-primary watch: members-unread (db2)", nil},
		{"an arbitrator was a member", allIsolated(), func(t fixture) {
			t.node(2).Sample.Slow.Members = &model.Members{Rows: []model.Member{{Name: "garb"}}}
		}, "no-primary ask words the arbitrator is dead", nil},
		{"histories differ", allIsolated(), func(t fixture) { t.status(3, "wsrep_cluster_state_uuid", foreign) }, "no-primary ask side: several-histories (db1 db2 db3)", []string{"side db1 and db2", "side db3"}},
		{"one is joining somewhere", allIsolated(), func(t fixture) { t.status(3, "wsrep_cluster_conf_id", "9", "wsrep_local_state", "1") }, "no-primary refused make-primary db2: primary-hidden", []string{"db3 is joining"}},
		{"one asks for a donor, and nobody is left", survivor(), func(t fixture) { t.status(1, "wsrep_cluster_conf_id", "9", "wsrep_local_state", "1") }, "no-primary ask read: (db1)", []string{"cannot get another"}},
		{"read-only", allIsolated(), func(t fixture) { t.Session.ReadOnly = true }, "no-primary refused", []string{"read-only"}},
		{"the silent are looked at first", survivor(), func(t fixture) { clear(t.Readings) }, "no-primary ask read: (db2 db3)", []string{"Primary somewhere else"}},
		{"a position is recovered", survivor(), func(t fixture) { t.Readings["db2:3306"].Recovered = nil }, "no-primary ask position: (db2)", nil},
		{
			"stopped ones need not be declared dead", survivor(), func(fixture) {}, "no-primary act make-primary db1",
			[]string{"the server is down, and its position is " + stateID + ":998"},
		},
		{
			"the silent are never declared dead by themselves", survivor(), func(t fixture) { t.unreadable(2); t.unreadable(3) },
			"no-primary ask words db2 is dead: waiver (db1)",
			[]string{"may still be Primary", "split brain"},
		},
		{"one was declared", survivor(), func(t fixture) { t.unreadable(2); t.unreadable(3); t.declare("db2 is dead") }, "no-primary ask words db3 is dead", nil},
		{
			"all were declared", survivor(), func(t fixture) { t.lose(2); t.lose(3); t.unreadable(1) },
			"no-primary act make-primary db1",
			[]string{"declared lost"},
		},
		{"one is ahead", survivor(), func(t fixture) { t.crashed(3, 1003); t.running(1) }, "no-primary act service-stop db1: stopped-ahead; db3", []string{"write-sets 1001 to 1003", "serves no clients"}},
		{"it was started since, and has no history", survivor(), func(t fixture) {
			t.status(1, "wsrep_cluster_state_uuid", zero, "wsrep_last_committed", "0")
			t.running(1)
		}, "no-primary act service-stop db1: no-history", []string{"cannot be made Primary", "serves no clients"}},
		{"one has half a copy only", survivor(), func(t fixture) {
			t.crashed(3, 1003)
			t.Readings["db3:3306"].State.Leftovers.Value = []string{"sst_in_progress"}
			t.Readings["db3:3306"].Recovered = nil
		}, "no-primary act make-primary db1", nil},
		{
			"one is ahead and is given up", survivor(), func(t fixture) { t.crashed(3, 1003); t.declare(both...); t.unreadable(1) },
			"no-primary act make-primary db1",
			[]string{"db3 was declared lost"},
		},
		{"one runs and does not answer", survivor(), func(t fixture) { t.running(2); t.declare(both...) }, "no-primary watch: unresponsive (db2)", []string{"be Primary for clients", "instead no-primary"}},
		{"a host cannot be read", survivor(), func(t fixture) { t.unreadable(2) }, "no-primary ask words db2 is dead", []string{"db2 host cannot be read"}},
		{"no host access", survivor(), func(t fixture) { t.Hosts = nil; clear(t.Readings) }, "no-primary ask words db2 is dead", nil},
		{"one does not let us in", survivor(), func(t fixture) { t.node(2).Failure.Kind = model.FailAccess; t.declare(both...) }, "locked-out refused: rejected; db2", nil},
	} {
		c.change(c.world)
		expect(t, c.name, c.world.next(), c.begins, c.words...)
	}
}

func TestProductionIsConfirmedByTheNameOfTheCluster(t *testing.T) {
	w := allIsolated()
	if m := w.next(); m.Plan.Level != actions.LevelCluster || m.Plan.Word != "shop" {
		t.Errorf("%+v", m.Plan)
	}
	w = survivor()
	w.Readings["db2:3306"].Recovered = nil
	if m := w.next(); !slices.Equal(m.Question.Answers, []string{"y"}) {
		t.Errorf("%+v", m.Question)
	}
	w.Session.Production = true
	if m := w.next(); !slices.Equal(m.Question.Answers, []string{"shop"}) {
		t.Errorf("%+v", m.Question)
	}
	w.Session.ReadOnly = true
	expect(t, "read-only", w.next(), "no-primary refused: read-only; db2", "read-only")
}

func TestADeclarationEndsWithWhatItWasAbout(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(t fixture)
	}{
		{"the node has answered since", func(t fixture) { t.node(3).Since = noon.Add(-500 * time.Millisecond) }},
		{"it was long ago", func(t fixture) { t.Choices.Words["db3 is dead"] = Declaration{At: noon.Add(-2 * time.Hour)} }},
	} {
		w := allCrashed()
		w.unreadable(3)
		w.Readings["db3:3306"].At = noon
		w.declare("db3 is dead")
		expect(t, "before", w.next(), "full-crash act bootstrap-anew db2")
		c.change(w)
		expect(t, c.name, w.next(), "full-crash ask words db3 is dead")
	}
}
