package nodes

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// withoutQuorum crashes db2 and db3 and returns the plan to make db1 Primary.
func withoutQuorum(c *actiontest.Console, sim *demo.Cluster) *actions.Plan {
	c.T.Helper()
	for _, name := range []string{"db2", "db3"} {
		if err := sim.Do(demo.Action{Do: demo.Crash, Node: name}); err != nil {
			c.T.Fatal(err)
		}
	}
	c.WaitNonPrimary("db1")
	c.Until("the crashed ones without an answer", func(s *model.Snapshot) bool {
		return !s.Node(c.NodeID("db2")).Up() && !s.Node(c.NodeID("db3")).Up()
	})
	return c.Declare(Plan(c.Latest(), c.Options.Session, c.NodeID("db1"), "make-primary", ""), "db2 is dead", "db3 is dead")
}

func TestAServerThatSaysOKAndDoesNothingIsNotBelieved(t *testing.T) {
	for _, a := range []struct {
		id, value string
		before    func(c *actiontest.Console, sim *demo.Cluster) *actions.Plan
		text      string
	}{
		{"desync", "", nil, "wsrep_desync is still OFF"},
		{"drain", "", nil, "wsrep_desync is still OFF"},
		{"fc-limit", "64", nil, "gcs.fc_limit is still 16"},
		{"appliers", "9", nil, "wsrep_slave_threads is still 4"},
		{"weight", "3", nil, "pc.weight is still 1"},
		{"reconnect", "", nil, "has not left the cluster yet"},
		{"stop", "", nil, "still answers"},
		{"make-primary", "", withoutQuorum, "wsrep_cluster_status is still non-Primary"},
	} {
		t.Run(a.id, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, sim := actiontest.Simulated(t, demo.Options{Speed: 4}, actions.Session{})
				var p *actions.Plan
				if a.before != nil {
					p = a.before(c, sim)
				} else {
					p = ready(c, "db1", a.id, a.value)
				}
				shortenTimeout(c, t, a.id)
				intercept(c, always(swallowed))
				result, _ := c.RunPlan(p)
				if result.Stage != actions.NotYet || !strings.Contains(result.Text, a.text) {
					t.Errorf("%s, %q", result.Stage, result.Text)
				}
			})
		})
	}
}

func TestAStatementWithALostReplyIsVerified(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, a := range []struct {
			id, value string
			fate      fault
			stage     actions.Stage
			text      string
		}{
			{"fc-limit", "64", lostAfter, actions.Done, "gcs.fc_limit is 64, and was 16"},
			{"fc-limit", "64", lostBefore, actions.NotYet, "gcs.fc_limit is still 16"},
			{"stop", "", lostAfter, actions.Done, "stopped"},
			{"stop", "", lostBefore, actions.NotYet, "still answers"},
		} {
			c, _ := actiontest.Simulated(t, demo.Options{}, actions.Session{})
			p := ready(c, "db2", a.id, a.value)
			if a.stage == actions.NotYet {
				shortenTimeout(c, t, a.id)
			}
			intercept(c, always(a.fate))
			result, _ := c.RunPlan(p)
			lines := c.Log()
			if result.Stage != a.stage || !strings.Contains(result.Text, a.text) || !strings.Contains(lines[1].Step.Text, "checking whether it took effect") {
				t.Errorf("%s: %+v, %+v", a.id, result, lines[1].Step)
			}
		}
	})
}

func TestANodeThatDiesInTheMiddleIsNotTakenForDone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, id := range []string{"desync", "reconnect"} {
			c, sim := actiontest.Simulated(t, demo.Options{}, actions.Session{})
			p, began := ready(c, "db2", id, ""), time.Now()
			intercept(c, func(string) fault {
				if err := sim.Do(demo.Action{Do: demo.Crash, Node: "db2"}); err != nil {
					t.Error(err)
				}
				return lostBefore
			})
			if result, _ := c.RunPlan(p); result.Stage != actions.Wrong || time.Since(began) > 5*time.Second {
				t.Errorf("%s, after %v: %+v", id, time.Since(began), result)
			}
		}
	})
}

func TestNodesDeclaredDeadAreProbedBeforeTheRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{Speed: 4}, actions.Session{})
		if err := sim.Do(demo.Action{Do: demo.Partition, Nodes: []string{"db1"}}); err != nil {
			t.Fatal(err)
		}
		c.WaitNonPrimary("db1")
		// This console believes that db2 and db3 are down, while they are Primary.
		blind := *c.Latest()
		blind.Nodes = slices.Clone(blind.Nodes)
		for i := range blind.Nodes[1:] {
			n := *blind.Nodes[i+1]
			n.Link, n.Failure = model.LinkDown, &model.Failure{Kind: model.FailTimeout, Since: blind.At}
			blind.Nodes[i+1] = &n
		}
		galera.Complete(&blind)
		runner := actions.NewRunner(c.Options)
		runner.Observe(&blind)
		p, err := actions.Declare(&blind, actions.Session{}, Plan(&blind, actions.Session{}, blind.Nodes[0].ID, "make-primary", ""), "db2 is dead", "db3 is dead")
		if err != nil || p.Refusal() != "" {
			t.Fatalf("%v %s", err, actiontest.PlanText(p))
		}
		result := runner.Start(t.Context(), p).Result()
		if !actiontest.StoppedFor(result, "primary-exists: db2 db3") {
			t.Errorf("%+v", result)
		}
	})
}

// twoSteps returns a plan of two statements: undraining a PXC node.
func twoSteps(t *testing.T) (*actiontest.Console, *actions.Plan) {
	t.Helper()
	c, sim := actiontest.Simulated(t, demo.Options{Flavour: model.FlavourPXC}, actions.Session{})
	for _, setting := range []string{"wsrep_reject_queries=ALL", "pxc_maint_mode=MAINTENANCE"} {
		if err := sim.Do(demo.Action{Do: demo.Set, Node: "db2", Text: setting}); err != nil {
			t.Fatal(err)
		}
	}
	var p *actions.Plan
	c.Until("the drained node", func(*model.Snapshot) bool {
		p = ready(c, "db2", "undrain", "")
		return len(p.Steps) == 2
	})
	return c, p
}

func TestARunOnANodeIsCancelledAtEveryStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, second := "SET GLOBAL wsrep_reject_queries = NONE", "SET GLOBAL pxc_maint_mode = DISABLED"
		for at, want := range []struct {
			sent, text string
			stage      actions.Stage
		}{
			{"", "Of 2 steps, 2 were not run. The action was cancelled.", actions.Stopped},
			{first, "Of 2 steps, 1 is done and 1 was not run. The action was cancelled.", actions.Stopped},
			{first + "; " + second, "All 2 steps took effect.", actions.Done},
		} {
			c, p := twoSteps(t)
			ctx, cancel := context.WithCancel(t.Context())
			tap := intercept(c, func(sql string) fault {
				if sql == first && at == 1 || sql == second {
					cancel()
				}
				return delivered
			})
			if at == 0 {
				cancel()
			}
			result := c.Start(ctx, p).Result()
			cancel()
			if result.Stage != want.stage || result.Text != want.text || tap.statements() != want.sent {
				t.Errorf("cancelled at step %d: %+v after %q", at, result, tap.statements())
			}
		}
	})
}

func TestAWaitThatIsCancelledSaysThatTheOrderWasGiven(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := actiontest.Simulated(t, demo.Options{}, actions.Session{})
		p := ready(c, "db2", "fc-limit", "64")
		ctx, cancel := context.WithCancel(t.Context())
		intercept(c, func(string) fault { cancel(); return swallowed })
		result := c.Start(ctx, p).Result()
		if result.Stage != actions.NotYet || !strings.Contains(result.Text, "no longer watched") {
			t.Errorf("%+v", result)
		}
	})
}

func TestAConsoleThatIsKilledInTheMiddleLeavesWhatItHasBegun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, p := twoSteps(t)
		var logs [][]actions.AuditLine
		intercept(c, func(string) fault { logs = append(logs, c.Log()); return delivered })
		if result, _ := c.RunPlan(p); result.Stage != actions.Done || len(logs) != 2 {
			t.Fatalf("%+v", result)
		}
		for i, want := range []string{"intent", "intent step verified"} {
			var events []string
			for _, line := range logs[i] {
				events = append(events, line.Event)
			}
			if got := strings.Join(events, " "); got != want {
				t.Errorf("while statement %d is on its way the log has %q", i, got)
			}
		}
		if planned := logs[0][0].Plan.Steps; len(planned) != 2 ||
			planned[1].Text != "SET GLOBAL pxc_maint_mode = DISABLED" ||
			planned[1].About != "pxc_maint_mode is MAINTENANCE now." {
			t.Errorf("%+v", planned)
		}
	})
}

func TestWhatAnotherConsoleDoesBetweenTwoStepsStopsTheRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, p := twoSteps(t)
		other := c.Options.Driver
		tap := intercept(c, func(sql string) fault {
			if strings.Contains(sql, "reject_queries") {
				sendTo(t, other, p.Steps[0].Node, "SET GLOBAL pxc_maint_mode = DISABLED")
			}
			return delivered
		})
		result, _ := c.RunPlan(p)
		if !actiontest.StoppedFor(result, "changed-by-other: pxc_maint_mode db2 DISABLED MAINTENANCE") ||
			strings.Contains(tap.statements(), "pxc_maint_mode") {
			t.Errorf("%+v after %q", result, tap.statements())
		}
	})
}

// sendTo runs a statement behind the console's back.
func sendTo(t *testing.T, driver func(string) (*mysql.Config, error), address, sql string) {
	t.Helper()
	cfg, err := driver(address)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := actiontest.OpenDB(t, cfg).ExecContext(t.Context(), sql); err != nil {
		t.Fatal(err)
	}
}

func TestTheAuditLogAloneTellsWhatWasSentAndHoldsNoSecret(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{Password: "hunter2-and-more"}, actions.Session{})
		tap := intercept(c, always(delivered))
		for _, a := range []struct{ id, value string }{{"drain", ""}, {"fc-limit", "64"}, {"weight", "2"}, {"reconnect", ""}} {
			c.RunPlan(ready(c, "db2", a.id, a.value))
		}
		c.RunPlan(ready(c, "db2", "stop", ""))
		refused := ready(c, "db1", "fc-limit", "99")
		driver := c.Options.Driver
		c.Options.Driver = func(address string) (*mysql.Config, error) {
			cfg, err := driver(address)
			if err == nil {
				cfg.Passwd += "wrong"
			}
			return cfg, err
		}
		if result, _ := c.RunPlan(refused); result.Stage == actions.Done {
			t.Errorf("%+v", result)
		}
		var told []string
		for _, line := range c.Log() {
			if line.Event == "step" {
				told = append(told, line.Step.Ran...)
			}
		}
		if got, want := strings.Join(told, "; "), tap.statements(); got != want || want == "" {
			t.Errorf("the log tells of\n%s\nsent was\n%s", got, want)
		}
		text, err := os.ReadFile(c.Options.Audit.Path)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(text), sim.Password()) {
			t.Error("the log has the password")
		}
	})
}

// A jump of the wall clock must not affect staleness, so these times need a monotonic clock reading.
func TestAgesAreTakenByAClockThatDoesNotJump(t *testing.T) {
	c, _ := actiontest.Simulated(t, demo.Options{}, actions.Session{})
	s := c.Latest()
	for what, at := range map[string]time.Time{"snapshot": s.At, "sample": s.Nodes[0].Sample.At, "runner": c.Options.Clock()} {
		if !strings.Contains(at.String(), " m=") {
			t.Errorf("the time of the %s has no monotonic part: %s", what, at)
		}
	}
}
