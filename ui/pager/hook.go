package pager

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
)

// maxQueuedEvents limits the events waiting for the hook, which handles them one at a time, in order. Further events
// are dropped.
const maxQueuedEvents = 100

// exitRejected is how the program says that another attempt would fail too. It is EX_DATAERR of sysexits.h.
const exitRejected = 65

// Event is the input of the on_finding program; see docs/reference/output.md.
type Event struct {
	Event    string        `json:"event"` // appeared, worse, ended; lasts, resolved, quiet
	At       time.Time     `json:"time"`
	Cluster  string        `json:"cluster"`
	Finding  model.Finding `json:"finding"`
	Headline string        `json:"headline"`
	Incident Change        `json:"incident,omitempty"`
	Began    time.Time     `json:"began,omitzero"`           // of that problem
	Lasted   int64         `json:"lasted_seconds,omitempty"` // once it has ended
	// Problem is the key of a page, and ProblemChange what has happened to that problem.
	Problem       string `json:"problem,omitempty"`
	ProblemChange Change `json:"problem_change,omitempty"`
	Worsenings    *int   `json:"worsenings,omitempty"` // of that problem, so far; on every page
	Console       string `json:"console"`              // the command that opens it
	Host          string `json:"host,omitempty"`       // on which that command, and those of the finding, run
}

// Hook runs the on_finding program for each finding that appears, gets worse or ends, and for each page. It
// never blocks polling.
type Hook struct {
	settings func() Settings
	target   string
	timeout  time.Duration // for one run
	grace    time.Duration // for draining the queue on exit
	warnf    func(format string, args ...any)
	relay    func(line string) // prints what the program says on standard error
	known    map[model.FindingID]model.Finding
	values   *privacy.Redactor // masks all that the program gets
	pager    *pageSender
	queue    chan Event
	full     bool          // the last event was dropped
	turn     chan struct{} // held while the program runs
	failing  atomic.Bool

	// These are closed in turn: by Stop, when the program has run a last time, and when the pages are stored.
	stopping, done, stored chan struct{}
	cancel                 context.CancelFunc
}

// StartHook keeps the pages in a file, unless its path is "". target are the words that name the cluster to a command.
// Warnings, and what the program says, go to stderr.
func StartHook(ctx context.Context, stderr io.Writer, settings func() Settings, target, path string) *Hook {
	var warning sync.Mutex
	c := &Hook{
		settings: settings, target: target, timeout: 30 * time.Second, grace: 5 * time.Second,
		queue: make(chan Event, maxQueuedEvents), turn: make(chan struct{}, 1),
		stopping: make(chan struct{}), done: make(chan struct{}), stored: make(chan struct{}),
		relay: func(line string) {
			warning.Lock()
			defer warning.Unlock()
			_, _ = fmt.Fprint(stderr, line)
		},
		values: privacy.NewValueRedactor(),
		warnf: func(format string, args ...any) {
			warning.Lock()
			defer warning.Unlock()
			_, _ = fmt.Fprintln(stderr, "galeratop: on_finding: "+model.Printable(fmt.Sprintf(format, args...), 500))
		},
	}
	c.pager = newPager(c, path)
	ctx, c.cancel = context.WithCancel(context.WithoutCancel(ctx)) // cancelled by Stop
	safe.Go(func() {
		defer close(c.done)
		var both safe.Group
		both.Go(func() { c.work(ctx) })
		both.Go(func() { c.pager.deliver(ctx, c.stopping) })
		both.Wait()
	})
	safe.Go(func() {
		defer close(c.stored)
		c.pager.keep(c.done)
	})
	return c
}

// Compare queues an event for each finding that changed since the previous snapshot.
func (c *Hook) Compare(s *model.Snapshot, cluster string) {
	s = c.values.Snapshot(s)
	now, settings := make(map[model.FindingID]model.Finding, len(s.Findings)), c.settings()
	var events []Event
	for _, f := range s.Findings {
		if f.Silenced() {
			continue
		}
		now[f.ID()] = f
		switch before, old := c.known[f.ID()]; {
		case !old:
			events = append(events, Event{Event: "appeared", Finding: f})
		case f.Level > before.Level:
			events = append(events, Event{Event: "worse", Finding: f})
		}
	}
	for id, f := range c.known {
		if _, still := now[id]; !still {
			events = append(events, Event{Event: "ended", Finding: f})
		}
	}
	c.pager.next(s, cluster, settings.Policy)
	for _, e := range events {
		e.At, e.Cluster, e.Headline = s.At, cluster, s.Headline.Text
		c.enqueue(e)
	}
	c.known = now
}

func (c *Hook) enqueue(e Event) {
	select {
	case c.queue <- e:
		c.full = false
	default:
		if !c.full {
			c.warnf("the program is too slow: %d findings are waiting for it, and further ones are dropped", cap(c.queue))
		}
		c.full = true
	}
}

// work drains the queue. An event that fails is not tried again.
func (c *Hook) work(ctx context.Context) {
	for e := range c.queue {
		c.turn <- struct{}{}
		_ = c.tell(ctx, &e)
		<-c.turn
	}
}

// page waits only a moment for the program to finish with a finding, and then runs it in parallel.
func (c *Hook) page(ctx context.Context, e *Event) error {
	select {
	case c.turn <- struct{}{}:
		defer func() { <-c.turn }()
	case <-time.After(time.Second):
	}
	return c.tell(ctx, e)
}

// tell runs the program, if there is one. It warns only about the first of consecutive failures.
func (c *Hook) tell(ctx context.Context, e *Event) error {
	argv := c.settings().OnFinding
	if len(argv) == 0 {
		return nil
	}
	e.nameCluster(c.target)
	e.Host, _ = os.Hostname() // then it is left out
	err := c.run(ctx, argv, e)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == exitRejected {
		c.warnf("%s says that the message about %s is rejected, so it is not sent again", argv[0], e.Finding.Rule)
		return nil
	}
	if failedBefore := c.failing.Swap(err != nil); err != nil && !failedBefore {
		c.warnf("%s failed: %v; pages are tried again, and this is not repeated until it succeeds", argv[0], err)
	}
	return err
}

func (c *Hook) run(ctx context.Context, argv []string, e *Event) error {
	text, err := json.Marshal(e)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	stderr, finish, err := c.relayStderr()
	if err != nil {
		return err
	}
	defer finish()
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...) //nolint:gosec // the user's own configuration names it
	cmd.Stdin, cmd.Stderr = bytes.NewReader(append(text, '\n')), stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C must not kill a notification in progress
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = time.Second // its children may keep stdin open
	err = cmd.Run()
	if ctx.Err() != nil {
		return fmt.Errorf("it was killed after %v", c.timeout)
	}
	return err
}

// relayStderr returns a standard error for one run of the program: on our own, a full disk or a blocked pipe would
// fail or stop it. The pipe is read for as long as a child of the program has it, but finish waits only a moment.
func (c *Hook) relayStderr() (stderr *os.File, finish func(), err error) {
	said, stderr, err := os.Pipe()
	if err != nil {
		return nil, nil, err
	}
	done := make(chan struct{})
	safe.Go(func() {
		defer close(done)
		defer func() { _ = said.Close() }()
		for lines := bufio.NewReader(said); ; {
			line, _, err := lines.ReadLine() // in parts, if it is long
			if err != nil {
				return
			}
			c.relay(string(line) + "\n")
		}
	})
	return stderr, func() {
		_ = stderr.Close()
		select {
		case <-done:
		case <-time.After(100 * time.Millisecond):
		}
	}, nil
}

// Stop gives the queued events the grace period to be delivered, then kills the program, and stores the pages.
func (c *Hook) Stop() {
	const diskPatience = 5 * time.Second
	close(c.queue)
	close(c.stopping)
	defer c.cancel()
	select {
	case <-c.done:
	case <-time.After(c.grace):
		c.cancel()
		<-c.done
	}
	select {
	case <-c.stored:
	case <-time.After(diskPatience):
	}
}
