package ui

import (
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// player is a feed that plays a recording.
type player interface {
	Seek(time.Time)
	Span() (from, to time.Time)
	Event(ctx context.Context, from time.Time, back bool) time.Time
	Over() bool
	TakeError() error
}

// pollPlayer checks for the end of the recording and for read errors, once a second.
func pollPlayer(s *console.Console) {
	p, ok := s.Feed.(player)
	if !ok {
		return
	}
	s.Ended = p.Over()
	if err := p.TakeError(); err != nil {
		s.Notify(model.Printable(err.Error(), 300))
	}
}

// seek restarts playback at a time outside the kept history, and reports whether it did.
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
	s.seekTarget = at
	if s.Paused {
		s.togglePause()
	}
	s.Notify("playing from " + at.Local().Format(time.DateTime))
	return true
}

// onDay moves a time to the next day if that brings it within the recording.
func onDay(s *console.Console, at time.Time) time.Time {
	if p, ok := s.Feed.(player); ok {
		from, to := p.Span()
		if next := at.AddDate(0, 0, 1); at.Before(from) && !next.After(to) {
			return next
		}
	}
	return at
}

// resetAfterSeek clears the history once playback has jumped, and reloads what precedes the new position. A snapshot
// from before the jump may still be in flight.
func (s *shell) resetAfterSeek(next *model.Snapshot) tea.Cmd {
	if _, ok := s.Feed.(player); !ok || s.Latest == nil {
		return nil
	}
	ahead := s.seekTarget.After(s.Latest.At) && !next.At.Before(s.seekTarget)
	if !ahead && !next.At.Before(s.Latest.At) {
		return nil
	}
	s.seekTarget = time.Time{}
	fresh := console.NewMemory(historyTicks, true)
	fresh.Day = s.Day // keyed by time, so still valid
	s.past, s.Memory = record.Memory{}, fresh
	clear(s.graphsRead)
	return s.loadRecorded
}

// timeRange returns the earliest and latest time that can be shown.
func (s *shell) timeRange() (oldest, newest time.Time) {
	if p, ok := s.Feed.(player); ok {
		return p.Span()
	}
	return s.past.Time(0), s.Present().At
}
