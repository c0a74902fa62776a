package schema

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

func (x *Index) replaces(other *Index) bool { return x.outline().Replaces(other.outline()) }

func (x *Index) outline() *ddl.IndexShape {
	out := &ddl.IndexShape{Primary: x.Name == primary, Unique: x.Unique, Hidden: x.Hidden, Kind: x.Kind}
	for _, p := range x.Parts {
		out.Parts = append(out.Parts, ddl.ShapePart{Column: p.Column, Expr: p.Expr, Prefix: p.Prefix, Descending: p.Descending})
	}
	return out
}

// outranks reports whether x is kept instead of other. Of two equal indexes it is the first by name, except where the
// server's first unique index stands in for the primary key: dropping that one would rebuild the table.
func (t *Table) outranks(x, other *Index) bool {
	switch {
	case x == other || !x.replaces(other):
		return false
	case !other.replaces(x):
		return true
	case x.Unique && t.primaryKey() == nil:
		return slices.Index(t.Indexes, x) < slices.Index(t.Indexes, other)
	}
	return x.Name < other.Name
}

// coveringIndex returns an index that makes x redundant and is not redundant itself, or nil.
func (t *Table) coveringIndex(x *Index) *Index {
	var best *Index
	for _, other := range t.Indexes {
		if t.outranks(other, x) && (best == nil || t.outranks(other, best)) {
			best = other
		}
	}
	return best
}

func duplicates(s *indexedScope, t *Table) []fault {
	var out []fault
	for _, x := range t.Indexes {
		other := t.coveringIndex(x)
		if other == nil {
			continue
		}
		f := fault{
			Object: t.Name + "." + x.Name, Title: fmt.Sprintf("Index %s of %s is part of %s", x.Name, s.qualified(t.Name), nameOf(other)),
			Evidence: []model.Evidence{check.Fact(s.Node, x.Name, columnList(x)), check.Fact(s.Node, other.Name, columnList(other))},
			Do:       []string{"Drop it, unless queries name it in a hint."},
			SQL:      s.alter(t, "DROP INDEX "+quote.Name(x.Name)), Cost: "It is quick.",
		}
		switch x.Kind {
		case "FULLTEXT":
			f.Do = []string{"Drop it, unless queries name it in a hint or SHOW CREATE TABLE gives the two different parsers."}
		case "HASH": // a long unique key is a hidden column, and MEMORY tables are always copied
			f.Cost = s.rebuildCost(t)
		}
		out = append(out, f)
	}
	return out
}
