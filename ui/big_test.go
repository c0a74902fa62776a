package ui

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/diagnosis"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

func TestEveryLevelCanBeWrittenInLetters(t *testing.T) {
	for _, word := range append([]string{"NO DATA"}, levelWords[:]...) {
		for _, c := range word {
			if len(letters[c]) != 5 {
				t.Errorf("%s: there is no letter %q", word, c)
			}
		}
	}
}

func TestTheBigVerdictNeverShowsOldNewsAsNews(t *testing.T) {
	big := strings.TrimSpace(inLetters("OK", "█", 2)[1])
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(2).Press("B").Has(big, "3 of 3 nodes Synced")
		time.Sleep(20 * time.Second)
		s.settle().Lacks(big).Has("before that: ")
		s.Press("2").Has("members")
	})
}

func TestTheSelectedThreadIsShownUnderTheList(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 160, 50, func(s *screen) {
		s.Tick(2).Press("4", "i").Lacks("── Statement").Press("Down").Has("── Thread ", "── Statement")
		s.Press("Esc").Lacks("── Statement")
	})
	watch(t, cluster(3), console.Options{}, 80, 24, func(s *screen) {
		s.Tick(2).Press("4", "i", "Down").Lacks("── Statement") // every line is needed for the list
	})
}

func TestAStaleBigVerdictIsRedacted(t *testing.T) {
	w := cluster(3)
	w.tell = func(s *model.Snapshot) {
		s.Findings = []model.Finding{{Level: model.LevelWarning, Title: "db1 runs SELECT * FROM cards WHERE number = 41114111"}}
		s.Headline = diagnosis.Verdict(s)
	}
	watch(t, w, console.Options{Privacy: true}, 120, 30, func(s *screen) {
		s.Tick(2).Press("B")
		time.Sleep(20 * time.Second)
		s.settle().Has("before that: ").Lacks("4111")
	})
}
