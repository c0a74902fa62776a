package ui

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/diagnosis"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// The sample findings, one per rule, are written by the tests of the rules.
func TestEveryFindingIsExplainedOnOneScreen(t *testing.T) {
	text, err := os.ReadFile(filepath.Join("..", "testdata", "findings.json"))
	if err != nil {
		t.Fatal(err)
	}
	var all []model.Finding
	if err := json.Unmarshal(text, &all); err != nil {
		t.Fatal(err)
	}
	if want := len(diagnosis.Rules()); len(all) != want {
		t.Fatalf("%d findings for %d rules", len(all), want)
	}
	for _, f := range all {
		t.Run(f.Rule, func(t *testing.T) {
			f.Since = noon.Add(3 * time.Second)
			w := cluster(3).skip(9)
			w.tell = func(s *model.Snapshot) {
				s.Findings = []model.Finding{f}
				s.Headline = model.Headline{Level: f.Level, Text: f.Title}
			}
			watch(t, w, console.Options{NoColor: true}, 80, 24, func(s *screen) {
				s.Tick(1).Press("v").Golden("finding-"+f.Rule, false)
			})
		})
	}
}

func TestACopiedFindingSaysWhenItWasOver(t *testing.T) {
	s := &shell{}
	s.Snap = &model.Snapshot{Cluster: "shop", At: noon.Add(time.Minute)}
	f := &model.Finding{Level: model.LevelCritical, Title: "Split brain", Since: noon}
	for over, want := range map[time.Time]string{{}: ", seen at 2026-03-01 12:01:00 ", noon.Add(time.Second): ", over since 2026-03-01 12:00:01 "} {
		if got := s.ticket(f, over); !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}
