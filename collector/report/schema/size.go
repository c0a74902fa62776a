package schema

import (
	"fmt"
	"time"

	"github.com/galeratop/galeratop/collector/ddlimpact"
	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// bytes returns the size of the table including its indexes.
func (t *Table) bytes() int64 { return t.Data.Or(0) + t.Secondary.Or(0) }

// RebuildTime estimates how long it takes to copy the table.
func (t *Table) RebuildTime() time.Duration {
	took := ddlimpact.CopyTime(t.Rows.Or(0), t.Data.Or(0), t.Secondary.Or(0))
	return (took.Low + took.High) / 2
}

// rebuildCost describes the impact of a statement that copies the table.
func (s *indexedScope) rebuildCost(t *Table) string {
	size := "It rebuilds the table, " + humanize.Bytes(t.bytes())
	took := t.RebuildTime()
	switch {
	case took < 2*time.Second:
		return size + "."
	case !s.Cluster:
		return fmt.Sprintf("%s: about %s.", size, humanize.Roughly(took))
	}
	return fmt.Sprintf("%s. Run directly, it keeps all nodes from committing for about %s; "+
		"galeratop ddl names the best way.", size, humanize.Roughly(took))
}

// Reporting thresholds.
const (
	longAlter  = time.Minute
	longRow    = 256 << 10
	heavyIndex = 256 << 20
)

var sizeChecks = []scan{
	{
		Kind: check.Kind{
			ID: "long-alter", Name: "Tables whose ALTER stops the cluster for a long time", Level: model.LevelNotice, ClusterOnly: true,
			Why: "By default a schema change runs on all nodes at once, and none of them commits anything until it is done. All writers wait.",
		},
		Find: perTable(longAlters),
	},
	{
		Kind: check.Kind{
			ID: "long-rows", Name: "Tables with very long rows", Level: model.LevelNotice,
			Why: "Each write sends whole rows to every node. A few thousand of them in one transaction stall the appliers, and then exceed the write-set limit.",
		},
		Find: perTable(longRows),
	},
}

func longAlters(s *indexedScope, t *Table) []fault {
	took := t.RebuildTime()
	if took < longAlter {
		return nil
	}
	return []fault{{
		Object: t.Name, Title: fmt.Sprintf("An ALTER that rebuilds %s stops all writes for about %s", s.qualified(t.Name), humanize.Roughly(took)),
		Evidence: []model.Evidence{check.Fact(s.Node, "rows", t.Rows.Text()), check.Fact(s.Node, "size", humanize.Bytes(t.bytes()))},
		Do:       []string{"Before you change it, ask galeratop ddl for the best way."},
	}}
}

func longRows(s *indexedScope, t *Table) []fault {
	if t.Rows.Or(0) < 100 || t.Data.Or(0)/t.Rows.V < longRow {
		return nil
	}
	return []fault{{
		Object: t.Name, Title: fmt.Sprintf("Rows of %s take %s on average", s.qualified(t.Name), humanize.Bytes(t.Data.V/t.Rows.V)),
		Evidence: []model.Evidence{check.Fact(s.Node, "rows", t.Rows.Text()), check.Fact(s.Node, "data", humanize.Bytes(t.Data.V))},
		Do:       []string{"Keep files outside the database, or write and delete such rows in small transactions."},
	}}
}
