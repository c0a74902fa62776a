package doctor

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestBalancersAreExamined(t *testing.T) {
	pool := []model.Backend{{Pool: "galera", Role: model.PoolWrites}}
	got := Balancers(&model.Snapshot{Balancers: []model.Balancer{
		{Link: model.LinkUp, Backends: pool},
		{Link: model.LinkUp, Backends: pool, ReadOnly: "level user"},
		{Link: model.LinkStale, Backends: pool},
	}})
	for i, want := range [][]Status{{OK, OK}, {OK, Optional}, {Unknown}} {
		if !slices.EqualFunc(got[i].Checks, want, func(c Check, s Status) bool { return c.Status == s }) {
			t.Errorf("balancer %d: %+v, want %v", i, got[i].Checks, want)
		}
	}
}
