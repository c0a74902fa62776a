package console

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestTheEventLogKeepsMoreThanOneSnapshotCarries(t *testing.T) {
	var g EventLog
	all := numberedEvents(8000)
	for i := 0; i+200 <= len(all); i += 100 {
		g.Add(all[i : i+200])
	}
	s := &model.Snapshot{Events: all[7999:]}
	if got := g.Until(s); len(got) != EventsKept || got[len(got)-1].Number != 8000 || g.Missed != 0 || len(g.All) > EventsKept*2 {
		t.Errorf("%d kept, %d missed", len(got), g.Missed)
	}
	if got := g.Until(&model.Snapshot{Events: all[6999:7000]}); got[len(got)-1].Number != 7000 {
		t.Error("a frozen frame shows later events")
	}
	later := numberedEvents(9000)
	if g.Add(later[8500:]); g.Missed != 500 {
		t.Errorf("%d missed", g.Missed)
	}
	other := numberedEvents(3)
	other[2].Text = "another feed"
	if g.Add(other); len(g.All) != 3 || g.Missed != 0 {
		t.Errorf("the events of two feeds are mixed: %d", len(g.All))
	}
}

func numberedEvents(n int) []model.Event {
	out := make([]model.Event, n)
	for i := range out {
		out[i] = model.Event{Number: uint64(i + 1), At: time.Unix(int64(i), 0)}
	}
	return out
}
