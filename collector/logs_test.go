package collector

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/model"
)

// The name to type in a confirmation must not depend on whether the node has ever answered.
func TestADownServerIsNamedFromItsLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const text = `2026-11-23  9:00:01 2 [Note] WSREP: ====
View:
  id: 4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77:7
  status: primary
  own_index: 0
  members(1):
	0: a1b2c3d4-0000-11f0-9b1e-8e0d5e3c1a77, db7
====
`
		log := func(context.Context, *model.Node) (*apart.Log, error) { return apart.ParseLog(text, time.UTC), nil }
		driver, _ := simulated(t, model.FlavourMariaDB)
		w := watch(t, Options{Seeds: []string{"127.0.0.1:1"}, Driver: driver, Log: log})
		w.within(5, "the name", func(s *model.Snapshot) bool { return s.Nodes[0].Name == "db7" })
	})
}
