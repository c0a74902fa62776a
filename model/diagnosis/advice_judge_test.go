package diagnosis

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/step"
)

type (
	nodeChange func(a, b, c *model.Node)
	changes    []nodeChange
)

func nonPrimaryAt(seqnos ...int64) nodeChange {
	return func(a, b, c *model.Node) {
		for i, n := range []*model.Node{a, b, c} {
			s := &n.Sample.Status
			s.ClusterStatus, s.LocalState, s.LastCommitted = "non-Primary", model.N(0), model.N(seqnos[i])
		}
	}
}

func othersDonate(_, b, c *model.Node) {
	b.Sample.Status.LocalState, c.Sample.Status.LocalState = model.N(2), model.N(2)
}

func lastIsSilent(_, _, c *model.Node) {
	c.Link, c.Failure = model.LinkDown, &model.Failure{Kind: model.FailTimeout}
}

func othersSilent(a, b, c *model.Node) {
	lastIsSilent(a, b, c)
	lastIsSilent(a, c, b)
}

func thread42(user, command, state, query string) nodeChange {
	return func(a, _, _ *model.Node) {
		p := model.Process{ID: 42, User: user, Host: "web1", Command: command, State: state, Query: query}
		modeltest.AddThreads(a, p)
		a.Sample.Server.WsrepOn = model.On
	}
}

func snapshotAfter(changes ...nodeChange) *model.Snapshot {
	return diagnosed(nil, 1, func(_ int, a, b, c *model.Node) {
		for _, apply := range changes {
			apply(a, b, c)
		}
	})
}

func TestTheJudgeObjectsToAStepOnlyForAReason(t *testing.T) {
	id := snapshotAfter().Nodes[0].ID
	on := func(e model.Effect) step.Step { return step.On(e, "Do it.", id) }
	kill := step.Kill(id, 42, "Do it.")
	alters := thread42("app", "Query", "Waiting for table metadata lock", "ALTER TABLE t ADD c INT")
	for name, c := range map[string]struct {
		step    step.Step
		changes changes
		allowed bool
	}{
		"kill a client":           {kill, changes{thread42("app", "Sleep", "", "")}, true},
		"kill what is gone":       {kill, nil, false},
		"kill an applier":         {kill, changes{thread42(model.SystemUser, "Sleep", "", "")}, false},
		"kill a binlog dump":      {kill, changes{thread42("repl", "Binlog Dump", "", "")}, false},
		"kill twice":              {kill, changes{thread42("app", "Killed", "Updating", "")}, false},
		"kill a commit":           {kill, changes{thread42("app", "Query", "Freeing items", "COMMIT")}, false},
		"kill in total order":     {kill, changes{alters}, false},
		"kill outside of it":      {step.Local(kill), changes{alters}, true},
		"desync":                  {on(model.EffectDesync), nil, true},
		"desync the last":         {on(model.EffectDesync), changes{othersDonate}, false},
		"relax":                   {on(model.EffectRelax), nil, true},
		"relax the only copy":     {on(model.EffectRelax), changes{othersDonate}, false},
		"remove":                  {on(model.EffectRemove), nil, true},
		"remove without quorum":   {on(model.EffectRemove), changes{othersSilent}, false},
		"remove old logs":         {step.Local(on(model.EffectRemove)), changes{othersSilent}, true},
		"rebuild":                 {on(model.EffectRebuild), nil, true},
		"rebuild without donor":   {on(model.EffectRebuild), changes{othersDonate}, false},
		"rebuild some side":       {step.On(model.EffectRebuild, "Do it."), changes{nonPrimaryAt(5, 5, 5)}, false},
		"bootstrap the newest":    {on(model.EffectBootstrap), changes{nonPrimaryAt(6, 5, 6)}, true},
		"bootstrap an older one":  {on(model.EffectBootstrap), changes{nonPrimaryAt(5, 6, 5)}, false},
		"bootstrap without seqno": {on(model.EffectBootstrap), changes{nonPrimaryAt(6, -1, 5)}, false},
		"bootstrap in the dark":   {on(model.EffectBootstrap), changes{nonPrimaryAt(6, 5, 5), lastIsSilent}, false},
		"bootstrap a second one":  {step.On(model.EffectBootstrap, "Do it."), nil, false},
		"an unknown effect":       {on("format"), nil, false},
	} {
		draft := model.Finding{Do: []string{"Look."}, Action: "kill-connection", Thread: c.step.Thread}
		step.Add(&draft, c.step, step.Then("Go on."), step.Step{Text: "Learn."})
		f := NewDiagnosis().advise(draft, snapshotAfter(c.changes...))
		stands := slices.Equal(f.Do, []string{"Look.", "Do it.", "Go on.", "Learn."}) && len(f.Steps) == 1
		withdrawn := len(f.Do) == 3 && f.Steps == nil && f.Thread == 0
		if stands != c.allowed || withdrawn == c.allowed || f.Advice != nil {
			t.Errorf("%s: %q", name, f.Do)
		}
	}
}

func TestTheSideThatIsKeptIsNotRebuiltAndTheOtherNotStarted(t *testing.T) {
	s := snapshotAfter()
	kept, lost := s.Nodes[0].ID, s.Nodes[1].ID
	s.Partings = []model.Parting{{Sides: []model.PartedSide{
		{Nodes: []string{kept}, Kept: model.KeptByChoice}, {Nodes: []string{lost, s.Nodes[2].ID}},
	}}}
	for effect, allowedOn := range map[model.Effect]string{model.EffectRebuild: lost, model.EffectStart: kept} {
		for _, id := range []string{kept, lost} {
			f := NewDiagnosis().advise(model.Finding{Advice: []step.Step{step.On(effect, "Do it.", id)}}, s)
			if (f.Steps != nil) != (id == allowedOn) {
				t.Errorf("%s on %s: %q", effect, id, f.Do)
			}
		}
	}
}

func TestACureFromALogIsJudged(t *testing.T) {
	cause := errorlog.CauseByID(model.CauseCorrupt)
	for donors, s := range map[bool]*model.Snapshot{true: snapshotAfter(), false: snapshotAfter(othersDonate)} {
		n := s.Nodes[0]
		o := model.Outage{Node: n.ID, Witness: n.Name, Effect: cause.Effect}
		f := NewDiagnosis().advise(model.Finding{Advice: []step.Step{step.OfOutage(s, &o, cause.Cure)}}, s)
		if rebuilds := len(f.Steps) == 1 && f.Steps[0].Effect == model.EffectRebuild; rebuilds != donors {
			t.Errorf("donors %v: %q", donors, f.Do)
		}
	}
}
