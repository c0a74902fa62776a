package ui

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/table"
)

func TestColumnsOfAnEmptyListDoNotLackRoom(t *testing.T) {
	idle := cluster(3).with(func(_ uint64, n *model.Node) { n.Sample.Processes.Rows = nil })
	watch(t, idle, console.Options{}, 80, 24, func(s *screen) {
		s.Tick(2).Press("s").Has("Columns of the running statements").Lacks("no room")
		s.Press("user", " ").Line("user").Has("hidden")
	})
}

func TestColumnsAreHiddenAndShownInTheMenu(t *testing.T) {
	watch(t, queue(3), console.Options{}, 100, 30, func(s *screen) {
		s.Tick(2).Press("4").Line("node ").Has("user").Lacks("memory")
		s.Press("s").Has("Columns of the threads").Line("memory").Has("no room").Press("memory", " ").Line("memory").Has("shown")
		s.Press("Backspace", "Backspace", "Backspace", "Backspace", "Backspace", "Backspace", "user", " ").Line("user").Has("hidden")
		s.Press("Esc").Line("node ").Has("memory").Lacks("user")
		s.Press("s", "node", " ").Row(-1).Has("node cannot be hidden")
		s.Press("Esc", "s", "reset", "Enter").Line("node ").Has("user").Lacks("memory")
	})
}

func TestEveryListHasAMenuOfItsColumns(t *testing.T) {
	watch(t, queue(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(2)
		for i := range registry {
			s.Press(registry[i].key, "s").Has("Columns of the ", "reset").Press("Esc").Lacks("Columns of the ")
		}
	})
}

func TestTheNextConsoleOfAClusterHasTheSameListsAgain(t *testing.T) {
	var kept map[string]table.Prefs
	opt := console.Options{SavePrefs: func(now func() map[string]table.Prefs) error { kept = now(); return nil }}
	watch(t, queue(3), opt, 160, 40, func(s *screen) {
		s.Tick(2).Press("4", "s", "user", "Enter").Line("node ").Has("user▲").Press("S").Line("node ").Has("user▼").Press("s", "state", " ", "Esc")
	})
	watch(t, queue(3), console.Options{Prefs: kept}, 160, 40, func(s *screen) {
		s.Tick(2).Press("4").Line("node ").Has("user▼").Lacks("state").Press("6").Press("4").Line("node ").Has("user▼")
	})
}

// restless is a queue whose threads overtake one another, while others come and go.
func restless() *world {
	w := queue(5)
	w.diagnose = func(s *model.Snapshot) {
		all := splitFindings()
		s.Findings = slices.Concat(all[s.Tick%3:], all[:s.Tick%3])
		s.Events = sampleEvents(int(s.Tick) * 2) //nolint:gosec // a few
	}
	return w.with(func(tick uint64, n *model.Node) {
		rows := n.Sample.Processes.Rows
		for i := range rows {
			if rows[i].Active() {
				rows[i].Time = time.Duration(5+(int(tick)*7+i*13)%60) * time.Second
			}
		}
		if tick%3 == 0 {
			n.Sample.Processes.Rows = slices.Concat(rows[:3], rows[4:])
		}
		n.Rates.Questions = model.R(float64((int(tick)*31 + len(n.Name) + int(n.Name[2])*17) % 900))
	})
}

func TestASelectedRowStaysOnItsLineWhateverTheOthersDo(t *testing.T) {
	t.Parallel()
	for _, keys := range [][]string{
		{"1", "Down", "Down", "Down", "Down", "Down", "Down", "Down", "Down"},
		{"1", "Down", "Down", "Down", "s", "query", "Enter"},
		{"2", "Down", "Down"},
		{"3", "Down", "Down", "Down"},
		{"4", "Down", "Down", "Down"},
		{"5", "Down", "Down"},
		{"6", "Down", "Down", "Down"},
		{"7", "d", "d", "d", "Down", "Down"},
		{"8", "Up", "Up"},
		{"9", "Down"},
	} {
		for _, size := range [][2]int{{160, 50}, {80, 24}} {
			watch(t, restless(), console.Options{}, size[0], size[1], func(s *screen) {
				s.Tick(3).Press(keys...)
				line, text := s.selectedLine()
				for range 12 {
					s.Tick(1)
					at, now := s.selectedLine()
					if text == "" || at != line || rowName(keys[0], now) != rowName(keys[0], text) {
						t.Errorf("%v at %v: line %d %q became line %d %q", keys, size, line, text, at, now)
						return
					}
				}
			})
		}
	}
}

// rowName returns the stable part of a row: usually its first word, but the last for a digest, which starts with its
// rank.
func rowName(pane, text string) string {
	words := strings.Fields(text)
	switch {
	case len(words) == 0:
		return ""
	case pane == "5":
		return words[len(words)-1]
	case pane == "9":
		return words[1]
	}
	return words[0]
}

func TestARowThatEndedStaysInSightAndIsNotActedOn(t *testing.T) {
	w := cluster(3)
	w.on("db1", 3, func(n *model.Node) { n.Sample.Processes.Rows = n.Sample.Processes.Rows[1:] })
	watch(t, w, console.Options{}, 120, 30, func(s *screen) {
		s.Tick(2).Press("Down", "Down", "Down", "Down")
		line, text := s.selectedLine()
		s.Tick(1).Row(line).Has("db1", "report", " ended")
		s.Press("Enter").Notice().Has("no row selected").Press("Down")
		if at, next := s.selectedLine(); at != line || next == text || !strings.Contains(next, "db2") {
			t.Errorf("after %q on line %d comes %q on line %d", text, line, next, at)
		}
	})
}
