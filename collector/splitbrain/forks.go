package splitbrain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// applyLogs records the SSTs and forks that the logs show, and reports whether anything changed.
func (r *record) applyLogs(s *model.Snapshot, logs []nodeLog) bool {
	byAge := slices.SortedFunc(slices.Values(logs), byCopy)
	next := loggedPartings(logs)
	changed := r.retract(s, logs, next)
	changed = r.extendSides(s, logs, next) || changed
	for _, t := range byAge {
		if t.log.Copied.IsZero() {
			continue
		}
		changed = r.applySST(s, t.node.ID, donorOf(t, s, logs), t.log.Copied) || changed
	}
	changed = r.closeConverged(s, logs) || changed
	for i := range next {
		if !r.confirmed(s, &next[i]) {
			r.add(s, next[i])
			changed = true
		}
	}
	return changed
}

// retract removes the partings that two logs have shown, and that a third explains by a hole in one of them. One that
// the logs merely no longer show stays, and so does one that a person has acted on.
func (r *record) retract(s *model.Snapshot, logs []nodeLog, next []parting) bool {
	before := len(r.Partings)
	r.Partings = slices.DeleteFunc(r.Partings, func(p parting) bool {
		shown := slices.ContainsFunc(next, func(n parting) bool { return n.Fork == p.Fork })
		return p.Known == model.PartingLogged && !shown && p.Decided.IsZero() && p.isRefuted(s, logs)
	})
	return len(r.Partings) != before
}

func (p *parting) isRefuted(s *model.Snapshot, logs []nodeLog) bool {
	for i, a := range logs {
		for _, b := range logs[:i] {
			if !p.separates(s, a.node.ID, b.node.ID) {
				continue
			}
			pair := together([]nodeLog{a, b})
			f := Compare(pair[0].log, pair[1].log)
			stands := func(l *Log) bool {
				return l.node.Has(f.Seqno, &f.A.Membership) || l.node.Has(f.Seqno, &f.B.Membership)
			}
			if f != nil && model.N(f.Seqno) == p.Fork && (!stands(a.log) || !stands(b.log)) {
				return true
			}
		}
	}
	return false
}

// donorOf returns the ID of the node that served the last SST in a log, or "" if that is not known.
func donorOf(t nodeLog, s *model.Snapshot, logs []nodeLog) string {
	candidates := slices.Clone(logs)
	for _, n := range s.Nodes {
		candidates = append(candidates, nodeLog{node: n})
	}
	for _, o := range candidates {
		if o.node.ID != t.node.ID && o.forHistory().GaveSST(&t.log.Trace) {
			return o.node.ID
		}
	}
	return ""
}

// extendSides adds nodes that hold a side's data but whose logs were read after the parting was found: one may be a
// donor. It skips partings that the logs still show, which are recorded again in full.
func (r *record) extendSides(s *model.Snapshot, logs []nodeLog, next []parting) bool {
	changed := false
	for i := range r.Partings {
		p := &r.Partings[i]
		if p.Known != model.PartingLogged || !p.Fork.Known || slices.ContainsFunc(next, func(n parting) bool { return n.Fork == p.Fork }) {
			continue
		}
		for _, t := range logs {
			order := t.log.node.ViewAt(p.Fork.V)
			if order == nil || slices.ContainsFunc(p.Members, func(m member) bool { return p.find(&m, s.Nodes) == t.node }) {
				continue
			}
			at := slices.IndexFunc(logs, func(o nodeLog) bool {
				m, own := p.memberFor(s, o.node.ID), o.log.node.ViewAt(p.Fork.V)
				return m != nil && m.At.Equal(o.log.Copied) && own == order
			})
			if at >= 0 {
				p.Members = append(p.Members, memberOf(t.node, p.memberFor(s, logs[at].node.ID).Side))
				changed = true
			}
		}
	}
	return changed
}

// loggedPartings returns all partings that the logs show, oldest first.
func loggedPartings(logs []nodeLog) []parting {
	type pair struct {
		a, b nodeLog
		fork *history.Fork
	}
	var pairs []pair
	for i := range logs {
		for j := range i {
			if f := Compare(logs[i].log, logs[j].log); f != nil {
				pairs = append(pairs, pair{logs[i], logs[j], f})
			}
		}
	}
	var out []parting
	for len(pairs) > 0 {
		first := slices.MinFunc(pairs, func(a, b pair) int { return cmp.Compare(a.fork.Seqno, b.fork.Seqno) }).fork
		p, side := partingAt(logs, first)
		out = append(out, p)
		pairs = slices.DeleteFunc(pairs, func(c pair) bool {
			x, known := side[c.a.node.ID]
			y, too := side[c.b.node.ID]
			return known && too && x != y || c.fork == first
		})
	}
	return out
}

// partingAt returns the parting at a fork, and the side of each node that took part or has since received a side's
// data. Nodes that were absent have no side.
func partingAt(logs []nodeLog, f *history.Fork) (p parting, side map[string]int) {
	p, side = parting{Since: f.At(), Fork: model.N(f.Seqno), Known: model.PartingLogged}, map[string]int{}
	var orders []*history.View
	for _, t := range logs {
		v := t.log.node.ViewAt(f.Seqno)
		if v == nil || v.UUID != f.A.UUID {
			continue
		}
		i := slices.Index(orders, v)
		if i < 0 {
			i, orders = len(orders), append(orders, v)
			p.Proof = append(p.Proof, model.Evidence{
				Node: t.node.Name, Variable: "error log",
				Value: fmt.Sprintf("from seqno %d on in the group of %s, since %s",
					f.Seqno, strings.Join(v.Names(), ", "), formatTime(v.Began())),
			})
		}
		p.addMember(t, i)
		side[t.node.ID] = i
	}
	for _, t := range slices.SortedFunc(slices.Values(logs), byCopy) { // a donor may have been a joiner earlier
		if i, ok := sideOfCopy(t, logs, side, f.Seqno); ok {
			p.addMember(t, i)
			side[t.node.ID] = i
		}
	}
	return p, side
}

func (p *parting) addMember(t nodeLog, side int) {
	m := memberOf(t.node, side)
	m.History, m.At = t.log.Position().UUID, t.log.Copied // the log already accounts for this SST
	p.Members = append(p.Members, m)
}

// byCopy orders nodes by when their data was last replaced.
func byCopy(a, b nodeLog) int { return a.log.Copied.Compare(b.log.Copied) }

// sideOfCopy returns the side whose data a node received by SST after the fork. Only the donor identifies it: the SST
// hides the node's earlier data, and members of one view may still differ.
func sideOfCopy(t nodeLog, logs []nodeLog, side map[string]int, fork int64) (at int, ok bool) {
	if _, known := side[t.node.ID]; known || t.log.Copied.IsZero() || t.log.node.First() <= fork {
		return 0, false
	}
	i := slices.IndexFunc(logs, func(o nodeLog) bool {
		sameHistory := o.log.Position().UUID == t.log.Position().UUID
		return o.log.node.GaveSST(&t.log.Trace) && sameHistory && o.log.Copied.Before(t.log.Copied)
	})
	if i < 0 {
		return 0, false
	}
	at, ok = side[logs[i].node.ID]
	return at, ok
}

// confirmed reports whether a parting is already fully recorded from logs, or the rows have since been found equal
// or been replaced.
func (r *record) confirmed(s *model.Snapshot, next *parting) bool {
	for i := range next.Members {
		for j := range i {
			a, b := next.find(&next.Members[i], s.Nodes), next.find(&next.Members[j], s.Nodes)
			if a == nil || b == nil || next.Members[i].Side == next.Members[j].Side {
				continue
			}
			if !slices.ContainsFunc(r.Partings, func(p parting) bool {
				x, y := p.memberFor(s, a.ID), p.memberFor(s, b.ID)
				switch {
				case x == nil || y == nil:
					return false
				case x.Side != y.Side:
					return p.Known == model.PartingLogged
				case p.Fork == next.Fork && (x.movedAfter(&next.Members[i], next.Since) || y.movedAfter(&next.Members[j], next.Since)):
					return true
				}
				return !x.At.Before(next.Since) && !y.At.Before(next.Since)
			}) {
				return false
			}
		}
	}
	return true
}

// closeConverged ends partings in which only one side wrote: the logs of all nodes involved show the same events up to
// a common view.
func (r *record) closeConverged(s *model.Snapshot, logs []nodeLog) bool {
	changed := false
	for i := range r.Partings {
		view := r.Partings[i].resolve(s)
		if view == nil {
			continue
		}
		var ids []string
		for _, side := range view.Sides {
			ids = append(ids, side.Nodes...)
		}
		if slices.ContainsFunc(ids, func(id string) bool { return r.isGivenUpInPerson(s, id) }) {
			continue
		}
		var own []*Log
		for _, t := range logs {
			// An SST hides the earlier data; applySST handles that case.
			if slices.Contains(ids, t.node.ID) && t.log.From.Before(view.Since) && !t.log.Copied.After(view.Since) {
				own = append(own, t.log)
			}
		}
		if len(own) == len(ids) && consistent(own) {
			changed = r.markEqual(s, ids, s.At) || changed
		}
	}
	return changed
}

// consistent reports whether the nodes are in the same view, and are proven not to have diverged.
func consistent(logs []*Log) bool {
	for i, l := range logs {
		last := l.LastView()
		if !l.InView || last == nil || !last.Same(&logs[0].LastView().Membership) || l.node.HasHole() {
			return false
		}
		for _, o := range logs[:i] {
			if Compare(l, o) != nil {
				return false
			}
		}
	}
	return true
}
