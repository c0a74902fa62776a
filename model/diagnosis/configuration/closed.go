package configuration

import (
	"fmt"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// closedRules cover settings that are tolerable on one node but not on all.
var closedRules = []rule.Rule{
	{
		ID: "no-node-open", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 2, Covers: []string{"rejects-queries"},
		Source: "documentation of wsrep_reject_queries",
		Find: func(v *rule.View) []model.Finding {
			return onAllMembers(v, "rejects-queries", "No node accepts queries: %s is set on all %s",
				"Every client gets error 1047, although the cluster is healthy.", "Set wsrep_reject_queries=NONE on the nodes that should serve clients.")
		},
	},
	{
		ID: "no-node-writable", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 2, Covers: []string{"read-only"},
		Source: "documentation of read_only",
		Find: func(v *rule.View) []model.Finding {
			return onAllMembers(v, "read-only", "No node accepts writes: %s is ON on all %s",
				"Clients without special privileges can only read.", "Unless this is a standby, set read_only=OFF on nodes that should take writes.")
		},
	},
}

// onAllMembers finds a risky setting that every member has. It skips a cluster that is a replica, which is read-only on
// purpose.
func onAllMembers(v *rule.View, id, title, why, do string) []model.Finding {
	members := model.NodesWhere(v.Nodes, func(n *model.Node) bool { return n.Up() && n.Status().InPrimary() })
	for i := range risky {
		s := &risky[i]
		if s.rule != id || len(members) < 2 {
			continue
		}
		f := model.Finding{Why: why, Do: []string{do, "Ask first whether somebody closed the cluster on purpose, for a migration or a restore."}}
		for _, n := range members {
			name, value, is := s.badValue(n)
			if !is || len(n.Links()) > 0 {
				return nil
			}
			f.Title = fmt.Sprintf(title, name, humanize.Count(len(members), "node"))
			f.Nodes = append(f.Nodes, n.ID)
			f.Evidence = append(f.Evidence, rule.Reported(n, name, value))
		}
		return []model.Finding{f}
	}
	return nil
}
