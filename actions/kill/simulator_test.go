package kill

import (
	"context"
	"os"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// startSleeper starts a client whose statement takes a minute, and delivers its error.
func startSleeper(t *testing.T, sim *demo.Cluster, node int, mark string) <-chan error {
	t.Helper()
	db := actiontest.Client(t, sim, node)
	out := make(chan error, 1)
	ctx := t.Context()
	go func() {
		_, err := db.ExecContext(ctx, "SELECT SLEEP("+mark+")")
		out <- err
	}()
	return out
}

func running(mark string) func(*threads.Thread) bool {
	return func(t *threads.Thread) bool { return t.Active() && strings.Contains(t.Query, "SLEEP("+mark+")") }
}

func TestAKillOnTheSimulatorEndsTheChosenAndIsWrittenDown(t *testing.T) {
	for _, kind := range []Kind{Query, Connection} {
		for _, flavour := range []model.Flavour{model.FlavourMariaDB, model.FlavourPXC} {
			t.Run(killWords[kind].action+" "+string(flavour), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c, sim := actiontest.Simulated(t, demo.Options{Flavour: flavour}, actions.Session{})
					chosen, spared := startSleeper(t, sim, 1, "61"), startSleeper(t, sim, 1, "62")
					c.Thread("the other one", running("62"))
					thread := c.Thread("the chosen one", running("61"))
					result, news := c.RunPlan(plan(c, kind, thread.Key()))
					if result.Stage != actions.Done || len(news) == 0 || news[len(news)-1].Text != result.Text {
						t.Fatalf("%+v after %+v", result, news)
					}
					if err := <-chosen; err == nil {
						t.Error("the chosen statement came to its end")
					}
					select {
					case err := <-spared:
						t.Errorf("the other client lost its statement: %v", err)
					default:
					}
					var events []string
					for _, line := range c.Log() {
						events = append(events, line.Event)
					}
					if got := strings.Join(events, " "); got != "intent step verified end" {
						t.Errorf("the log has %q", got)
					}
				})
			})
		}
	}
}

func TestAReadOnlyConsoleKillsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{}, actions.Session{ReadOnly: true})
		client := startSleeper(t, sim, 0, "61")
		thread := c.Thread("the query", running("61"))
		p := plan(c, Query, thread.Key())
		if p.Refusal() != actions.ReadOnly {
			t.Errorf("the plan is refused with %q", p.Refusal())
		}
		p.Refused = ""
		if result, _ := c.RunPlan(p); result.Stage != actions.Stopped || result.Code != actions.CodeReadOnly {
			t.Errorf("the runner says %+v", result)
		}
		if _, err := os.Stat(c.Options.Audit.Path); err == nil {
			t.Error("something was written down")
		}
		select {
		case err := <-client:
			t.Errorf("the client's statement ended: %v", err)
		default:
		}
	})
}

func TestTheConsolesOwnConnectionsAreLeftOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := actiontest.Simulated(t, demo.Options{}, actions.Session{})
		var chosen []threads.ThreadKey
		c.Until("own connections on screen", func(s *model.Snapshot) bool {
			chosen = nil
			for _, t := range threads.Threads(s) {
				for _, id := range t.Node.Sample.Processes.Own {
					if t.ID == id {
						chosen = append(chosen, t.Key())
					}
				}
			}
			return len(chosen) > 0
		})
		p := plan(c, Connection, chosen...)
		if len(p.Steps) > 0 || !actiontest.RefusedFor(p, "protected: own connection") {
			t.Errorf("%s", actiontest.PlanText(p))
		}
	})
}

func TestAConnectionOfANodeOutsideThePrimaryComponentIsKilled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{Scenario: "quorum-lost", Speed: 8}, actions.Session{})
		thread := c.Thread("a client of a node that is not ready", func(t *threads.Thread) bool {
			return t.Node.Status().Ready == model.Off && t.User != sim.User() && threads.Protected(t.Process, t.Node.Sample) == ""
		})
		p := plan(c, Connection, thread.Key())
		if len(p.Steps) != 2 || p.Steps[0].Text != db.DirtyReads {
			t.Fatalf("%s", actiontest.PlanText(p))
		}
		if result, _ := c.RunPlan(p); result.Stage != actions.Done {
			t.Errorf("%+v", result)
		}
	})
}

func TestACancelledRunSaysWhatWasNotDone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{}, actions.Session{})
		var keys []threads.ThreadKey
		for _, mark := range []string{"61", "62"} {
			startSleeper(t, sim, 0, mark)
			thread := c.Thread("a query", running(mark))
			keys = append(keys, thread.Key())
		}
		ctx, cancel := context.WithCancel(context.Background())
		cancel()
		run := c.Start(ctx, plan(c, Query, keys...))
		if got := run.Result(); got.Stage != actions.Stopped || got.Code != "cancelled" {
			t.Errorf("%+v", got)
		}
		if got := c.Log(); len(got) != 2 || got[1].Event != "end" {
			t.Errorf("%+v", got)
		}
	})
}

// plan plans a kill against the newest snapshot.
func plan(c *actiontest.Console, kind Kind, keys ...threads.ThreadKey) *actions.Plan {
	return Plan(c.Latest(), c.Options.Session, keys, kind)
}
