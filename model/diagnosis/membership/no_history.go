package membership

import (
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
)

// noHistoryRules are about a group that has no history.
var noHistoryRules = []rule.Rule{{
	ID: "nameless", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 1, Recover: true,
	Source: "three servers killed, grastate.dat removed on each, started: Primary and Synced with the state UUID 00000000",
	Find:   findNoHistory,
	Label:  "never compared", Fixed: rule.DifferentData, Remedy: model.EffectRebuild,
}}

func findNoHistory(v *rule.View) []model.Finding {
	for i := range v.Components {
		members := v.NodesOf(v.Components[i].Nodes)
		var evidence []model.Evidence
		for _, n := range members {
			if n.Synced() && n.Status().NoHistory() {
				evidence = append(evidence, rule.Reported(n, "wsrep_cluster_state_uuid", n.Status().ClusterStateUUID))
			}
		}
		if evidence == nil {
			continue
		}
		return []model.Finding{{
			About: members[0].ID, Nodes: v.Components[i].Nodes, Evidence: evidence,
			Title: "NEVER COMPARED: " + strings.Join(v.SortedNames(v.Components[i].Nodes), ", ") + " formed a cluster without a state UUID",
			Why: "All of them started without a position, as containers do after a crash, and as servers do that have lost grastate.dat. " +
				"They formed a group from their last view (gvwstate.dat). With nothing to compare, each kept its own rows " +
				"and reports Synced. A node that crashed a moment after the others may have rows that they lack.",
			Advice: []step.Step{
				{Text: "Decide which node's data to keep: galeratop verify shows the rows that differ."},
				step.On(model.EffectBootstrap,
					"Stop the others, then that one, and bootstrap the cluster from it: this gives the group a history again."),
				step.Then("Start the others one at a time. Each gets an SST."),
			},
		}}
	}
	return nil
}
