package diagnosis

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
)

func TestWhatHurtsNowComesBeforeForecastsOfTheSameLevel(t *testing.T) {
	entry := func(id string, kind model.Kind, find func(*rule.View) []model.Finding) rule.Rule {
		return rule.Rule{ID: id, Level: model.LevelWarning, Kind: kind, Find: find}
	}
	one := func(about string, since time.Duration, level model.Level, kind model.Kind) func(*rule.View) []model.Finding {
		return func(*rule.View) []model.Finding {
			return []model.Finding{{About: about, Since: modeltest.Noon.Add(since), Level: level, Kind: kind, Title: about}}
		}
	}
	d := newDiagnosis([]rule.Rule{
		entry("forecast", model.KindForecast, one("old forecast", 0, model.LevelOK, "")),
		entry("exposed", model.KindExposed, one("exposed", 0, model.LevelOK, "")),
		entry("own kind", model.KindForecast, one("its own kind", time.Hour, model.LevelOK, model.KindFault)),
		entry("fault", model.KindFault, one("fault", time.Hour, model.LevelOK, "")),
		entry("worse", model.KindForecast, one("a worse forecast", time.Hour, model.LevelCritical, "")),
	})
	s := &model.Snapshot{At: modeltest.Noon.Add(2 * time.Hour)}
	d.Next(s)
	var got []string
	for i := range s.Findings {
		got = append(got, s.Findings[i].Title)
	}
	want := []string{"a worse forecast", "its own kind", "fault", "exposed", "old forecast"}
	if !slices.Equal(got, want) || s.Headline.Text != "a worse forecast (+4 more)" {
		t.Errorf("%q under %q", got, s.Headline.Text)
	}
}

func TestStandingFindingsDoNotTakeTheHeadline(t *testing.T) {
	known := rule.Rule{ID: "known", Level: model.LevelNotice, Kind: model.KindStanding, Find: func(*rule.View) []model.Finding { return []model.Finding{{Title: "chosen"}} }}
	s := &model.Snapshot{At: modeltest.Noon, Nodes: []*model.Node{modeltest.Synced("db1", "db1")}}
	galera.Complete(s)
	newDiagnosis([]rule.Rule{known}).Next(s)
	if want := (model.Headline{Level: model.LevelOK, Text: "1 of 1 node Synced, Primary (+1 notice)"}); s.Headline != want || len(s.Findings) != 1 {
		t.Errorf("%+v, %+v", s.Headline, s.Findings)
	}
}

func TestEveryRuleSaysWhatKindItsFindingsAre(t *testing.T) {
	for _, r := range Rules() {
		if _, ok := kindOrder[r.Kind]; !ok {
			t.Errorf("%s is of kind %q", r.ID, r.Kind)
		}
	}
}

func TestAStandingWarningIsCountedAsOneAndHidesNoFault(t *testing.T) {
	standing, fault := faultIn("", "standing", 0, 1), faultIn("", "fault", 0, 1)
	standing.Level, standing.Kind, fault.Level = model.LevelWarning, model.KindStanding, model.LevelNotice
	s := diagnoseSites(standing)
	if s.Headline.Level != model.LevelOK || s.Headline.Text != headline(s).Text+" (+1 warning)" {
		t.Errorf("alone: %+v", s.Headline)
	}
	s = diagnoseSites(standing, fault)
	if lead := LeadOf(s.Findings).Finding; lead == nil || lead.Rule != "fault" || s.Headline.Level != model.LevelNotice {
		t.Errorf("with a fault: %+v", s.Headline)
	}
	if h := Acknowledged(s, []Ack{NewAck(s, findingOf(s, "fault"), s.At)}).Headline; h.Level != model.LevelNotice {
		t.Errorf("with an acknowledged fault: %+v", h)
	}
}
