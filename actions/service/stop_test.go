package service

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
)

// withHosts returns a simulated cluster whose hosts run commands through what change makes of the usual way.
func withHosts(t *testing.T, change func(transport.Through) transport.Through) (*actiontest.Console, *demo.Cluster) {
	t.Helper()
	c, sim := actiontest.Simulated(t, demo.Options{}, actions.Session{Cluster: "shop-prod"})
	way := transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: change(sim.RunOnHost)}
	c.Options.Hosts = inventory.Hosts{Transport: way, Name: sim.HostOf}
	return c, sim
}

// withHungNode returns one in which db2 hangs.
func withHungNode(t *testing.T, change func(transport.Through) transport.Through) *actiontest.Console {
	t.Helper()
	c, sim := withHosts(t, change)
	actiontest.Must(t, sim.Do(demo.Action{Do: demo.Hang, Node: "db2"}))
	time.Sleep(time.Minute)
	return c
}

func TestAStartingServerThatIgnoresAStopIsStoppedAllTheSame(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := withHungNode(t, func(usual transport.Through) transport.Through {
			return func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
				if slices.Equal(argv, []string{"systemctl", "stop", "mariadb"}) {
					<-ctx.Done()
					return 0, ctx.Err()
				}
				var out bytes.Buffer
				code, err := usual(ctx, name, argv, &out, stderr)
				starting := strings.ReplaceAll(out.String(), "ActiveState=active", "ActiveState=activating\nSubState=start")
				_, _ = io.WriteString(stdout, starting)
				return code, err
			}
		})
		p := allowed(c, "db2", Stop)
		if result, _ := c.RunPlan(p); result.Stage != actions.Done || !strings.Contains(p.Steps[0].Text, "--signal=KILL") {
			t.Errorf("%s: %+v", p.Steps[0].Text, result)
		}
	})
}

func TestTheEvidenceOfAHangIsSavedAndNeverHoldsUpTheKill(t *testing.T) {
	testkit.SkipIfShort(t)
	t.Parallel()
	for _, writable := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			c := withHungNode(t, func(usual transport.Through) transport.Through {
				return func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
					if argv[0] == "ps" && argv[1] == "-L" {
						<-ctx.Done()
						return 0, ctx.Err()
					}
					return usual(ctx, name, argv, stdout, stderr)
				}
			})
			dir := errorlog.EvidenceDir(c.Options.Audit.Path)
			if !writable {
				actiontest.Must(t, os.MkdirAll(filepath.Dir(dir), 0o700))
				actiontest.Must(t, os.WriteFile(dir, nil, 0o600))
			}
			p, begin := allowed(c, "db2", Kill), time.Now()
			result, _ := c.RunPlan(p)
			if result.Stage != actions.Done || time.Since(begin) > 10*time.Second {
				t.Errorf("after %s: %+v", time.Since(begin), result)
			}
			saved, _ := errorlog.ReadEvidence(dir, "shop-prod")
			kept := len(saved) == 1 && len(saved[0].Processes) > 0 && len(saved[0].Log) > 0
			if writable && (!kept || !strings.Contains(result.Text, dir)) {
				t.Errorf("%s: %+v", result.Text, saved)
			}
		})
	}
}

func TestAServerThatHasJustBegunToAnswerIsNotStopped(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, sim := withHosts(t, func(usual transport.Through) transport.Through { return usual })
		for _, verb := range []demo.Verb{demo.Crash, demo.Wipe, demo.Launch, demo.Stall} {
			actiontest.Must(t, sim.Do(demo.Action{Do: verb, Node: "db2"}))
			time.Sleep(7 * time.Second)
		}
		p := allowed(c, "db2", Stop)
		// The run reaches a server there, while the snapshots still have a closed port.
		c.Options.Driver = func(string) (*mysql.Config, error) { return sim.Driver(sim.Addresses()[0]) }
		if result, _ := c.RunPlan(p); result.Stage != actions.Stopped || result.Code != actions.CodeRejoined {
			t.Fatalf("%+v", result)
		}
		c.Options.Driver = sim.Driver
		if result, _ := c.RunPlan(allowed(c, "db2", Stop)); result.Stage == actions.Stopped {
			t.Errorf("with its port closed: %+v", result)
		}
	})
}
