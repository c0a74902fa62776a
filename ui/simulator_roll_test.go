package ui

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/demo"
	"github.com/galeratop/galeratop/internal/actiontest"
	"github.com/galeratop/galeratop/ui/console"
)

func hasty() console.Options {
	return console.Options{Hasty: true, Interval: 200 * time.Millisecond, Cluster: "shop-prod", Output: io.Discard}
}

// hostsOf returns simulated hosts that call first before each command; an error fails the command.
func hostsOf(sim *demo.Cluster, first func(name string, argv []string) error) actions.Hosts {
	through := func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
		if err := first(name, argv); err != nil {
			_, _ = fmt.Fprintln(stderr, err)
			return 1, nil
		}
		return sim.RunOnHost(ctx, name, argv, stdout, stderr)
	}
	return actions.Hosts{Way: host.Way{Prefix: []string{"ssh", "{host}"}, Through: through}, Name: sim.HostOf}
}

// TestSimulatedServersAreRestartedOneAfterTheOtherFromTheKeyboard lets the first
// console die in the middle; the next one goes on from the audit log.
func TestSimulatedServersAreRestartedOneAfterTheOtherFromTheKeyboard(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := practising(t, console.Options{Hasty: true})
		s.Press(":", "rolling restart", "Enter").shows("3 servers, one after the other", "Drain db", "Type shop-prod and Enter")
		s.Press("shop-prod", "Enter").showsWithin(time.Minute, "1 of 3 done", "done, by IST").close()
		well := func(string, []string) error { return nil }
		s = onHostsAgain(t, s.audit, sim.Addresses()[:1], sim.Driver, hostsOf(sim, well), hasty())
		s.shows("a rolling restart is unfinished").Press(":", "rolling restart", "Enter").shows("not being run from here")
		s.Press("shop-prod", "Enter").showsWithin(2*time.Minute, "3 of 3 done", "all nodes have been restarted").Press("Esc").shows("3 of 3 nodes Synced")
	})
}

func TestASimulatedServerThatDoesNotStartStopsARollingRestart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim, err := demo.Start(context.Background(), demo.Options{Portless: true, Threads: 4, Seed: actiontest.Seed(t), Speed: 5})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = sim.Close() })
		var mended atomic.Bool
		failing := func(_ string, argv []string) error {
			if !mended.Load() && slices.Contains(argv, "start") && strings.Contains(strings.Join(argv, " "), "systemctl") {
				return errors.New("Job for mariadb.service failed")
			}
			return nil
		}
		s := onHosts(t, sim.Addresses()[:1], sim.Driver, hostsOf(sim, failing), hasty()).shows("3 of 3 nodes Synced")
		s.Press(":", "rolling restart", "Enter").shows("Drain db", "Type shop-prod").Press("shop-prod", "Enter")
		s.showsWithin(time.Minute, "did not succeed", "Job for mariadb.service failed", "0 of 3 done", "Type shop-prod or abort and Enter to continue")
		mended.Store(true)
		s.Press("shop-prod", "Enter").showsWithin(time.Minute, "1 of 3 done").Press("p").showsWithin(time.Minute, "paused;", "Type shop-prod or abort and Enter to continue")
		s.Press("abort", "Enter").shows("aborted;", "Nothing left to do")
	})
}

func TestAReadOnlyConsoleRestartsNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, _ := practising(t, console.Options{ReadOnly: true})
		s.Press(":", "rolling restart", "Enter").shows("Refused: this console is read-only").Press("shop-prod", "Enter", "Esc")
		if _, err := os.Stat(s.audit); err == nil {
			t.Error("something was written down")
		}
	})
}
