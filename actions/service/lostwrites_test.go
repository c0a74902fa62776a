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
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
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
