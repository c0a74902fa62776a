package schema

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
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
	what := "its rows are not replicated"
	if slices.Contains(s.Replayed, strings.ToLower(t.Engine)) {
		what = "only an experimental mode replicates it, by repeating statements"
	}
	f := fault{Object: t.Name, Evidence: []model.Evidence{check.Fact(s.Node, "engine", t.Engine)}}
	var counts []string
	for _, c := range t.Counts {
		f.Evidence = append(f.Evidence, check.Fact(c.Node, "rows", model.N(c.Rows).Text()))
		counts = append(counts, phrase.Int(c.Rows)+" on "+c.Node)
	}
	if len(counts) == 0 {
		f.Evidence = append(f.Evidence, check.Fact(s.Node, "rows", t.Rows.Text()))
	}
	if t.CountsDiffer {
		f.Level, what = model.LevelCritical, "its rows differ, "+strings.Join(counts, ", ")
		f.Do = []string{
			"Save its rows from every node: an SST destroys those that only its joiner has. Once converted, empty it and load them merged.",
		}
	}
	f.Title = s.qualified(t.Name) + " uses the engine " + t.Engine + ": " + what
	if t.Versioned {
		f.Do = append(f.Do, "Create a new InnoDB table and copy the rows: no ALTER changes the engine of a system-versioned table.")
		return []fault{f}
	}
	f.Do = append(f.Do, "Convert it to InnoDB. Compare its rows between the nodes first: the ALTER keeps whatever each node has.")
	f.SQL, f.Cost = s.alter(t, "ENGINE=InnoDB"), s.rebuildCost(t)
	return []fault{f}
}
