package diagnosis

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// troubled is a snapshot with a forgotten desync, a node that is gone, and advice.
func troubled(change func(desync, gone, advice *model.Finding)) *model.Snapshot {
	s := &model.Snapshot{At: modeltest.Noon, Nodes: []*model.Node{{ID: "10.0.0.1:3306", Name: "db1"}, {ID: "10.0.0.2:3306", Name: "db2"}}}
	desync := model.Finding{Rule: "desync-left", About: "10.0.0.2:3306", Nodes: []string{"10.0.0.2:3306"}, Level: model.LevelWarning, Title: "db2 is desynced by hand"}
	gone := model.Finding{Rule: "silent", About: "10.0.0.1:3306", Nodes: []string{"10.0.0.1:3306"}, Level: model.LevelWarning, Title: "db1 is down"}
	advice := model.Finding{Rule: "even-split", Nodes: []string{"10.0.0.1:3306", "10.0.0.2:3306"}, Level: model.LevelNotice, Title: "no arbitrator"}
	if change != nil {
		change(&desync, &gone, &advice)
	}
	s.Findings = []model.Finding{desync, gone, advice}
	s.Headline = Verdict(s)
	return s
}

func TestAcknowledgedFindingsMoveDownButStayListed(t *testing.T) {
	s := troubled(nil)
	desync, gone, advice := NewAck(s, &s.Findings[0], modeltest.Noon), NewAck(s, &s.Findings[1], modeltest.Noon), NewAck(s, &s.Findings[2], modeltest.Noon)
	for _, c := range []struct {
		acks    []Ack
		verdict model.Headline
		order   []string
	}{
		{nil, model.Headline{Level: model.LevelWarning, Text: "db2 is desynced by hand (+1 more)"}, []string{"desync-left", "silent", "even-split"}},
		{[]Ack{desync}, model.Headline{Level: model.LevelWarning, Text: "db1 is down (+1 more, 1 acknowledged)"}, []string{"silent", "even-split", "desync-left"}},
		{[]Ack{gone, desync}, model.Headline{Level: model.LevelNotice, Text: "no arbitrator (+2 more, 2 acknowledged)"}, []string{"even-split", "desync-left", "silent"}},
		{
			[]Ack{advice, gone, desync},
			model.Headline{Level: model.LevelNotice, Text: headline(s).Text + " (3 acknowledged)"},
			[]string{"desync-left", "silent", "even-split"},
		},
	} {
		got := Acknowledged(s, c.acks)
		var order []string
		for i := range got.Findings {
			order = append(order, got.Findings[i].Rule)
		}
		h := got.Headline
		named, open := h.Text == got.Findings[0].Title+h.Suffix, got.Findings[0].Acknowledged.IsZero()
		if h.Level != c.verdict.Level || h.Text != c.verdict.Text || named != open || !slices.Equal(order, c.order) {
			t.Errorf("%+v %q, not %+v %q", got.Headline, order, c.verdict, c.order)
		}
	}
	if s.Findings[0].Rule != "desync-left" || !s.Findings[0].Acknowledged.IsZero() {
		t.Error("the snapshot was changed, which others hold")
	}
}

func TestAnAcknowledgedFindingComesBackWhenItIsAboutMore(t *testing.T) {
	before := troubled(nil)
	ack := NewAck(before, &before.Findings[0], modeltest.Noon)
	for name, c := range map[string]struct {
		now   *model.Snapshot
		Holds bool
	}{
		"the same":                   {troubled(nil), true},
		"milder":                     {troubled(func(f, _, _ *model.Finding) { f.Level = model.LevelNotice }), true},
		"worse":                      {troubled(func(f, _, _ *model.Finding) { f.Level = model.LevelCritical }), false},
		"of another node":            {troubled(func(f, _, _ *model.Finding) { f.About, f.Nodes = "10.0.0.1:3306", []string{"10.0.0.1:3306"} }), false},
		"of one node more":           {troubled(func(f, _, _ *model.Finding) { f.Nodes = append(f.Nodes, "10.0.0.1:3306") }), false},
		"reached at another address": {troubled(func(f, _, _ *model.Finding) { f.About, f.Nodes = "db2", []string{"db2"} }), true},
	} {
		if got := ack.Covers(c.now, &c.now.Findings[0]); got != c.Holds {
			t.Errorf("%s: %t", name, got)
		}
	}
	late := troubled(nil)
	if late.At = modeltest.Noon.Add(AckDefault); ack.Covers(late, &late.Findings[0]) {
		t.Error("it never ends")
	}
}

func TestWhatIsCriticalIsAcknowledgedForAnHourAndStaysAWarning(t *testing.T) {
	s := troubled(func(f, _, _ *model.Finding) { f.Level = model.LevelCritical })
	ack := NewAck(s, &s.Findings[0], modeltest.Noon)
	if got := ack.Until.Sub(ack.Since); got != AckCritical {
		t.Errorf("for %s", got)
	}
	s.Findings = s.Findings[:1]
	if got := Acknowledged(s, []Ack{ack}).Headline; got.Level != model.LevelWarning ||
		got.Text != headline(s).Text+" (1 acknowledged)" {
		t.Errorf("%+v", got)
	}
	if AckCritical > 2*time.Hour {
		t.Error("that is no short time")
	}
}
