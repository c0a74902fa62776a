package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions/recovery"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/serve/exporter"
)

// checkStandings fails unless the verdict, the cards, the metrics and recover say of each node what the judge does.
func checkStandings(t *testing.T, e *console.Env) {
	t.Helper()
	s := e.Snap
	var metrics strings.Builder
	if err := exporter.Write(&metrics, s, nil, s.At); err != nil {
		t.Fatal(err)
	}
	hasMetric := func(n *model.Node, label string) bool {
		return strings.Contains(metrics.String(), fmt.Sprintf("node=%q,%s} 1\n", n.Name, label))
	}
	for _, n := range s.Members().Nodes {
		if s.PlainOnly() || s.RolePending(n) || n.Connecting() {
			continue
		}
		standing := judge.StandingOf(n)
		isOut, card := !standing.IsMember(), e.Condition(n)
		for who, disagrees := range map[string]bool{
			"the verdict": isOut && s.Headline.Level == model.LevelOK && !n.Defunct(),
			"the card":    strings.HasPrefix(card.Word, "Synced") && (isOut || standing.Place == model.Silent),
			"the metrics": !hasMetric(n, fmt.Sprintf("standing=%q", standing.Place)) ||
				(isOut && hasMetric(n, `state="synced"`)),
			"recover": isOut && n.Up() && recovery.Next(&recovery.Evidence{Snapshot: s}).Kind == steps.Done,
		} {
			if disagrees {
				t.Errorf("%s is %s, and %s says otherwise: %q, %q", n.Name, standing.Place, who, card.Word, s.Headline.Text)
			}
		}
		if !slices.Contains(model.Places, standing.Place) || standing.Since.After(s.At) {
			t.Errorf("%s: want a place since some time, got %+v", n.Name, standing)
		}
	}
}
