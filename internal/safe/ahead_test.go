package safe

import (
	"slices"
	"testing"
)

func TestAheadYieldsAllItemsInOrder(t *testing.T) {
	for count := range 8 {
		want := []int{1, 2, 3, 4, 5, 6, 7}[:count]
		if got := slices.Collect(Ahead(slices.Values(want), 3)); !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestAheadHasEndedItsSequenceAfterABreak(t *testing.T) {
	ended := false
	endless := func(yield func(int) bool) {
		for i := 0; !ended; i++ {
			ended = !yield(i)
		}
	}
	for i := range Ahead(endless, 3) {
		if i == 4 {
			break
		}
	}
	if !ended {
		t.Error("the sequence still runs")
	}
}
