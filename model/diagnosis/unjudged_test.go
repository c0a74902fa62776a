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

// panicking returns a rule that panics from one tick to another, and otherwise is r.
func panicking(r rule.Rule, from, to int) rule.Rule {
	find := r.Find
	r.Find = func(v *rule.View) []model.Finding {
		if tick := int(v.At.Sub(modeltest.Noon).Seconds()); tick >= from && tick <= to {
			panic("\x1b[2J" + strings.Repeat("long\n", 1000))
		}
		return find(v)
	}
	return r
}

func healthyAt(tick time.Duration) *model.Snapshot {
	s := &model.Snapshot{At: modeltest.Noon.Add(tick * time.Second)}
	s.Nodes = []*model.Node{modeltest.Synced("db1", "db1")}
	galera.Complete(s)
	return s
}

func judgedAt(d *Diagnosis, tick time.Duration) *model.Snapshot {
	s := healthyAt(tick)
	d.Next(s)
	return s
}

func eventsOf(s *model.Snapshot, kind model.EventKind) (rules []string) {
	for _, e := range s.Events {
		if e.Kind == kind {
			rules = append(rules, e.Rule)
		}
	}
	return rules
}

func TestARuleThatPanicsIsNeverOK(t *testing.T) {
	minor := faultIn("", "minor", 0, 9)
	minor.Level = model.LevelNotice
	d := newDiagnosis([]rule.Rule{panicking(faultIn("", "broken", 9, 9), 0, 1), minor})
	d.Limited(model.Limits{"broken": {}, notJudged: {}})
	judgedAt(d, 0)
	s := judgedAt(d, 1)
	if ids(s) != "warning not-judged, notice minor" {
		t.Fatal(ids(s))
	}
	f := &s.Findings[0]
	value, place := f.Evidence[0].Value, f.Evidence[1].Value
	if f.About != "broken" || !f.Since.Equal(modeltest.Noon) || !strings.HasPrefix(place, "diagnosis/unjudged_") {
		t.Errorf("%+v", f)
	}
	if strings.ContainsAny(value, "\x1b\n") || len(value) > 4*panicLimit {
		t.Errorf("the value is %q", value)
	}
	acked := Acknowledged(s, []Ack{NewAck(s, f, s.At), NewAck(s, &s.Findings[1], s.At)})
	for _, s := range []*model.Snapshot{s, acked} {
		if s.Headline.Level != model.LevelWarning || !Undecided(s) {
			t.Errorf("%+v", s.Headline)
		}
	}
	s = judgedAt(d, 2)
	began, ended := eventsOf(s, model.EventFinding), eventsOf(s, model.EventCleared)
	if ids(s) != "notice minor" || Undecided(s) || len(began) != 2 || !slices.Equal(ended, []string{notJudged}) {
		t.Errorf("afterwards: %s, %v began, %v ended", ids(s), began, ended)
	}
}

func TestTheFindingsOfARuleThatPanicsStayAndHideNoOthers(t *testing.T) {
	d := newDiagnosis([]rule.Rule{panicking(faultIn("", "broken", 0, 0, "lesser"), 1, 2), faultIn("", "lesser", 2, 2)})
	judgedAt(d, 0)
	judgedAt(d, 1)
	s := judgedAt(d, 2)
	if ids(s) != "critical broken, critical lesser, warning not-judged" || len(eventsOf(s, model.EventCleared)) > 0 {
		t.Errorf("%s, %+v", ids(s), s.Events)
	}
	if s.Headline.Level != model.LevelCritical || Undecided(s) {
		t.Errorf("a known fault became %+v", s.Headline)
	}
	if s = judgedAt(d, 3); len(s.Findings) > 0 {
		t.Errorf("afterwards: %s", ids(s))
	}
}

func TestAPanicOutsideTheRulesCostsOneSnapshot(t *testing.T) {
	d := newDiagnosis(append(Rules(), faultIn("", "known", 0, 0)))
	first := judgedAt(d, 0)
	s := healthyAt(1)
	s.Nodes = append(s.Nodes, nil)
	d.Next(s)
	for _, part := range []string{partSnapshot, partEvents} {
		if indexOf(s.Findings, model.FindingID{Rule: notJudged, About: part}) < 0 {
			t.Errorf("nothing about %s: %+v", part, s.Findings)
		}
	}
	if s.Findings[0].Rule != "known" || len(eventsOf(s, model.EventCleared)) > 0 || findingOf(first, notJudged) != nil {
		t.Errorf("%s after %s, %+v", ids(s), ids(first), s.Events)
	}
	if s = judgedAt(d, 2); findingOf(s, notJudged) != nil || findingOf(s, "known") != nil {
		t.Errorf("afterwards: %+v", s.Findings)
	}
}
