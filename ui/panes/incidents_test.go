package panes

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestALongLivedWarningHidesNoCriticalEvent(t *testing.T) {
	var all []model.Event
	at := func(second int) time.Time { return time.Unix(int64(1e9+second), 0) }
	stood := func(rule string, level model.Level, from, to int) {
		all = append(all, model.Event{At: at(from), Kind: model.EventFinding, Rule: rule, Text: rule},
			model.Event{At: at(from), Kind: model.EventState, Text: "state"},
			model.Event{At: at(to), Kind: model.EventCleared, Rule: rule, Text: "end of " + rule, Peak: level, Lasted: at(to).Sub(at(from))})
	}
	stood("desync", model.LevelWarning, 100, 9000)
	stood("down", model.LevelWarning, 101, 130)
	stood("stall", model.LevelCritical, 5000, 5100)
	stood("split", model.LevelCritical, 5010, 5020)
	slices.SortStableFunc(all, func(a, b model.Event) int { return a.At.Compare(b.At) })
	var shown []string
	for _, v := range groupIncidents(all, &model.Snapshot{At: at(9999)}) {
		if v.incidentStart.IsZero() || v.Kind == model.EventIncident {
			shown = append(shown, v.Text)
		}
	}
	if want := []string{"4 events in 30s; end of down", "desync", "5 events in 1m40s; end of stall", "end of split", "end of desync"}; !slices.Equal(shown, want) {
		t.Errorf("shown: %q", shown)
	}
}
