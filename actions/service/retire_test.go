package service

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
)

func TestRetireIsRefusedOnlyWhereItCostsServiceOrData(t *testing.T) {
	for name, c := range map[string]struct {
		stage   func(*machines)
		refused bool
	}{
		"running":     {func(*machines) {}, false},
		"stopped":     {func(m *machines) { m.stop(1, 1) }, false},
		"ahead":       {func(m *machines) { m.stop(1, 1<<40) }, true},
		"given up":    {func(m *machines) { m.stop(1, 1); m.losers = []string{"db1"} }, true},
		"last member": {func(m *machines) { m.stop(2, 1); m.stop(3, 1) }, true},
	} {
		m := newMachines()
		c.stage(m)
		if why := m.plan(actions.Session{}, retireID).Refusal(); (why != "") != c.refused {
			t.Errorf("%s: the refusal is %q, want one: %t", name, why, c.refused)
		}
	}
}

func TestRetireMakesEachAddressFromTheRealList(t *testing.T) {
	const option = "wsrep_cluster_address"
	m := newMachines()
	m.state(2).Options.Value.Values[option] = "gcomm://db1:4567,db3,garb:4444?pc.wait_prim=no"
	m.state(3).Options.Value.Values[option] = "gcomm://db1"
	got := slices.DeleteFunc(m.plan(actions.Session{}, retireID).Effects(), func(line string) bool {
		return !strings.Contains(line, option)
	})
	if !strings.Contains(strings.Join(got, " "), option+"=gcomm://db3,garb:4444?pc.wait_prim=no ") {
		t.Errorf("got %q, want the list of db2 without db1", got)
	}
	isEmpty := func(line string) bool { return strings.Contains(line, "// ") || strings.Contains(line, "//:") }
	if len(got) != 2 || slices.ContainsFunc(got, isEmpty) {
		t.Errorf("got %q, want two lists, and no empty one", got)
	}
}

func TestARetirementIsUnfinishedUntilALaterRunOrAReturn(t *testing.T) {
	now := time.Now()
	run := func(action string, stage actions.Stage) actions.PastRun {
		steps := []actions.PastStep{{Node: "db1", Stage: stage.String()}}
		return actions.PastRun{Action: action, Steps: steps, Last: now, Ended: true, Stage: stage.String()}
	}
	cut := run(retireID, actions.NotYet)
	for name, c := range map[string]struct {
		runs []actions.PastRun
		want bool
	}{
		"cut":           {[]actions.PastRun{cut}, true},
		"then refused":  {[]actions.PastRun{cut, run(Start, actions.Stopped)}, true},
		"then started":  {[]actions.PastRun{cut, run(Start, actions.Done)}, false},
		"then finished": {[]actions.PastRun{cut, run(retireID, actions.Done)}, false},
		"never begun":   {[]actions.PastRun{run(retireID, actions.Stopped)}, false},
	} {
		if got := RetireLeft(&actions.History{Runs: c.runs}, &model.Node{Name: "db1"}, now); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
