package splitbrain

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// A node that is given up while it does not answer is only presumed dead. If it has served since, the person has
// decided without knowing of those writes, and it is a split brain in which nobody has chosen yet.

// endPresumptions takes back the decisions that a snapshot or a log refutes.
func (r *record) endPresumptions(s *model.Snapshot, logs map[string]*Log) (changed bool) {
	for i := range r.Partings {
		if alive := r.Partings[i].servedSince(s, logs); alive != nil {
			r.reopen(s, i, alive)
			changed = true
		}
	}
	return changed
}

func (r *record) presumes() bool {
	return slices.ContainsFunc(r.Partings, func(p parting) bool { return slices.ContainsFunc(p.Members, member.presumed) })
}

func (m member) presumed() bool { return m.Presumed && m.GivenUp && m.Settled == "" }

func (r *record) isPresumed(s *model.Snapshot, id string) bool {
	return slices.ContainsFunc(r.Partings, func(p parting) bool {
		m := p.memberFor(s, id)
		return m != nil && m.presumed()
	})
}

// isGivenUpInPerson reports whether a node was given up while it answered, and not as a side that was seen apart. No
// error log refutes that choice: its rows may differ in ways that leave no trace there.
func (r *record) isGivenUpInPerson(s *model.Snapshot, id string) bool {
	return slices.ContainsFunc(r.Partings, func(p parting) bool {
		if p.Known != model.PartingDeclared || p.resolve(s) == nil {
			return false
		}
		m := p.memberFor(s, id)
		return m != nil && m.GivenUp && !m.Presumed
	})
}

// keptNodes returns the nodes that are not given up.
func (p *parting) keptNodes(s *model.Snapshot) []*model.Node {
	return model.NodesWhere(s.Nodes, func(n *model.Node) bool {
		m := p.memberFor(s, n.ID)
		return m != nil && !m.GivenUp
	})
}

// servedSince returns the presumed members of a Primary Component that has existed since, without any kept node.
func (p *parting) servedSince(s *model.Snapshot, logs map[string]*Log) []*model.Node {
	presumed := model.NodesWhere(s.Nodes, func(n *model.Node) bool {
		m, l := p.memberFor(s, n.ID), logs[n.ID]
		if m == nil || !m.presumed() {
			return false
		}
		// An SST that the record has, and that left the node given up, came from a donor on its own side.
		mayBeRebuilt := l != nil && l.Copied.After(p.Since) && l.Copied.After(m.At)
		hasKeptHistory := p.NewHistory != "" && historyOf(n) == p.NewHistory
		return !mayBeRebuilt && !hasKeptHistory
	})
	for _, n := range presumed {
		if has := viewSince(s, n, logs[n.ID], p.Since); has != nil && !slices.ContainsFunc(p.keptNodes(s), has) {
			return model.NodesWhere(presumed, has)
		}
	}
	return nil
}

// viewSince tells the members of a Primary Component that a node may have been in since a time, or is nil.
func viewSince(s *model.Snapshot, n *model.Node, l *Log, since time.Time) func(*model.Node) bool {
	if c := s.ComponentOf(n.ID); n.Up() && c != nil && c.Primary && n.Sample.At.After(since) {
		return func(o *model.Node) bool { return slices.Contains(c.Nodes, o.ID) || slices.Contains(c.Silent, o.ID) }
	}
	var view *history.Entry
	switch {
	case l == nil:
	case l.InView && !n.Up(): // no log has the time of a crash
		view = l.LastView()
	case l.ServedUntil.After(since):
		view = l.Served
	}
	if view == nil {
		return nil
	}
	return func(o *model.Node) bool { return o == n || slices.Contains(view.Names(), o.OwnName()) }
}

// reopen moves nodes from a declared parting to one that is undecided. Until a person chooses, the clients stay with
// the side that they were sent to.
func (r *record) reopen(s *model.Snapshot, declared int, alive []*model.Node) {
	old := &r.Partings[declared]
	next := parting{Since: old.Since, Known: model.PartingSeen, Proof: []model.Evidence{{
		Node: strings.Join(model.Names(alive), ", "), Variable: "declared dead",
		Value: formatTime(old.Since) + ", but Primary apart from the others since",
	}}}
	for _, n := range old.keptNodes(s) {
		m := *old.memberFor(s, n.ID)
		m.Side, m.Kept, m.History = 0, model.KeptByDefault, cmp.Or(historyOf(n), m.History)
		next.Members = append(next.Members, m)
	}
	for _, n := range alive {
		next.Members = append(next.Members, memberOf(n, 1))
		for i := range r.Partings {
			if m := r.Partings[i].memberFor(s, n.ID); m != nil {
				m.GivenUp = false
			}
		}
		old.memberFor(s, n.ID).Settled = "it has served since it was declared dead"
	}
	r.Partings = append(r.Partings, next)
}
