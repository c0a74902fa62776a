package ui

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/ui/console"
)

func TestTheVerdictSaysForHowLongAndIsNotCutBeforeTheCounts(t *testing.T) {
	for width, last := range map[int]int{80: 2, 160: 1} {
		watch(t, splitBrain(), console.Options{}, width, 24, func(s *screen) {
			s.Tick(17).Row(1).Lacks(" for ")
			s.Tick(13).Row(1).Has("✗ CRITICAL", "Split brain: db1, db2").Row(last).Has("(+1 more)", "for 12s").Row(-1).Has("v details")
		})
	}
}

func TestTheVerdictShowsItsCauseWhateverTheServersAreCalled(t *testing.T) {
	const broken = "%s stopped replicating from %s: it already has a row with that key"
	for _, c := range []struct{ title, a, b, want string }{
		{broken, "db2", "db1", "db2 stopped replicating from db1: it already has a row wi…  for 12s"},
		{broken, "127.252.30.13:13306", "127.252.30.11:13306", "…30.13 stopped replicating from …30.11: it already has a …  for 12s"},
		{broken, "db2.shop.example.com", "db1.shop.example.com", "db2… stopped replicating from db1…: it already has a row …  for 12s"},
		{broken, "shop-prod-node-10", "shop-prod-node-1", "…node-10 stopped replicating from …node-1: it already has…  for 12s"},
		{broken, "db2", "shop.c9akciq32.eu-west-1.example.com:3306", "db2 stopped replicating from shop…: it already has a row"},
		{"%s lags behind %s", "shop-prod-db2", "shop-prod-db1", "shop-prod-db2 lags behind shop-prod-db1 (+1 notice)  for 12s"},
		{"Even a clean stop of %s would stop all writes: %s holds no weight", "db1", "db2", "Even a clean stop of db1 would stop all writes: db2"},
	} {
		w := cluster(3)
		w.nodes[0].Name, w.nodes[1].Name = c.a, c.b
		w.diagnose = func(s *model.Snapshot) {
			s.Findings = []model.Finding{{Level: model.LevelCritical, Title: fmt.Sprintf(c.title, c.a, c.b), Since: w.at.Add(-11 * time.Second)}, {Level: model.LevelNotice}}
			s.Headline = diagnosis.Verdict(s)
		}
		watch(t, w, console.Options{}, 91, 20, func(s *screen) { s.Tick(1).Row(1).Has("✗ CRITICAL  " + c.want) })
	}
}

func TestTheBellRingsOnceWhenTheVerdictGetsWorseAndOnlyIfWanted(t *testing.T) {
	for bell, want := range map[bool]int{true: 2, false: 0} {
		watch(t, cluster(3), withTerminal(console.Options{Bell: bell}), 80, 24, func(s *screen) {
			for _, level := range []model.Level{model.LevelOK, model.LevelWarning, model.LevelOK, model.LevelWarning, model.LevelCritical, model.LevelCritical} {
				snap := s.world.Next()
				snap.Cluster, snap.Headline.Level = "shop\a\x1b]9;x", level
				s.feed.ch <- snap
				s.settle()
			}
			if titles := s.sent("2"); len(s.sent("9")) != want || !strings.HasPrefix(titles[len(titles)-1], "CRITICAL shop") {
				t.Errorf("notified %q, titles %q", s.sent("9"), titles)
			}
		})
	}
}

func TestEveryLevelCanBeWrittenInLetters(t *testing.T) {
	for _, word := range append([]string{"NO DATA"}, levelWords[:]...) {
		for _, c := range word {
			if len(letters[c]) != 5 {
				t.Errorf("%s: there is no letter %q", word, c)
			}
		}
	}
}

func TestTheBigVerdictNeverShowsAStaleLevel(t *testing.T) {
	big := strings.TrimSpace(banner("OK", "█", 2)[1])
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(2).Press("B").Has(big, "3 of 3 nodes Synced")
		time.Sleep(20 * time.Second)
		s.settle().Lacks(big).Has("before that: ")
		s.Press("2").Has("receive queue")
	})
}

func TestAStaleBigVerdictIsRedacted(t *testing.T) {
	w := cluster(3)
	w.diagnose = func(s *model.Snapshot) {
		s.Findings = []model.Finding{{Level: model.LevelWarning, Title: "db1 runs SELECT * FROM cards WHERE number = 41114111"}}
		s.Headline = diagnosis.Verdict(s)
	}
	watch(t, w, console.Options{Privacy: true}, 120, 30, func(s *screen) {
		s.Tick(2).Press("B")
		time.Sleep(20 * time.Second)
		s.settle().Has("before that: ").Lacks("4111")
	})
}

func TestAcknowledgingDemotesAFindingAndCanBeUndone(t *testing.T) {
	acks := &actions.Acks{}
	acks.File.Path = filepath.Join(t.TempDir(), "acknowledged.json")
	watch(t, splitBrain(), console.Options{ReadOnly: true, Acks: acks}, 120, 50, func(s *screen) {
		s.Past(27).Tick(3).Row(1).Has("CRITICAL", "Split brain: db1")
		s.Press("A").Notice().Has("acknowledged for 1h: Split brain")
		s.Row(1).Has("WARNING", "The next restart of db3", "(+1 more, 1 acknowledged)")
		s.Tick(1).Row(1).Has("The next restart of db3", "1 acknowledged")
		s.Press("v", "Up", "Up").Has("The next restart of db3").Press("Down", "Down").Has("Two Primary Components exist", "acknowledged until ")
		s.Row(-1).Has("A unacknowledge")
		s.Press("A", "Esc").Row(1).Has("CRITICAL", "Split brain: db1", "(+1 more)")
	})
}

func TestWithoutAPlaceToKeepThemNothingIsAcknowledged(t *testing.T) {
	watch(t, splitBrain(), console.Options{}, 120, 50, func(s *screen) {
		s.Past(27).Tick(3).Press("A").Notice().Has("A: this is a recording")
	})
	watch(t, splitBrain(), console.Options{Acks: &actions.Acks{}}, 120, 50, func(s *screen) {
		s.Tick(10).Press("A").Notice().Has("A: no finding to acknowledge")
		s.Tick(20).Press("A").Notice().Has("not acknowledged: no state directory")
		s.Row(1).Has("CRITICAL", "Split brain: db1")
	})
}
