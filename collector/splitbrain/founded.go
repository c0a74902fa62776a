package splitbrain

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// Founded detects that one node recently started a new history while others still had later writes of the previous one;
// it returns nil if the logs do not show that. An empty gcomm:// does this to a cluster that was down: every joiner
// gets the founder's data.
func Founded(s *model.Snapshot, logs map[string]*Log) *model.Founding {
	uuid := primaryHistory(s)
	founder := founderOf(s, logs, uuid)
	if founder == nil || uuid == "" {
		return nil
	}
	base := logs[founder.ID].Former
	f := &model.Founding{At: logs[founder.ID].Founded.At, Node: founder.ID}
	for _, n := range s.Nodes {
		l := logs[n.ID]
		if l == nil || n == founder {
			continue
		}
		had, since, over := l.Former, l.FormerSince, true
		if l.Position().UUID != uuid { // its data is still there
			had, since, over = l.Position(), l.Since, false
		}
		// Only data from before the bootstrap counts, not that of a node that diverged later and was rebuilt.
		lacking := had.UUID != base.UUID || had.Seqno > base.Seqno
		if had.UUID != "" && since.Before(f.At) && had.UUID != uuid && lacking {
			former := model.FormerPosition{Node: n.ID, History: had.UUID, Seqno: had.Seqno, Replaced: over}
			f.Without = append(f.Without, former)
		}
	}
	if f.Without == nil {
		return nil
	}
	slices.SortStableFunc(f.Without, func(a, b model.FormerPosition) int { return cmp.Compare(b.Seqno, a.Seqno) })
	if base.UUID == f.Without[0].History {
		f.Base = model.N(base.Seqno)
	}
	return f
}

// founderOf returns the node that recently started a history alone, or nil.
func founderOf(s *model.Snapshot, logs map[string]*Log, uuid string) *model.Node {
	for _, n := range s.Nodes {
		l := logs[n.ID]
		if l != nil && l.Founded != nil && l.Position().UUID == uuid && s.At.Sub(l.Founded.At) < history.Recent {
			return n
		}
	}
	return nil
}

// primaryHistory returns the state UUID of the only Primary Component, or "".
func primaryHistory(s *model.Snapshot) string {
	if c := s.SolePrimary(); c != nil {
		for _, id := range c.Nodes {
			if n := s.Node(id); n.Up() && n.Status().InPrimary() {
				return historyOf(n)
			}
		}
	}
	return ""
}

// FillFounded records the result of Founded in an unpublished snapshot, unless a person had given up the others first.
func (b *Store) FillFounded(s *model.Snapshot) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	uuid := primaryHistory(s)
	if uuid == "" || !slices.ContainsFunc(b.known.Partings, func(p parting) bool { return p.NewHistory == uuid }) {
		s.Founded = Founded(s, b.logs)
	}
}
