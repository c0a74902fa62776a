package indexadvice

import (
	"slices"

	"github.com/galeratop/galeratop/model/ddl"
)

var distances = []string{"vec_distance", "vec_distance_cosine", "vec_distance_euclidean"}

// anyVector stands in for a vector that is not known. Servers refuse a text there, and plan alike for any length.
const anyVector = "0x0000803F"

// isVector reports whether the value at i is itself an argument of a distance.
func (ts tokens) isVector(i int) bool {
	at := i - 1
	for at > 0 && !ts.is(at, "(", ")") {
		at--
	}
	return ts.is(at, "(") && ts.is(at-1, distances...)
}

// vectorIndex returns the name of the table's VECTOR index, or "". A table has at most one.
func (s *step) vectorIndex() string {
	if s.table == nil {
		return ""
	}
	i := slices.IndexFunc(s.table.Indexes, func(x ddl.Index) bool { return x.Kind == ddl.Vector })
	if i < 0 {
		return ""
	}
	return s.table.Indexes[i].Name
}

// searchesVectors reports whether it reads only the nearest rows, although the server calls that a scan of the index.
func (s *step) searchesVectors() bool { return s.key != "" && s.key == s.vectorIndex() }

// unusedVectors names the VECTOR indexes that a statement with a distance passes over.
func (a *Analysis) unusedVectors() (reasons []Reason) {
	if !a.text.has(distances...) {
		return nil
	}
	for _, s := range a.plan.steps() {
		if index := s.vectorIndex(); index != "" && s.scans() {
			reasons = append(reasons, Reason{Code: VectorSearch, Table: s.table.Name.Table, Index: index})
		}
	}
	return reasons
}
