package ui

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/routing"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/ui/console"
)

// behindHAProxy puts two balancers in front of three nodes: db1 writes, db2 has clients left from a failover, and db3
// fails its check. From the tick silentFrom on, the second one does not answer.
func behindHAProxy(silentFrom uint64) *world {
	w := cluster(3)
	w.diagnose = func(s *model.Snapshot) {
		server := func(node string, state model.BackendState, clients int64, why string) model.Backend {
			return model.Backend{
				Pool: "galera", Role: model.PoolWrites, Name: node, Node: node, State: state, Why: why, Backup: node != "db1",
				Since: noon.Add(-time.Minute), Connections: model.N(clients), Check: model.CheckScript,
			}
		}
		for _, name := range []string{"lb1", "lb2"} {
			s.Balancers = append(s.Balancers, model.Balancer{
				Name: name, Kind: model.BalancerHAProxy, Link: model.LinkUp, Asked: s.At, Backends: []model.Backend{
					server("db1", model.BackendActive, 12, ""), server("db2", model.BackendStandby, 7, ""),
					server("db3", model.BackendDown, 0, "Layer7 wrong status: L7STS 503: Service Unavailable"),
				},
			})
		}
		if s.Tick >= silentFrom {
			s.Balancers[1].Link, s.Balancers[1].Asked = model.LinkStale, noon.Add(time.Duration(silentFrom-1)*time.Second)
		}
	}
	return w
}

func TestBalancersLookAsTheyDid(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {160, 50}} {
		name := func(screen string) string { return fmt.Sprintf("balancers-%s-%dx%d", screen, size[0], size[1]) }
		watch(t, behindHAProxy(5), console.Options{}, size[0], size[1], func(s *screen) {
			s.Tick(3).Golden(name("overview"), size[0] == 80)
			s.Tick(12).Press("2").Golden(name("nodes"), false)
			s.Press("Right", "Right", "Enter").Golden(name("node"), false)
			s.Press("O").Golden(name("topology"), false)
		})
	}
	watch(t, behindHAProxy(2), console.Options{ASCII: true, NoColor: true}, 120, 40, func(s *screen) {
		s.Tick(9).Golden("balancers-ascii", false)
	})
}

func TestRewindingShowsTheRoutesOfThatTime(t *testing.T) {
	watch(t, behindHAProxy(5), console.Options{}, 80, 24, func(s *screen) {
		s.Tick(6).Line("lb2").Has("no answer")
		s.Press("[", "[", "[").Lacks("no answer").Has("lb1 lb2")
	})
}

func TestTheDemosBalancerLeavesTheHeadlineToTheScenario(t *testing.T) {
	t.Parallel()
	for _, scenario := range []string{"calm", "crash", "hang", "partition", "sst", "backup-lock", "metadata-lock", "split-brain"} {
		options := demo.Options{Scenario: scenario, Seed: actiontest.Seed(t), Threads: 4, Balancing: demo.OneBalancer()}
		read, led := 0, []string(nil)
		played(t, options, 70*time.Second, func(_ *demo.Cluster, s *model.Snapshot) {
			if s.Balancers[0].Up() {
				read++
			}
			const lockEnds = 65 // from then on the backlog of db2 is all that is wrong
			if read > lockEnds && judge.LagOf(s.Nodes[1]) == judge.FarBehind {
				return
			}
			if len(s.Findings) > 0 && slices.ContainsFunc(routing.Rules, func(r rule.Rule) bool { return r.ID == s.Findings[0].Rule }) {
				led = append(led, s.Findings[0].Title)
			}
		})
		const clearing = 3 // snapshots for which a finding may outlive its cause
		if read < 60 || len(led) > clearing {
			t.Errorf("%s: the balancer is in %d snapshots, and leads with %q", scenario, read, led)
		}
	}
}

func TestTwoWritersAreNamedAndEndedFromTheFirstScreen(t *testing.T) {
	t.Parallel()
	shoot(t, "", "two-writers", 80, 24, func(s *filmed) {
		s.showsWithin(time.Minute, "Two writers", "old clients ▶ db2").Press("v", "a")
		s.shows("Type db2").Press("db2", "Enter").showsWithin(time.Minute, "Finished").Press("Esc", "Esc")
		s.showsWithin(time.Minute, "NOTICE", "writes ▶ db1 · reads ▶ db1 db3")
	})
}

func TestTheTrueClientIsAskedForOnceAndMaskedInPrivacyMode(t *testing.T) {
	var asked atomic.Int32
	opt := console.Options{Inspector: &fakeInspector{}, TrueClient: func(context.Context, string) (string, string, error) {
		asked.Add(1)
		return "192.0.2.77:40123", "lb2", nil
	}}
	watch(t, cluster(3), opt, 160, 50, func(s *screen) {
		s.Tick(1).openFirst()
		s.Tick(8).Line("true client").Has("192.0.2.77:40123", "lb2")
		s.Press("P").Lacks("192.0.2.77").Line("true client").Has("host-", "lb2")
		if n := asked.Load(); n != 1 {
			t.Errorf("asked %d times", n)
		}
	})
}

func TestABalancerThatHangsDelaysNoOtherDetail(t *testing.T) {
	var giveUp chan struct{}
	opt := console.Options{Inspector: &fakeInspector{}, TrueClient: func(context.Context, string) (string, string, error) {
		<-giveUp
		return "", "", errors.New("lb1 does not answer")
	}}
	watch(t, cluster(3), opt, 160, 50, func(s *screen) {
		giveUp = make(chan struct{}) // it must belong to the bubble
		s.Tick(1).openFirst()
		s.Tick(1).Has("read at ").Line("true client").Has("asking")
		close(giveUp)
		s.Tick(1).Line("true client").Has("lb1 does not answer")
	})
}
