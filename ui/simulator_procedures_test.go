package ui

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/ui/console"
)

// onIncident starts the console on a simulated cluster with host access, then injects faults.
func onIncident(t *testing.T, opt console.Options, happens ...demo.Action) (*labScreen, *demo.Cluster) {
	t.Helper()
	sim, err := demo.Start(context.Background(), demo.Options{Portless: true, Threads: 4, Seed: actiontest.Seed(t), Ledger: true, Speed: 5})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = sim.Close() })
	opt.Interval, opt.Cluster, opt.Output = 200*time.Millisecond, "shop-prod", io.Discard
	hosts := inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: sim.RunOnHost}, Name: sim.HostOf}
	s := onHosts(t, sim.Addresses()[:1], sim.Driver, hosts, opt).shows("3 of 3 nodes Synced")
	for _, a := range happens {
		if err := sim.Do(a); err != nil {
			t.Fatal(err)
		}
	}
	return s, sim
}

// rescuer answers recovery prompts as an operator would.
type rescuer struct {
	side, copy string
	words      []string
	steps      []string // titles of the plans that were confirmed
	declared   []string
	sees       func(screen string) // is shown each screen that it answers; may be nil
}

// prompts maps prompts to the rescuer's keys; the first match wins.
var prompts = []struct {
	prompt *regexp.Regexp
	keys   func(*rescuer, []string) []string
}{
	{regexp.MustCompile(`Type (.+) and Enter to run this`), func(_ *rescuer, m []string) []string { return []string{m[1], "Enter"} }},
	{finishedWell, func(*rescuer, []string) []string { return nil }}, // the walkthrough resumes by itself
	{
		regexp.MustCompile(`Enter(: read now| continues with this)`),
		func(*rescuer, []string) []string { return []string{"Enter"} },
	},
	{regexp.MustCompile(`y runs it`), func(*rescuer, []string) []string { return []string{"y"} }},
	{regexp.MustCompile(`Type the name of a node of the side to keep`), func(r *rescuer, _ []string) []string { return []string{r.side, "Enter"} }},
	{regexp.MustCompile(`Type now and Enter`), func(*rescuer, []string) []string { return []string{"now", "Enter"} }},
	{regexp.MustCompile(`Say how db\d comes back`), func(*rescuer, []string) []string { return []string{"sst", "Enter"} }},
	{regexp.MustCompile(`Type yes or no and Enter`), func(r *rescuer, _ []string) []string { return []string{r.copy, "Enter"} }},
	{regexp.MustCompile(`Type (.+) and Enter:`), func(r *rescuer, m []string) []string {
		if !slices.Contains(r.words, m[1]) {
			return nil
		}
		r.declared = append(r.declared, m[1])
		return []string{m[1], "Enter"}
	}},
	{regexp.MustCompile(`Enter looks again`), func(*rescuer, []string) []string { return []string{"Enter"} }},
}

var finishedWell = regexp.MustCompile(`── Finished  \d+ done ─`)

var confirmed = regexp.MustCompile(`── Confirm [^\n]*\n│ (.*?)  `)

// recovers goes on until nothing is left to do.
func (r *rescuer) recovers(s *labScreen, patience time.Duration) {
	s.t.Helper()
	for end := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
		text := s.text()
		if strings.Contains(text, " Done: The cluster") {
			return
		}
		if time.Now().After(end) || strings.Contains(text, "── Finished") && !finishedWell.MatchString(text) {
			s.t.Fatalf("confirmed %q, declared %q, and then:\n%s", r.steps, r.declared, text)
		}
		for _, l := range prompts {
			m := l.prompt.FindStringSubmatch(text)
			if m == nil {
				continue
			}
			keys := l.keys(r, m)
			if title := confirmed.FindStringSubmatch(text); title != nil && len(keys) == 2 {
				// On a busy machine a stale snapshot may force a second confirmation of the same step.
				r.steps = slices.Compact(append(r.steps, title[1]))
			}
			if len(keys) > 0 && r.sees != nil {
				r.sees(text)
			}
			if len(keys) > 0 {
				s.Press(keys...)
				s.awaitGone(l.prompt)
			}
			break
		}
	}
}

// awaitGone waits briefly for a prompt to disappear; some reappear.
func (s *labScreen) awaitGone(prompt *regexp.Regexp) {
	for end := time.Now().Add(3 * time.Second); time.Now().Before(end) && prompt.MatchString(s.text()); {
		time.Sleep(20 * time.Millisecond)
	}
}

func TestASimulatedFullCrashIsRecoveredFromTheKeyboard(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onIncident(t, console.Options{}, demo.Action{Do: demo.Crash, Node: "db1"}, demo.Action{Do: demo.Crash, Node: "db3"}, demo.Action{Do: demo.Crash, Node: "db2"})
		s.shows("All 3 nodes", "R recovery").Press("R")
		s.shows("Full crash: no node is in the cluster", "Read the hosts of db1, db2 and db3")
		var r rescuer
		r.recovers(s, 2*time.Minute)
		s.shows("1  Bootstrap the cluster from db", "3  Start db")
		s.shows("Done: The cluster is complete. db1, db2 and db3 are Synced").Press("Esc").
			shows("R returns to the recovery").Press("1").shows("3 of 3 nodes Synced")
		// One confirmation brings them all back.
		if len(r.steps) != 1 || !strings.Contains(r.steps[0], "Bootstrap the cluster") || len(r.declared) > 0 {
			t.Errorf("confirmed %q, declared %q", r.steps, r.declared)
		}
		checkSimWhole(t, sim)
	})
}

// checkSimWhole expects all three nodes in one group, with the same rows once writes stop.
func checkSimWhole(t *testing.T, sim *demo.Cluster) {
	t.Helper()
	all := []string{"db1", "db2", "db3"}
	if broken := sim.Unhealthy(all); broken != "" {
		t.Error(broken)
	}
	_ = sim.Do(demo.Action{Do: demo.Load})
	differ, end := "unknown", time.Now().Add(20*time.Second)
	for differ != "" && time.Now().Before(end) {
		time.Sleep(100 * time.Millisecond)
		differ, _ = sim.CompareRows(all)
	}
	if differ != "" {
		t.Errorf("the rows of %s differ", differ)
	}
}

func TestASimulatedSplitBrainIsHealedBySSTFromTheKeyboard(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onIncident(t, console.Options{}, demo.Action{Do: demo.Partition, Nodes: []string{"db3"}})
		s.shows("db3", "non-Primary")
		for _, a := range []demo.Action{{Do: demo.Bootstrap, Node: "db3"}, {Do: demo.Heal}} {
			if err := sim.Do(a); err != nil {
				t.Fatal(err)
			}
		}
		s.shows("SPLIT BRAIN").Press("R").
			shows("The sides", "db1 and db2", "Which side do you keep?", "it has to rejoin by SST")
		r := rescuer{side: "db2", copy: "no"}
		r.recovers(s, 3*time.Minute)
		if len(r.steps) != 1 || !strings.Contains(r.steps[0], "SST") {
			t.Errorf("confirmed %q", r.steps)
		}
		checkSimWhole(t, sim)
	})
}

func TestTheOwnWritesOfASplitBrainFollowItsWrites(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		quiet, cut := demo.Action{Do: demo.Load, Value: 0}, demo.Action{Do: demo.Partition, Nodes: []string{"db3"}}
		s, sim := onIncident(t, console.Options{}, quiet, cut)
		s.shows("db3", "non-Primary")
		if err := sim.Do(demo.Action{Do: demo.Bootstrap, Node: "db3"}); err != nil {
			t.Fatal(err)
		}
		s.shows("SPLIT BRAIN").Press("R").shows("own writes  no transactions")
		if err := sim.Do(demo.Action{Do: demo.Load, Value: 1}); err != nil {
			t.Fatal(err)
		}
		s.shows("own writes  so far", "shop.stock") // only every twelfth transaction changes that table
	})
}

func TestASimulatedClusterWithoutQuorumIsBootstrappedFromTheKeyboard(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, _ := onIncident(t, console.Options{}, demo.Action{Do: demo.Crash, Node: "db2"}, demo.Action{Do: demo.Crash, Node: "db3"})
		s.shows("R recovery", "non-Primary").Press("R").shows("No Primary Component: nodes are up but refuse queries")
		var r rescuer
		r.recovers(s, 2*time.Minute)
		if len(r.steps) != 1 || !strings.Contains(r.steps[0], "db1") || len(r.declared) > 0 {
			t.Errorf("confirmed %q, declared %q", r.steps, r.declared)
		}
	})
}

func TestAReadOnlyConsoleRecoversNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, _ := onIncident(t, console.Options{ReadOnly: true}, demo.Action{Do: demo.Crash, Node: "db1"}, demo.Action{Do: demo.Crash, Node: "db2"}, demo.Action{Do: demo.Crash, Node: "db3"})
		s.shows("R recovery").Press("R").shows("Recover the positions of", "console is read-only")
		s.Press("y").shows("console is read-only").Press("Esc").shows("R returns to the recovery")
		if _, err := os.Stat(s.audit); err == nil {
			t.Error("something was written down")
		}
	})
}

func shortWaits() console.Options {
	return console.Options{ShortWaits: true, Interval: 200 * time.Millisecond, Cluster: "shop-prod", Output: io.Discard}
}

// hostsOf returns simulated hosts that call first before each command; an error fails the command.
func hostsOf(sim *demo.Cluster, first func(name string, argv []string) error) inventory.Hosts {
	through := func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
		if err := first(name, argv); err != nil {
			_, _ = fmt.Fprintln(stderr, err)
			return 1, nil
		}
		return sim.RunOnHost(ctx, name, argv, stdout, stderr)
	}
	return inventory.Hosts{
		Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: through},
		Name:      sim.HostOf,
	}
}

// TestSimulatedServersAreRestartedOneAfterTheOtherFromTheKeyboard lets the first
// console die in the middle; the next one goes on from the audit log.
func TestSimulatedServersAreRestartedOneAfterTheOtherFromTheKeyboard(t *testing.T) {
	testkit.SkipIfShort(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onIncident(t, console.Options{ShortWaits: true})
		s.Press(":", "rolling restart", "Enter").
			shows("3 servers", "one after the other", "is drained", "Type shop-prod and Enter")
		s.Press("shop-prod", "Enter").showsWithin(time.Minute, "1 of 3 done", "done, by IST").close()
		well := func(string, []string) error { return nil }
		s = onHostsAgain(t, s.audit, sim.Addresses()[:1], sim.Driver, hostsOf(sim, well), shortWaits())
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
		s := onHosts(t, sim.Addresses()[:1], sim.Driver, hostsOf(sim, failing), shortWaits()).shows("3 of 3 nodes Synced")
		s.Press(":", "rolling restart", "Enter").shows("is drained", "Type shop-prod").Press("shop-prod", "Enter")
		s.showsWithin(time.Minute, "The start of", "Job for mariadb.service failed", "0 of 3 done",
			"Type shop-prod or abort and Enter (shop-prod to continue")
		mended.Store(true)
		s.Press("shop-prod", "Enter").showsWithin(time.Minute, "1 of 3 done").Press("p").
			showsWithin(time.Minute, "paused;", "Type shop-prod or abort and Enter (shop-prod to continue")
		s.Press("abort", "Enter").shows("aborted;", "aborted before its end")
	})
}

func TestWhatAnAbortedRestartHasLeftIsUndoneInTheConsole(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim, err := demo.Start(context.Background(), demo.Options{Portless: true, Threads: 4, Seed: actiontest.Seed(t)})
		actiontest.Must(t, err)
		t.Cleanup(func() { _ = sim.Close() })
		works := func(string, []string) error { return nil }
		s := onHosts(t, sim.Addresses()[:1], sim.Driver, hostsOf(sim, works), console.Options{}).shows("3 of 3 nodes Synced")
		s.Press(":", "rolling restart", "Enter").shows("Type shop-prod")
		s.Press("shop-prod", "Enter").shows("left to disconnect")
		s.Press("p").shows("paused;", "was drained").Press("abort", "Enter").shows("aborted;", "was drained", "how to undo")
		s.Press("Enter").shows("Undrain db", "Run this?").Press("y")
		s.shows("aborted before its end").Press("Esc").shows("3 of 3 nodes Synced")
	})
}

func TestAPausedRestartReturnsItsNodeBehindAClosedScreen(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onIncident(t, console.Options{})
		s.Press(":", "rolling restart", "Enter").shows("Type shop-prod")
		s.Press("shop-prod", "Enter").shows("left to disconnect").Press("p").shows("paused;", "was drained").Press("Esc")
		h, err := (&actions.Audit{Path: s.audit}).History("shop-prod")
		actiontest.Must(t, err)
		for _, name := range []string{"db1", "db2", "db3"} {
			if name != h.Runs[0].Steps[0].Node {
				actiontest.Must(t, sim.Do(demo.Action{Do: demo.Stop, Node: name}))
			}
		}
		time.Sleep(15 * time.Second) // on synctest's clock
		h, err = (&actions.Audit{Path: s.audit}).History("shop-prod")
		actiontest.Must(t, err)
		if len(h.Runs) != 2 || h.Runs[1].Action != "undrain" || h.Runs[1].Stage != actions.Done.String() {
			t.Errorf("%+v", h.Runs)
		}
	})
}

func TestAReadOnlyConsoleRestartsNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, _ := onIncident(t, console.Options{ReadOnly: true})
		s.Press(":", "rolling restart", "Enter").shows("Refused: this console is read-only").Press("shop-prod", "Enter", "Esc")
		if _, err := os.Stat(s.audit); err == nil {
			t.Error("something was written down")
		}
	})
}
