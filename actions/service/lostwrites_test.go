package service

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

func TestABrokenConnectionDoesNotCostTheLostWrites(t *testing.T) {
	t.Parallel()
	isCache := func(word string) bool { return strings.Contains(word, "galera.cache") }
	for _, failure := range []struct {
		exit int
		text string
		next string // the refusal of the next plan
	}{
		{255, "client_loop: send disconnect: Broken pipe", ""},
		{255, "ssh: connect to host db2 port 22: Connection timed out", ""},
		{1, "sudo: a password is required", CodeUnsaved},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, sim := withHosts(t, func(usual transport.Through) transport.Through {
				return func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
					if slices.Contains(argv, "cat") && slices.ContainsFunc(argv, isCache) {
						_, err := io.WriteString(stderr, failure.text)
						return failure.exit, err
					}
					return usual(ctx, name, argv, stdout, stderr)
				}
			})
			actiontest.Must(t, sim.Do(demo.Action{Do: demo.Stop, Node: "db2"}))
			time.Sleep(10 * time.Second)
			actiontest.Must(t, c.GiveUp([]string{order(c, "db2", ForceSSTWithCopy).Node}))
			if result, _ := c.RunPlan(allowed(c, "db2", ForceSSTWithCopy)); result.Steps[0].Stage != actions.Wrong {
				t.Errorf("%s: %+v", failure.text, result)
			}
			again, err := c.Order(t.Context(), c.NodeID("db2"), true)
			actiontest.Must(t, err)
			again.ID = ForceSSTWithCopy
			next := Plan(c.Latest(), c.Options.Session, again)
			if next.RefusalCode() != failure.next {
				t.Errorf("%s: then %s", failure.text, actiontest.RefusalText(next))
			}
		})
	}
}

func TestThePagesOfALosingNodeAreReadBeforeItsStopEvenIfItDoesNotAnswer(t *testing.T) {
	m, listed := newMachines(), false
	m.losers = []string{"db1"}
	m.Silence(1)
	m.hosts.Transport.Through = func(_ context.Context, _ string, argv []string, _, _ io.Writer) (int, error) {
		listed = listed || strings.Contains(strings.Join(argv, " "), "ls -1t")
		return 0, nil
	}
	subject := m.plan(actions.Session{}, Stop).Subject.(*hostSubject)
	stop := keepingPages(func(context.Context, *hostWork) error {
		if !listed {
			t.Error("the server is stopped, and nobody has looked for its page files")
		}
		return nil
	})
	actiontest.Must(t, stop(t.Context(), &hostWork{hostCase: newHostCase(m.Snapshot, subject, nil)}))
}

func TestWritesThatCannotBeSavedAreOpenUntilTheyAreDismissed(t *testing.T) {
	t.Parallel()
	isCache := func(word string) bool { return strings.Contains(word, "galera.cache") }
	synctest.Test(t, func(t *testing.T) {
		c, sim := withHosts(t, func(usual transport.Through) transport.Through {
			return func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
				if slices.Contains(argv, "cat") && slices.ContainsFunc(argv, isCache) {
					_, err := io.WriteString(stderr, "sudo: a password is required")
					return 1, err
				}
				return usual(ctx, name, argv, stdout, stderr)
			}
		})
		actiontest.Must(t, sim.Do(demo.Action{Do: demo.Stop, Node: "db2"}))
		time.Sleep(10 * time.Second)
		actiontest.Must(t, c.GiveUp([]string{c.NodeID("db2")}))
		_, _ = c.RunPlan(allowed(c, "db2", ForceSSTWithCopy))
		time.Sleep(5 * time.Second)
		open := c.Latest().LostWrites
		if len(open) != 1 || open[0].Node != "db2" || !open[0].Incomplete {
			t.Fatalf("got %+v, want an incomplete loss of db2", open)
		}
		actiontest.Must(t, c.DismissLosses(t.Context(), open))
		time.Sleep(5 * time.Second)
		if got := c.Latest().LostWrites; len(got) > 0 {
			t.Errorf("got %+v after the dismissal, want none", got)
		}
	})
}

func TestOnlyATryOfThisIncidentCountsAsASave(t *testing.T) {
	parted := time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)
	const before, after = "grastate.dat.galeratop-20260102T025900Z", "grastate.dat.galeratop-20260102T030100Z"
	member := &host.Grastate{Position: history.Position{UUID: "6d0a2a1e-e792-11f1-a0f5-824a4f6df442", Seqno: 7}}
	for name, c := range map[string]struct {
		setAside []string
		grastate *host.Grastate
		want     bool
	}{
		"its start has failed":              {[]string{before, after}, nil, true},
		"somebody has removed grastate.dat": {nil, nil, false},
		"the same after an earlier SST":     {[]string{before}, nil, false},
		"it has been in a cluster since":    {[]string{after}, member, false},
	} {
		m := newMachines()
		sides := []model.PartedSide{{Nodes: model.IDs(m.Nodes[:1])}, {Nodes: model.IDs(m.Nodes[1:])}}
		m.Partings = []model.Parting{{Since: parted, Sides: sides}}
		r := &inventory.Reading{State: &host.State{SetAside: c.setAside}}
		r.State.Grastate.Value = c.grastate
		if got := SavedBefore(m.Snapshot, m.Nodes[0], r); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
