package nodes

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// quorumLost returns a group with one node left, without quorum.
func quorumLost() actiontest.World {
	w := actiontest.Group(model.FlavourMariaDB)
	w.LoseQuorum()
	for _, n := range []int{2, 3} {
		w.Silence(n)
		w.Nodes[n-1].Failure = &model.Failure{Kind: model.FailRefused, Since: actiontest.Noon.Add(-40 * time.Second)}
	}
	galera.Complete(w.Snapshot)
	return w
}

func TestSilentMembersAreDeclaredDeadOneByOne(t *testing.T) {
	w := quorumLost()
	w.Status(3, "wsrep_last_committed", "1002")
	p := planned(w, actions.Session{Cluster: "shop"}, "make-primary", "")
	if !actiontest.RefusedFor(p, "member-unreachable: db2 db3") {
		t.Error(actiontest.RefusalText(p))
	}
	open := p.Waivers()
	if len(open) != 2 || open[0].Words != "db2 is dead" || open[1].Words != "db3 is dead" ||
		!strings.Contains(open[0].Risk, "split brain") || !strings.Contains(open[0].Risk, "40s (refused)") ||
		!strings.Contains(open[1].Risk, "1002 against 1000") {
		t.Fatalf("%+v", open)
	}
	for _, words := range []string{"", "db2", "db2 is DEAD", "db1 is dead", "db4 is dead"} {
		if _, err := actions.Declare(w.Snapshot, actions.Session{}, p, words); err == nil {
			t.Errorf("%q is taken", words)
		}
	}
	p, err := actions.Declare(w.Snapshot, actions.Session{Cluster: "shop"}, p, " db3 is dead ")
	if err != nil || p.Refusal() == "" || len(p.Waivers()) != 1 {
		t.Fatalf("%v, %s", err, actiontest.PlanText(p))
	}
	p, err = actions.Declare(w.Snapshot, actions.Session{Cluster: "shop"}, p, "db2 is dead")
	if err != nil || p.Refusal() != "" || p.Waivers() != nil || p.Level != actions.LevelCluster || len(p.Steps) != 1 || len(p.Declared) != 2 {
		t.Fatalf("%v, %s", err, actiontest.PlanText(p))
	}
	for _, c := range actiontest.Logged(t, p).Plan.Checks {
		if len(c.Waivers) > 0 && (c.Verdict != "waived" || !c.Waivers[0].Typed || c.Waivers[0].Words != "db2 is dead") {
			t.Errorf("the audit log has %+v", c)
		}
	}
}

func TestADeclarationThatTurnsOutWrongRefuses(t *testing.T) {
	w := quorumLost()
	p, err := actions.Declare(w.Snapshot, actions.Session{}, planned(w, actions.Session{}, "make-primary", ""), "db2 is dead", "db3 is dead")
	if err != nil || p.Refusal() != "" {
		t.Fatalf("%v %s", err, actiontest.PlanText(p))
	}
	next := w.Later(time.Second)
	next.Nodes[2].Link = model.LinkUp
	galera.Complete(next.Snapshot)
	if got := actions.Replan(next.Snapshot, actions.Session{}, p); !actiontest.RefusedFor(got, "dead-answers: db3 non-Primary Initialized") {
		t.Error(actiontest.RefusalText(got))
	}
}

func TestNoWordsOverrideWhatIsSeenToBeWrong(t *testing.T) {
	w := quorumLost()
	w.Status(1, "wsrep_cluster_status", "Primary")
	p := planned(w, actions.Session{}, "make-primary", "")
	if p.Refusal() == "" || p.Waivers() != nil {
		t.Errorf("%+v", p.Waivers())
	}
	w = quorumLost()
	if p := planned(w, actions.Session{ReadOnly: true}, "make-primary", ""); p.Waivers() != nil {
		t.Errorf("read-only: %+v", p.Waivers())
	}
	if p := planned(actiontest.Group(model.FlavourMariaDB), actions.Session{}, "desync", ""); p.Waivers() != nil {
		t.Errorf("nothing is to be overridden: %+v", p.Waivers())
	}
}

func TestAMemberThatIsNotOnTheScreenIsDeclaredDeadToo(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	w.LoseQuorum()
	table := &w.On(1).Slow.Members.Rows
	*table = append(*table, model.Member{Name: "garb"}, model.Member{Name: "db4", Address: "db4:3306"})
	p := planned(w, actions.Session{}, "make-primary", "")
	p, err := actions.Declare(w.Snapshot, actions.Session{}, p, "the arbitrator is dead", "db4 at db4:3306 is dead")
	if err != nil || p.Refusal() != "" {
		t.Errorf("%v %s", err, actiontest.PlanText(p))
	}
	w.On(1).Slow.Members = &model.Members{Reading: model.Reading{Error: "the account lacks SELECT"}}
	p, err = actions.Declare(w.Snapshot, actions.Session{}, planned(w, actions.Session{}, "make-primary", ""), "all members are on the screen")
	if err != nil || p.Refusal() != "" {
		t.Errorf("%v %s", err, actiontest.PlanText(p))
	}
}

func TestAnArbitratorInTheSameComponentIsNotElsewhere(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	w.LoseQuorum()
	table := &w.On(1).Slow.Members.Rows
	*table = append(*table, model.Member{Name: "garb"})
	w.Status(1, "wsrep_cluster_size", "2", "wsrep_incoming_addresses", "db1:3306,")
	if p := planned(w, actions.Session{}, "make-primary", ""); p.Refusal() != "" {
		t.Errorf("%s", actiontest.PlanText(p))
	}
}
