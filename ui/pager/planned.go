package pager

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/progress"
	"github.com/galeratop/galeratop/model/judge"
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
	resumed bool // from an earlier process, and not seen since
	// leftInWindow is true once it has left the group in a window, and closed is for how long it has since been a
	// member again that takes no clients.
	leftInWindow bool
	closed       time.Duration
	overdue      bool // that has lasted longer than a restart may
}

func (p *plannedStops) update(s *model.Snapshot, elapsed, limit time.Duration) {
	next := make(plannedStops, len(s.Nodes))
	for _, n := range s.Nodes {
		m := (*p)[n.ID]
		if m == nil {
			m = &member{}
		}
		m.follow(s, n, elapsed)
		inWindow := isInWindow(s, n)
		m.leftInWindow = inWindow && (m.leftInWindow || !judge.IsMember(n))
		m.overdue = m.leftInWindow && judge.IsMember(n) && m.closed >= limit
		if inWindow && !m.overdue {
			m.planned, m.back = true, 0
		} else {
			inTime := !m.overdue && m.away < limit && m.back < settling
			m.planned = m.planned && inTime
		}
		next[n.ID] = m
	}
	*p = next
}

func (m *member) follow(s *model.Snapshot, n *model.Node, elapsed time.Duration) {
	receives := slices.ContainsFunc(s.Transfers, func(t model.Transfer) bool { return t.JoinerID == n.ID })
	if m.resumed && n.Found.Stopped.IsZero() && !judge.IsMember(n) { // the diagnosis may not know of its stop
		m.stopped = time.Time{}
	}
	m.resumed = false
	switch {
	case !n.Found.Stopped.Equal(m.stopped):
		m.stopped, m.back = n.Found.Stopped, 0
		m.planned = !m.stopped.IsZero() && (m.planned || !n.Synced())
	case n.Synced():
		m.away, m.back = 0, m.back+elapsed
	case !receives && !progress.Explains(n):
		m.away, m.closed = m.away+elapsed, m.closed+elapsed
	}
	if n.Up() || !judge.IsMember(n) {
		m.closed = 0
	}
	if n.Found.StoppedCleanly && judge.IsAway(n) {
		m.planned, m.back = true, 0
	}
}

// isInWindow reports whether a node is absent, and config.toml accepts that for now.
func isInWindow(s *model.Snapshot, n *model.Node) bool {
	return !n.Up() && slices.ContainsFunc(s.Findings, func(f model.Finding) bool {
		accepted := f.Lowered != nil && f.Level < model.LevelWarning
		return accepted && f.Recover && f.About == n.ID
	})
}

func (p plannedStops) has(id string) bool { return p[id] != nil && p[id].planned }

// unlowered returns a finding without the lowering of a window, if its node is back and has not served for too long.
func (p plannedStops) unlowered(f *model.Finding) *model.Finding {
	if m := p[f.About]; m == nil || !m.overdue || !f.Recover || f.Lowered == nil {
		return f
	}
	raised := *f
	raised.Level, raised.Lowered = f.Lowered.From, nil
	return &raised
}

// excuse reports whether a finding is only what planned stops bring about, while the quorum is safe.
func (p plannedStops) excuse(s *model.Snapshot, f *model.Finding) bool {
	switch o := s.OutageOf(f.About); {
	case !quorumIsSafe(s), o != nil && (o.State == model.OutageFailed || o.State == model.OutageStuck):
		return false
	case f.Level == model.LevelCritical: // an absence becomes critical after a minute
		isAbsence := f.Recover && !isFault(f)
		return isAbsence && p.has(f.About) && !s.Node(f.About).Up()
	case isFault(f): // a node that is Synced again must serve
		return followsFromAbsence(s, f, func(id string) bool { return p.has(id) && !s.Node(id).Synced() })
	}
	return followsFromAbsence(s, f, p.has)
}
