// Package heavy keeps the heaviest of any number of things in bounded room, by the algorithm Space-Saving of Metwally,
// Agrawal and El Abbadi, in batches.
//
// A newcomer is credited with the most that a forgotten thing may have weighed. So one that is light at each moment,
// but comes again and again, overtakes the old ones in the end. What has more than one in n of all weight is never
// forgotten by a batch that keeps n.
package heavy

import (
	"cmp"
	"slices"
)

// Credit is the most that a forgotten thing may have weighed. Each newcomer gets a copy.
type Credit float64

// Forget returns all but the heaviest of some things, and raises the credit. weight includes each thing's own credit.
// Of equal ones, the earlier are kept.
func Forget[T any](all []T, keep int, credit *Credit, weight func(T) float64) []T {
	if len(all) <= keep {
		return nil
	}
	type weighed struct {
		index  int
		weight float64
	}
	order := make([]weighed, len(all))
	for i, thing := range all {
		order[i] = weighed{i, weight(thing)}
	}
	slices.SortFunc(order, func(a, b weighed) int { return cmp.Or(cmp.Compare(b.weight, a.weight), a.index-b.index) })
	*credit = max(*credit, Credit(order[keep].weight))
	gone := make([]T, len(all)-keep)
	for i, w := range order[keep:] {
		gone[i] = all[w.index]
	}
	return gone
}
