package variables

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
)

// readSettings has the console read all settings, as the Configuration pane does.
func readSettings(c *actiontest.Console) {
	c.T.Helper()
	c.Demand(model.SubjectProcesses | model.SubjectTransactions | model.SubjectVariables | model.SubjectSettings)
	c.Until("all settings of all nodes", func(s *model.Snapshot) bool {
		for _, n := range s.Nodes {
			if !n.Up() || n.Sample.Slow.Settings == nil || len(n.Sample.Slow.Settings.Rows) == 0 {
				return false
			}
		}
		return len(s.Nodes) == 3
	})
}

// ready waits until a setting can be changed, and returns the plan; node "" means all.
func ready(c *actiontest.Console, name, value, node string) *actions.Plan {
	c.T.Helper()
	if node != "" {
		node = c.NodeID(node)
	}
	var p *actions.Plan
	c.Until("a plan for "+name, func(s *model.Snapshot) bool {
		p = Plan(s, c.Options.Session, Order{Name: name, Value: value, Node: node})
		return p.Refusal() == "" || p.Waivers() != nil
	})
	return p
}

// mustSet runs a plan and expects the value to be verified.
func mustSet(c *actiontest.Console, p *actions.Plan, text string) {
	c.T.Helper()
	result, news := c.RunPlan(p)
	said := slices.ContainsFunc(news, func(n actions.Progress) bool { return strings.Contains(n.Text, text) })
	if result.Stage != actions.Done || !said {
		c.T.Fatalf("%s: %s, %+v; lacks %q", p.Title, result.Stage, news, text)
	}
}

// mustUndo undoes such a plan at once.
func mustUndo(c *actiontest.Console, p *actions.Plan) {
	c.T.Helper()
	undo := actions.Undo(c.Latest(), c.Options.Session, p)
	if undo == nil || undo.Refusal() != "" {
		c.T.Fatalf("the undo of %s is refused: %+v", p.Title, undo)
	}
	result, _ := c.RunPlan(undo)
	if result.Stage != actions.Done {
		c.T.Fatalf("undo of %s: %+v", p.Title, result)
	}
}

func TestASettingOfSimulatedNodesIsChangedAndTakenBack(t *testing.T) {
	for _, flavour := range []model.Flavour{model.FlavourMariaDB, model.FlavourPXC} {
		t.Run(string(flavour), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c, _ := actiontest.Simulated(t, demo.Options{Flavour: flavour}, actions.Session{Cluster: "shop"})
				readSettings(c)
				for _, a := range []struct {
					name, value, node string
					words             []string
					text              string
				}{
					{"max_connections", "3000", "db2", nil, "max_connections is 3000, and was 2000"},
					{"wait_timeout", "600", "", nil, "steps took effect"},
					{"wsrep_max_ws_size", "1G", "", nil, "steps took effect"},
					{"wsrep_log_conflicts", "yes", "db3", nil, "wsrep_log_conflicts is ON, and was OFF"},
					{"gcs.fc_limit", "64", "", nil, "steps took effect"},
					{"gcs.fc_limit", "64", "db1", []string{"only db1"}, "gcs.fc_limit is 64, and was 1"},
					{"pc.ignore_sb", "true", "", []string{"pc.ignore_sb=true"}, "steps took effect"},
					{
						map[model.Flavour]string{
							model.FlavourMariaDB: "wsrep_slave_threads",
							model.FlavourPXC:     "wsrep_applier_threads",
						}[flavour], "520", "", nil,
						"is 512, and was 4. The server has rounded 520",
					},
					{"sql_mode", "", "", nil, "sql_mode is (empty), and was"},
				} {
					p := ready(c, a.name, a.value, a.node)
					if a.words != nil {
						p = c.Declare(p, a.words...)
					}
					mustSet(c, p, a.text)
					if lines := PersistPlan(c.Latest(), p, nil); len(lines) == 0 {
						t.Errorf("%s: nothing tells how it lasts", a.name)
					}
					mustUndo(c, p)
				}
			})
		})
	}
}

func TestAValueThatTheServerLimitsIsTakenBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := actiontest.Simulated(t, demo.Options{}, actions.Session{Cluster: "shop"})
		readSettings(c)
		p := ready(c, "wsrep_slave_threads", "600", "")
		result, _ := c.RunPlan(p)
		now := p.Subject.(*settingSubject).readBack[c.NodeID("db1")].value
		if result.Steps[0].Stage != actions.Wrong || result.Steps[1].Stage != actions.Stopped || now != "4" {
			t.Errorf("db1 has %s after %+v; want 4", now, result)
		}
	})
}

func TestASizeWithoutItsUnitGetsAQuestion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := actiontest.Simulated(t, demo.Options{}, actions.Session{Cluster: "shop"})
		readSettings(c)
		for value, want := range map[string]string{"256": "no-unit", "256M": "", "268435456": ""} {
			if got := ready(c, bufferPool, value, "").RefusalCode(); got != want {
				t.Errorf("%s is refused with %q; want %q", value, got, want)
			}
		}
	})
}

func TestASettingStopsAtTheFirstNodeThatDoesNotTakeIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, sim := actiontest.Simulated(t, demo.Options{}, actions.Session{Cluster: "shop"})
		readSettings(c)
		// Another console is quicker on db2, which snapshots do not show yet.
		p := ready(c, "gcs.fc_limit", "64", "")
		if err := sim.Do(demo.Action{Do: demo.Set, Node: "db2", Text: "wsrep_provider_options=gcs.fc_limit=100"}); err != nil {
			t.Fatal(err)
		}
		result, _ := c.RunPlan(p)
		if !actiontest.StoppedFor(result, "changed-by-other: gcs.fc_limit db2 100 16") {
			t.Errorf("%+v", result)
		}
		if got := result.Steps[2].Stage; got != actions.Stopped {
			t.Errorf("the node behind it: %s", got)
		}
		var intent, steps int
		for _, line := range c.Log() {
			switch line.Event {
			case "intent":
				intent++
			case "step":
				steps++
			}
			if line.Action != "set-variable" {
				t.Errorf("the audit log says %s", line.Action)
			}
		}
		if result.Steps[0].Stage == actions.Done && (intent != 1 || steps != 2) {
			t.Errorf("the audit log has %d intents, %d steps", intent, steps)
		}
	})
}

func TestAServersRefusalOfASettingIsExplained(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := actiontest.Simulated(t, demo.Options{}, actions.Session{Cluster: "shop"})
		readSettings(c)
		p := ready(c, "cert.log_conflicts", "yes", "db2")
		mustSet(c, p, "cert.log_conflicts is yes, and was no")
		p = ready(c, "gcs.fc_factor", "7", "")
		result, _ := c.RunPlan(p)
		if result.Stage != actions.Wrong || result.Steps[0].Stage != actions.Wrong || result.Steps[1].Stage != actions.Stopped || !strings.Contains(result.Steps[0].Text, "error 1210") {
			t.Errorf("%+v", result)
		}
		if actions.Undo(c.Latest(), c.Options.Session, p) != nil {
			t.Error("nothing was set, and it can be undone")
		}
	})
}
