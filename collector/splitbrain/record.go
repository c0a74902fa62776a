package splitbrain

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// memberFor returns a node's unsettled entry, or nil.
func (p *parting) memberFor(s *model.Snapshot, id string) *member {
	for i := range p.Members {
		if m := &p.Members[i]; m.Settled == "" {
			if n := p.find(m, s.Nodes); n != nil && n.ID == id {
				return m
			}
		}
	}
	return nil
}

// lists reports whether a node has an entry, be it settled.
func (p *parting) lists(s *model.Snapshot, id string) bool {
	return slices.ContainsFunc(p.Members, func(m member) bool { return p.find(&m, s.Nodes) == s.Node(id) })
}

// separates reports whether two nodes are on different sides.
func (p *parting) separates(s *model.Snapshot, a, b string) bool {
	x, y := p.memberFor(s, a), p.memberFor(s, b)
	return x != nil && y != nil && x.Side != y.Side
}

// add records a parting and removes those that it supersedes.
func (r *record) add(s *model.Snapshot, next parting) {
	r.Partings = slices.DeleteFunc(r.Partings, func(old parting) bool {
		view := old.resolve(s)
		superseded := view != nil && coveredBy(s, view, &next)
		if superseded {
			next.inherit(s, view)
		}
		return superseded
	})
	r.applyChoice(s, &next)
	r.Partings = append(r.Partings, next)
}

// applyChoice marks the sides of a new parting whose nodes were all given up before. So a choice holds whether it is
// learnt before or after the proof of the split.
func (r *record) applyChoice(s *model.Snapshot, next *parting) {
	var losers []string
	for i := range r.Partings {
		for _, side := range cmp.Or(r.Partings[i].resolve(s), &model.Parting{}).Sides {
			if side.GivenUp {
				losers = append(losers, side.Nodes...)
			}
		}
	}
	next.markLosers(s, losers)
}

// markLosers gives up the sides whose data survives on no node, and returns the IDs of their nodes.
func (p *parting) markLosers(s *model.Snapshot, losers []string) (marked []string) {
	kept := map[int]bool{}
	for _, n := range s.Nodes {
		if m := p.memberFor(s, n.ID); m != nil && !slices.Contains(losers, n.ID) {
			kept[m.Side] = true
		}
	}
	for _, n := range s.Nodes {
		m := p.memberFor(s, n.ID)
		if m == nil {
			continue
		}
		m.GivenUp = !kept[m.Side]
		if m.GivenUp {
			marked = append(marked, n.ID)
		}
	}
	return marked
}

// coveredBy reports whether next separates every pair of nodes that old does, and no side of old was given up.
func coveredBy(s *model.Snapshot, old *model.Parting, next *parting) bool {
	for i := range old.Sides {
		for j := range i {
			for _, a := range old.Sides[i].Nodes {
				for _, b := range old.Sides[j].Nodes {
					if old.Sides[i].GivenUp || old.Sides[j].GivenUp || !next.separates(s, a, b) {
						return false
					}
				}
			}
		}
	}
	return true
}

// covers reports whether every pair that next separates is already recorded as diverged.
func (r *record) covers(s *model.Snapshot, next *parting) bool {
	for i := range next.Members {
		for j := range i {
			a, b := next.find(&next.Members[i], s.Nodes), next.find(&next.Members[j], s.Nodes)
			if a == nil || b == nil || next.Members[i].Side == next.Members[j].Side {
				continue
			}
			if !slices.ContainsFunc(r.Partings, func(p parting) bool { return p.separates(s, a.ID, b.ID) }) {
				return false
			}
		}
	}
	return true
}

// addSplit records concurrent Primary Components.
func (r *record) addSplit(s *model.Snapshot, since time.Time) bool {
	next := parting{Since: since, Known: model.PartingSeen}
	side := 0
	for _, c := range s.Primaries() {
		names := make([]string, 0, len(c.Nodes))
		for _, n := range s.Nodes {
			if slices.Contains(c.Nodes, n.ID) || slices.Contains(c.Silent, n.ID) && !inOtherPrimary(s, c, n.ID) {
				next.Members = append(next.Members, memberOf(n, side))
				names = append(names, n.Name)
			}
		}
		next.Proof = append(next.Proof, model.Evidence{
			Node: strings.Join(names, ", "), Variable: "wsrep_cluster_status", Value: "Primary apart from the others, seen " + formatTime(since),
		})
		side++
	}
	if side < 2 || r.covers(s, &next) {
		return false
	}
	r.add(s, next)
	return true
}

// formatTime includes the date, since the text may be read days later.
func formatTime(at time.Time) string { return at.Local().Format("2006-01-02 15:04:05") }

func inOtherPrimary(s *model.Snapshot, but *model.Component, id string) bool {
	return slices.ContainsFunc(s.Components, func(c model.Component) bool {
		return c.Primary && !slices.Equal(c.Nodes, but.Nodes) && (slices.Contains(c.Nodes, id) || slices.Contains(c.Silent, id))
	})
}

// detectSSTs finds Synced nodes whose data came by SST: its history has changed, or its files are newer than the server
// process.
func (r *record) detectSSTs(s *model.Snapshot, logs map[string]*Log) bool {
	changed := false
	for _, n := range s.Nodes {
		if !n.Synced() {
			continue
		}
		if at := sstTime(n); !at.IsZero() && !logs[n.ID].hasSSTNear(at) {
			changed = r.applySST(s, n.ID, "", at) || changed
		}
		for i := range r.Partings {
			changed = r.Partings[i].noteHistory(s, n) || changed
		}
	}
	return changed
}

// noteHistory handles a Synced node whose history has changed.
func (p *parting) noteHistory(s *model.Snapshot, n *model.Node) bool {
	m, history := p.memberFor(s, n.ID), n.Status().ClusterStateUUID
	switch {
	case m == nil || m.History == "" || history == "" || history == m.History:
		return false
	case p.Known == model.PartingDeclared && !m.GivenUp: // what was given up stays so
		m.History, p.NewHistory = history, history
	default:
		m.Settled, m.At = "it has the data of another history", s.At
	}
	return true
}

// keptHistory returns the state UUID of the nodes that are not given up, by their samples or logs; "" if it is unknown.
func keptHistory(s *model.Snapshot, losers []string, logs map[string]*Log) string {
	for _, n := range s.Nodes {
		history := historyOf(n)
		if l := logs[n.ID]; l != nil && !n.Up() {
			history = cmp.Or(l.Position().UUID, history)
		}
		if history != "" && !slices.Contains(losers, n.ID) {
			return history
		}
	}
	return ""
}

// sstTime returns when a node's data files were created if the server was already running then, which only happens in
// an SST. Otherwise, or if unknown, it returns zero.
func sstTime(n *model.Node) time.Time {
	files, up := n.Sample.Slow.Files, n.Status().Uptime
	if files == nil || !files.Age.Known || !up.Known {
		return time.Time{}
	}
	at := files.At.Add(-time.Duration(files.Age.V) * time.Second)
	if at.Before(startTime(n).Add(time.Second)) {
		return time.Time{}
	}
	return at
}

// startTime returns when a node's server started, or zero if unknown.
func startTime(n *model.Node) time.Time {
	if n == nil || !n.Up() || !n.Status().Uptime.Known {
		return time.Time{}
	}
	return n.Sample.At.Add(-time.Duration(n.Status().Uptime.V) * time.Second)
}

// hasSSTNear reports whether the log has an SST at about that time. It is then the better source: it shows the donor
// and what happened since.
func (l *Log) hasSSTNear(copied time.Time) bool {
	return l != nil && !l.Copied.IsZero() && copied.Sub(l.Copied).Abs() < sstWindow
}

// applySST moves a node to its donor's side, or to the result of guessSide if the donor is unknown.
func (r *record) applySST(s *model.Snapshot, id, donor string, at time.Time) bool {
	changed, began := r.settleFlaws(s, id, at), startTime(s.Node(id))
	changed = r.inheritDamage(s, id, donor, at) || changed
	for i := range r.Partings {
		p := &r.Partings[i]
		if !at.After(p.Since) {
			continue
		}
		m, from := p.memberFor(s, id), p.memberFor(s, donor)
		switch {
		case m == nil && from == nil, m != nil && !m.isNewSST(at, began, from != nil):
			continue
		case m == nil && from.presumed() && p.lists(s, id): // it was seen to serve, so nobody has chosen about its data
			continue
		case m == nil:
			p.Members = append(p.Members, memberOf(s.Node(id), from.Side))
			m = &p.Members[len(p.Members)-1]
			m.GivenUp, m.Presumed = from.presumed(), from.presumed() // then its serving refutes that too
		case from == nil:
			m.Side, m.GivenUp, m.Kept = p.guessSide(s, id), false, ""
		default:
			m.Side, m.GivenUp, m.Kept, m.History = from.Side, from.GivenUp, from.Kept, from.History
		}
		m.At, m.Guessed, changed = at, from == nil, true
	}
	return changed
}

// guessSide returns the side shared by all other members of the node's group, one of which was the donor. If they are
// on several sides it returns a new one.
func (p *parting) guessSide(s *model.Snapshot, but string) int {
	group := slices.IndexFunc(s.Components, func(c model.Component) bool { return c.Primary && slices.Contains(c.Nodes, but) })
	side, next := -1, 0
	several := false
	for i := range p.Members {
		m := &p.Members[i]
		next = max(next, m.Side+1)
		n := p.find(m, s.Nodes)
		if m.Settled != "" || n == nil || n.ID == but || !n.Up() || !n.Status().InPrimary() ||
			group >= 0 && !slices.Contains(s.Components[group].Nodes, n.ID) {
			continue
		}
		several = several || side >= 0 && side != m.Side
		side = m.Side
	}
	if several || side < 0 {
		return next
	}
	return side
}

// markEqual puts nodes whose rows were found equal on one side.
func (r *record) markEqual(s *model.Snapshot, ids []string, at time.Time) bool {
	changed := false
	for i := range r.Partings {
		var first *member
		for _, id := range ids {
			m := r.Partings[i].memberFor(s, id)
			switch {
			case m == nil:
			case first == nil:
				first = m
			default:
				m.Side, m.GivenUp, m.At, first.At, changed = first.Side, first.GivenUp, at, at, true
			}
		}
	}
	return changed
}

// giveUp marks the losing side of every parting, and creates a parting if none was observed: a node declared lost may
// have writes that the others lack. history stands in for that of a node which was never sampled.
// The nodes in silent may have been running unseen at the time.
func (r *record) giveUp(s *model.Snapshot, losers, silent []string, history string, at time.Time) bool {
	changed := false
	var told []string
	for i := range r.Partings {
		p := &r.Partings[i]
		if p.resolve(s) == nil {
			continue
		}
		changed, p.Decided = true, at
		if marked := p.markLosers(s, losers); len(p.keptNodes(s)) > 0 { // else it ends when one side is rebuilt
			told = append(told, marked...)
		}
	}
	next := parting{Since: at, Decided: at, Known: model.PartingDeclared}
	names := []string(nil)
	for _, n := range s.Nodes {
		switch lost := slices.Contains(losers, n.ID); {
		case lost && !slices.Contains(told, n.ID):
			m := memberOf(n, 1)
			m.GivenUp, m.Presumed = true, slices.Contains(silent, n.ID)
			next.Members, names = append(next.Members, m), append(names, n.Name)
		case !lost:
			next.Members = append(next.Members, memberOf(n, 0))
		}
	}
	if names == nil {
		return changed
	}
	for i := range next.Members {
		next.Members[i].History = cmp.Or(next.Members[i].History, history)
	}
	next.Proof = []model.Evidence{{Node: strings.Join(names, ", "), Variable: "given up", Value: formatTime(at)}}
	r.Partings = append(r.Partings, next)
	return true
}
