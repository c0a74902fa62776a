package recovery

import (
	"context"
	"io"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/model/galera"
)

func expectLeft(t *testing.T, a *Assistant, name string, want ...leftKind) {
	t.Helper()
	var got []leftKind
	for _, fact := range a.leftFacts(t.Context()) {
		if fact.node.Name == name {
			got = append(got, fact.kind)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s is left as %v, want %v", name, got, want)
	}
}

// observeLater publishes a world with that delay, as sampled at that time after noon.
func observeLater(a *Assistant, w fixture, delay time.Duration) {
	w.Snapshot.At = noon.Add(delay)
	for _, n := range w.Snapshot.Nodes {
		n.Sample.At = w.Snapshot.At
	}
	galera.Complete(w.Snapshot)
	time.AfterFunc(delay, func() { a.Runner.Observe(w.Snapshot) })
}

func TestWhoLeavesIsToldOfTheNextSample(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAssistant(t, oneStopped(), "")
		later := newFixture(3)
		later.gone(2)
		observeLater(a, later, time.Second)
		began := time.Now()
		expectLeft(t, a, "db3")
		expectLeft(t, a, "db2", leftSilent)
		if waited := time.Since(began); waited != time.Second {
			t.Errorf("it has waited for %s, want only until the sample", waited)
		}
	})
}

func TestWhoLeavesIsToldOfVariablesFromAfterTheLastStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		closed, open := newFixture(3), newFixture(3)
		closed.node(3).Sample.Slow.Variables.Values["wsrep_reject_queries"] = "ALL"
		open.node(3).Sample.Slow.Variables.At = noon.Add(4 * time.Second)
		a := newAssistant(t, newFixture(3), "")
		opened := steps.Order{Node: "db3:3306", Action: traffic.Undrain}
		a.remember(stepEnded{Order: opened, result: actions.Result{Stage: actions.Done}})
		observeLater(a, closed, time.Second)
		observeLater(a, open, 4*time.Second)
		expectLeft(t, a, "db3")
	})
}

func TestAHoldThatAStepHasLiftedIsNotLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := oneStopped()
		w.node(3).Hold = "/a/hold.conf" // the reading has none
		expectLeft(t, newAssistant(t, w, ""), "db3", leftSilent)
	})
}

func TestANodeThatIsHeldAndStillServesIsLeftAsBoth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := split()
		w.Readings["db3:3306"].State.Hold = "/a/hold.conf"
		a := newAssistant(t, w, "")
		if err := a.Answer(a.Next(), "db1"); err != nil {
			t.Fatal(err)
		}
		expectLeft(t, a, "db3", leftHeld, leftServing)
	})
}

func TestANodeWhoseHostHangsIsNotCalledHeld(t *testing.T) {
	for name, isBegun := range map[string]bool{"at the hold": true, "before it": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := split()
				a := newAssistant(t, w, "")
				if err := a.Answer(a.Next(), "db3"); err != nil {
					t.Fatal(err)
				}
				if isBegun {
					a.remember(heldAtOnce{node: "db2:3306"})
				}
				hang := func(ctx context.Context, _ string, _ []string, _, _ io.Writer) (int, error) {
					<-ctx.Done()
					return 0, ctx.Err()
				}
				a.Hosts.Transport.Through, a.Runner.Options.Hosts.Transport.Through = hang, hang
				a.remember(heldAtOnce{node: "db1:3306"})
				a.mutex.Lock()
				a.startHold(t.Context(), holdTask{node: w.node(2), certain: true})
				a.mutex.Unlock()
				expectLeft(t, a, "db2", leftMaybeHeld, leftServing)
				expectLeft(t, a, "db1", leftHeld, leftServing) // its own hold is finished
				a.awaitHolds(t.Context())
			})
		})
	}
}
