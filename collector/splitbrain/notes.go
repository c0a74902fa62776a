package splitbrain

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// NoteFor returns the note that tells a colleague, on the host of one node, who is given up now.
func (b *Store) NoteFor(s *model.Snapshot, holder string) hostnotes.Note {
	logs, g := b.Logs(), &hostnotes.GivenUp{}
	var losers []string
	for _, n := range s.Members().Nodes {
		if !s.GivenUp(n.ID) {
			g.Kept = append(g.Kept, n.OwnName())
			continue
		}
		losers, g.Nodes = append(losers, n.ID), append(g.Nodes, lists.AppendNew(n.Hosts(), n.Name))
	}
	g.History = keptHistory(s, losers, logs)
	if l := logs[holder]; l != nil && len(l.Views) > 0 {
		g.After = l.Views[len(l.Views)-1].At
	}
	b.mutex.Lock()
	defer b.mutex.Unlock()
	for i, id := range losers {
		if b.known.isPresumed(s, id) {
			g.Presumed = append(g.Presumed, i)
		}
	}
	return hostnotes.Note{At: b.known.lastDecision(s), GivenUp: g}
}

// lastDecision returns when a person last gave up any of a snapshot's nodes, or declared its rows equal.
func (r *record) lastDecision(s *model.Snapshot) (last time.Time) {
	for i := range r.Partings {
		p := &r.Partings[i]
		if slices.ContainsFunc(p.Members, func(m member) bool { return p.find(&m, s.Nodes) != nil }) {
			last = slices.MaxFunc([]time.Time{last, p.Decided}, time.Time.Compare)
		}
	}
	return last
}

// adoptNotes takes over the newest decision that a colleague has noted on the hosts, as far as it still holds.
func (r *record) adoptNotes(s *model.Snapshot, logs []nodeLog) bool {
	newest, holders := hostnotes.Note{At: r.lastDecision(s)}, map[*Log]*hostnotes.GivenUp{}
	for _, t := range logs {
		for _, note := range t.log.Notes {
			if note.GivenUp == nil || note.At.Before(newest.At) {
				continue
			}
			if note.At.After(newest.At) {
				newest, holders = note, map[*Log]*hostnotes.GivenUp{}
			}
			holders[t.log] = note.GivenUp
		}
	}
	if newest.GivenUp == nil || !speakForNow(s, logs, holders) {
		return false
	}
	losers, presumed := stillAway(s, newest.GivenUp, holders)
	return losers != nil && r.giveUp(s, losers, presumed, newest.GivenUp.History, newest.At)
}

// stillAway returns the nodes of a note that no holder has seen return, and those of them that were presumed dead.
func stillAway(
	s *model.Snapshot, note *hostnotes.GivenUp, holders map[*Log]*hostnotes.GivenUp,
) (losers, presumed []string) {
	for i, names := range note.Nodes {
		found := model.NodesWhere(s.Nodes, func(n *model.Node) bool { return isCalled(n, names) })
		away := len(found) == 1
		for l, g := range holders {
			away = away && l.showsNoReturn(g, names)
		}
		if away {
			losers = append(losers, found[0].ID)
		}
		if away && slices.Contains(note.Presumed, i) {
			presumed = append(presumed, found[0].ID)
		}
	}
	return losers, presumed
}

// speakForNow reports whether the holders of a note would have seen a node return: one is in the cluster, or was to
// the last. A node that has been down for long knows nothing of what happened since.
func speakForNow(s *model.Snapshot, logs []nodeLog, holders map[*Log]*hostnotes.GivenUp) bool {
	allRead, all := true, map[string]*Log{}
	for _, t := range logs {
		all[t.node.ID] = t.log
	}
	for _, n := range s.Nodes {
		if holders[all[n.ID]] != nil && n.Up() && n.Status().InPrimary() {
			return true
		}
		allRead = allRead && all[n.ID] != nil
	}
	last := LatestView(all)
	return allRead && last != nil && slices.ContainsFunc(logs, func(t nodeLog) bool {
		return holders[t.log] != nil && t.log.LastView() != nil && t.log.LastView().Same(&last.Membership)
	})
}

func isCalled(n *model.Node, names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		return n.Name == name || n.IsPeer(model.Peer{Host: name, Port: n.GroupPort()})
	})
}

// showsNoReturn reports whether the log goes back to a decision, and has nobody join since who may be the node with
// these names. So a note ends by itself, also if the node was rebuilt without galeratop.
func (l *Log) showsNoReturn(g *hostnotes.GivenUp, names []string) bool {
	if len(l.Views) == 0 || l.Views[0].At.After(g.After) {
		return false
	}
	others := slices.Concat(g.Kept, slices.Concat(g.Nodes...))
	for i, v := range l.Views[1:] {
		for _, name := range v.Names() {
			joins := v.At.After(g.After) && !slices.Contains(l.Views[i].Names(), name)
			if joins && (slices.Contains(names, name) || !slices.Contains(others, name)) {
				return false
			}
		}
	}
	return true
}
