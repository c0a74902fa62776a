package schema

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestOnlyAnEmptyTableWithAKeyGetsAConversion(t *testing.T) {
	for name, c := range map[string]struct {
		change   func(*Table)
		converts bool
	}{
		"it is empty":     {func(*Table) {}, true},
		"its rows differ": {func(t *Table) { t.CountsDiffer = true }, false},
		"it has rows":     {func(t *Table) { t.Rows = model.N(1) }, false},
		"it is uncounted": {func(t *Table) { t.Rows = model.Num{} }, false},
		"it has no key":   {func(t *Table) { t.Indexes = nil }, false},
	} {
		local := table("t", func(t *Table) { t.Engine, t.Rows = "MyISAM", model.N(0) }, c.change)
		found := Run(&Scope{Schema: Schema{Name: "shop", Tables: []*Table{local}}, Cluster: true})
		if len(found) != 1 || found[0].Rule != "not-replicated" || (found[0].SQL != "") != c.converts {
			t.Errorf("%s: got %+v, want a conversion: %t", name, found, c.converts)
		}
	}
}
