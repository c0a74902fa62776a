package panes

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestKeysOtherThanTheMostCommonStandOut(t *testing.T) {
	for _, c := range []struct {
		keys []string
		want []int
	}{
		{[]string{"a"}, nil},
		{[]string{"a", "", "a"}, nil},
		{[]string{"a", "b", "a"}, []int{1}},
		{[]string{"a", "", "b"}, []int{0, 2}},
		{[]string{"a", "a", "b", "b"}, []int{0, 1, 2, 3}},
		{[]string{"c", "a", "a", "b"}, []int{0, 3}},
	} {
		if got := oddKeys(c.keys); !slices.Equal(got, c.want) {
			t.Errorf("%q: %v, not %v", c.keys, got, c.want)
		}
	}
}

func TestNumbersStandOutByRatioAndDistance(t *testing.T) {
	const unknown, noise = -1, 10
	for _, c := range []struct {
		values []float64
		want   []int
	}{
		{[]float64{500}, nil},
		{[]float64{0, 0, 9}, nil},
		{[]float64{1000, 2000, 2900}, nil},
		{[]float64{unknown, unknown, 500}, nil},
		{[]float64{100, 0, 0}, []int{0}},
		{[]float64{100, 110, 2}, []int{2}},
		{[]float64{5, 500}, []int{1}},
	} {
		values := make([]model.Real, len(c.values))
		for i, v := range c.values {
			values[i] = model.Real{V: v, Known: v != unknown}
		}
		if got := oddNumbers(values, noise); !slices.Equal(got, c.want) {
			t.Errorf("%v: %v, not %v", c.values, got, c.want)
		}
	}
}
