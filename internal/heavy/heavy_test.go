package heavy

import (
	"slices"
	"testing"
)

func TestALightThingThatComesAgainAndAgainOvertakesTheOldOnes(t *testing.T) {
	type thing struct {
		id     int
		weight float64
		credit Credit
	}
	const steady = -1
	var kept []*thing
	var credit Credit
	add := func(id int, weight float64) {
		if i := slices.IndexFunc(kept, func(k *thing) bool { return k.id == id }); i >= 0 {
			kept[i].weight += weight
			return
		}
		if len(kept) == 40 {
			gone := Forget(kept, 20, &credit, func(k *thing) (float64, Credit) { return k.weight, k.credit })
			kept = slices.DeleteFunc(kept, func(k *thing) bool { return slices.Contains(gone, k) })
		}
		kept = append(kept, &thing{id, weight, credit})
	}
	for id := range 30 {
		add(id, 100)
	}
	for id := 30; id < 5000; id++ { // between two batches, it weighs 20
		add(id, 1)
		add(steady, 1)
	}
	i := slices.IndexFunc(kept, func(k *thing) bool { return k.id == steady })
	if i < 0 || kept[i].weight+float64(kept[i].credit) < 4970 {
		t.Errorf("the heaviest is at %d of %d", i, len(kept))
	}
}
