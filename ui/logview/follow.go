package logview

import (
	"context"
	"errors"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/ui/console"
)

// The pace of following. Each read may be a login, and a line in the host's security log, so a quiet log is read less often.
const (
	shortestPause  = time.Second
	longestPause   = 5 * time.Second
	bytesPerSecond = 64 << 10 // a log that grows faster is shown with gaps
)

// maxLines bounds what is kept of a log, and so does maxBytes.
const (
	maxLines = 20000
	maxBytes = 3 << 20
)

// tail is one node's log, as far as it has been read.
type tail struct {
	ctx    context.Context //nolint:containedctx // it lives as long as the log is shown
	cancel context.CancelFunc
	// follower and marker belong to the read in flight, if there is one.
	follower *host.Follower
	marker   *marker
	busy     bool
	pause    time.Duration

	source  string
	lines   []line
	read    bool // at least once
	err     error
	refused bool // by the host; asking again would only fill its security log
}

func newTail(ctx context.Context) *tail {
	ctx, cancel := context.WithCancel(ctx)
	return &tail{ctx: ctx, cancel: cancel, marker: &marker{}}
}

// readMsg is the result of one read.
type readMsg struct {
	tail     *tail
	follower *host.Follower // nil if the log was not found
	page     page
	cost     int
	err      error
}

// Next implements console.Fetcher: nothing is read unless the log is on the screen.
func (m *mode) Next(s *console.Console) tea.Cmd {
	t, n, find := m.tail, s.Present().Node(m.node), s.Opt.FollowLog
	if t.busy || t.refused || find == nil || n == nil {
		return nil
	}
	t.busy = true
	ctx, pause, marker, msg := t.ctx, t.pause, t.marker, readMsg{tail: t, follower: t.follower}
	return func() tea.Msg {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return nil
		}
		if msg.follower == nil {
			if msg.follower, msg.err = find(ctx, n); msg.err != nil {
				return msg
			}
			marker.zone = msg.follower.Zone
		}
		growth, err := msg.follower.Next(ctx)
		msg.page, msg.cost, msg.err = marker.page(growth), growth.Cost, err
		return msg
	}
}

// Apply adds the new lines.
func (msg readMsg) Apply(s *console.Console) bool {
	t := msg.tail
	m, open := s.Mode.(*mode)
	if !open || m.tail != t {
		t.cancel()
		return false
	}
	changed := len(msg.page.lines) > 0 || !t.read || msg.err != nil || t.err != nil
	t.busy, t.follower, t.err, t.pause = false, msg.follower, msg.err, msg.pause()
	if msg.follower != nil {
		t.source = msg.follower.Source
	}
	if msg.err != nil {
		e, ok := errors.AsType[*transport.Error](msg.err)
		t.refused = ok && e.Kind == transport.Denied
		return true
	}
	m.shift(t.add(msg.page))
	if !t.read && !m.since.IsZero() {
		m.goToTime(m.since)
	}
	t.read = true
	return changed
}

// pause returns how long to wait before the next read.
func (msg *readMsg) pause() time.Duration {
	switch {
	case msg.err != nil:
		return longestPause
	case !msg.tail.read:
		return shortestPause // the first read is large whatever the log does
	case len(msg.page.lines) == 0:
		return min(msg.tail.pause+shortestPause, longestPause)
	}
	return max(shortestPause, time.Duration(msg.cost)*time.Second/bytesPerSecond)
}

// add appends a page, and returns how many of the oldest lines had to go.
func (t *tail) add(p page) (dropped int) {
	for back, m := range p.amended {
		if back <= len(t.lines) {
			t.lines[len(t.lines)-back].mark = m
		}
	}
	t.lines = append(t.lines, p.lines...)
	size := 0
	for i := range slices.Backward(t.lines) {
		size += len(t.lines[i].Text)
		if size > maxBytes || len(t.lines)-i > maxLines {
			t.lines = slices.Delete(t.lines, 0, i+1)
			return i + 1
		}
	}
	return 0
}
