package incident

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/clue/progress"
	"github.com/galeratop/galeratop/model"
)

// settling is how long a node that is Synced again may take to get its clients back.
const settling = 30 * time.Second

// plannedStops follows each member from an orderly stop to its return, by its ID.
type plannedStops map[string]*member

type member struct {
	stopped time.Time     // zero if its last absence was no orderly stop
	away    time.Duration // since its stop, without the time in which it is seen to make progress
	back    time.Duration // since it is Synced again
	planned bool
}

func (p *plannedStops) update(s *model.Snapshot, elapsed, limit time.Duration) {
	next := make(plannedStops, len(s.Nodes))
	for _, n := range s.Nodes {
		m := (*p)[n.ID]
		if m == nil {
			m = &member{}
		}
		m.follow(n, elapsed)
		m.planned = m.planned && m.away < limit && m.back < settling
		next[n.ID] = m
	}
	*p = next
}

func (m *member) follow(n *model.Node, elapsed time.Duration) {
	switch {
	case !n.Found.Stopped.Equal(m.stopped):
		m.stopped, m.planned, m.back = n.Found.Stopped, !n.Found.Stopped.IsZero(), 0
	case n.Synced():
		m.away, m.back = 0, m.back+elapsed
	case !n.Listed && !progress.Explains(n):
		m.away += elapsed
	}
	if n.Found.StoppedCleanly && !n.Up() && !n.Listed {
		m.planned, m.back = true, 0
	}
}

// explain reports whether a finding is only what a planned stop brings about, while the quorum is safe.
func (p plannedStops) explain(s *model.Snapshot, f *model.Finding) bool {
	planned := func(id string) bool { return p[id] != nil && p[id].planned }
	switch o := s.OutageOf(f.About); {
	case !quorumIsSafe(s), o != nil && (o.State == model.OutageFailed || o.State == model.OutageStuck):
		return false
	case f.Level == model.LevelCritical: // an absence becomes critical after a minute
		return f.Kind == model.KindExposed && planned(f.About) && !s.Node(f.About).Up()
	case f.Kind == model.KindExposed: // the others are more at risk without it
		cameWith := func(n *model.Node) bool { return planned(n.ID) && !f.Since.Before(p[n.ID].stopped) }
		absent := func(id string) bool { return s.Node(id) != nil && !s.Node(id).Listed && !planned(id) }
		return slices.ContainsFunc(f.Nodes, planned) ||
			slices.ContainsFunc(s.Nodes, cameWith) && !slices.ContainsFunc(f.Nodes, absent)
	}
	return len(f.Nodes) > 0 && planned(f.Nodes[0])
}

// quorumIsSafe reports whether at least half of the members are in one Primary Component.
func quorumIsSafe(s *model.Snapshot) bool {
	members := s.Members()
	c := members.SolePrimary()
	return c != nil && 2*len(c.Nodes) >= len(members.Nodes)
}
