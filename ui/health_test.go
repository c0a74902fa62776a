package ui

import (
	"context"
	"fmt"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

func TestHealthFoldsFindingsOfOneKindAndNumbersTheFirstThings(t *testing.T) {
	found := &console.Health{Summary: "40 tables", CanWait: map[string]bool{"kind1": true}}
	for kind := range 7 {
		for i := range 3 - kind%3 {
			about := fmt.Sprintf("shop.t%d%d", kind, i)
			f := model.Finding{Rule: fmt.Sprint("kind", kind), About: about, Level: model.LevelNotice, Title: about + " has a fault"}
			found.Findings = append(found.Findings, f)
		}
	}
	run := func(context.Context, *model.Snapshot, func(string)) (*console.Health, error) { return found, nil }
	options := console.Options{Health: []*console.HealthCheck{{Key: "E", Word: "schemas", Desc: "check schemas", Run: run}}}
	watch(t, cluster(3), options, 80, 24, func(s *screen) {
		s.Press("9", "E", "y").Tick(1).Golden("health-folded-80x24", false).Lacks("shop.t01")
		s.Press("Enter").Has("shop.t01", "shop.t02").Lacks("shop.t11")
		s.Press("Down", "Enter").Lacks("shop.t01")
		s.Press("/", "t", "1", "1", "Enter").Has("shop.t11")
	})
}

func TestHeadroomCanBeReadOnASmallScreenFullOfFindings(t *testing.T) {
	found := &console.Health{}
	for kind := range 30 {
		found.Findings = append(found.Findings, model.Finding{Rule: fmt.Sprint("kind", kind), Title: "a fault"})
	}
	run := func(context.Context, *model.Snapshot, func(string)) (*console.Health, error) { return found, nil }
	options := console.Options{Health: []*console.HealthCheck{{Key: "E", Word: "schemas", Desc: "check", Run: run}}}
	watch(t, cluster(3), options, 80, 24, func(s *screen) {
		s.Press("9", "E", "y").Tick(1).Line("Headroom").Has("Space")
		s.Press(" ").Has("CPU", "disk time", "appliers", "flow control").Golden("health-headroom-80x24", false)
		s.Press("Esc").Has("a fault")
	})
}

func TestTheColumnsOfHeadroomThatDoNotFitGoOnBelow(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 60, 24, func(s *screen) {
		s.Tick(1).Press("9", " ").Has("busiest  CPU", "busiest  flow control")
	})
}
