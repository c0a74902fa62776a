package routing

import (
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
)

// change is what has happened at one place. Its sentence is head, the places, and tail.
type change struct {
	level            model.Level
	head, tail, node string
}

// changes collects where each change has happened: most do at all balancers and in all pools at once.
type changes struct {
	order  []change
	places map[change][]string
}

func (c *changes) add(what change, place string) {
	if what.head == "" {
		return
	}
	if c.places == nil {
		c.places = map[change][]string{}
	}
	if c.places[what] == nil {
		c.order = append(c.order, what)
	}
	c.places[what] = append(c.places[what], place)
}

// Changes returns an event, whose text is a draft, for each change at the balancers between two snapshots.
func Changes(before, now *model.Snapshot) (out []model.Event) {
	var all changes
	for i := range min(len(before.Balancers), len(now.Balancers)) {
		old, b := &before.Balancers[i], &now.Balancers[i]
		all.add(linkChange(old, b), b.Name)
		if !b.Up() || old.Asked.IsZero() {
			continue
		}
		was := statesOf(old)
		for k := range b.Backends {
			if what := backendChange(now, was, &b.Backends[k]); what.head != "" {
				all.add(what, b.Name+"/"+b.Backends[k].Pool)
			}
		}
		all.add(writerChange(now, old, b), b.Name)
	}
	for _, c := range all.order {
		out = append(out, model.Event{
			At: now.At, Kind: model.EventBalancer, Level: c.level, Nodes: rule.KnownIDs(c.node),
			Text: c.head + " " + humanize.And(slices.Compact(all.places[c])) + c.tail,
		})
	}
	return out
}

func linkChange(old, b *model.Balancer) change {
	switch {
	case old.Up() && !b.Up():
		return change{level: model.LevelWarning, head: "no answer from"}
	case b.Up() && !old.Up() && old.Link != model.LinkConnecting:
		return change{head: "an answer again from"}
	}
	return change{}
}

// slot is a server in a pool, by the balancer's own names.
type slot struct{ pool, server string }

func statesOf(b *model.Balancer) map[slot]model.BackendState {
	states := make(map[slot]model.BackendState, len(b.Backends))
	for _, backend := range slices.Backward(b.Backends) { // of two with one name, the first counts
		states[slot{backend.Pool, backend.Name}] = backend.State
	}
	return states
}

// backendChange describes how a backend differs from the last reading. A move between active and standby is told as a
// change of the writer.
func backendChange(s *model.Snapshot, before map[slot]model.BackendState, b *model.Backend) change {
	was, known := before[slot{b.Pool, b.Name}]
	if !known || was == b.State || (was.In() && b.State.In()) {
		return change{}
	}
	if b.State.In() {
		return change{head: serverName(s, b) + " is back at", node: b.Node}
	}
	c := change{level: model.LevelNotice, head: serverName(s, b) + " is " + string(b.State) + " at", node: b.Node}
	if b.State == model.BackendMaintenance {
		c.head = serverName(s, b) + " is in maintenance at"
	}
	if b.Why != "" {
		c.tail = ": " + mark.Message(b.Why)
	}
	return c
}

// writerChange describes a change of the server that gets new writers. Where writes are spread, the backends' own events tell.
func writerChange(s *model.Snapshot, old, b *model.Balancer) change {
	was, is := writersOf(old), writersOf(b)
	// By the balancer's own names, because a backend may be matched to its node only later.
	if slices.EqualFunc(was, is, func(x, y route) bool { return x.Name == y.Name }) {
		return change{}
	}
	former, present := serverNames(s, was), serverNames(s, is)
	tail := ", was " + rule.OrNone(humanize.Some(former))
	switch {
	case len(present) == 0:
		return change{level: model.LevelWarning, head: "no node gets writes at", tail: tail}
	case len(former) > 1 && len(present) > 1, slices.Equal(former, present): // a node may be in a pool twice
		return change{}
	}
	return change{level: model.LevelNotice, head: "writes go to " + humanize.Some(present) + " at", tail: tail, node: is[0].Node}
}

func writersOf(b *model.Balancer) (out routes) {
	for _, p := range poolsOf(b) {
		out = append(out, p.routes.where(route.writes).where(route.active)...)
	}
	return out
}
