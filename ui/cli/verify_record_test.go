package cli

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/collector/verify"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
)

func TestADifferenceIsKeptUntilAWholeComparisonFindsNone(t *testing.T) {
	s, store := actiontest.Group(model.FlavourMariaDB).Snapshot, splitbrain.New("")
	for i, c := range []struct {
		verdict  verify.Verdict
		outliers []string
		filtered bool
		want     []string
	}{
		{verify.Different, []string{"db2"}, false, []string{"db2"}},
		{verify.Equal, nil, true, []string{"db2"}},
		{verify.Equal, nil, false, nil},
		{verify.Different, nil, false, []string{"db1", "db2", "db3"}},
	} {
		r := &verify.Result{
			Began: s.At.Add(time.Duration(i) * time.Minute), Outliers: c.outliers, Filtered: c.filtered,
			Tables: []verify.Table{{Name: "shop.orders", Verdict: c.verdict}},
		}
		for _, n := range s.Nodes {
			r.Servers = append(r.Servers, verify.Server{ID: n.ID, Name: n.Name})
		}
		actiontest.Must(t, r.Record(store, s))
		store.FillFlaws(s)
		var unequal []string
		for _, n := range s.Nodes {
			if n.Flaw(model.FlawUnequal) != nil {
				unequal = append(unequal, n.Name)
			}
		}
		if !slices.Equal(unequal, c.want) {
			t.Errorf("after comparison %d: %v", i+1, unequal)
		}
	}
}
