package ui

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

func TestALineIsEditedAsInAShell(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 80, 24, func(s *screen) {
		const wordBack, ctrlW, ctrlK = "\x1bb", "\x17", "\x0b"
		s.Tick(1).Press("/", "reprt", "Left", "Left", "o").Row(-1).Has("/report ", "3 of 15")
		s.Press("Home", "user:", "End", " one two").Row(-1).Has("/user:report one two")
		s.Press(wordBack, ctrlW).Row(-1).Has("/user:report two")
		s.Press(ctrlK).Row(-1).Lacks("two")
		s.Press(strings.Repeat("x", 100) + "end").Row(-1).Has("xend")
		s.Press("Home").Row(-1).Has("/user:report")
	})
}

func TestAWatchRuleCanBePasted(t *testing.T) {
	withPlan(t, console.Options{}, 100, 30, onePlan, func(s *screen, _ *fakeRunner) {
		s.Press("W", "\x1b[200~user:pasted\n\x1b[201~").Has("user:pasted", "nothing is armed")
	})
}

// click clicks the first occurrence of text below the header.
func (s *screen) click(text string) *screen {
	s.t.Helper()
	for y, line := range s.Text() {
		if y >= header && strings.Contains(line, text) {
			return s.Press(fmt.Sprintf("\x1b[<0;%d;%dM", cellOf(line, text)+1, y+1))
		}
	}
	return s.Has(text)
}

// sent returns the payloads of the OSC sequences of one kind.
func (s *screen) sent(kind string) (out []string) {
	s.out.mu.Lock()
	defer s.out.mu.Unlock()
	for _, m := range regexp.MustCompile("\x1b\\]"+kind+";([^\a]*)\a").FindAllSubmatch(s.out.bytes, -1) {
		out = append(out, string(m[1]))
	}
	return out
}

func TestAClickSelectsTheRowUnderItAndSortsByAHead(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 160, 50, func(s *screen) {
		s.Tick(2)
		for _, c := range [][2]string{{"1", "db2  "}, {"1", "report"}, {"1", "db3  "}, {"4", "report"}} {
			if got := s.Press(c[0]).click(c[1]).Selected(); !strings.Contains(got, c[1]) {
				t.Errorf("pane %s, %q: %q is selected", c[0], c[1], got)
			}
		}
		s.click("user").Notice().Has("sorted by user, smallest first")
		s.click("user").Notice().Has("sorted by user, largest first")
	})
}

func TestKeysOfPagersMoveThroughLists(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 80, 24, func(s *screen) {
		first := s.Tick(1).Press("4", "/", "node:db", "Enter", "g").Selected()
		for _, keys := range [][2]string{{"\x04", "\x15"}, {"n", "N"}} {
			if s.Press(keys[0]).Selected() == first || s.Press(keys[1]).Selected() != first {
				t.Errorf("%q do not go there and back", keys)
			}
		}
	})
}

func TestThePaletteFindsAbbreviationsAndOffersWhatWasUsedLast(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1).Press(":", "prvcy", "Enter", "Enter").Row(0).Has("PRIVACY")
		s.Press(":", "Enter").Row(0).Lacks("PRIVACY")
		for _, word := range []string{"alert", "oldest"} {
			s.Press(":", word, "Enter").Notice().Has("no such command")
		}
	})
}

func TestRowsAreCopiedAsTheyMayBeShown(t *testing.T) {
	watch(t, cluster(3), withTerminal(console.Options{}), 80, 24, func(s *screen) {
		copied := func(keys ...string) string {
			all := s.Press(keys...).sent("52;c")
			text, _ := base64.StdEncoding.DecodeString(all[len(all)-1])
			return string(text)
		}
		s.Tick(1).Press("4").click("report")
		if text := copied("y"); !strings.Contains(text, "user: report\n") {
			t.Errorf("the row: %s", text)
		}
		if text := copied("Y"); !strings.Contains(text, "|\n|---|") || !strings.Contains(text, "| report |") {
			t.Errorf("the list: %s", text)
		}
		if text := copied("P", "Y"); strings.Contains(text, "| report |") || strings.Contains(text, "'") {
			t.Errorf("with privacy: %s", text)
		}
	})
}

func TestTheWheelMovesAndAClickOpensATab(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1)
		s.keys.ch <- []byte("\x1b[<65;10;12M") // one step down
		if s.settle(); s.Selected() == "" {
			t.Error("the wheel moves nothing")
		}
		tabs := s.Row(2).text
		s.keys.ch <- []byte("\x1b[<0;" + itoa(cellOf(tabs, "8 Events")+1) + ";3M")
		s.settle().Has("── Events")
	})
}

func TestAPasteGoesIntoAFilterAndConfirmsNothing(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1)
		s.keys.ch <- []byte("\x1b[200~q\x1b[201~") // in a pane, q quits
		s.settle().Has("Running for 1s").Press("/")
		s.keys.ch <- []byte("\x1b[200~report\n\x1b[201~")
		s.settle().Row(-1).Has("report").Has("3 of 15 match")
		s.Press("Esc", "Esc").Tick(5).Press("@")
		s.keys.ch <- []byte("\x1b[200~12:00:03\n\x1b[201~")
		s.settle().Press("Enter").Row(0).Has("12:00:03")
	})
}

func TestAPasteIntoAConfirmationSaysWhyItDidNothing(t *testing.T) {
	withPlan(t, console.Options{}, 100, 30, onePlan, func(s *screen, r *fakeRunner) {
		s.Press("!").Has("Run this?")
		s.keys.ch <- []byte("\x1b[200~y\x1b[201~")
		s.settle().Has("Run this?").Row(-1).Has("pasted text ignored", "type it")
		if len(r.jobs) > 0 {
			t.Error("a clipboard confirmed it")
		}
		s.Press("y").Row(-1).Lacks("pasted")
		if len(r.jobs) != 1 {
			t.Errorf("%d runs after the answer was typed", len(r.jobs))
		}
	})
}

func TestTheWheelLeavesMessagesToBeRead(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1).Press("+").Notice().Has("refresh every 2s")
		s.keys.ch <- []byte("\x1b[<65;10;12M")
		if s.settle().Notice().Has("refresh every 2s"); s.Selected() == "" {
			t.Error("the wheel moves nothing")
		}
		s.Press("Down").Notice().Lacks("refresh every")
	})
}

func TestHtopFunctionKeysWork(t *testing.T) {
	for name, want := range map[string]rune{"f1": '?', "f10": 'q', "x": 'x'} {
		k := tea.KeyPressMsg{Code: 'x', Text: "x"}
		if name != "x" {
			k = tea.KeyPressMsg{Code: map[string]rune{"f1": tea.KeyF1, "f10": tea.KeyF10}[name]}
		}
		if got := mapFunctionKey(k); got.Code != want {
			t.Errorf("%s is %q", name, got.Code)
		}
	}
}

// cellOf returns the zero-based column of text in line.
func cellOf(line, text string) int {
	before, _, _ := strings.Cut(line, text)
	return draw.Cells(before)
}

func itoa(n int) string { return strconv.Itoa(n) }

func TestADangerousCommandOfTheUserAsksAndIsRefusedReadOnly(t *testing.T) {
	own := []console.UserCommand{{Key: "ctrl+l", Name: "flush logs", On: "node", Argv: []string{"ssh", "{host}", "flush {node}"}, Dangerous: true}}
	watch(t, cluster(3), console.Options{Commands: own}, 120, 30, func(s *screen) {
		s.Tick(1).Press("\x0c").Notice().Has("select a node first")
		s.Press("Down", "Down", "\x0c").Has("Run flush logs?", "flush db2").Press("Esc").Lacks("Run flush logs?")
	})
	watch(t, cluster(3), console.Options{Commands: own, ReadOnly: true}, 120, 30, func(s *screen) {
		s.Tick(1).Press("Down", "\x0c").Row(-1).Has("read-only mode")
	})
}

func TestWhatAServerSaysIsNeverAnOptionOfAProgram(t *testing.T) {
	values := map[string]string{"{cluster}": "-oProxyCommand=sh"}
	if argv, err := expandArgs([]string{"ssh", "{cluster}"}, values); err == nil {
		t.Errorf("%q would be run", argv)
	}
	argv, err := expandArgs([]string{"echo", "of {cluster}; id"}, values)
	if want := []string{"echo", "of -oProxyCommand=sh; id"}; err != nil || !slices.Equal(argv, want) {
		t.Errorf("%q, %v", argv, err)
	}
}

func TestADangerousCommandOfTheUserIsNeverAboutThePast(t *testing.T) {
	own := []console.UserCommand{{Key: "f3", Name: "stop it", On: "thread", Argv: []string{"stop", "{user}", "{thread}", "{query}"}, Dangerous: true}}
	gone := cluster(3).on("db1", 10, func(n *model.Node) { n.Sample.Processes.Rows = nil })
	watch(t, gone, console.Options{Commands: own, Privacy: true}, 120, 30, func(s *screen) {
		s.Tick(5).Press("[", "\x1bOR").Notice().Has("the screen shows the past")
		s.Press("z", "Down", "Down", "Down", "Down", "\x1bOR").Has("Run stop it?", "1000", "created_at > ?").Lacks("2026-01-01").Lacks("report")
		s.Tick(6).Press("y").Notice().Has("Nothing was run. Thread 1000 on db1 has ended")
	})
}
