package diagnosis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/membership"
	"github.com/galeratop/galeratop/model/galera"
)

func diagnoseHosts(read model.Snapshot) (s *model.Snapshot) {
	d := newDiagnosis(membership.Rules)
	for i := range 4 {
		s = new(read)
		s.At = modeltest.Noon.Add(time.Duration(i) * time.Second)
		modeltest.MarkListed(s)
		galera.Complete(s)
		d.Next(s)
	}
	return s
}

func TestTheCauseOfAnOutageIsInTheFirstFinding(t *testing.T) {
	all := []string{"db1", "db2", "db3"}
	gone := func(name string) *model.Node { return failing(name, model.LinkDown, model.FailRefused, time.Second) }
	with := func(third *model.Node) []*model.Node {
		return []*model.Node{modeltest.Synced("db1", all...), modeltest.Synced("db2", all...), third}
	}
	two := twoOfThree(time.Second, func(*model.Node) {})
	for name, c := range map[string]struct {
		nodes                       []*model.Node
		state                       model.OutageState
		cause, witness, rule, facts string
	}{
		"the donor knows":  {two, model.OutageFailed, "sst-password", "db1", "silent", "db3 db1"},
		"an unknown error": {two, model.OutageFailed, "", "db3", "silent", "db3 the-line"},
		"an option":        {two, model.OutageRetrying, model.CauseOptions, "db3", "silent", "db3 the-line"},
		"its port is shut": {with(gone("db3")), model.OutageStuck, "sst-unreachable", "db1", "silent", "db3 db1"},
		"it answers":       {with(joinerOf("db3", all...)), model.OutageStuck, "ist-unreachable", "db1", "join-fails", "db3 db1"},
		"one is left": {
			[]*model.Node{modeltest.Synced("db1", "db1"), gone("db3")}, model.OutageEnded, model.CauseOOM, "db3", "last-survivor", "db1 db3",
		},
		"none is left": {[]*model.Node{gone("db1"), gone("db3")}, model.OutageFailed, model.CauseNotLast, "db3", "nobody-answers", "db3"},
	} {
		o := model.Outage{Node: "db3:3306", State: c.state, Cause: c.cause, Witness: c.witness, Donor: "db1", File: "error.log", Line: "the-line"}
		if cause := errorlog.CauseByID(c.cause); cause != nil {
			o.Meaning, o.Cure, o.Effect = cause.Meaning, cause.Cure, cause.Effect
		}
		f := &diagnoseHosts(model.Snapshot{Nodes: c.nodes, Outages: []model.Outage{o}}).Findings[0]
		checkTitle(t, name, f, c.facts)
		quoted := slices.Contains(f.Evidence, model.Evidence{Node: c.witness, Variable: o.File, Value: o.Line})
		if f.Rule != c.rule || !quoted || !strings.Contains(f.Title, o.Meaning) || !strings.Contains(strings.Join(f.Do, " "), o.Cure) {
			t.Errorf("%s: %+v", name, f)
		}
	}
}

func TestTheFullDiskOfAnIdleMemberIsFound(t *testing.T) {
	s := diagnoseHosts(model.Snapshot{Nodes: modeltest.Healthy(0), FullDisks: []model.FullDisk{{Node: "db2:3306", Total: 1 << 30}}})
	if len(s.Findings) == 0 || s.Findings[0].Rule != "no-room" || s.Findings[0].About != "db2:3306" {
		t.Errorf("found %s", ids(s))
	}
}

func TestTheFirstAdviceForALockedOutClusterFitsItsError(t *testing.T) {
	advice := map[string]model.FailureKind{}
	for _, kind := range []model.FailureKind{model.FailAccess, model.FailFull, model.FailBlocked} {
		s := diagnoseHosts(model.Snapshot{Nodes: []*model.Node{failing("db1", model.LinkDown, kind, time.Second)}})
		first := findingOf(s, "nobody-answers").Do[0]
		if other, same := advice[first]; same {
			t.Errorf("%q and %q: %s", kind, other, first)
		}
		advice[first] = kind
	}
}
