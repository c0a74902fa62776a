package diagnosis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/testkit/harm"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// inPods puts nodes into pods of 4 GiB whose startup probe waits for 50 seconds.
func inPods(manager model.ManagerKind, nodes []*model.Node) []*model.Node {
	for _, n := range nodes {
		n.Manager = &model.Manager{Kind: manager}
		n.Pod = &model.Pod{Name: n.Name, MemoryLimit: model.N(4 << 30), Probe: model.ProbeStartup, ProbeLimit: 50 * time.Second}
	}
	return nodes
}

// endedBy gives db3 a container that has ended, and returns the outage.
func endedBy(nodes []*model.Node, state model.OutageState, cause string, probe model.Probe) []model.Outage {
	at := modeltest.Noon.Add(-time.Minute)
	nodes[2].Pod.Restarts, nodes[2].Pod.LastEnd = 4, &model.PodEnd{Started: at.Add(-50 * time.Second), At: at, KilledBy: probe}
	c := errorlog.CauseByID(cause)
	return []model.Outage{{
		Node: nodes[2].ID, State: state, Cause: cause, Meaning: c.Meaning, Cure: c.Cure, Effect: c.Effect, Probe: probe,
		Witness: "db3", File: "its pod", Line: "exit code 137",
	}}
}

func TestAProbeThatKillsAnSSTGetsItsManagersSetting(t *testing.T) {
	for manager, setting := range map[model.ManagerKind]string{
		model.ManagerMariaDBOperator: "failureThreshold: 720 in spec.startupProbe",
		model.ManagerPerconaOperator: "livenessProbes.initialDelaySeconds: 7200",
		model.ManagerBitnami:         "enabled: true",
		model.ManagerContainer:       "StatefulSet",
	} {
		nodes := inPods(manager, twoOfThree(time.Second, func(*model.Node) {}))
		outages := endedBy(nodes, model.OutageFailed, model.CauseProbeSST, model.ProbeStartup)
		s := diagnoseHosts(model.Snapshot{Nodes: nodes, Outages: outages, DataSize: model.N(200 << 30)})
		f := &s.Findings[0]
		if f.Rule != "silent" || !strings.Contains(strings.Join(f.Do, " "), setting) || findingOf(s, "probe-too-short") != nil {
			t.Errorf("%s: %s, %+v", manager, ids(s), f)
		}
	}
}

func TestOnlyAPodWhoseSpecMayBeAtFaultIsToBeDeleted(t *testing.T) {
	for cause, want := range map[string]bool{model.CausePodWaits: true, model.CauseSpace: false} {
		nodes := inPods(model.ManagerMariaDBOperator, twoOfThree(time.Second, func(*model.Node) {}))
		s := diagnoseHosts(model.Snapshot{Nodes: nodes, Outages: endedBy(nodes, model.OutageFailed, cause, "")})
		if f := findingOf(s, "silent"); slices.Contains(harm.In(f.Do[1]), harm.Remove) != want {
			t.Errorf("%s: %+v", cause, f)
		}
	}
}

func TestAProbeIsTooShortOnlyForDataOfAKnownSize(t *testing.T) {
	for size, want := range map[model.Num]bool{{}: false, model.N(4 << 30): false, model.N(48 << 30): true} {
		s := diagnoseHosts(model.Snapshot{Nodes: inPods(model.ManagerBitnami, modeltest.Healthy(0)), DataSize: size})
		if f := findingOf(s, "probe-too-short"); (f != nil) != want {
			t.Errorf("%v: %s", size, ids(s))
		} else if want {
			checkTitle(t, "48 GiB", f, "8 50s")
		}
	}
}

func TestAPodThatRunsAgainSaysWhyItEnded(t *testing.T) {
	for name, c := range map[string]struct {
		cause, pool, facts, advice string
		level                      model.Level
	}{
		"the pool is too large": {model.CauseOOM, "4294967296", "db3 4.0", "5.2 GiB", model.LevelWarning},
		"the settings fit":      {model.CauseOOM, "1073741824", "db3 4.0", "1.9 GiB", model.LevelWarning},
		"it started first":      {model.CauseAlone, "", "db3", "", model.LevelNotice},
	} {
		nodes := inPods(model.ManagerBitnami, modeltest.Healthy(0))
		modeltest.Set(nodes[2], "innodb_buffer_pool_size", c.pool)
		s := diagnoseHosts(model.Snapshot{Nodes: nodes, Outages: endedBy(nodes, model.OutageRestarted, c.cause, "")})
		f := findingOf(s, "pod-restarted")
		if f == nil || f.Level != c.level || !strings.Contains(strings.Join(f.Do, " "), c.advice) || s.OutageOf(nodes[2].ID) != nil {
			t.Fatalf("%s: %+v", name, f)
		}
		checkTitle(t, name, f, c.facts)
	}
}

func TestAnOutageUnderAnOperatorLeadsWithWhatItDoes(t *testing.T) {
	for _, activity := range []model.ManagerActivity{model.ManagerRecovering, model.ManagerSuspended} {
		var nodes []*model.Node
		var outages []model.Outage
		for _, name := range []string{"db1", "db2", "db3"} {
			n := failing(name, model.LinkDown, model.FailRefused, time.Minute)
			n.Pod = &model.Pod{Name: name, Gone: true}
			n.Manager = &model.Manager{Kind: model.ManagerMariaDBOperator, Activity: activity, Doing: "it is at work"}
			nodes = append(nodes, n)
			outages = append(outages, model.Outage{Node: n.ID, State: model.OutageEnded, Cause: model.CausePodDeleted, Meaning: "gone"})
		}
		s := diagnoseHosts(model.Snapshot{Nodes: nodes, Outages: outages})
		f := &s.Findings[0]
		if !strings.HasSuffix(f.Title, string(activity)) || !strings.Contains(f.Do[0], "it is at work") || Undecided(s) {
			t.Errorf("%s: %+v", activity, f)
		}
	}
}
