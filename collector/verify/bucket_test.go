package verify

import (
	"slices"
	"testing"
)

func TestEachBucketThatDiffersIsListedOnceAndTheOthersAreCounted(t *testing.T) {
	const rows = maxPartRows / 2
	same, other := sum{rows, "1"}, sum{rows, "2"}
	servers := three()
	servers[0].excluded = "it does not answer"
	sums := [][]sum{make([]sum, 6), {same, same, same, {}, same, {}}, {same, other, {}, same, same, {}}}
	parts, equal := partsOf(servers, span{after: key{"5"}}, sums)
	if equal != 2*rows || len(parts) != 2 {
		t.Fatalf("%d rows are equal, and the parts are %+v", equal, parts)
	}
	for i, want := range [][]string{{"1", "2"}, {"3"}} {
		if p := parts[i]; !slices.Equal(p.buckets.numbers, want) || p.buckets.of != 6 || p.after == nil {
			t.Errorf("part %d is %+v", i, p)
		}
	}
}
