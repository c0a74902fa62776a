package ui

import (
	"image/color"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

func sizedShell(t *testing.T, opt console.Options, width, height int) *shell {
	t.Helper()
	w := cluster(3)
	w.threads = 10
	s := staticShell(t, w, opt, 5)
	s.Update(tea.WindowSizeMsg{Width: width, Height: height})
	return s
}

func typeInto(s *shell, text string) {
	for _, r := range text {
		s.Update(tea.KeyPressMsg{Code: r, Text: string(r)})
	}
}

func TestEveryShortNameLeadsToItsCommandInEveryPane(t *testing.T) {
	s := sizedShell(t, console.Options{}, 100, 30)
	all := maps.Clone(viewNames)
	maps.Copy(all, commandNames)
	for pane := range s.Panes {
		s.Show(pane)
		for key, names := range all {
			if key != "e" && binds(s.Pane().Keys(), key) {
				t.Errorf("%s has its own use for %s, which is called %s", s.Names[pane], key, names)
			}
			for name := range strings.SplitSeq(names, ",") {
				found := (&paletteMode{of: s, Input: console.Input{Text: []rune(name)}}).matches()
				if binds(s.actions(), key) && !slices.Contains(found[0].Binding.Keys(), key) {
					t.Errorf("%s: %s leads to %s", s.Names[pane], name, found[0].Name)
				}
			}
		}
	}
}

func TestALooseMatchChangesNothingOnOneEnter(t *testing.T) {
	for typed, enters := range map[string]int{"privacy": 1, "priv": 2, "hide values": 2, "prvcy": 2} {
		s := sizedShell(t, console.Options{}, 100, 30)
		typeInto(s, ":"+typed)
		for n := 1; n <= enters; n++ {
			if s.Update(tea.KeyPressMsg{Code: tea.KeyEnter}); s.Privacy != (n == enters) {
				t.Errorf("%s, Enter %d: %v", typed, n, s.Privacy)
			}
		}
	}
}

func TestTheKeyBarKeepsItsPlacesAndCanBeClicked(t *testing.T) {
	for _, width := range []int{40, 80, 120, 200} {
		s := sizedShell(t, console.Options{}, width, 30)
		for pane := range s.Panes {
			typeInto(s, registry[pane].key)
			before := slices.Clone(s.buttons)
			typeInto(s, "jG")
			for _, now := range s.buttons {
				moved := func(b button) bool { return b.key == now.key && b.from != now.from }
				if now.key != "x" && slices.ContainsFunc(before, moved) {
					t.Errorf("%d, %s: %s has moved", width, s.Names[pane], now.key)
				}
			}
			s.Update(tea.MouseClickMsg{Button: tea.MouseLeft, X: width - 13, Y: 29})
			if _, opened := s.Mode.(*helpMode); !opened {
				t.Errorf("%d, %s: a click on help opens %T", width, s.Names[pane], s.Mode)
			}
			s.Mode = nil
		}
	}
}

func TestADoubleClickOpensARow(t *testing.T) {
	s, now := sizedShell(t, console.Options{}, 120, 35), time.Now()
	s.Now = func() time.Time { return now }
	typeInto(s, "4")
	for _, pause := range []time.Duration{time.Second, time.Second, time.Millisecond} {
		now = now.Add(pause)
		if s.Update(tea.MouseClickMsg{Button: tea.MouseLeft, X: 5, Y: 7}); (s.Mode != nil) != (pause < time.Second) {
			t.Errorf("after %v: %T", pause, s.Mode)
		}
	}
}

func TestCtrlLRedrawsAlsoInADialog(t *testing.T) {
	s := sizedShell(t, console.Options{}, 80, 24)
	typeInto(s, "/")
	if cmd := s.press(tea.KeyPressMsg{Code: 'l', Mod: tea.ModCtrl}); cmd() != tea.ClearScreen() || s.Mode == nil {
		t.Errorf("%T, %T", cmd(), s.Mode)
	}
}

func TestTheTerminalsAnswersChooseColoursAndCharacters(t *testing.T) {
	s := sizedShell(t, console.Options{Theme: "auto"}, 80, 24)
	if s.Update(tea.CursorPositionMsg{X: 1, Y: 23}); s.theme.Name != "neutral" || s.G != draw.Unicode {
		t.Error(s.theme.Name, s.G.Rule)
	}
	s.Update(tea.BackgroundColorMsg{Color: color.Black})
	s.Update(tea.CursorPositionMsg{X: 2, Y: 23})
	if s.theme.Name != "dark" || utf8.RuneCountInString(s.content) != len(s.content) {
		t.Error(s.theme.Name, s.content)
	}
}

func TestLimitedChecksAreExplainedWithoutAFinding(t *testing.T) {
	s := sizedShell(t, console.Options{}, 80, 24)
	s.Snap.Findings, s.Snap.NotSeen = nil, []model.Unseen{{What: "this", Why: "that is off"}}
	if typeInto(s, "Av"); s.err != nil || !strings.Contains(s.content, "that is off") {
		t.Error(s.err, s.content)
	}
}

func TestColumnsThatWereStoredUnderAnOldTitleStayChosen(t *testing.T) {
	stored := map[string]table.Prefs{"list": {Sort: "per hit", Columns: map[string]bool{"via": true}}}
	got := sizedShell(t, console.Options{Prefs: stored}, 80, 24).PrefsFor("list")
	if got.Sort != "read/sent" || !got.Columns["clients"] {
		t.Errorf("%+v", got)
	}
}
