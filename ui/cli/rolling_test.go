package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
	"github.com/galeratop/galeratop/ui/config"
)

func TestRollingAsksForTheNameAtATerminal(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		args []string
		code int
		says string
	}{
		"no terminal": {
			[]string{"rolling", program.ClosedPort(t)},
			2,
			"needs a terminal; --dry-run prints the first step without one",
		},
		"no yes in advance": {[]string{"rolling", "--yes", "h"}, 2, "--yes"},
		"an unknown host":   {[]string{"rolling", "--dry-run", "nosuchhost.invalid"}, 3, "nosuchhost.invalid"},
	} {
		if got := runCommand(t, c.args...); got.Code != c.code || !strings.Contains(got.Err, c.says) || got.Out != "" {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// runRollingRestart runs the rolling command on a simulated cluster and types the answers.
func runRollingRestart(
	t *testing.T, sim *demo.Cluster, audit *actions.Audit, o RollingOptions, answers ...string,
) (string, error) {
	t.Helper()
	return rollWith(t, sim, demoHosts(sim), audit, o, &program.Typist{Answers: answers})
}

func rollWith(
	t *testing.T, sim *demo.Cluster, hosts inventory.Hosts, audit *actions.Audit, o RollingOptions, out *program.Typist,
) (string, error) {
	t.Helper()
	path := program.File(t, "config.toml",
		fmt.Sprintf("[clusters.shop]\nseeds = [%q]\nuser = %q\npassword = %q\n", sim.Addresses()[0], sim.User(),
			sim.Password()))
	in, hands := io.Pipe()
	defer func() { _ = in.Close(); _ = hands.Close() }()
	out.Input = hands
	a := New(Setup{In: in, Out: out, Err: io.Discard, Dial: sim.Dial})
	target, err := a.res.target(t.Context(), config.Flags{ConfigFile: path, Args: []string{"shop"}, NoDefaults: true})
	if err != nil {
		t.Fatal(err)
	}
	for _, lb := range sim.Balancers() {
		target.Balancers = append(target.Balancers, lb.Settings())
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	if out.InterruptAt != nil {
		a.std.signals = make(chan os.Signal, 2)
		out.Interrupt = func() {
			sent := os.Interrupt
			if out.Meanwhile != nil {
				sent = out.Meanwhile()
			}
			if sent != nil {
				cancel()
				a.std.signals <- sent
			}
		}
	}
	err = rollTarget(ctx, a.std, a.sessions, target, hosts, o, audit)
	return out.String(), err
}

func TestARollingRestartIsLedFromATerminal(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulate(t, demo.Options{Threads: 4, Seed: 1, Speed: 5})
		audit := &actions.Audit{Path: filepath.Join(t.TempDir(), "audit.jsonl")}
		o := RollingOptions{Drain: time.Second, Settle: time.Second}
		dry := o
		dry.dry = true
		text, err := runRollingRestart(t, sim, audit, dry)
		if err != nil || !strings.Contains(text, "drained") || !strings.Contains(text, "turn 3") {
			t.Fatalf("%s%v", text, err)
		}
		if h, err := audit.History("shop"); err != nil || h.Procedures != nil || h.Runs != nil {
			t.Fatalf("a dry run is in the log: %+v, %v", h, err)
		}
		text, err = runRollingRestart(t, sim, audit, o, "shopp", "shop")
		end := text[max(0, strings.LastIndex(text, "SITUATION")):]
		if err != nil || !strings.Contains(end, "all nodes have been restarted") || strings.Count(end, "done, by IST") != 3 {
			t.Fatalf("%s%v", text, err)
		}
		t.Log(text)
		abort := o
		abort.abort = true
		if _, err := runRollingRestart(t, sim, audit, abort); !errors.Is(err, errNothingToAbort) {
			t.Error(err)
		}
	})
}

func TestARollingRestartShowsTheBalancersCommandsAndWhatItLeavesOut(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir()) // two bubbles cannot share the record of diverged data
	synctest.Test(t, func(t *testing.T) {
		sim := simulate(t, demo.Options{Threads: 4, Seed: 2, Balancing: group.Balancing{Balancers: 2, OneWriter: true, Pooled: true}})
		audit := &actions.Audit{Path: filepath.Join(t.TempDir(), "audit.jsonl")}
		text, err := runRollingRestart(t, sim, audit, RollingOptions{Drain: time.Hour, dry: true})
		words := strings.Join(strings.Fields(text), " ")
		for _, command := range []string{"writes/db1 state drain", "shutdown sessions server reads/db2", "writes/db3 state ready"} {
			if err != nil || strings.Count(words, command) != 2 {
				t.Fatalf("%q is not there for both balancers: %v\n%s", command, err, text)
			}
		}
		// The clients never leave, so it is interrupted while it waits for them.
		text, err = runRollingRestart(t, sim, audit, RollingOptions{Drain: time.Hour}, "shop")
		if !errors.Is(err, walkthrough.ErrLeft) || !strings.Contains(text, "IS STILL OUT at lb1 and lb2") {
			t.Errorf("%v\n%s", err, text)
		}
	})
}

// journalOf returns the actions that were run to their end, in order.
func journalOf(t *testing.T, audit *actions.Audit) string {
	t.Helper()
	h, err := audit.History("shop")
	if err != nil {
		t.Fatal(err)
	}
	var done []string
	for _, r := range h.Runs {
		if r.Stage == actions.Done.String() {
			done = append(done, r.Action)
		}
	}
	return strings.Join(done, " ")
}

func TestWithoutHostsARollingRestartIsRefusedBeforeItDrains(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	synctest.Test(t, func(t *testing.T) {
		sim := simulate(t, demo.Options{Threads: 4, Seed: 3})
		audit := &actions.Audit{Path: filepath.Join(t.TempDir(), "audit.jsonl")}
		for _, dry := range []bool{true, false} {
			o := RollingOptions{Drain: time.Second, dry: dry}
			text, err := rollWith(t, sim, inventory.Hosts{}, audit, o, &program.Typist{Answers: []string{"shop", "q"}})
			exit, ok := errors.AsType[*exitError](err)
			if !ok || exit.code != exitRefused || !strings.Contains(text, "host_command") || journalOf(t, audit) != "" {
				t.Errorf("dry: %t: %v\n%s", dry, err, text)
			}
		}
	})
}

func TestADryRunFailsWhileTheClusterNeedsARecovery(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	synctest.Test(t, func(t *testing.T) {
		sim := simulate(t, demo.Options{Threads: 4, Seed: 3})
		must(t, sim.Do(demo.Action{Do: demo.Crash, Node: "db3"}))
		audit := &actions.Audit{Path: filepath.Join(t.TempDir(), "audit.jsonl")}
		text, err := runRollingRestart(t, sim, audit, RollingOptions{Drain: time.Second, dry: true})
		if exit, ok := errors.AsType[*exitError](err); !ok || exit.code != exitRefused {
			t.Errorf("%v\n%s", err, text)
		}
	})
}

func TestARollingRestartThatIsBrokenOffCanBeUndone(t *testing.T) {
	const drained, stopped = "left to disconnect", "NEXT STEP    Start the server"
	for name, c := range map[string]struct {
		interruptAt, answers []string
		ran, left            string
	}{
		"a drain is undone":     {[]string{drained}, []string{"shop", "y"}, "drain undrain", ""},
		"or left":               {[]string{drained}, []string{"shop", "n"}, "drain", "was drained"},
		"a stop is undone":      {[]string{stopped}, []string{"shop", "db1", "db2", "db3"}, "drain service-stop start", ""},
		"a second Ctrl-C quits": {[]string{stopped, "To do this"}, []string{"shop"}, "drain service-stop", "is stopped, and"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("XDG_STATE_HOME", t.TempDir())
			synctest.Test(t, func(t *testing.T) {
				sim := simulate(t, demo.Options{Threads: 4, Seed: 4, Speed: 5})
				audit := &actions.Audit{Path: filepath.Join(t.TempDir(), "audit.jsonl")}
				o := RollingOptions{Drain: 5 * time.Second, Settle: time.Second}
				text, err := rollWith(t, sim, demoHosts(sim), audit, o,
					&program.Typist{Answers: c.answers, InterruptAt: c.interruptAt})
				_, end, _ := strings.Cut(text[strings.LastIndex(text, "q leaves:"):], "LEFT")
				if !errors.Is(err, walkthrough.ErrLeft) || journalOf(t, audit) != c.ran {
					t.Fatalf("%v after %s\n%s", err, journalOf(t, audit), text)
				}
				if !strings.Contains(end, c.left) || (c.left == "") != (end == "") {
					t.Errorf("left: %q\n%s", end, text)
				}
				o.abort = true
				if text, err := runRollingRestart(t, sim, audit, o, "q"); !errors.Is(err, walkthrough.ErrAborted) {
					t.Errorf("%v\n%s", err, text)
				}
			})
		})
	}
}

func TestARollingRestartReturnsItsNodeWhenClientsHaveNoOther(t *testing.T) {
	testkit.SkipIfShort(t)
	const drained = "left to disconnect"
	for name, c := range map[string]struct {
		at        []string // the others fail at the last, and Ctrl-C is pressed at those before
		balancers int
		signal    os.Signal
		ran       string
	}{
		"while it waits":        {at: []string{drained}, ran: "drain undrain"},
		"while a drain waits":   {at: []string{"get time to leave"}, balancers: 1, ran: "undrain"},
		"at a question":         {at: []string{drained, "To do this"}, ran: "drain undrain"},
		"at Ctrl-C":             {at: []string{drained}, signal: os.Interrupt, ran: "drain undrain"},
		"with no terminal left": {at: []string{drained}, signal: syscall.SIGHUP, ran: "drain undrain"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("XDG_STATE_HOME", t.TempDir())
			synctest.Test(t, func(t *testing.T) {
				fronts := group.Balancing{Balancers: c.balancers, OneWriter: true, Pooled: true}
				sim, audit := simulate(t, demo.Options{Threads: 4, Seed: 2, Balancing: fronts}), actiontest.TempAudit(t)
				hands := &program.Typist{Answers: []string{"shop"}, InterruptAt: c.at}
				hands.Meanwhile = func() os.Signal {
					if len(hands.InterruptAt) > 0 {
						return os.Interrupt
					}
					h, err := audit.History("shop")
					actiontest.Must(t, err)
					for _, name := range []string{"db1", "db2", "db3"} {
						if name != h.Runs[0].Steps[0].Node {
							actiontest.Must(t, sim.Do(demo.Action{Do: demo.Set, Node: name, Text: "read_only=ON"}))
						}
					}
					time.Sleep(time.Minute) // on synctest's clock
					return c.signal
				}
				text, err := rollWith(t, sim, demoHosts(sim), audit, RollingOptions{Drain: time.Hour}, hands)
				if ran := journalOf(t, audit); err == nil || ran != c.ran {
					t.Errorf("%v after %s\n%s", err, ran, text)
				}
			})
		})
	}
}
