package splitbrain

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/model"
)

// Founded detects that one node recently started a new history while others still had later writes of the previous one;
// it returns nil if the logs do not show that. An empty gcomm:// does this to a cluster that was down: every joiner
// gets the founder's data.
func Founded(s *model.Snapshot, logs map[string]*Log) *model.Founding {
	history := primaryHistory(s)
	founder := founderOf(s, logs, history)
	if founder == nil || history == "" {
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
		if l.history != history { // its data is still there
			had, since, over = Position{l.history, l.seqno}, l.since, false
		}
		// Only data from before the bootstrap counts, not that of a node that diverged later and was rebuilt.
		if had.History != "" && since.Before(f.At) && had.History != history && (had.History != base.History || had.Seqno > base.Seqno) {
			f.Without = append(f.Without, model.FormerPosition{Node: n.ID, History: had.History, Seqno: had.Seqno, Replaced: over})
		}
	}
	if f.Without == nil {
		return nil
	}
	slices.SortStableFunc(f.Without, func(a, b model.FormerPosition) int { return cmp.Compare(b.Seqno, a.Seqno) })
	if base.History == f.Without[0].History {
		f.Base = model.N(base.Seqno)
	}
	return f
}

// founderOf returns the node that recently started a history alone, or nil.
func founderOf(s *model.Snapshot, logs map[string]*Log, history string) *model.Node {
	for _, n := range s.Nodes {
		if l := logs[n.ID]; l != nil && l.Founded != nil && l.history == history && s.At.Sub(l.Founded.At) < recentWindow {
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
	history := primaryHistory(s)
	if !slices.ContainsFunc(b.known.Partings, func(p parting) bool { return p.NewHistory == history && history != "" }) {
		s.Founded = Founded(s, b.logs)
	}
}

// saveFormer saves the current position before data of another history replaces it.
func (l *Log) saveFormer(by string) {
	if l.history == "" && l.loaded.known() && l.loaded.History != by { // the log begins with this start
		l.Former, l.FormerSince, l.FormerExact = l.loaded, l.From, true
	}
	if l.history != "" && l.history != by && l.seqno >= 0 {
		l.Former, l.FormerSince = Position{l.history, l.seqno}, l.since
		l.FormerExact = l.loaded.known() && l.loaded.History == l.history
		// After a crash, the log lacks the last seqnos. Otherwise a higher position is a stale option of the start.
		if l.FormerExact && (l.loaded.Seqno < l.seqno || !l.reached.left) {
			l.Former = l.loaded
		}
	}
}
