// Package heavy keeps the heaviest of any number of things in bounded room, by the algorithm Space-Saving of Metwally,
// Agrawal and El Abbadi, in batches.
//
// A newcomer is credited with the most that a forgotten thing may have weighed. So one that is light at each moment,
// but comes again and again, overtakes the old ones in the end. In a long tail, that credit would also push out
// things that were seen to be heavy. So half of the places go by what was seen, and half by that plus the credit.
package heavy

import (
	"cmp"
	"slices"
)

// Credit is the most that a forgotten thing may have weighed. Each newcomer gets a copy.
type Credit float64

// Forget returns all but the heaviest of some things, and raises the credit. weigh returns what was seen of a thing,
// and the credit that it got. Of equal ones, the earlier are kept.
func Forget[T any](all []T, keep int, credit *Credit, weigh func(T) (float64, Credit)) []T {
	if len(all) <= keep {
		return nil
	}
	type weighed struct {
		index        int
		seen, atMost float64
	}
	order := make([]weighed, len(all))
	for i, thing := range all {
		seen, unseen := weigh(thing)
		order[i] = weighed{i, seen, seen + float64(unseen)}
	}
	slices.SortFunc(order, func(a, b weighed) int { return cmp.Or(cmp.Compare(b.seen, a.seen), a.index-b.index) })
	slices.SortFunc(order[keep/2:], func(a, b weighed) int {
		return cmp.Or(cmp.Compare(b.atMost, a.atMost), a.index-b.index)
	})
	*credit = max(*credit, Credit(order[keep].atMost))
	gone := make([]T, len(all)-keep)
	for i, w := range order[keep:] {
		gone[i] = all[w.index]
	}
	return gone
}
