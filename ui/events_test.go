package ui

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

func TestEventsFollowTheNewestUnlessOneIsSelected(t *testing.T) {
	watch(t, busyLog(100), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1).Press("8").Row(3).Has("100, newest at the bottom", "following")
		last := func() string { return s.Row(-2).text }
		if !strings.Contains(last(), "12:01:39") {
			t.Errorf("the last is %q", last())
		}
		if s.Tick(5); !strings.Contains(last(), "12:01:44") {
			t.Errorf("it did not follow: %q", last())
		}
		s.Press("Up", "Up")
		before := s.Selected()
		s.Tick(5).Row(3).Has("newer, End")
		if before == "" || s.Selected() != before {
			t.Errorf("the cursor went from %q to %q", before, s.Selected())
		}
		if s.Press("End"); s.Selected() != "" || !strings.Contains(last(), "12:01:49") {
			t.Errorf("End does not follow: %q", last())
		}
		s.Press("Home").Has("12:00:00").Press("Esc").Lacks("12:00:00")
	})
}

func TestEventsAreFilteredAndOpenTheirNode(t *testing.T) {
	watch(t, splitBrain(), console.Options{}, 120, 40, func(s *screen) {
		s.Past(27).Tick(3).Press("8", "/", "s", "p", "l", "i", "t", "Enter").Has("Split brain", "3 of 30 match").Lacks("conf_id 118")
		s.Press("Up", "Enter").Has("── db3").Press("Esc").Has("match /split/").Press("Esc", "Esc").Has("conf_id 118")
		s.Press("/", "!", "d", "b", "3", "Enter").Has("conf_id 118").Lacks("db3 sees").
			Press("Enter").Notice().Has("no row selected")
	})
}

// briefIncident is a cluster with an event in each of its first seconds, and findings that remain.
func briefIncident(left ...model.Finding) *world {
	all := []model.Event{
		{Kind: model.EventLink, Text: "the cause"},
		{Kind: model.EventFinding, Level: model.LevelWarning, Text: "the lesser"},
		{Kind: model.EventFinding, Level: model.LevelCritical, Text: "the worst"},
		{Kind: model.EventConfig, Text: "a setting"},
		{Kind: model.EventCleared, Peak: model.LevelCritical, Lasted: 2 * time.Second, Text: "the worst is over"},
		{Kind: model.EventCleared, Peak: model.LevelWarning, Lasted: 4 * time.Second},
	}
	w, n := cluster(3), 0
	w.diagnose = func(s *model.Snapshot) {
		if n < len(all) {
			all[n].Number, all[n].At = uint64(n+1), s.At
			n++
		}
		s.Events = all[:n]
		for _, f := range left {
			f.Since = all[0].At
			s.Findings = append(s.Findings, f)
		}
	}
	return w
}

func TestAnIncidentThatIsOverIsOneLineThatUnfolds(t *testing.T) {
	watch(t, briefIncident(), console.Options{}, 80, 24, func(s *screen) {
		s.Tick(8).Press("8").Has("the cause")
		s.Tick(12).Has("5 events in 5s; the worst is over", "a setting").Lacks("the cause", "the lesser")
		s.Press("Home", "Enter").Has("the cause", "the lesser").Tick(1).Has("the cause")
		s.Press("Down", " ").Lacks("the cause").Tick(1).Lacks("the cause")
		s.Press("/", "l", "e", "s", "s", "Enter").Has("the lesser")
	})
}

func TestAnIncidentStaysOpenForWhoeverReadsItAndWhileAnythingIsLeftOfIt(t *testing.T) {
	watch(t, briefIncident(), console.Options{}, 80, 24, func(s *screen) {
		s.Tick(8).Press("8", "Up").Tick(12).Has("the lesser")
	})
	watch(t, briefIncident(model.Finding{Level: model.LevelNotice, Kind: model.KindExposed, Title: "an SST runs"}), console.Options{}, 80, 24, func(s *screen) {
		s.Tick(20).Press("8").Has("the cause").Lacks("5 events")
	})
}

func TestWhoeverComesLateSeesWhatWasDoneAndByWhom(t *testing.T) {
	began := sampleEvents(1)[0].At.Add(-time.Hour)
	audited := func() []actions.PastRun {
		return []actions.PastRun{
			{Title: "Restart db2", Died: true, Began: began.Add(-time.Minute)},
			{Title: "last week", Began: began.AddDate(0, 0, -7)},
			{Action: "kill-query", Title: "Kill the query of payroll", User: "ann", Began: began, Last: began, Ended: true, Stage: actions.Wrong.String()},
		}
	}
	watch(t, cluster(3), console.Options{Audited: audited}, 80, 24, func(s *screen) {
		s.Tick(2).Press("8").Has("FAILED (ann): Kill the query of payroll", "outcome unknown").Lacks("last week")
	})
	watch(t, cluster(3), console.Options{Audited: audited, Privacy: true}, 80, 24, func(s *screen) {
		s.Tick(2).Press("8").Has("FAILED: kill-query").Lacks("payroll", "(ann)")
	})
}
