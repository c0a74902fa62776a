package cli

import (
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

func TestWaitingForANodeRejectsFlagsThatItWouldIgnore(t *testing.T) {
	t.Parallel()
	for _, flags := range [][]string{
		{"--wait-stoppable", "", "--dry-run"},
		{"--wait-stoppable", "db1", "--abort"},
		{"--wait-stoppable", "db1", "--timeout", "0"},
		{"--timeout", "1m", "--dry-run"},
	} {
		got := runCommand(t, append([]string{"rolling", program.ClosedPort(t)}, flags...)...)
		if got.Code != exitUsage {
			t.Errorf("%q: %+v", flags, got)
		}
	}
}

func TestWaitingForANodeThatNobodyReachesEndsWithANo(t *testing.T) {
	t.Parallel()
	got := runCommand(t, "rolling", "--wait-stoppable", "db1", "--timeout", "300ms", program.ClosedPort(t))
	if got.Code != exitRefused || got.Out != "" {
		t.Errorf("%+v", got)
	}
}

func TestWaitingForANodeEndsWhenItMayBeStopped(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	synctest.Test(t, func(t *testing.T) {
		sim, audit := simulate(t, demo.Options{Threads: 4, Seed: 5}), actiontest.TempAudit(t)
		wait := func(node string, timeout time.Duration) (code int) {
			o := RollingOptions{stoppable: node, timeout: timeout, Settle: time.Second}
			_, err := rollWith(t, sim, inventory.Hosts{}, audit, o, &program.Typist{})
			if exit, ok := errors.AsType[*exitError](err); ok {
				t.Log(err)
				return exit.code
			}
			must(t, err)
			return exitOK
		}
		onDB3 := func(verb string) {
			db3, argv := sim.HostOf(sim.Addresses()[2]), []string{"systemctl", verb, "mariadb"}
			if _, err := sim.RunOnHost(t.Context(), db3, argv, io.Discard, io.Discard); err != nil {
				t.Error(err)
			}
		}
		if code := wait("db9", time.Minute); code != exitUsage {
			t.Errorf("a mistyped name: exit code %d", code)
		}
		onDB3("stop")
		if code := wait("db2", 20*time.Second); code != exitRefused {
			t.Errorf("while db3 is stopped: exit code %d", code)
		}
		t.Setenv("XDG_STATE_HOME", t.TempDir()) // without the members that were seen, db3's port is guessed wrong
		const later = 15 * time.Second
		began := time.Now()
		time.AfterFunc(later, func() { onDB3("start") })
		if code := wait("db2", 100*time.Second); code != exitOK || time.Since(began) < later {
			t.Errorf("db3 comes back: exit code %d after %v", code, time.Since(began))
		}
		if ran := journalOf(t, audit); ran != "" {
			t.Errorf("it has run %s", ran)
		}
	})
}
