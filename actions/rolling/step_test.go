package rolling

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
)

// Only a console in which somebody typed the cluster's name runs steps.
func TestOnlyTheLeadingConsoleRunsSteps(t *testing.T) {
	act := Move{Kind: Act, Node: "db3", Plan: &actions.Plan{Action: drain}, Left: []string{"db3", "db2", "db1"}}
	for name, c := range map[string]struct {
		move         Move
		begun, leads bool
		kind         steps.Kind
		answers      []string
	}{
		"before it begins":          {act, false, false, steps.Ask, []string{"shop"}},
		"while it has to wait":      {Move{Kind: Wait}, false, false, steps.Ask, []string{"shop"}},
		"that cannot begin":         {Move{Kind: Refused}, false, false, steps.Refused, nil},
		"begun elsewhere":           {act, true, false, steps.Ask, []string{"shop", Abort}},
		"led from here":             {act, true, true, steps.Act, nil},
		"led from here, and waits":  {Move{Kind: Wait}, true, true, steps.Watch, nil},
		"paused, or with a failure": {Move{Kind: Stopped}, true, false, steps.Ask, []string{"shop", Abort}},
		"that cannot go on":         {Move{Kind: Refused}, true, false, steps.Refused, []string{Abort}},
		"at its end":                {Move{Kind: Finished}, true, false, steps.Done, nil},
	} {
		st := newFixture()
		p, err := Draft(st.order)
		if err != nil {
			t.Fatal(err)
		}
		a := &Assistant{Session: st.Session, proc: p, begun: c.begun, leads: c.leads}
		m := a.toStep(st.Snapshot, c.move)
		var answers []string
		if m.Question != nil {
			answers = m.Question.Answers
		}
		if m.Kind != c.kind || !slices.Equal(answers, c.answers) || m.Agreed != (c.kind == steps.Act) || m.Unattended != c.leads {
			t.Errorf("%s: %+v", name, m)
		}
	}
}

func TestTurnsSayWhatBecameOfTheNodes(t *testing.T) {
	st := newFixture()
	p, err := Draft(st.order)
	if err != nil {
		t.Fatal(err)
	}
	a := &Assistant{Session: st.Session, proc: p, begun: true}
	var got []steps.TurnState
	for _, turn := range a.toStep(st.Snapshot, Move{Kind: Wait, Node: "db1", Done: []Outcome{{Node: "db3", Came: actions.ArrivalIST}, {Node: "db2", Came: actions.ArrivalSST}}}).Turns {
		got = append(got, turn.State)
	}
	if want := []steps.TurnState{steps.Finished, steps.FinishedAtCost, steps.Current}; !slices.Equal(got, want) {
		t.Errorf("%v, not %v", got, want)
	}
}

func TestReplicasAreNamedBeforeTheRestartBegins(t *testing.T) {
	st := newFixture()
	st.replica("db1")
	m := (&Assistant{Requested: st.order}).toStep(st.Snapshot.Members(), Move{Kind: Wait})
	if about := slices.DeleteFunc(m.Will, func(line string) bool { return !strings.HasPrefix(line, "reports ") }); len(about) != 2 {
		t.Errorf("what it loses, and where it could go: %q", about)
	}
}

func TestTheRestartCoversNoSST(t *testing.T) {
	for downto, agreed := range map[string]bool{"1": true, "999999": false} {
		st := newFixture()
		st.addRun(service.Stop, "db3", "done", time.Minute)
		st.stop()
		st.Readings[2].State.Data.Value = host.Data{
			Dir: "/var/lib/mysql", Size: 1 << 30, ParentDisk: host.Disk{Free: 9 << 30},
		}
		for _, n := range st.Snapshot.Nodes {
			if n.Up() {
				n.Sample.Status.Set("wsrep_local_cached_downto", downto)
			}
		}
		p, err := Draft(st.order)
		if err != nil {
			t.Fatal(err)
		}
		a := &Assistant{Session: st.Session, proc: p, begun: true, leads: true}
		if m := a.toStep(st.Snapshot, st.next(t)); m.Kind != steps.Act || m.Agreed != agreed || m.Unattended != agreed {
			t.Errorf("with a gcache from seqno %s: %+v", downto, m)
		}
	}
}

func TestAnSSTWithoutRoomForTheCopyWaitsForTheWordsThatDiscard(t *testing.T) {
	st := newFixture()
	st.addRun(service.Stop, "db3", "done", time.Minute)
	st.stop()
	st.Readings[2].State.Data.Value = host.Data{Dir: "/var/lib/mysql", Size: 1 << 30}
	for _, n := range st.Snapshot.Nodes {
		if n.Up() {
			n.Sample.Status.Set("wsrep_local_cached_downto", "999999")
		}
	}
	m := st.next(t)
	if m.Code != "no-room-for-copy" || m.Waiver == nil {
		t.Fatalf("want a wait that words can end: %+v", m)
	}
	st.Declared = []string{m.Waiver.Words}
	if m = st.next(t); m.Kind != Act || service.Copies(m.Plan) {
		t.Errorf("want a start without a copy: %+v", m)
	}
}
