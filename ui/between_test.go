package ui

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/diagnosis"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// eventful is a cluster that has trouble from its 30th second to its 60th, and more load from then on.
func eventful() *world {
	w := cluster(3).on("db2", 30, func(n *model.Node) {
		if n.Sample.At.Before(noon.Add(59 * time.Second)) {
			n.Sample.Status.LocalState = model.N(int64(model.StateDonor))
		}
	}).on("db3", 60, func(n *model.Node) { n.Rates.Questions = model.R(90_000) })
	w.tell = func(s *model.Snapshot) {
		if s.Tick >= 30 {
			s.Events = []model.Event{{Number: 1, At: noon.Add(30 * time.Second), Text: "db2 began to donate"}}
		}
		if s.Tick >= 30 && s.Tick < 60 {
			s.Findings = []model.Finding{{Rule: "donor", About: "db2", Level: model.LevelWarning, Title: "db2 donates"}}
			s.Headline = diagnosis.Verdict(s)
		}
	}
	return w
}

func TestOneKeyTellsWhatChangedSinceTheMomentShown(t *testing.T) {
	watch(t, eventful(), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(80).Press("@", "40s", "Enter", "Z").Has("What changed from 12:00:40 to now", "over", "▲ db2 donates", "Synced, was Donor", "queries/s 90k")
		s.Lacks("began to donate").Press("{").Has("from 12:00:30").Press("[").Has("from 12:00:29", "began to donate").Lacks("Synced, was Donor", "▲ db2 donates")
		s.Press("Tab", "{").Has("from 12:00:29 to 12:00:30", "▲ db2 donates", "Donor/Desynced, was Synced").Lacks("90k")
		s.Press("Esc").Row(0).Has("12:00:40").Press("z", "Z").Has("What changed from 12:00:40 to now")
	})
}

func TestHomeAndEndGoToTheEndsOfThePast(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(20).Press("@", "Home").Row(0).Has("12:00:01").Press("@", "End").Lacks("PAST").Row(0).Has("12:00:20")
	})
}
