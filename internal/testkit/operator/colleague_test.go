package operator

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// handover is a split brain in which one person leaves, and a second one goes on without the first one's state.
type handover struct {
	first, second string // the node that each of them keeps
	steps         int    // how many steps the first one runs
	balancers     int
}

func (h handover) String() string {
	return fmt.Sprintf("%s for %d steps, then %s, %d balancers", h.first, h.steps, h.second, h.balancers)
}

func TestASecondOperatorGoesOnWithoutTheStateOfTheFirst(t *testing.T) {
	testkit.SkipIfShort(t)
	var all []handover
	for _, balancers := range []int{0, 2} {
		for steps := 1; steps <= 3; steps++ {
			all = append(all, handover{"db3", "db1", steps, balancers}, handover{"db1", "db3", steps, balancers},
				handover{"db1", "db1", steps, balancers})
		}
	}
	inParallel(t, all, func(t *testing.T, i int) { synctest.Test(t, all[i].play) })
}

func (h handover) play(t *testing.T) {
	options := demo.Options{Balancing: group.Balancing{Balancers: h.balancers}}
	s := &staged{simulated: simulateWith(t, &Incident{Seed: 1}, options), t: t}
	defer time.Sleep(time.Hour) // let abandoned steps finish
	defer func() { _ = s.Close() }()
	s.act(demo.Action{Do: demo.Load, Value: 0})
	stageHistory(s, parseHistory("cut db3, bootstrap db3, write db1, heal"))

	first := s.newPerson(h.first)
	first.leaves = func(*Console) bool { return len(first.acted) >= h.steps }
	first.recover(t.Context())
	s.lose(memory)

	second := s.newPerson(h.second)
	if stuck := second.recover(t.Context()); stuck != recovered {
		t.Fatalf("%s\n%s\n\n%s", stuck, first.transcript(), second.transcript())
	}
	c, err := s.Console(t.Context())
	actiontest.Must(t, err)
	defer c.stop()
	pause(3 * time.Second)
	now := c.Runner.Latest()
	takesWrites := func(n *model.Node) bool {
		isHeld := func(b model.Balancer) bool {
			return slices.ContainsFunc(b.Of(n.ID), func(be model.Backend) bool { return be.State.Held() })
		}
		why := judge.Of(now).Reason(n.ID, model.PoolWrites)
		return why == judge.Synced && !slices.ContainsFunc(now.Balancers, isHeld)
	}
	want := len(threeNodes)
	if !second.hasChosen() { // A node that the first person took out looks like maintenance, and is only named.
		want--
	}
	if got := len(model.NodesWhere(now.Nodes, takesWrites)); got < want {
		t.Errorf("%d nodes take writes, want %d\n%s\n\n%s", got, want, first.transcript(), second.transcript())
	}
}
