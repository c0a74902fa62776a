package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/model"
)

// maxQueuedEvents limits the events waiting for the hook, which handles them one at a time, in order. Further events
// are dropped.
const mostReports = 100

// findingEvent is the input of the on_finding program; see docs/check.md.
type news struct {
	Event   string        `json:"event"` // appeared, worse, ended
	At      time.Time     `json:"time"`
	Cluster string        `json:"cluster"`
	Finding model.Finding `json:"finding"`
}

// findingHook runs the on_finding program for each finding that appears, gets worse or ends. It never blocks polling.
type announcer struct {
	argv    []string
	limit   time.Duration // for one run
	grace   time.Duration // for draining the queue on exit
	say     func(format string, args ...any)
	known   map[model.FindingID]model.Finding
	waiting chan news
	done    chan struct{}
	cancel  context.CancelFunc
	full    bool // the last event was dropped
}

func (a *app) announcer(ctx context.Context, argv []string) *announcer {
	c := &announcer{
		argv: argv, limit: 30 * time.Second, grace: 5 * time.Second, known: map[model.FindingID]model.Finding{}, waiting: make(chan news, mostReports), done: make(chan struct{}),
		say: func(format string, args ...any) {
			a.warn("on_finding: " + model.Printable(fmt.Sprintf(format, args...), 500))
		},
	}
	ctx, c.cancel = context.WithCancel(context.WithoutCancel(ctx)) // cancelled by stop
	go c.work(ctx)
	return c
}

// compare queues an event for each finding that changed since the previous snapshot.
func (c *announcer) compare(s *model.Snapshot, cluster string) {
	now := make(map[model.FindingID]model.Finding, len(s.Findings))
	for i := range s.Findings {
		f := &s.Findings[i]
		now[f.ID()] = *f
		switch before, old := c.known[f.ID()]; {
		case !old:
			c.put(news{"appeared", s.At, cluster, *f})
		case f.Level > before.Level:
			c.put(news{"worse", s.At, cluster, *f})
		}
	}
	for id, f := range c.known {
		if _, still := now[id]; !still {
			c.put(news{"ended", s.At, cluster, f})
		}
	}
	c.known = now
}

func (c *announcer) put(r news) {
	if len(c.argv) == 0 {
		return
	}
	select {
	case c.waiting <- r:
		c.full = false
	default:
		if !c.full {
			c.say("%s is too slow: %d findings are waiting for it, and further ones are dropped", c.argv[0], mostReports)
		}
		c.full = true
	}
}

// work drains the queue. It warns only about the first of consecutive failures.
func (c *announcer) work(ctx context.Context) {
	defer close(c.done)
	failing := false
	for r := range c.waiting {
		err := c.run(ctx, &r)
		if err != nil && !failing {
			c.say("%s failed: %v; this is not repeated until it succeeds", c.argv[0], err)
		}
		failing = err != nil
	}
}

func (c *announcer) run(ctx context.Context, r *news) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, c.limit)
	defer cancel()
	cmd := exec.CommandContext(ctx, c.argv[0], c.argv[1:]...) //nolint:gosec // the user's own configuration names it
	cmd.Stdin, cmd.Stderr = bytes.NewReader(append(text, '\n')), os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C must not kill a notification in progress
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = time.Second // its children may keep stdin open
	err = cmd.Run()
	if ctx.Err() != nil {
		return fmt.Errorf("it was killed after %v", c.limit)
	}
	return err
}

// stop gives the queued events the grace period to be delivered, then kills the program.
func (c *announcer) end() {
	close(c.waiting)
	defer c.cancel()
	select {
	case <-c.done:
	case <-time.After(c.grace):
		c.cancel()
		<-c.done
	}
}
