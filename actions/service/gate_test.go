package service

import (
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func TestAnOrdinaryStartDoesFirstWhatTheGateAsksFor(t *testing.T) {
	for name, c := range map[string]struct {
		seqno    int64
		restored bool
		first    string
	}{
		"an IST":             {990, false, "systemctl"},
		"an SST":             {50, false, "cp"},
		"a crash":            {-1, false, "galera_recovery"},
		"an IST on a backup": {990, true, "cp"},
	} {
		m := newMachines()
		m.stop(1, c.seqno)
		m.state(1).Backup = c.restored
		if p := m.plan(actions.Session{}, Start); p.Refusal() != "" || !strings.HasPrefix(p.Steps[0].Text, c.first) {
			t.Errorf("%s: %s, %+v", name, actiontest.RefusalText(p), p.Steps)
		}
	}
}

func TestAnISTWithAThinMarginKeepsACopyAndLiftsNoHold(t *testing.T) {
	for name, c := range map[string]struct {
		seqno  int64 // the gcache has 100 to 1000
		rate   model.Real
		copies bool
	}{
		"a quarter of an hour": {990, model.R(1), false},
		"ten seconds":          {200, model.R(10), true},
		"no writes":            {200, model.R(0), false},
		"no rate, most used":   {200, model.Real{}, true},
		"no rate, most left":   {990, model.Real{}, false},
	} {
		m := newMachines()
		m.stop(1, c.seqno)
		for _, n := range []int{2, 3} {
			m.Status(n, "wsrep_received", "1000", "wsrep_received_bytes", "1048576")
			m.Set(n, "wsrep_provider_options", "gcache.size = 1M")
			m.Nodes[n-1].Rates.Committed = c.rate
		}
		if p := m.plan(actions.Session{}, Start); p.Refusal() != "" || Copies(p) != c.copies {
			t.Errorf("%s: copies %t, want %t; %s", name, Copies(p), c.copies, actiontest.RefusalText(p))
		}
		m.state(1).Hold = "/etc/hold.conf"
		if code := m.plan(actions.Session{}, Start).RefusalCode(); code != "held" {
			t.Errorf("%s: a held node is refused as %q, want held", name, code)
		}
	}
}

func TestAStartNeedsRoomForTheCopyAndTheSSTOrTheWordsThatDiscard(t *testing.T) {
	for name, c := range map[string]struct {
		own, donor, copyDisk int64 // in GiB; 60 are free of 100
		want                 string
	}{
		"both fit":                    {20, 40, 100, ""},
		"the copy does not":           {59, 20, 100, "no-room-for-copy"},
		"each fits, but not both":     {20, 59, 100, "no-room-for-copy"},
		"the copy is on another disk": {20, 59, 500, ""},
	} {
		m := newMachines()
		m.stop(1, 50)
		m.state(1).Data.Value.Size, m.state(1).Data.Value.ParentDisk.Size = c.own<<30, c.copyDisk<<30
		m.state(2).Data.Value.Size, m.state(3).Data.Value.Size = c.donor<<30, c.donor<<30
		if code := m.plan(actions.Session{}, Start).RefusalCode(); code != c.want {
			t.Errorf("%s: refused as %q, want %q", name, code, c.want)
		}
		m.declared = []string{DiscardWords("db1")}
		if p := m.plan(actions.Session{}, Start); p.Refusal() != "" || Copies(p) != (c.want == "") {
			t.Errorf("%s: want a start, with a copy if that fits: %s, %+v", name, actiontest.RefusalText(p), p.Steps)
		}
	}
}

func TestAPlanForAnISTRunsNoSST(t *testing.T) {
	m := newMachines()
	m.stop(1, 990)
	m.copied = true
	confirmed := m.plan(actions.Session{}, Start)
	for _, donor := range []int{2, 3} {
		m.Status(donor, "wsrep_local_cached_downto", "999")
	}
	galera.Complete(m.Snapshot)
	if code := actions.Replan(m.Snapshot, actions.Session{}, confirmed).RefusalCode(); code != "sst-unannounced" {
		t.Errorf("refused as %q", code)
	}
}

func TestANodeThatIsGivenUpIsHeldFromItsStopUntilItsSST(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, sim := withHosts(t, func(usual transport.Through) transport.Through { return usual })
		actiontest.Must(t, sim.Do(demo.Action{Do: demo.Stop, Node: "db3"}))
		time.Sleep(10 * time.Second)
		actiontest.Must(t, c.GiveUp([]string{order(c, "db2", Stop).Node, order(c, "db3", Stop).Node}))
		startsByHand := func(node string) bool {
			start := []string{"systemctl", "start", "--no-block", "mariadb"}
			exit, err := sim.RunOnHost(t.Context(), node, start, io.Discard, io.Discard)
			actiontest.Must(t, err)
			return exit == 0
		}
		for _, step := range []struct{ node, id string }{{"db2", Stop}, {"db3", Hold}} {
			if result, _ := c.RunPlan(allowed(c, step.node, step.id)); result.Stage != actions.Done || startsByHand(step.node) {
				t.Fatalf("%s is not held: %+v", step.node, result)
			}
		}
		o, err := c.Order(t.Context(), c.NodeID("db2"), true)
		actiontest.Must(t, err)
		o.ID = ForceSSTWithCopy
		p := Plan(c.Latest(), c.Options.Session, o)
		for _, w := range p.Waivers() { // no error log tells this console where the sides have parted
			p, _ = actions.Declare(c.Latest(), c.Options.Session, p, w.Words)
		}
		result, _ := c.RunPlan(p)
		held := func(r *inventory.Reading) bool { return r.Node == o.Node && r.State.Hold != "" }
		if result.Stage != actions.Done || slices.ContainsFunc(order(c, "db2", Stop).Readings, held) {
			t.Errorf("%+v", result)
		}
	})
}
