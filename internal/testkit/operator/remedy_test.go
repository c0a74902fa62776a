package operator

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// trouble provokes a finding that offers an action.
type trouble struct {
	flavour model.Flavour
	front   group.Balancing
	held    []string // nodes that somebody has drained at the first balancer
	happens []demo.Action
	ends    bool // the action resolves the finding, rather than being a first step
}

var troubles = map[string]trouble{
	"desync-left":      {happens: []demo.Action{{Do: demo.Desync, Node: "db2"}}, ends: true},
	"flow-control":     {happens: []demo.Action{{Do: demo.Load, Value: 1}, {Do: demo.Slow, Node: "db3", Value: 0.036}}, ends: true},
	"founded-alone":    {happens: []demo.Action{{Do: demo.Stop, Node: "db3"}, {Do: demo.StartAlone, Node: "db3"}}},
	"rejects-queries":  {happens: []demo.Action{{Do: demo.Set, Node: "db2", Text: "wsrep_reject_queries=ALL"}}, ends: true},
	"maintenance":      {flavour: model.FlavourPXC, happens: []demo.Action{{Do: demo.Set, Node: "db2", Text: "pxc_maint_mode=MAINTENANCE"}}, ends: true},
	"link-stopped":     {happens: []demo.Action{{Do: demo.Follow, Node: "db2", Text: "old-master"}, {Do: demo.HaltLink, Node: "db2"}}, ends: true},
	"idle-transaction": {happens: []demo.Action{{Do: demo.LockRows, Node: "db2"}}, ends: true},
	"read-lock":        {happens: []demo.Action{{Do: demo.Freeze, Node: "db2"}}, ends: true},
	"history-list":     {happens: []demo.Action{{Do: demo.HoldPurge, Node: "db2"}}, ends: true},

	"eviction-left": {
		happens: []demo.Action{
			{Do: demo.Set, Node: "db1", Text: "wsrep_provider_options=evs.evict=48a25e3e-04b7-11f2-a6f0-c77e924ccc7b"},
		},
		ends: true,
	},
	"misrouted": {
		front: oneWriter(2), happens: []demo.Action{{Do: demo.Set, Node: "db1", Text: "wsrep_reject_queries=ALL"}}, ends: true,
	},
	"two-writers":  {front: oneWriter(2), happens: []demo.Action{{Do: demo.Stop, Node: "db1"}, {Do: demo.Launch, Node: "db1"}}},
	"no-node-left": {front: oneWriter(1), held: threeNodes, ends: true},
	"held-out":     {front: oneWriter(2), held: []string{"db3"}, ends: true},
	"drained":      {front: group.Balancing{Balancers: 1}, held: []string{"db3"}, ends: true},
}

func oneWriter(balancers int) group.Balancing {
	return group.Balancing{Balancers: balancers, OneWriter: true, Pooled: true}
}

// notSimulated lists findings about servers that misreport their state, which the simulator cannot do. It has no
// plugins or accounts either: TestASymptomIsFollowedUp and the tests of actions/kill try those on real servers.
// Nor has it processors to starve a member of, or disks that fill: see TestARealStarvedMemberIsNamedAndEvicted.
// Its balancers have neither limits nor rules: see TestAnOverloadBehindProxySQLIsCuredThere.
// Its hosts have no option files that could be written: see TestAnEarlierReleasesFileIsMovedOnARealServer.
var notSimulated = []string{
	"certification-hung", "flow-control-standstill", "zombie", "statements-fail", "account-limited", "unsteady-member",
	"pool-full", "query-rule", "disk-full", "option-hidden", "retire-unfinished",
}

func TestTheActionOfEachFindingHelpsAndDoesNoHarm(t *testing.T) {
	testkit.SkipIfShort(t)
	text, err := os.ReadFile(filepath.Join("..", "..", "..", "testdata", "findings.json"))
	if err != nil {
		t.Fatal(err)
	}
	var all []model.Finding
	if err := json.Unmarshal(text, &all); err != nil {
		t.Fatal(err)
	}
	for _, f := range all {
		if f.Action == "" || slices.Contains(notSimulated, f.Rule) {
			continue
		}
		happens, known := troubles[f.Rule]
		if !known {
			t.Errorf("nobody has tried what %s offers: %s", f.Rule, f.Action)
			continue
		}
		t.Run(f.Rule, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { applyRemedy(t, f.Rule, &happens) }) })
	}
}

// applyRemedy runs a finding's action and checks the effect on the cluster.
func applyRemedy(t *testing.T, rule string, what *trouble) {
	a := simulateWith(t, &Incident{Seed: 1}, demo.Options{Flavour: what.flavour, Balancing: what.front})
	defer func() { _ = a.Close() }()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	c, err := a.Console(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer c.stop()
	c.Demand(model.SubjectMembers | model.SubjectVariables | model.SubjectProcesses | model.SubjectTransactions | model.SubjectLocks)
	sleep(ctx, 5*time.Second)
	for _, name := range what.held {
		backends := slices.Clone(c.Runner.Latest().Balancers[0].Backends)
		backends = slices.DeleteFunc(backends, func(b model.Backend) bool { return b.Name != name })
		if err := a.site.Balancers[0].Apply(ctx, balancer.Drain, backends); err != nil {
			t.Fatal(err)
		}
	}
	for _, act := range what.happens {
		for err := a.Cluster.Do(act); err != nil; err = a.Cluster.Do(act) { // a server that starts is not ready at once
			if sleep(ctx, time.Second); ctx.Err() != nil {
				t.Fatal(err)
			}
		}
	}
	f := c.awaitFinding(ctx, rule)
	if f == nil {
		t.Fatal("the simulator does not have it")
	}
	before := c.primaries()
	p := c.remedy(f)
	if why := p.Refusal(); why != "" {
		t.Fatalf("%s is offered and refused: %s", f.Action, why)
	}
	run := c.Runner.Start(ctx, p)
	for range run.Progress() { // drain
	}
	if result := run.Result(); result.Stage != actions.Done {
		t.Errorf("%s: %s", p.Title, result.Text)
	}
	sleep(ctx, 30*time.Second)
	if after := c.primaries(); after != before {
		t.Errorf("%d nodes were Primary, and %d are after %s", before, after, p.Title)
	}
	again := c.finding(rule)
	switch {
	case again == nil:
	case what.ends:
		t.Errorf("%s did not end it: %s", p.Title, again.Title)
	case again.Action != "" && c.remedy(again).Refusal() != "":
		t.Errorf("%s is offered again, and refused: %s", again.Action, c.remedy(again).Refusal())
	}
}

// awaitFinding waits for a finding with an action.
func (c *Console) awaitFinding(ctx context.Context, rule string) *model.Finding {
	for ctx.Err() == nil {
		if f := c.finding(rule); f != nil && f.Action != "" {
			return f
		}
		c.next(ctx)
	}
	return nil
}

func (c *Console) finding(rule string) *model.Finding {
	s := c.Runner.Latest()
	if i := slices.IndexFunc(s.Findings, func(f model.Finding) bool { return f.Rule == rule }); i >= 0 {
		return &s.Findings[i]
	}
	return nil
}

func (c *Console) primaries() (count int) {
	for _, n := range c.Runner.Latest().Nodes {
		if n.Up() && n.Status().InPrimary() {
			count++
		}
	}
	return count
}

// remedy returns the plan for a finding's action.
func (c *Console) remedy(f *model.Finding) *actions.Plan {
	s, node := c.Runner.Latest(), f.About
	if s.Node(node) == nil {
		node = f.Nodes[0]
	}
	if f.Thread == 0 {
		return nodes.Plan(s, c.Session, node, f.Action, "")
	}
	var keys []threads.ThreadKey
	for _, t := range threads.Threads(s) {
		if t.Node.ID == node && t.ID == f.Thread {
			keys = append(keys, t.Key())
		}
	}
	return kill.Plan(s, c.Session, keys, kill.Connection)
}
