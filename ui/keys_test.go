package ui

import (
	"context"
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/procedures"
	"github.com/galeratop/galeratop/ui/statements"
)

func keyShell(t *testing.T, commands ...console.UserCommand) *shell {
	t.Helper()
	run := func(context.Context, *model.Snapshot, func(string)) (*console.Health, error) {
		return &console.Health{}, nil
	}
	checks := []*console.HealthCheck{{Key: "E", Desc: "check schemas", Run: run}, {Key: "d", Desc: "compare the rows", Run: run}}
	opt := console.Options{FakeRunner: &fakeRunner{}, Inspector: &fakeInspector{}, Health: checks, Commands: commands}
	s := staticShell(t, shopping(), opt, 3)
	s.Width, s.Height = 80, 24
	return s
}

// typeKeys presses a key for each character, and returns the command of the last.
func typeKeys(s *shell, keys string) (cmd tea.Cmd) {
	for _, r := range keys {
		k := tea.KeyPressMsg{Code: r}
		if r > ' ' {
			k.Text = string(r)
		}
		cmd = s.press(k)
		s.draw()
	}
	return cmd
}

func TestEveryKeyWorksOrSaysWhyNot(t *testing.T) {
	t.Parallel()
	testkit.SkipIfShort(t)
	keys := []rune{tea.KeyEnter, tea.KeyEscape, tea.KeyTab}
	for r := ' '; r <= '~'; r++ {
		keys = append(keys, r)
	}
	places := []string{"O", "?", "2\r", "4\r", "5\r", "5b"}
	for _, r := range registry {
		places = append(places, r.key)
	}
	for _, place := range testkit.ShortSample(places) {
		for _, key := range keys {
			s := keyShell(t)
			typeKeys(s, place)
			// A cursor may be at the end already, and a pane be shown already.
			moves := strings.ContainsRune("gGjkhl "+place[:1], key) && (s.Mode != nil || binds(s.actions(), tea.Key{Code: key}.String()))
			before := s.content
			if cmd := typeKeys(s, string(key)); cmd == nil && s.content == before && !moves {
				t.Errorf("after %q, %q does nothing and says nothing", place, key)
			}
		}
	}
}

func TestAKeyOfAnotherPlaceSaysWhereItWorks(t *testing.T) {
	for keys, want := range map[string]string{"1c": "7 Configuration", "8x": "4 Queries", "4\rT": "Esc", "1~": "?"} {
		s := keyShell(t)
		typeKeys(s, keys)
		if !strings.Contains(s.Message, want) {
			t.Errorf("%q: %q lacks %q", keys, s.Message, want)
		}
	}
}

func TestADigitOpensItsPaneUnlessTextIsTyped(t *testing.T) {
	views := map[string]bool{"v": true, "?": true, "L": true, "B": true, "4\r": true, "5\r": true, "/": false, ":": false}
	for keys, opens := range views {
		s := keyShell(t)
		s.WhyNoFiles = "" // the log opens
		s.Snap.Findings = []model.Finding{{Rule: "any", Level: model.LevelWarning}}
		if typeKeys(s, keys); s.Mode == nil {
			t.Fatalf("%q opens nothing", keys)
		}
		typeKeys(s, "8")
		if opened := s.Mode == nil && registry[s.Current].key == "8"; opened != opens {
			t.Errorf("after %q, 8 leads to pane %s with the mode %T", keys, s.Names[s.Current], s.Mode)
		}
	}
}

func TestADigitLeavesARunUnlessItBelongsToAProcedure(t *testing.T) {
	for _, under := range []console.Mode{nil, &procedures.Walkthrough{}} {
		s, run := keyShell(t), &console.Running{}
		s.Mode = &dialogs.RunMode{Run: run, Under: under}
		s.press(tea.KeyPressMsg{Code: '8', Text: "8"})
		if left := s.Mode == nil; left != (under == nil) || run.Cancelled || run.Seen {
			t.Errorf("over %T: left %v, cancelled %v, seen %v", under, left, run.Cancelled, run.Seen)
		}
	}
}

func TestALetterMeansTheSameInEveryPane(t *testing.T) {
	// These are named after what they act on, so their names differ.
	synonyms := map[string][]string{
		"b": {"group"}, "d": {"differ", "compare"}, "g": {"first"}, "G": {"last"}, "h": {"left", "previous"}, "l": {"right", "next"},
	}
	s, meaning := keyShell(t), map[string]string{}
	for _, place := range "123456789O" {
		typeKeys(s, string(place))
		for _, a := range s.actions() {
			for _, key := range a.Binding.Keys() {
				name := a.Name
				if slices.ContainsFunc(synonyms[key], func(word string) bool { return strings.Contains(name, word) }) {
					name = synonyms[key][0]
				}
				if other, ok := meaning[key]; ok && len(key) == 1 && other != name {
					t.Errorf("%s is %q in pane %c, and also %q", key, name, place, other)
				}
				meaning[key] = name
			}
		}
	}
}

func TestAUsersCommandKeepsItsKey(t *testing.T) {
	for _, keys := range []string{"4e", "5e", "4I", "5m", "7m", "6D", "9E"} {
		s := keyShell(t, console.UserCommand{Key: keys[1:], Name: "mine", On: "cluster", Argv: []string{"true"}, Dangerous: true})
		typeKeys(s, keys)
		if _, ok := s.Mode.(*confirmUserMode); !ok {
			t.Errorf("%s opens %T", keys, s.Mode)
		}
	}
}

func TestEscLeadsBackOneLevelAPress(t *testing.T) {
	s := keyShell(t)
	typeKeys(s, "5z\r4/e\rg\r")
	for left := 5; left >= 0; left-- {
		q := s.Panes[3]
		open := []bool{s.Paused, s.Current == 3, q.Filtered() != nil, q.(*statements.Queries).List.Selected, s.Mode != nil}
		if slices.Contains(open[:left], false) || slices.Contains(open[left:], true) {
			t.Fatalf("%d levels should be left of pause, jump, filter, selection, details: %v", left, open)
		}
		typeKeys(s, "\x1b")
	}
	onKill(t, steady(), console.Options{}, 80, 24, func(s *screen, _ *fakeRunner) {
		present := s.Tick(2).Text()[0]
		if s.Press("[", "[").Text()[0] == present || s.Press("Esc").Text()[0] != present {
			t.Error("Esc does not return from the past")
		}
	})
}

func TestTheHeaviestQueryIsFoundExplainedAndKilled(t *testing.T) {
	for _, keys := range [][]string{{"e", "x"}, {"x"}, {"Enter", "x"}, {"Enter", "e", "Esc", "x"}} {
		w, r, inspector := reporting("SELECT COUNT(*) FROM orders WHERE id > 5", 99), &fakeRunner{}, &fakeInspector{}
		watch(t, w, console.Options{FakeRunner: r, Inspector: inspector}, 80, 24, func(s *screen) {
			s.Tick(3).Press("5").Press(keys...).Has("thread 77 on db2").Press("y")
			if ran := r.ran(); len(ran) != 1 || slices.Contains(keys, "e") != (len(inspector.explains) == 1) {
				t.Errorf("%q: ran %q after %d plans", keys, ran, len(inspector.explains))
			}
		})
	}
}

// reporting is a cluster whose only statement runs on db2, up to some tick.
func reporting(query string, until uint64) *world {
	return shopping().with(func(tick uint64, n *model.Node) {
		n.Sample.Server.PerfSchema, n.Sample.Processes.Rows = model.Off, nil
		if n.Name == "db2" && tick <= until {
			n.Sample.Processes.Rows = []model.Process{
				{ID: 77, QueryID: model.N(4), User: "report", Host: "10.1.9.9:4711", DB: "shop", Command: "Query", Query: query},
			}
			n.Sample.Processes.Rows[0].Cut = strings.HasSuffix(query, "…")
		}
	})
}

func TestTopQueriesActsOnlyOnStatementsThatItKnowsInFull(t *testing.T) {
	const whole, cut = "SELECT 1 FROM orders WHERE id > 5", "SELECT 1 FROM orders WHERE i…"
	for _, c := range []struct {
		query, key string
		until      uint64
		opens      bool
	}{{whole, "e", 3, true}, {whole, "x", 3, false}, {cut, "e", 3, false}, {cut, "e", 9, true}, {cut, "x", 9, false}} {
		s := staticShell(t, reporting(c.query, c.until), console.Options{FakeRunner: &fakeRunner{}, Inspector: &fakeInspector{}}, 5)
		s.Width, s.Height = 80, 24
		typeKeys(s, "5"+c.key)
		if (s.Mode != nil) != c.opens || (s.Message == "") != c.opens {
			t.Errorf("%+v: opens %T, says %q", c, s.Mode, s.Message)
		}
	}
}

func TestASettingThatTheFilterNamesInFullIsSelected(t *testing.T) {
	w := cluster(3).with(func(_ uint64, n *model.Node) {
		n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"extra_max_connections": "1", "max_connections": "151"}}
	})
	watch(t, w, console.Options{NoColor: true}, 80, 24, func(s *screen) {
		if row := s.Tick(2).Press("7", "/", "max_connections", "Enter").Has("extra_max").Selected(); !strings.Contains(row, "151") {
			t.Errorf("selected: %s", row)
		}
	})
}
