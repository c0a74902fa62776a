package schema

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// proxyEngines store no rows of their own, so there is nothing to replicate.
const proxyEngines = " spider connect federated blackhole sequence s3 columnstore mrg_myisam "

var engineChecks = []scan{{
	Kind: check.Kind{
		ID: "not-replicated", Name: "Tables that Galera does not replicate", Level: model.LevelWarning, ClusterOnly: true,
		Why: "Galera replicates InnoDB only. Writes to these tables stay on one node, and are lost when that node is rebuilt.",
	},
	Find: eachTable(notReplicated),
}}

func replicated(engine string) bool { return strings.EqualFold(engine, "InnoDB") }

// hasRows reports whether any node may have rows in the table.
func (t *Table) hasRows() bool {
	if len(t.Counts) > 0 {
		return t.CountsDiffer || t.Counts[0].Rows > 0
	}
	return t.Rows.Or(1) > 0
}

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
		counts = append(counts, humanize.Int(c.Rows)+" on "+c.Node)
	}
	if len(counts) == 0 {
		f.Evidence = append(f.Evidence, check.Fact(s.Node, "rows", t.Rows.Text()))
	}
	if t.CountsDiffer {
		f.Level, what = model.LevelCritical, "its rows differ, "+strings.Join(counts, ", ")
		f.Do = []string{
			"Stop all writes to it. Save its rows from every node: an SST destroys those that only its joiner has.",
		}
	}
	f.Title = s.qualified(t.Name) + " uses the engine " + t.Engine + ": " + what
	if t.Versioned {
		f.Do = append(f.Do, "Create a new InnoDB table and copy the rows: no ALTER changes the engine of a system-versioned table.")
		return []fault{f}
	}
	const risk = "the ALTER keeps whatever each node has, and a later write to a row that the others lack gets a node voted out."
	if t.CountsDiffer {
		f.Do = append(f.Do, "Create a new InnoDB table, load the merged rows, and swap the two with RENAME TABLE. Do not convert it: "+risk)
		return []fault{f}
	}
	if t.hasRows() || !t.keyed() { // ddl does not call the conversion of such a table harmless
		f.Do = append(f.Do, "Stop its writers, and compare its rows between the nodes. Copy them into a new "+
			"InnoDB table with a primary key, and swap the two with RENAME TABLE. Do not convert it: "+risk)
		return []fault{f}
	}
	f.Do = append(f.Do, "Stop the writes to it, and convert it to InnoDB while it is empty.")
	f.SQL, f.Cost = s.alter(t, "ENGINE=InnoDB"), s.rebuildCost(t)
	return []fault{f}
}
