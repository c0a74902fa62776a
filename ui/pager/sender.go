package pager

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

var pageRetries = backoff.Range{First: time.Second, Last: 30 * time.Second}

// pageSender tells the on_finding program of each problem, at least once, and also across a restart.
type pageSender struct {
	hook    *Hook
	tracker Tracker
	outbox  *Outbox
	waiting chan struct{} // there is a new message
	changed chan struct{} // the outbox is to be stored

	file   statefile.File[Stored] // the zero value stores nothing
	warned bool                   // about the file
}

func newPager(hook *Hook, path string) *pageSender {
	p := &pageSender{hook: hook, waiting: make(chan struct{}, 1), changed: make(chan struct{}, 1)}
	p.file.Path = path
	left, err := p.file.Read()
	if err != nil {
		hook.warnf("%v; paging goes on, but without what an earlier watcher has stored", err)
		p.warned = true
	}
	left.Mask(hook.values) // a release that did not mask may have written it
	p.tracker.Resume(left)
	p.outbox = NewOutbox(left)
	return p
}

func signalOnce(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (p *pageSender) next(s *model.Snapshot, cluster string, policy Policy) {
	messages := p.tracker.Next(s, policy)
	for i := range messages {
		messages[i].Cluster = cluster
	}
	p.outbox.Add(messages, &p.tracker)
	if len(messages) > 0 {
		signalOnce(p.changed)
		signalOnce(p.waiting)
	}
}

// deliver sends the messages until stopping is closed, and then tries once more.
func (p *pageSender) deliver(ctx context.Context, stopping <-chan struct{}) {
	send := func(m *Message, allOver bool) error {
		return p.hook.page(ctx, pageEvent(m, allOver))
	}
	for failures := 0; ; {
		var retry <-chan time.Time
		if p.outbox.Deliver(time.Now(), send) {
			failures = 0
		} else {
			retry, failures = time.After(pageRetries.Delay(failures)), failures+1
		}
		signalOnce(p.changed)
		select {
		case <-retry:
		case <-p.waiting:
		case <-stopping:
			p.outbox.Deliver(time.Now(), send)
			return
		}
	}
}

// pageEvent returns the input of the program. One that keys its alert by the cluster ends it when incident is ended, so
// only the last problem says that.
func pageEvent(m *Message, allOver bool) *Event {
	e := &Event{
		Event: "lasts", At: m.At, Cluster: m.Cluster, Finding: m.Problem.Finding, Headline: m.Headline,
		Incident: m.Change, Began: m.Problem.First, Problem: m.Problem.Key, ProblemChange: m.Change,
		Worsenings: new(m.Problem.Worsenings),
	}
	if m.Change != Ended {
		return e
	}
	e.Event, e.Lasted = "quiet", int64(m.Problem.Last.Sub(m.Problem.First)/time.Second)+1
	if !allOver {
		e.Event, e.Incident = "resolved", ""
	}
	return e
}

// keep stores the outbox after each change, and a last time when delivered is closed. A disk that hangs delays no page.
func (p *pageSender) keep(delivered <-chan struct{}) {
	for {
		select {
		case <-p.changed:
			p.store()
		case <-delivered:
			p.store()
			return
		}
	}
}

func (p *pageSender) store() {
	if p.file.Path == "" {
		return
	}
	err := p.file.Write(p.outbox.Stored())
	if err != nil && !p.warned {
		p.hook.warnf("%v; paging goes on, but a restart would forget the problems that fire", err)
	}
	p.warned = err != nil
}
