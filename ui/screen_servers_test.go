package ui

import (
	"cmp"
	"context"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"charm.land/cvt"
	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"
	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/recovery"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	lab "github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// labScreen is the console on real or simulated servers and an emulated terminal.
type labScreen struct {
	t      *testing.T
	term   *cvt.SafeEmulator
	frames *frames // replaces term if set
	frame  string  // the last of them
	keys   *keyboard
	out    *tap
	drawn  int    // bytes that were written when it was last looked at
	shown  string // what it showed then
	audit  string // path of its audit log
	close  func() // ends the console, as a lost connection does
	runner *actions.Runner
}

// labConsole starts the console on a lab cluster.
func labConsole(t *testing.T, c *lab.Cluster) *labScreen {
	t.Helper()
	return onServers(t, c.Addresses()[:1], actiontest.LabUser("ops"), console.Options{Interval: time.Second}).shows("3 of 3 nodes Synced")
}

// onServers starts the console on servers, real ones or simulated, with the real
// collector and the real runner.
func onServers(t *testing.T, seeds []string, driver func(string) (*mysql.Config, error), opt console.Options) *labScreen {
	t.Helper()
	return onHosts(t, seeds, driver, inventory.Hosts{}, opt)
}

// onHosts is onServers with host access.
func onHosts(t *testing.T, seeds []string, driver func(string) (*mysql.Config, error), hosts inventory.Hosts, opt console.Options) *labScreen {
	t.Helper()
	return onHostsAgain(t, filepath.Join(t.TempDir(), "audit.jsonl"), seeds, driver, hosts, opt)
}

// onHostsAgain is onHosts with an audit log that another console may have written.
func onHostsAgain(t *testing.T, audit string, seeds []string, driver func(string) (*mysql.Config, error), hosts inventory.Hosts, opt console.Options) *labScreen {
	t.Helper()
	return onScreen(t, 160, 50, audit, seeds, driver, hosts, opt)
}

// onScreen is onHostsAgain on a terminal of some size. In a synctest bubble, opt.Output = io.Discard skips painting it.
func onScreen(
	t *testing.T, width, height int, audit string, seeds []string, driver func(string) (*mysql.Config, error), hosts inventory.Hosts,
	opt console.Options, balancers ...balancer.Client,
) *labScreen {
	t.Helper()
	return onCollector(t, width, height, audit, collector.Options{Seeds: seeds, Driver: driver, Balancers: balancers}, hosts, opt)
}

// onCollector is onScreen with more options for the collector.
func onCollector(
	t *testing.T, width, height int, audit string, look collector.Options, hosts inventory.Hosts, opt console.Options,
) *labScreen {
	t.Helper()
	driver, balancers := look.Driver, look.Balancers
	s := &labScreen{t: t, term: cvt.NewSafeEmulator(width, height), keys: newKeyboard(), audit: audit}
	s.out = &tap{to: s.term}
	output := tea.WithOutput(s.out)
	if opt.Output == io.Discard {
		s.frames = &frames{}
		output = s.frames.attach
	}
	ctx, cancel := context.WithCancel(t.Context())
	book := splitbrain.New("")
	opt.ConfirmDelay = -1 // no confirm delay
	look.Interval, look.Resolve, look.Apart = opt.Interval, demo.NoSuchHost, book
	if hosts.Known() {
		look.Log, look.Sources = hosts.Log, append(look.Sources, source.Transfers(hosts.Size))
	}
	feed := collector.New(look)
	collected, ended := make(chan struct{}), make(chan struct{})
	go func() { defer close(collected); feed.Run(ctx) }()
	feed.Await(ctx)
	answers := make(chan struct{})
	go func() { // drain the terminal's replies
		defer close(answers)
		for buf := make([]byte, 4096); ; {
			if _, err := s.term.Read(buf); err != nil {
				return
			}
		}
	}()
	opt.Theme = cmp.Or(opt.Theme, "dark")
	session := actions.Session{Cluster: opt.Cluster, Production: opt.Production, ReadOnly: opt.ReadOnly}
	opt.Runner = actions.NewRunner(actions.Options{
		Driver: driver, Audit: &actions.Audit{Path: s.audit}, Session: session, Hosts: hosts, Apart: book, Balancers: balancers,
	})
	s.runner = opt.Runner
	opt.Rolling = &rolling.Assistant{Runner: opt.Runner, Hosts: &hosts, Audit: &actions.Audit{Path: s.audit}, Session: session}
	opt.Recovery = &recovery.Assistant{Runner: opt.Runner, Hosts: &hosts, Session: session}
	go func() {
		defer close(ended)
		err := run(ctx, feed, opt, tea.WithInput(s.keys), output, tea.WithWindowSize(width, height),
			tea.WithEnvironment([]string{"TERM=xterm-256color"}), tea.WithColorProfile(colorprofile.ANSI256))
		if err != nil && ctx.Err() == nil {
			t.Errorf("the console ended: %v", err)
		}
	}()
	s.close = sync.OnceFunc(func() {
		cancel()
		<-ended
		s.keys.unplug()
		if pipe, ok := s.term.InputPipe().(io.Closer); ok {
			_ = pipe.Close() // Close itself would race with the reader
		}
		<-answers
		_ = s.term.Close()
		<-collected
	})
	t.Cleanup(s.close)
	return s
}

func (s *labScreen) text() string {
	if s.frames != nil {
		if frame := s.frames.current(s.t); frame != s.frame {
			s.frame, s.shown = frame, ansi.Strip(frame)
		}
		return s.shown
	}
	if n := s.out.count(); n != s.drawn {
		s.drawn, s.shown = n, ansi.Strip(s.term.Render())
	}
	return s.shown
}

// shows waits until all texts are on the screen.
func (s *labScreen) shows(texts ...string) *labScreen {
	s.t.Helper()
	return s.showsWithin(30*time.Second, texts...)
}

func (s *labScreen) showsWithin(limit time.Duration, texts ...string) *labScreen {
	s.t.Helper()
	for end := time.Now().Add(limit); ; time.Sleep(20 * time.Millisecond) {
		now, missing := s.text(), ""
		for _, text := range texts {
			if !strings.Contains(now, text) {
				missing = text
			}
		}
		if missing == "" {
			return s
		}
		if time.Now().After(end) {
			s.t.Fatalf("timed out waiting for %q:\n%s", missing, now)
		}
	}
}

// knows waits until the console has read a value of a variable. Its snapshots show a change only after a moment, and a
// plan that was made from the old value is refused.
func (s *labScreen) knows(node, variable, value string) {
	s.t.Helper()
	has := func(n *model.Node) bool { return n.Name == node && n.Setting(variable) == value }
	testkit.Await(s.t, variable+" = "+value+" on "+node, func() bool {
		return slices.ContainsFunc(s.runner.Latest().Nodes, has)
	})
}

// Press presses keys, by name or as typed text.
func (s *labScreen) Press(keys ...string) *labScreen {
	for _, k := range keys {
		raw, ok := keyBytes[k]
		if !ok {
			raw = k
		}
		s.keys.ch <- []byte(raw)
		for len(s.keys.ch) > 0 { // a busy machine reads late
			time.Sleep(5 * time.Millisecond)
		}
		time.Sleep(150 * time.Millisecond) // so that Esc and the next key are not read as one sequence
	}
	return s
}
