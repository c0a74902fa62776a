package schema

import (
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/report/check"
)

// proxyEngines store no rows of their own, so there is nothing to replicate.
const proxyEngines = " spider connect federated blackhole sequence s3 columnstore mrg_myisam "

var engineChecks = []scan{{
	Kind: check.Kind{
		ID: "not-replicated", Name: "Tables that Galera does not replicate", Level: model.LevelWarning, ClusterOnly: true,
		Why: "Galera replicates InnoDB only. Writes to these tables stay on one node, and are lost when that node is rebuilt.",
	},
	Find: perTable(notReplicated),
}}

func replicated(engine string) bool { return strings.EqualFold(engine, "InnoDB") }

func notReplicated(s *indexedScope, t *Table) []fault {
	if t.Engine == "" || replicated(t.Engine) || strings.Contains(proxyEngines, " "+strings.ToLower(t.Engine)+" ") {
		return nil
	}
	f := fault{
		Object: t.Name, Title: s.qualified(t.Name) + " uses the engine " + t.Engine + ": its rows are not replicated",
		Evidence: []model.Evidence{check.Fact(s.Node, "engine", t.Engine), check.Fact(s.Node, "rows", t.Rows.Text())},
	}
	if t.Versioned {
		f.Do = []string{"Create a new InnoDB table and copy the rows: no ALTER changes the engine of a system-versioned table."}
		return []fault{f}
	}
	f.Do = []string{"Convert it to InnoDB. Compare its rows between the nodes first: the ALTER keeps whatever each node has."}
	f.SQL, f.Cost = s.alter(t, "ENGINE=InnoDB"), s.rebuildCost(t)
	return []fault{f}
}
