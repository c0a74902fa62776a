package record

import (
	"path/filepath"
	"reflect"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestBalancersAreReplayedAsTheyWereRead(t *testing.T) {
	balancers := func(second int) []model.Balancer {
		return []model.Balancer{{Name: "lb1", Kind: model.BalancerHAProxy, Link: model.LinkUp, Asked: modeltest.Noon, Backends: []model.Backend{
			{Pool: "galera", Name: "db1", Node: "db1", State: model.BackendActive, Connections: model.N(int64(second))},
		}}}
	}
	path := filepath.Join(t.TempDir(), "shop.gtr")
	w, err := Append(path)
	if err != nil {
		t.Fatal(err)
	}
	const seconds = 70 // more than one part
	for i := range seconds {
		s := recorded(i)
		s.Balancers = balancers(i)
		if err := w.Add(s); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	replayed, troubles := all(t, path)
	if len(replayed) != seconds || troubles > 0 {
		t.Fatalf("%d snapshots, %d errors", len(replayed), troubles)
	}
	for i, s := range replayed {
		if !reflect.DeepEqual(s.Balancers, balancers(i)) {
			t.Fatalf("second %d: %+v", i, s.Balancers)
		}
	}
}
