package humanize

import (
	"slices"
	"strings"
)

// This file makes sentences of the clauses that refusals and errors consist of.

// openers are the words that get a capital. Any other may be the name of a node or a variable, which keeps its case.
var openers = strings.Fields(`a all an another at backup cannot clients each every error if it its no nobody none not
	nothing on one only some somebody someone that the their there these they this unknown writes your`)

// Sentence ends a clause with a full stop, and begins it with a capital. A sentence stays as it is, and so does the
// semicolon that ends a statement.
func Sentence(clause string) string {
	if first, _, _ := strings.Cut(clause, " "); slices.Contains(openers, first) {
		clause = strings.ToUpper(clause[:1]) + clause[1:]
	}
	if clause == "" || strings.ContainsAny(clause[len(clause)-1:], ".?!;") {
		return clause
	}
	return clause + "."
}

// Join makes a sentence of each part that is not empty.
func Join(parts ...string) string {
	var all []string
	for _, part := range parts {
		if part != "" {
			all = append(all, Sentence(part))
		}
	}
	return strings.Join(all, " ")
}
