package exporter

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

func flowFamilies() []family {
	return []family{
		{
			name:    "flow_control_paused_ratio",
			help:    "The share of the last interval for which flow control paused the writers, from 0 to 1.",
			collect: single(pausedShare),
		},
		{
			name: "node_flow_control_sender", labels: []string{"node"},
			help:    "1 if the member caused those pauses.",
			collect: perFlow(sender),
		},
		{
			name: "node_flow_control_paused_seconds_total", labels: []string{"node"},
			help: "The time for which the member's writers were paused. Its rate includes pauses between two scrapes.",
			collect: perFlow(func(n *model.Node, _ *model.FlowNode) model.Real {
				paused := n.Status().PausedNS
				return model.Real{V: time.Duration(paused.V).Seconds(), Known: paused.Known}
			}),
		},
		{
			name: "node_receive_queue_writesets", labels: []string{"node"},
			help:    "Write-sets that the member has received and not yet applied.",
			collect: perFlow(func(_ *model.Node, f *model.FlowNode) model.Real { return number(f.Queue) }),
		},
	}
}

// perFlow makes a family with a series for each member that answers from a Primary Component.
func perFlow(value func(*model.Node, *model.FlowNode) model.Real) func(*view, adder) {
	return func(v *view, add adder) {
		if v.Flow == nil {
			return
		}
		for _, n := range v.members.Nodes {
			if i := slices.IndexFunc(v.Flow.Nodes, func(f model.FlowNode) bool { return f.ID == n.ID }); i >= 0 {
				add(value(n, &v.Flow.Nodes[i]), n.Name)
			}
		}
	}
}

// pausedShare is not Flow.Paused, which includes linked clusters.
func pausedShare(v *view) (most model.Real) {
	for _, n := range v.answering() {
		if paused := n.Rates.Paused; n.Status().InPrimary() && paused.Known && paused.V >= most.V {
			most = paused
		}
	}
	return most
}

func sender(n *model.Node, f *model.FlowNode) model.Real {
	if f.Brake == "" && !n.Rates.FCSent.Known {
		return model.Real{}
	}
	return truth(f.Brake != "")
}
