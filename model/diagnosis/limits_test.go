package diagnosis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
)

func limited(rules []rule.Rule, limits map[string]model.Level, do change) *model.Snapshot {
	all := model.Limits{}
	for id, level := range limits {
		all[id] = model.Limit{Level: level, Reason: "intended"}
	}
	return within(rules, all, do)
}

func within(rules []rule.Rule, all model.Limits, do change) (s *model.Snapshot) {
	d := newDiagnosis(rules).Limited(all)
	for i := range 8 {
		nodes := modeltest.Healthy(i)
		do(i, nodes[0], nodes[1], nodes[2])
		s = &model.Snapshot{At: modeltest.HealthyStart.Add(time.Duration(i) * time.Second), Nodes: nodes}
		modeltest.MarkListed(s)
		galera.Complete(s)
		d.Next(s)
	}
	return s
}

func TestALimitLowersAndNeverRaises(t *testing.T) {
	for limit, want := range map[model.Level]model.Level{
		model.LevelOK: model.LevelOK, model.LevelNotice: model.LevelNotice, model.LevelCritical: model.LevelWarning,
	} {
		s := limited(Rules(), map[string]model.Level{"autoinc-lock": limit, "settings-differ": model.LevelOK},
			setting("innodb_autoinc_lock_mode", "1"))
		f := findingOf(s, "autoinc-lock")
		if f == nil || f.Level != want || f.OwnLevel() != model.LevelWarning || (f.Lowered != nil) != (want != model.LevelWarning) {
			t.Fatalf("limit %v: %+v", limit, f)
		}
		announced := slices.ContainsFunc(s.Events, func(e model.Event) bool { return e.Rule == f.Rule })
		if f.Silenced() && (s.Headline.Level != model.LevelOK || announced || LeadOf(s.Findings).Finding != nil) {
			t.Errorf("silenced, but %+v and %+v", s.Headline, s.Events)
		}
		if acked := Acknowledged(s, []Ack{NewAck(s, f, s.At)}); acked.Headline.Level > want {
			t.Errorf("limit %v, acknowledged: %+v", limit, acked.Headline)
		}
	}
}

func TestALoweredCauseDoesNotHideItsSymptom(t *testing.T) {
	always := func(*rule.View) []model.Finding { return []model.Finding{{Nodes: []string{"db2"}}} }
	rules := []rule.Rule{
		{ID: "specific", Level: model.LevelWarning, Covers: []string{"cause"}, Find: always},
		{ID: "cause", Level: model.LevelNotice, Find: always},
		{ID: "symptom", Level: model.LevelWarning, Causes: rule.Causes{Local: []string{"cause"}}, Find: always},
	}
	const ok, notice, warning = model.LevelOK, model.LevelNotice, model.LevelWarning
	for _, c := range []struct {
		limits map[string]model.Level
		listed []string
		level  model.Level
	}{
		{nil, []string{"specific"}, warning},
		{map[string]model.Level{"specific": notice}, []string{"cause", "specific"}, warning},
		{map[string]model.Level{"specific": ok, "cause": warning}, []string{"cause", "specific"}, warning},
		{map[string]model.Level{"specific": ok, "cause": notice}, []string{"symptom", "cause", "specific"}, warning},
		{map[string]model.Level{"specific": ok, "cause": ok}, []string{"symptom", "specific"}, warning},
		{map[string]model.Level{"specific": ok, "cause": ok, "symptom": ok}, []string{"specific"}, ok},
	} {
		s := limited(rules, c.limits, func(int, *model.Node, *model.Node, *model.Node) {})
		var listed []string
		for i := range s.Findings {
			listed = append(listed, s.Findings[i].Rule)
		}
		if !slices.Equal(listed, c.listed) || s.Headline.Level != c.level {
			t.Errorf("%v: %q at %v, not %q at %v", c.limits, listed, s.Headline.Level, c.listed, c.level)
		}
	}
}

func TestANodeThatIsDownIsAWarningWhateverIsSilenced(t *testing.T) {
	for _, limit := range []model.Level{model.LevelOK, model.LevelNotice} {
		s := limited(Rules(), map[string]model.Level{"silent": limit}, func(_ int, _, _, c *model.Node) { modeltest.Down(c) })
		if f := findingOf(s, "silent"); f == nil || f.Lowered == nil || s.Headline.Level != model.LevelWarning || AwaitsData(s, s.Nodes[2]) {
			t.Errorf("limit %v: %+v, %+v", limit, s.Headline, f)
		}
	}
}

func TestSilencingNeverMakesTheVerdictWorse(t *testing.T) {
	s := limited(Rules(), map[string]model.Level{"desync-left": model.LevelOK}, func(_ int, _, b, _ *model.Node) {
		modeltest.Donate(b)
		modeltest.Set(b, "wsrep_desync", "ON")
	})
	if f := findingOf(s, "desync-left"); f == nil || !f.Silenced() || s.Headline.Level != model.LevelOK {
		t.Errorf("%+v, %s", s.Headline, ids(s))
	}
}

func TestAnAcceptedTableHidesNoOther(t *testing.T) {
	silenced := model.Limit{Level: model.LevelOK, Reason: "intended"}
	accepted := model.Limits{"shop.log": silenced, "shop.lgo": silenced}
	limits := model.Limits{"writes-stay": {Level: model.LevelCritical, For: &accepted}}
	written := func(name string) model.Tally { return model.Tally{Kind: model.TallyTable, Name: name, Count: 1} }

	s := within(Rules(), limits, tallying(written("shop.log")))
	if s.Headline.Level != model.LevelOK {
		t.Errorf("the accepted table alone: %+v", s.Headline)
	}
	unmatched := limits.Unmatched(s.Findings, func(string) bool { return true })
	if len(unmatched) != 1 || !strings.Contains(unmatched[0], "shop.lgo") {
		t.Errorf("want the mistyped entry, got %q", unmatched)
	}
	s = within(Rules(), limits, tallying(written("shop.log"), written("shop.log_paid")))
	lead := &s.Findings[0]
	if lead.Level != model.LevelWarning || !slices.Equal(lead.Blame.Tables, []string{"shop.log_paid"}) {
		t.Errorf("with another table: %+v", lead)
	}
}
