package lists_test

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/internal/lists"
)

func TestGroupsKeepTheOrderOfFirstAppearance(t *testing.T) {
	var g lists.Groups[string, int]
	var seen []string
	for i, key := range []string{"b", "", "a", "b"} {
		g.Add(key, i)
		seen = lists.AppendNew(seen, key)
	}
	if want := []string{"b", "", "a"}; !slices.Equal(g.Keys, want) || !slices.Equal(seen, want) {
		t.Errorf("keys %q and list %q, not %q", g.Keys, seen, want)
	}
	if !slices.Equal(g.Of["b"], []int{0, 3}) {
		t.Errorf("b has %v", g.Of["b"])
	}
}

func TestFalseSortsFirst(t *testing.T) {
	all := []bool{true, false, true, false}
	if slices.SortFunc(all, lists.FalseFirst); !slices.Equal(all, []bool{false, false, true, true}) {
		t.Error(all)
	}
}

func TestAPagedListKeepsItsItemsAcrossPages(t *testing.T) {
	var list lists.Paged[int]
	for _, count := range []int{0, 1, 1 << 14, 40_000, 3} {
		list.Clear()
		var want []int
		for i := range count {
			list.Add(count + i)
			want = append(want, count+i)
		}
		if got := slices.Collect(list.All); list.Len() != count || !slices.Equal(got, want) {
			t.Errorf("of %d items, it has %d and yields %d, or other ones", count, list.Len(), len(got))
		}
	}
}
