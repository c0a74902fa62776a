package ui

import (
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/record"
	"github.com/galeratop/galeratop/ui/console"
)

// player is a feed that plays a recording.
type player interface {
	Seek(time.Time)
	Span() (from, to time.Time)
	Event(ctx context.Context, from time.Time, back bool) time.Time
	Over() bool
	Trouble() error
}

// played looks after a recording that is played, once a second.
func played(s *console.Console) {
	p, ok := s.Feed.(player)
	if !ok {
		return
	}
	s.Ended = p.Over()
	if err := p.Trouble(); err != nil {
		s.Say(model.Printable(err.Error(), 300))
	}
}

// seek has a recording played from a time that is not remembered; it reports whether there is one that has it.
func (s *shell) seek(at time.Time) bool {
	p, ok := s.Feed.(player)
	if !ok || !at.After(s.Present().At) && !at.Before(s.past.Time(0)) {
		return false
	}
	from, to := p.Span()
	if at.Before(from) || at.After(to) {
		return false
	}
	p.Seek(at)
	s.sought = at
	if s.Paused {
		s.pause()
	}
	s.Say("playing from " + at.Local().Format(time.DateTime))
	return true
}

// onDay is a time of day on the day on which a recording has it.
func onDay(s *console.Console, at time.Time) time.Time {
	if p, ok := s.Feed.(player); ok {
		from, to := p.Span()
		if next := at.AddDate(0, 0, 1); at.Before(from) && !next.After(to) {
			return next
		}
	}
	return at
}

// rewind forgets what was played when a recording goes on at another time, and recalls what was before that. A snapshot
// from before the jump may still be on its way.
func (s *shell) rewind(next *model.Snapshot) tea.Cmd {
	if _, ok := s.Feed.(player); !ok || s.Latest == nil {
		return nil
	}
	ahead := s.sought.After(s.Latest.At) && !next.At.Before(s.sought)
	if !ahead && !next.At.Before(s.Latest.At) {
		return nil
	}
	s.sought = time.Time{}
	fresh := console.NewMemory(depth, true)
	fresh.Day = s.Day // keyed by time, so still valid
	s.past, s.Memory = record.Memory{}, fresh
	return s.recall
}

// ends are the first and the last moment that can be gone to.
func (s *shell) ends() (oldest, newest time.Time) {
	if p, ok := s.Feed.(player); ok {
		return p.Span()
	}
	return s.past.Time(0), s.Present().At
}
