package indexadvice

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// Table is a table of the statement, on one node.
type Table struct {
	Name       ddl.Name    `json:"name"`
	Rows       int64       `json:"rows"`
	Bytes      int64       `json:"bytes"` // of data and indexes
	Indexes    []ddl.Index `json:"indexes"`
	Definition *ddl.Table  `json:"-"`
	Sample     Sample      `json:"-"`
	// Analysed is the rows that it had when its statistics were last made. Rows is counted on, and so may be right.
	Analysed model.Num `json:"-"`
}

// hasStaleStatistics reports whether the server plans for a table of a tenth, or of ten times, the size.
func (t *Table) hasStaleStatistics() bool {
	outgrown := t.Analysed.Known && t.size() >= max(gain*float64(t.Analysed.V), fewRows)
	return outgrown || t.Rows*gain < int64(t.Sample.Rows) || float64(t.Rows) > gain*t.size()
}

// staleAmong returns a reason for each table with stale statistics. One is enough to spoil the order of a join.
func staleAmong(tables []*Table) (all []Reason) {
	for _, t := range tables {
		if t.hasStaleStatistics() {
			all = append(all, Reason{Code: Stale, Table: t.Name.Table})
		}
	}
	return all
}

func tableNamed(tables []*Table, name ddl.Name) *Table {
	if i := slices.IndexFunc(tables, func(t *Table) bool { return t.Name == name }); i >= 0 {
		return tables[i]
	}
	return nil
}

// Key returns the parts of the primary key.
func (t *Table) Key() []ddl.Part {
	if x := t.Definition.Index("PRIMARY"); x != nil {
		return x.Parts
	}
	return nil
}

// covering returns an index, even a hidden one, that does all that x would do; or nil.
func (t *Table) covering(x ddl.Index) *ddl.Index {
	x.Hidden = true
	for i := range t.Indexes {
		if t.Indexes[i].Shape().Replaces(x.Shape()) {
			return &t.Indexes[i]
		}
	}
	return nil
}
