package ddl

import (
	"slices"
	"strings"
)

// This file decides whether one index does all that another does, for the report and for index advice.

// IndexShape is what matters of an index here.
type IndexShape struct {
	Primary, Unique, Hidden bool
	Kind                    string // BTREE, FULLTEXT, SPATIAL, HASH
	Parts                   []ShapePart
}

// ShapePart is a column or an expression of an index.
type ShapePart struct {
	Column, Expr string
	Prefix       int64 // 0 for the whole column
	Descending   bool
}

// Shape converts the index of a definition.
func (x Index) Shape() *IndexShape {
	out := &IndexShape{Primary: x.Kind == Primary, Unique: x.Kind == Primary || x.Kind == Unique, Hidden: x.Hidden, Kind: "BTREE"}
	if x.Kind == Fulltext || x.Kind == Spatial || x.Kind == Vector {
		out.Kind = strings.ToUpper(string(x.Kind))
	}
	for _, p := range x.Parts {
		out.Parts = append(out.Parts, ShapePart{Column: strings.ToLower(p.Column), Prefix: int64(p.Prefix), Descending: p.Descending})
	}
	return out
}

// serves reports whether a key part finds all that another finds, as fast: z serves z(10), and z(10) does not serve z.
func (p ShapePart) serves(other ShapePart) bool {
	longer := p.Prefix == 0 || (other.Prefix > 0 && p.Prefix >= other.Prefix)
	return p.Column == other.Column && p.Expr == other.Expr && p.Descending == other.Descending && longer
}

// sameColumns reports whether two indexes have the same parts, in any order.
func (x *IndexShape) sameColumns(other *IndexShape) bool {
	absent := func(p ShapePart) bool {
		return !slices.ContainsFunc(other.Parts, func(o ShapePart) bool { return p.serves(o) && o.serves(p) })
	}
	return len(x.Parts) == len(other.Parts) && !slices.ContainsFunc(x.Parts, absent)
}

// Replaces reports whether x does all that other does, for queries, as a constraint and for foreign keys.
func (x *IndexShape) Replaces(other *IndexShape) bool {
	switch {
	case other.Primary || x.Kind != other.Kind || (x.Hidden && !other.Hidden):
		return false
	case other.Unique && (!x.Unique || !x.sameColumns(other)): // a shorter unique key, or a prefix, forbids more
		return false
	case x.Kind != "BTREE": // the other kinds are used with all their columns or not at all
		return x.sameColumns(other)
	}
	return len(x.Parts) >= len(other.Parts) && slices.EqualFunc(x.Parts[:len(other.Parts)], other.Parts, ShapePart.serves)
}
