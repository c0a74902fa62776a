package collector

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestAManagerIsAwaitedOnceAndThenAskedSeldom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var asked atomic.Int64
		a := newAssembler(t.Context(), New(Options{Manager: func(context.Context, *model.Node) *model.Manager {
			asked.Add(1)
			return &model.Manager{Kind: model.ManagerSystemd}
		}}))
		pass := func(seconds int, link model.Link) (s *model.Snapshot) {
			for range seconds {
				s = &model.Snapshot{At: time.Now(), Nodes: []*model.Node{{ID: "db1", Link: link, Sample: &model.Sample{}}}}
				a.sources.Fill(s)
				a.sources.Start()
				time.Sleep(time.Second)
				for len(a.callbacks) > 0 {
					(<-a.callbacks)()
				}
			}
			return s
		}
		if s := pass(1, model.LinkUp); !s.Looking {
			t.Error("a cold start does not wait")
		}
		if s := pass(120, model.LinkUp); s.Looking || s.Nodes[0].Manager == nil || asked.Load() != 1 {
			t.Errorf("while nothing changes: asked %d times, %+v", asked.Load(), s.Nodes[0])
		}
		if s := pass(1, model.LinkDown); s.Looking || s.Nodes[0].Manager == nil || asked.Load() != 2 {
			t.Errorf("once it is down: asked %d times, %+v", asked.Load(), s.Nodes[0])
		}
	})
}
