package rolling

import (
	"context"
	"io"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// The last node may catch up between two reads of the journal.
func TestWhatIsShownAsDoneIsNotOfferedAsUnfinished(t *testing.T) {
	s, clock := newFixture(), func() time.Time { return noon }
	a := &Assistant{
		Runner: actions.NewRunner(actions.Options{Clock: clock}), Audit: &actions.Audit{Path: filepath.Join(t.TempDir(), "audit.jsonl")},
		Session: s.Session, Clock: clock, view: s.View, begun: true, leads: true,
	}
	var err error
	if a.proc, err = Begin(a.Audit, "shop", s.order, noon.Add(-time.Hour)); err != nil {
		t.Fatal(err)
	}
	for _, m := range s.order.Nodes {
		restarted(s, m.Name, time.Minute)
	}
	for i := range s.History.Runs {
		s.History.Runs[i].Part = a.proc.ID
	}
	galera.Complete(s.Snapshot)
	a.Runner.Observe(s.Snapshot)
	if m := a.Next(); m.Kind != steps.Done {
		t.Fatalf("%+v", m)
	}
	if open, err := a.Unfinished(); open != nil || err != nil {
		t.Errorf("unfinished: %+v, %v", open, err)
	}
}

func TestAnEmptyAnswerStartsNothing(t *testing.T) {
	s, clock := newFixture(), func() time.Time { return noon }
	p, err := Draft(s.order)
	actiontest.Must(t, err)
	a := &Assistant{Runner: actions.NewRunner(actions.Options{Clock: clock}), Audit: actiontest.TempAudit(t), Session: s.Session, Clock: clock, proc: p}
	a.Runner.Observe(s.Snapshot)
	if err := a.Answer(a.toStep(s.Snapshot, Move{Kind: Wait}), " "); err == nil || a.begun {
		t.Errorf("begun %t, error %v", a.begun, err)
	}
}

func TestTheHostOfAStoppedNodeIsPolledCheaply(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{}, actions.Session{Cluster: "shop-prod"})
		id := c.NodeID("db2")
		name := sim.HostOf(c.Latest().Node(id).Address)
		var commands, scans atomic.Int64
		count := func(ctx context.Context, at string, argv []string, stdout, stderr io.Writer) (int, error) {
			if at == name {
				commands.Add(1)
				if argv[0] == "du" || argv[0] == "find" {
					scans.Add(1)
				}
			}
			return sim.RunOnHost(ctx, at, argv, stdout, stderr)
		}
		run := func(argv ...string) {
			if exit, err := sim.RunOnHost(t.Context(), name, argv, io.Discard, io.Discard); exit != 0 || err != nil {
				t.Fatalf("%q: exit code %d, %v", argv, exit, err)
			}
		}
		run("systemctl", "stop", "mariadb")
		c.Until("db2 is down", func(s *model.Snapshot) bool { return s.Node(id).Link == model.LinkDown })
		a := &Assistant{
			Runner: c.Runner, Audit: c.Options.Audit,
			Hosts: &inventory.Hosts{Name: sim.HostOf, Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: count}},
		}
		poll := func() *host.State {
			time.Sleep(pollInterval) // on synctest's clock
			a.Refresh(t.Context())
			return a.readings[slices.IndexFunc(a.readings, func(r *inventory.Reading) bool { return r.Node == id })].State
		}
		for range time.Minute / pollInterval {
			poll()
		}
		t.Logf("%d commands in a minute, %d of them scans", commands.Load(), scans.Load())
		if commands.Load() > 150 || scans.Load() != 3 {
			t.Error("want at most 150 commands, with one du, one search for links and one listing")
		}
		run("rm", "-f", "--", poll().DataDir.Value.Path+"/grastate.dat")
		if g := poll().Grastate; !g.Known() || g.Value != nil {
			t.Errorf("the next poll missed a change: %+v", g)
		}
	})
}
