package service

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model"
)

// hostConsole is a console on a real cluster that reaches the hosts of its nodes.
func hostConsole(t *testing.T, c *cluster.Cluster) *actiontest.Console {
	t.Helper()
	out := actiontest.LabConsole(t, c, "ops", actions.Session{Cluster: "shop"})
	out.Options.Hosts = *actiontest.LabHosts(c)
	return out
}

// order returns a host order with fresh readings.
func order(c *actiontest.Console, node, id string) actions.HostOrder {
	c.T.Helper()
	at := c.NodeID(node)
	return actions.HostOrder{ID: id, Node: at, Hosts: &c.Options.Hosts, Readings: c.Options.Hosts.InspectAll(c.T.Context(), c.Latest().Nodes, time.Now)}
}

// allowed waits until an operation is not refused, and plans it.
func allowed(c *actiontest.Console, node, id string) *actions.Plan {
	c.T.Helper()
	var p *actions.Plan
	if !testkit.Eventually(func() bool {
		p = Plan(c.Latest(), c.Options.Session, order(c, node, id))
		return p.Refusal() == ""
	}) {
		c.T.Fatalf("%s of %s is refused: %s\n%s", id, node, p.Refusal(), actiontest.SnapshotText(c.Latest()))
	}
	return p
}

// mustRun runs an operation and requires verified success.
func mustRun(c *actiontest.Console, node, id, text string) *actions.Plan {
	c.T.Helper()
	p := allowed(c, node, id)
	result, news := c.RunPlan(p)
	if result.Stage != actions.Done || !strings.Contains(result.Text, text) {
		c.T.Fatalf("%s of %s: %s, %q; lacks %q\n%+v", id, node, result.Stage, result.Text, text, news)
	}
	return p
}

// awaitDown waits until a node does not answer.
func awaitDown(c *actiontest.Console, node string) {
	c.T.Helper()
	c.Until(node+" is down", func(s *model.Snapshot) bool {
		i := slices.IndexFunc(s.Nodes, func(n *model.Node) bool { return n.Name == node })
		return i >= 0 && s.Nodes[i].Link == model.LinkDown
	})
}
