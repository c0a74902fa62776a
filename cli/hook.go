package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/internal/process/safe"
	"github.com/galeratop/galeratop/internal/serving/incident"
	"github.com/galeratop/galeratop/model"
)

// maxQueuedEvents limits the events waiting for the hook, which handles them one at a time, in order. Further events
// are dropped.
const maxQueuedEvents = 100

// incidentRoom is kept beyond that for the events that page.
const incidentRoom = 10

// findingEvent is the input of the on_finding program; see docs/reference/output.md.
type findingEvent struct {
	Event    string          `json:"event"` // appeared, worse, ended; lasts, quiet
	At       time.Time       `json:"time"`
	Cluster  string          `json:"cluster"`
	Finding  model.Finding   `json:"finding"`
	Headline string          `json:"headline"`
	Incident incident.Change `json:"incident,omitempty"`
	Began    time.Time       `json:"began,omitzero"`           // of that incident
	Lasted   int64           `json:"lasted_seconds,omitempty"` // once it has ended

	argv []string // of the program that gets it
}

// findingHook runs the on_finding program for each finding that appears, gets worse or ends. It never blocks polling.
type findingHook struct {
	settings func() incident.Settings
	timeout  time.Duration // for one run
	grace    time.Duration // for draining the queue on exit
	warnf    func(format string, args ...any)
	known    map[model.FindingID]model.Finding
	incident incident.Tracker
	queue    chan findingEvent
	done     chan struct{}
	cancel   context.CancelFunc
	full     bool // the last event was dropped
}

func (a *app) startFindingHook(ctx context.Context, settings func() incident.Settings) *findingHook {
	c := &findingHook{
		settings: settings, timeout: 30 * time.Second, grace: 5 * time.Second,
		queue: make(chan findingEvent, maxQueuedEvents+incidentRoom), done: make(chan struct{}),
		warnf: func(format string, args ...any) {
			a.warn("on_finding: " + model.Printable(fmt.Sprintf(format, args...), 500))
		},
	}
	ctx, c.cancel = context.WithCancel(context.WithoutCancel(ctx)) // cancelled by stop
	safe.Go(func() { c.work(ctx) })
	return c
}

// compare queues an event for each finding that changed since the previous snapshot.
func (c *findingHook) compare(s *model.Snapshot, cluster string) {
	now, settings := make(map[model.FindingID]model.Finding, len(s.Findings)), c.settings()
	var events []findingEvent
	for _, f := range s.Findings {
		if f.Silenced() {
			continue
		}
		now[f.ID()] = f
		switch before, old := c.known[f.ID()]; {
		case !old:
			events = append(events, findingEvent{Event: "appeared", Finding: f})
		case f.Level > before.Level:
			events = append(events, findingEvent{Event: "worse", Finding: f})
		}
	}
	for id, f := range c.known {
		if _, still := now[id]; !still {
			events = append(events, findingEvent{Event: "ended", Finding: f})
		}
	}
	for _, e := range c.withIncident(events, c.incident.Next(s, settings.Policy)) {
		e.At, e.Cluster, e.Headline, e.argv = s.At, cluster, s.Headline.Text, settings.OnFinding
		c.enqueue(e)
	}
	c.known = now
}

// withIncident puts a change of the incident on the event of its finding, or on one of its own if there is none now.
func (c *findingHook) withIncident(events []findingEvent, change incident.Change) []findingEvent {
	if change == "" {
		return events
	}
	told := &c.incident.Incident
	e := findingEvent{Event: "lasts", Finding: told.Finding, Incident: change, Began: told.First}
	if change == incident.Ended {
		e.Event, e.Lasted = "quiet", int64(told.Last.Sub(told.First)/time.Second)+1
		return append(events, e)
	}
	i := slices.IndexFunc(events, func(own findingEvent) bool { return own.Finding.ID() == told.Finding.ID() })
	if i < 0 {
		return append(events, e)
	}
	e.Event = events[i].Event
	events[i] = e
	return events
}

func (c *findingHook) enqueue(r findingEvent) {
	if len(r.argv) == 0 {
		return
	}
	if r.Incident == "" && len(c.queue) >= maxQueuedEvents {
		c.drop(&r)
		return
	}
	select {
	case c.queue <- r:
		c.full = false
	default:
		c.drop(&r)
	}
}

func (c *findingHook) drop(r *findingEvent) {
	if !c.full {
		c.warnf("%s is too slow: %d findings are waiting for it, and further ones are dropped", r.argv[0], maxQueuedEvents)
	}
	c.full = true
}

// work drains the queue. It warns only about the first of consecutive failures.
func (c *findingHook) work(ctx context.Context) {
	defer close(c.done)
	failing := false
	for r := range c.queue {
		err := c.run(ctx, &r)
		if err != nil && !failing {
			c.warnf("%s failed: %v; this is not repeated until it succeeds", r.argv[0], err)
		}
		failing = err != nil
	}
}

func (c *findingHook) run(ctx context.Context, r *findingEvent) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, r.argv[0], r.argv[1:]...) //nolint:gosec // the user's own configuration names it
	cmd.Stdin, cmd.Stderr = bytes.NewReader(append(text, '\n')), os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C must not kill a notification in progress
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = time.Second // its children may keep stdin open
	err = cmd.Run()
	if ctx.Err() != nil {
		return fmt.Errorf("it was killed after %v", c.timeout)
	}
	return err
}

// stop gives the queued events the grace period to be delivered, then kills the program.
func (c *findingHook) stop() {
	close(c.queue)
	defer c.cancel()
	select {
	case <-c.done:
	case <-time.After(c.grace):
		c.cancel()
		<-c.done
	}
}
