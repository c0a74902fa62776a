package topology

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/draw"
)

// folding says which cards may be folded into one with their equals.
type folding int

const (
	foldNone    folding = iota
	foldUsual           // healthy ones
	foldUnusual         // also those with the same trouble, which stays in view with their number
)

// likeness is what cards must share to be folded.
type likeness struct {
	state    string
	unusual  bool
	pauses   bool
	strained string
	standing string
}

// like returns a card's likeness, and whether it may be folded at all.
func (f folding) like(c *Card) (likeness, bool) {
	unusual := c.Rank > Marked
	key := likeness{state: c.State, unusual: unusual, pauses: c.Pauses, standing: c.Standing.Word}
	if m := c.strained(); m != nil {
		key.strained = m.Label
	}
	return key, f == foldUnusual || f == foldUsual && !unusual
}

// fewest returns the number of cards if all that may be folded are.
func (f folding) fewest(cards []Card) int {
	n, seen := 0, map[likeness]bool{}
	for i := range cards {
		if key, may := f.like(&cards[i]); !may || !seen[key] {
			seen[key] = true
			n++
		}
	}
	return n
}

// fold folds as few cards as it takes to need no more than places, or as many as it may. Cards keep their order, and the
// folded ones come last.
func (f folding) fold(cards []Card, places int) []Card {
	if len(cards) <= places {
		return cards
	}
	order := make([]int, len(cards))
	for i := range order {
		order[i] = len(cards) - 1 - i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(cards[a].Rank, cards[b].Rank) })
	heaps, count := map[likeness][]int{}, len(cards)
	for _, i := range order {
		if key, may := f.like(&cards[i]); may && count > places {
			if heaps[key] = append(heaps[key], i); len(heaps[key]) > 1 {
				count--
			}
		}
	}
	var single, folded []Card
	for i := range cards {
		key, _ := f.like(&cards[i])
		switch heap := heaps[key]; {
		case len(heap) < 2 || !slices.Contains(heap, i):
			single = append(single, cards[i])
		case i == slices.Min(heap):
			folded = append(folded, merged(cards, heap))
		}
	}
	return append(single, folded...)
}

// merged makes one card of the cards at the given indexes.
func merged(cards []Card, indexes []int) Card {
	first := &cards[slices.Min(indexes)]
	all := Card{Name: strconv.Itoa(len(indexes)) + " nodes", Condition: first.Condition, State: first.State, Pauses: first.Pauses}
	all.Condition.Word, all.Standing = first.State, Standing{Word: first.Standing.Word, St: first.Standing.St}
	for _, i := range slices.Sorted(slices.Values(indexes)) {
		all.Folded = append(all.Folded, cards[i].Name)
		all.Standing.Connections = sum(all.Standing.Connections, cards[i].Standing.Connections)
		all.Rank = max(all.Rank, cards[i].Rank)
		for _, m := range cards[i].Meters {
			all.add(m)
		}
	}
	return all
}

// add counts a meter into a folded card. If one share is unknown, so is the result.
func (c *Card) add(m Meter) {
	i := slices.IndexFunc(c.Meters, func(have Meter) bool { return have.Label == m.Label })
	if i < 0 {
		c.Meters = append(c.Meters, m)
		return
	}
	switch have := &c.Meters[i]; {
	case !have.Share.Known || !m.Share.Known:
		have.Share, have.Value = model.Real{}, draw.Unknown
	case m.Adds:
		have.Share.V += m.Share.V
		have.Rate.V += m.Rate.V
		have.Value = perSecond(have.Rate)
	case m.Share.V > have.Share.V:
		*have = m
	}
}
