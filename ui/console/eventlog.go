package console

import (
	"cmp"
	"slices"
	"sort"

	"github.com/galeratop/galeratop/model"
)

// EventsKept is how many recent events the console keeps.
const EventsKept = 5000

// EventLog accumulates events, since a snapshot carries only the latest.
type EventLog struct {
	All    []model.Event // the oldest first, by Number
	Missed uint64        // never seen: too many came between two snapshots
	offset uint64        // number of prepended events; live ones are numbered after them
}

// Prepend inserts recorded events before all others. They are matched to snapshots by time.
func (g *EventLog) Prepend(older []model.Event) {
	older = slices.Clone(older[max(0, len(older)-EventsKept):])
	for i := range older {
		older[i].Number = uint64(i + 1)
	}
	live := g.All
	g.All, g.offset = older, uint64(len(older))
	g.appendAll(live)
}

// appendAll appends events, renumbering them for this log.
func (g *EventLog) appendAll(events []model.Event) {
	for _, e := range events {
		e.Number += g.offset
		g.All = append(g.All, e)
	}
}

// Add adds the new events of a snapshot.
func (g *EventLog) Add(events []model.Event) {
	if len(events) == 0 {
		return
	}
	if g.foreign(events) {
		*g = EventLog{}
	}
	last := g.last()
	first := len(events)
	for first > 0 && events[first-1].Number+g.offset > last {
		first--
	}
	if first == len(events) {
		return
	}
	if len(g.All) > 0 {
		g.Missed += events[first].Number + g.offset - last - 1
	}
	if len(g.All) >= EventsKept+EventsKept/10 {
		g.All = append([]model.Event(nil), g.All[len(g.All)-EventsKept:]...)
	}
	g.appendAll(events[first:])
}

// foreign reports whether the events come from another diagnosis, whose numbering starts over.
func (g *EventLog) foreign(events []model.Event) bool {
	e := &events[len(events)-1]
	i, found := slices.BinarySearchFunc(g.All, e.Number+g.offset, byNumber)
	if !found {
		return len(g.All) > 0 && e.Number+g.offset < g.All[0].Number
	}
	return !g.All[i].At.Equal(e.At) || g.All[i].Text != e.Text
}

func byNumber(e model.Event, number uint64) int { return cmp.Compare(e.Number, number) }

func (g *EventLog) last() uint64 {
	if len(g.All) == 0 {
		return 0
	}
	return g.All[len(g.All)-1].Number
}

// Until returns the events up to a snapshot, at most EventsKept.
func (g *EventLog) Until(s *model.Snapshot) []model.Event {
	n := len(g.All)
	if len(s.Events) > 0 {
		number := s.Events[len(s.Events)-1].Number + g.offset
		n, _ = slices.BinarySearchFunc(g.All, number+1, byNumber)
	} else if n > 0 {
		// From before the first event, from a recording, or from a feed that has none.
		n = sort.Search(n, func(i int) bool { return g.All[i].At.After(s.At) })
	}
	return g.All[max(0, n-EventsKept):n]
}
