package bottleneck

import (
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// slowNetwork is only for clients: a write-set in the receive queue has already crossed the network.
func slowNetwork(c *comparison) *rule.Bottleneck {
	const slow, waiting = 0.02, 0.7
	delay, known := c.Past.Node(c.own.ID).Delivery.Median()
	if c.kind != ofClients || !known || delay < slow || c.own.inCommit(c.kind) < waiting || !c.hasCPU() {
		return nil
	}
	for _, p := range c.peers { // one that lacks CPU delays the messages too
		beside := comparison{View: c.View, own: p, peers: []*trail{c.own}}
		if !beside.hasCPU() || !beside.hasHost() && beside.value(working) >= pile {
			return nil
		}
	}
	if !c.NetworkShown(c.own.Node) {
		b := c.undecided()
		b.Rivals = []model.Rival{rule.LacksCPU("a node"), {Cause: "a slow or lossy link", Check: "ping shows that"}}
		return &b
	}
	var rivals []model.Rival
	if c.Past.Large.Origin("") != nil {
		rivals = []model.Rival{
			{Cause: "a slow or lossy link", Check: "the delay stays when only small transactions run"},
			{Cause: "large write-sets hold up the messages behind them", Check: "it comes and goes with them"},
		}
	}
	return &rule.Bottleneck{
		Rivals: rivals,
		Says:   "waits for the network, " + humanize.Millis(delay) + " for each commit",
		Why:    "A write-set is ordered only when all nodes have it, so the slowest path between them is part of every commit.",
		Do: []string{
			"On every host, check for retransmissions to the other nodes (ss -ti 'dport = 4567'), interface errors and a full link.",
			"If the distance is meant, commit more rows at a time.",
		},
		Evidence: []model.Evidence{c.commitEvidence(), rule.Reported(c.own.Node, "wsrep_evs_repl_latency", c.own.Status().EVSReplLatency)},
	}
}
