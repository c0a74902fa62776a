package actions_test

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/model"
)

func TestKillsSettingsAndSchemaChangesNameTheirRisksInAShortPlan(t *testing.T) {
	t.Parallel()
	s := newSite()
	s.Thread(1, model.Process{ID: 7})
	s.complete()
	set := func(name, value string) *actions.Plan {
		return variables.Plan(s.Snapshot, actions.Session{}, variables.Order{Name: name, Value: value, Node: s.Nodes[0].ID})
	}
	rule, err := kill.ParseRule(kill.ExampleRule)
	if err != nil {
		t.Fatal(err)
	}
	hurts := map[*actions.Plan]bool{
		set("read_only", "ON"): true, set("max_connections", "200"): false,
		kill.PlanWatch(s.Snapshot, actions.Session{}, kill.NewWatch(rule)): true,
	}
	for _, id := range []string{
		"kill-query", "kill-connection", model.StopStatement, model.CloseIdle, model.LimitAccount, model.LiftLimit,
		model.RefuseStatement, model.RemoveQueryRule, alter.Index, alter.IndexAtOnce, alter.Instant,
	} {
		hurts[plansOf(t, s, id, s.Nodes[0])[0]] = true
	}
	for p, want := range hurts {
		if got := len(p.Risks()) > 0; got != want {
			t.Errorf("%s: the risks are %q, want some: %t", p.Title, p.Risks(), want)
		}
		lines := 0
		for _, text := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(p.Risks(), p.Effects())))) {
			lines += (len(text) + 71) / 72
		}
		if lines > 9 {
			t.Errorf("%s: %d lines follow the title, want at most 9", p.Title, lines)
		}
	}
}
