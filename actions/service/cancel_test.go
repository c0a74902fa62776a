package service

import (
	"context"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
)

// stuckHosts returns simulated hosts on which a start never returns.
func stuckHosts(sim *demo.Cluster, begun chan<- struct{}, starts *atomic.Int64) inventory.Hosts {
	return inventory.Hosts{Name: sim.HostOf, Transport: transport.Transport{
		Prefix: []string{"ssh", "{host}"},
		Through: func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
			if !slices.Equal(argv, []string{"systemctl", "start", "mariadb"}) {
				return sim.RunOnHost(ctx, name, argv, stdout, stderr)
			}
			starts.Add(1)
			_, _ = io.WriteString(stdout, "starting\n")
			begun <- struct{}{}
			<-ctx.Done()
			return 0, ctx.Err()
		},
	}}
}

func TestWaitingForAHostEndsWhenTheRunIsCancelledAndNothingIsTriedAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{}, actions.Session{Cluster: "shop-prod"})
		begun, starts := make(chan struct{}, 9), &atomic.Int64{}
		c.Options.Hosts = stuckHosts(sim, begun, starts)
		mustRun(c, "db2", Stop, "stopped at seqno")
		awaitDown(c, "db2")
		run := c.Start(context.Background(), allowed(c, "db2", Start))
		<-begun
		// No second run may start meanwhile.
		o := order(c, "db3", Restart)
		others, err := c.Options.Audit.Others("shop-prod", actiontest.Noon)
		actiontest.Must(t, err)
		o.Others = &others
		if got := Plan(c.Latest(), c.Options.Session, o).RefusalCode(); got != actions.CodeBusy {
			t.Errorf("a second one is planned: %q", got)
		}
		o.Others = nil
		if result, _ := c.RunPlan(Plan(c.Latest(), c.Options.Session, o)); !actiontest.StoppedFor(result, actions.CodeBusy) {
			t.Errorf("a second one: %+v", result)
		}
		run.Cancel()
		result := run.Result()
		if result.Stage != actions.NotYet || !strings.Contains(result.Text, "cancelled, but it may continue on the host") || starts.Load() != 1 {
			t.Errorf("%d starts, %+v", starts.Load(), result)
		}
		said := false
		for _, line := range c.Log() {
			said = said || line.Step != nil && slices.Equal(line.Step.Output, []string{"starting"}) && slices.Equal(line.Step.Ran, []string{"systemctl start mariadb"})
		}
		if !said {
			t.Error("what it printed is not in the log")
		}
	})
}
