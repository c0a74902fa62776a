package ui

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// pooled is a cluster with two accounts whose names begin alike. Only db1 counts their work.
func pooled() *world {
	return cluster(3).with(func(tick uint64, n *model.Node) {
		s := n.Sample
		s.Processes = model.Processes{Rows: []model.Process{
			{ID: 7001, User: `o'pool "x"`, Host: "2001:db8::1:5:4000", DB: "shop", Command: "Query", Query: "SELECT 1 FROM a, b.c"},
			{ID: 7002, User: `o'pool "x"`, Host: "2001:db8::1:5:4001", DB: "shop", Command: "Sleep"},
			{ID: 7003, User: `o'pool`, Host: "2001:db8::1:6:4002", Command: "Sleep"},
		}}
		if n.Name == "db1" {
			work := model.Work{model.FigureTime: model.R(float64(tick)), model.FigureRead: model.R(float64(tick) * 500)}
			s.Slow.ByAccount = &model.Summary{
				Reading: model.Reading{At: s.At}, Source: model.SummaryUserstat, Work: map[model.Who]model.Work{{Name: `o'pool "x"`}: work},
			}
		}
	})
}

func TestTopQueriesGroupsByWho(t *testing.T) {
	for _, size := range sizes {
		watch(t, pooled(), console.Options{}, size[0], size[1], func(s *screen) {
			s.Tick(5).Press("5")
			for _, by := range []string{"account", "host", "schema", "table"} {
				s.Press("b").Has("~100%") // at once, from what the console remembers
				s.Tick(3).Golden(fmt.Sprintf("who-%s-%dx%d", by, size[0], size[1]), false)
			}
			s.Press("b").Lacks("Top queries by")
		})
	}
}

func TestEnterListsExactlyTheThreadsOfAGroup(t *testing.T) {
	for _, private := range []bool{false, true} {
		watch(t, pooled(), console.Options{Privacy: private}, 160, 50, func(s *screen) {
			s.Tick(3).Press("5")
			for range 3 { // account, host, schema
				s.Press("b", "Enter").Has("7001", "7002").Lacks("7003")
				if private {
					s.Lacks("pool", "db8")
				}
				if s.Press("Esc").Has("Top queries by"); private {
					s.Lacks("pool", "db8")
				}
			}
			s.Press("b", "Enter").Has("7001").Lacks("7002", "7003")
			s.Press("Esc", "4").Has("7002").Lacks("of table")
		})
	}
}

func TestAHostHasThePseudonymOfItsThreads(t *testing.T) {
	watch(t, pooled(), console.Options{Privacy: true}, 160, 50, func(s *screen) {
		pseudonym := regexp.MustCompile(`host-\w+`).FindString(strings.Join(s.Tick(1).Press("4", "Home", "Enter").Text(), " "))
		if pseudonym == "" {
			t.Fatal("the thread has no host")
		}
		s.Press("Esc", "5", "b", "b").Has(pseudonym)
	})
}

func TestASummaryIsReadOnlyWhileItsGroupingIsShown(t *testing.T) {
	const all = model.SubjectByAccount | model.SubjectByHost | model.SubjectBySchema | model.SubjectByTable
	watch(t, pooled(), console.Options{}, 160, 50, func(s *screen) {
		for _, step := range []struct {
			key  string
			want model.Subject
		}{{"5", 0}, {"b", model.SubjectByAccount}, {"b", model.SubjectByHost}, {"1", 0}} {
			var got model.Subject
			for s.Press(step.key); len(s.feed.demands) > 0; {
				got = <-s.feed.demands & all
			}
			if got != step.want {
				t.Errorf("after %s: %b", step.key, got)
			}
		}
	})
}

func TestTheGroupsOfThePastAreSampled(t *testing.T) {
	watch(t, pooled(), console.Options{}, 160, 50, func(s *screen) {
		s.Press("5", "b").Tick(8).Has("userstat on db1", "≥500")
		s.Press("[", "[").Has("~100%").Lacks("userstat on db1", "≥500")
		s.Press("z").Tick(3).Has("≥500")
	})
}
