package service

import (
	"context"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
)

// regrouping lets the nodes form a Primary Component after a number of commands on their hosts, and notes each command
// that would then end a server.
type regrouping struct {
	sim   *demo.Cluster
	mutex sync.Mutex
	left  int // commands until then; negative before the plan runs
	done  bool
	harms [][]string
}

func (g *regrouping) through(usual transport.Through) transport.Through {
	return func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (code int, err error) {
		if argv[0] == "true" { // the watch of the host is beside the step's commands, and not one of them
			return 0, nil
		}
		g.mutex.Lock()
		if g.done && argv[0] == "systemctl" && slices.Contains([]string{"stop", "kill"}, argv[1]) {
			g.harms = append(g.harms, argv)
		}
		g.left--
		isDue := g.left == 0
		g.mutex.Unlock()
		stops := argv[0] == "systemctl" && argv[1] == "stop" // a server that waits for its group ignores that
		if !stops {
			code, err = usual(ctx, name, argv, stdout, stderr)
		}
		if isDue {
			g.regroup()
		}
		if stops && !slices.Contains(argv, "--no-block") {
			<-ctx.Done()
			return 0, ctx.Err()
		}
		return code, err
	}
}

func (g *regrouping) regroup() {
	_ = g.sim.Do(demo.Action{Do: demo.Heal})
	time.Sleep(2500 * time.Millisecond)
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.done = g.sim.Unhealthy([]string{"db1", "db2", "db3"}) == ""
}

func TestNoServerIsEndedOnceTheNodesHaveRegrouped(t *testing.T) {
	t.Parallel()
	for _, id := range []string{Stop, Kill} {
		spared := 0
		for moment, reached := 1, true; reached; moment++ {
			synctest.Test(t, func(t *testing.T) {
				g := &regrouping{}
				c, sim := withHosts(t, g.through)
				g.sim = sim
				crashAndWait(t, sim)
				p := allowed(c, "db2", id)
				g.mutex.Lock()
				g.left = moment
				g.mutex.Unlock()
				result, _ := c.RunPlan(p)
				g.mutex.Lock()
				defer g.mutex.Unlock()
				if g.harms != nil {
					t.Errorf("%s, after command %d: %q", id, moment, g.harms)
				}
				if reached = g.done; reached && result.Stage == actions.Stopped {
					spared++
				}
			})
		}
		if spared < 5 {
			t.Errorf("%s was tried at only %d moments", id, spared)
		}
	}
}

func TestAServerThatHasJoinedIsNotKilledBeforeItsPortOpens(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var stopSent, killed atomic.Bool
		c, sim := withHosts(t, func(usual transport.Through) transport.Through {
			return func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
				if slices.Equal(argv, []string{"systemctl", "stop", "mariadb"}) {
					stopSent.Store(true)
					<-ctx.Done()
					return 0, ctx.Err()
				}
				killed.CompareAndSwap(false, slices.Contains(argv, "--signal=KILL"))
				code, err := usual(ctx, name, argv, stdout, stderr)
				if stopSent.Load() && (argv[0] == "tail" || argv[0] == "journalctl") {
					_, _ = io.WriteString(stdout, "2026-03-12 12:00:00 0 [Note] WSREP: New COMPONENT: primary = yes\n")
				}
				return code, err
			}
		})
		crashAndWait(t, sim)
		if result, _ := c.RunPlan(allowed(c, "db2", Stop)); killed.Load() || !stopSent.Load() {
			t.Errorf("killed: %v; %+v", killed.Load(), result)
		}
	})
}

// crashAndWait leaves three servers that would re-form their cluster, if db3 were not cut off.
func crashAndWait(t *testing.T, sim *demo.Cluster) {
	t.Helper()
	for _, verb := range []demo.Verb{demo.Crash, demo.Launch} {
		for _, node := range []string{"db1", "db2", "db3"} {
			actiontest.Must(t, sim.Do(demo.Action{Do: verb, Node: node}))
		}
		actiontest.Must(t, sim.Do(demo.Action{Do: demo.Partition, Nodes: []string{"db3"}}))
	}
	time.Sleep(20 * time.Second)
}
