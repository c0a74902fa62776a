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
	"github.com/galeratop/galeratop/model"
)

// maxQueuedEvents limits the events waiting for the hook, which handles them one at a time, in order. Further events
// are dropped.
const maxQueuedEvents = 100

// findingEvent is the input of the on_finding program; see docs/reference/output.md.
type findingEvent struct {
	Event    string        `json:"event"` // appeared, worse, ended; better
	At       time.Time     `json:"time"`
	Cluster  string        `json:"cluster"`
	Finding  model.Finding `json:"finding"`
	Headline string        `json:"headline"`
	Incident string        `json:"incident,omitempty"` // began, worsened, ended
}

// findingHook runs the on_finding program for each finding that appears, gets worse or ends. It never blocks polling.
type findingHook struct {
	argv     []string
	timeout  time.Duration // for one run
	grace    time.Duration // for draining the queue on exit
	warnf    func(format string, args ...any)
	known    map[model.FindingID]model.Finding
	incident model.Level // the highest of the one that lasts
	queue    chan findingEvent
	done     chan struct{}
	cancel   context.CancelFunc
	full     bool // the last event was dropped
}

func (a *app) startFindingHook(ctx context.Context, argv []string) *findingHook {
	c := &findingHook{
		argv: argv, timeout: 30 * time.Second, grace: 5 * time.Second, known: map[model.FindingID]model.Finding{}, queue: make(chan findingEvent, maxQueuedEvents), done: make(chan struct{}),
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
	now, worst := make(map[model.FindingID]model.Finding, len(s.Findings)), model.LevelOK
	var events, better []findingEvent
	for _, f := range s.Findings {
		if f.Silenced() {
			continue
		}
		now[f.ID()], worst = f, max(worst, f.Level)
		switch before, old := c.known[f.ID()]; {
		case !old:
			events = append(events, findingEvent{Event: "appeared", Finding: f})
		case f.Level > before.Level:
			events = append(events, findingEvent{Event: "worse", Finding: f})
		case f.Level < before.Level:
			better = append(better, findingEvent{Event: "better", Finding: f})
		}
	}
	for id, f := range c.known {
		if _, still := now[id]; !still {
			events = append(events, findingEvent{Event: "ended", Finding: f})
		}
	}
	for _, e := range c.markIncident(events, better, worst) {
		e.At, e.Cluster, e.Headline = s.At, cluster, s.Headline.Text
		c.enqueue(e)
	}
	c.known = now
}

// markIncident marks the one event with which an incident begins, gets worse or ends. An incident lasts while any
// finding is a warning or critical. One of better is used only if no other event can end it.
func (c *findingHook) markIncident(events, better []findingEvent, worst model.Level) []findingEvent {
	switch open := c.incident >= model.LevelWarning; {
	case worst >= model.LevelWarning && worst > c.incident:
		first := &events[slices.IndexFunc(events, func(e findingEvent) bool { return e.Finding.Level == worst })]
		first.Incident, c.incident = "began", worst
		if open {
			first.Incident = "worsened"
		}
	case worst < model.LevelWarning && open:
		if len(events) == 0 {
			events = better[:1]
		}
		events[len(events)-1].Incident, c.incident = "ended", model.LevelOK
	}
	return events
}

func (c *findingHook) enqueue(r findingEvent) {
	if len(c.argv) == 0 {
		return
	}
	select {
	case c.queue <- r:
		c.full = false
	default:
		if !c.full {
			c.warnf("%s is too slow: %d findings are waiting for it, and further ones are dropped", c.argv[0], maxQueuedEvents)
		}
		c.full = true
	}
}

// work drains the queue. It warns only about the first of consecutive failures.
func (c *findingHook) work(ctx context.Context) {
	defer close(c.done)
	failing := false
	for r := range c.queue {
		err := c.run(ctx, &r)
		if err != nil && !failing {
			c.warnf("%s failed: %v; this is not repeated until it succeeds", c.argv[0], err)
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
	cmd := exec.CommandContext(ctx, c.argv[0], c.argv[1:]...) //nolint:gosec // the user's own configuration names it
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
