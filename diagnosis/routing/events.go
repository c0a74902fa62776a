package routing

import (
	"slices"

	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/phrase"
)

// Changes returns an event, whose text is a draft, for each change at the balancers between two snapshots.
func Changes(before, now *model.Snapshot) (out []model.Event) {
	for i := range min(len(before.Balancers), len(now.Balancers)) {
		old, b := &before.Balancers[i], &now.Balancers[i]
		add := func(level model.Level, text string, nodes ...string) {
			out = append(out, model.Event{
				At: now.At, Kind: model.EventBalancer, Level: level, Text: b.Name + " " + text, Nodes: rule.KnownIDs(nodes...),
			})
		}
		switch {
		case old.Up() && !b.Up():
			add(model.LevelWarning, "does not answer")
		case b.Up() && !old.Up() && old.Link != model.LinkConnecting:
			add(model.LevelOK, "answers")
		}
		if !b.Up() || old.Asked.IsZero() {
			continue
		}
		for k := range b.Backends {
			if level, text := backendChange(now, old, &b.Backends[k]); text != "" {
				add(level, text, b.Backends[k].Node)
			}
		}
		if level, text := writerChange(now, old, b); text != "" {
			add(level, text, b.Receivers(model.PoolWrites)...)
		}
	}
	return out
}

// backendChange describes how a backend differs from the last reading, or returns "". A move between active and standby is
// told as a change of the writer.
func backendChange(s *model.Snapshot, old *model.Balancer, b *model.Backend) (model.Level, string) {
	i := slices.IndexFunc(old.Backends, func(x model.Backend) bool { return x.Pool == b.Pool && x.Name == b.Name })
	if i < 0 || old.Backends[i].State == b.State || (old.Backends[i].State.In() && b.State.In()) {
		return model.LevelOK, ""
	}
	text := "has " + serverName(s, b) + " as " + string(b.State) + " in pool " + b.Pool + ", was " + string(old.Backends[i].State)
	if b.State.In() {
		return model.LevelOK, text
	}
	if b.Why != "" {
		text += ": " + mark.Message(b.Why)
	}
	return model.LevelNotice, text
}

// writerChange describes a change of the server that gets new writers, or returns "". Where writes are spread, the backends'
// own events tell.
func writerChange(s *model.Snapshot, old, b *model.Balancer) (model.Level, string) {
	was, is := writersOf(old), writersOf(b)
	names := func(rs routes) []string { return serverNames(s, rs) }
	// By the balancer's own names, because a backend may be matched to its node only later.
	same := slices.EqualFunc(was, is, func(x, y route) bool { return x.Name == y.Name })
	switch {
	case same || (len(names(was)) > 1 && len(names(is)) > 1):
		return model.LevelOK, ""
	case len(is) == 0:
		return model.LevelWarning, "has no node for writes, had " + phrase.Some(names(was))
	}
	return model.LevelNotice, "sends writes to " + phrase.Some(names(is)) + ", was " + rule.OrNone(phrase.Some(names(was)))
}

func writersOf(b *model.Balancer) (out routes) {
	for _, p := range poolsOf(b) {
		out = append(out, p.routes.where(route.writes).where(route.active)...)
	}
	return out
}
