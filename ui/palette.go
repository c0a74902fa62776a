package ui

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"

	tea "charm.land/bubbletea/v2"
	"github.com/sahilm/fuzzy"
)

// paletteMode finds an action by the words of its description.
type paletteMode struct {
	of *shell
	console.Input
	at int
}

// matches returns the actions whose description contains all typed words, falling back to fuzzy matching. Recent
// commands come first only while nothing is typed, so the same words always select the same command.
func (m *paletteMode) matches() []console.Action {
	s, words := m.of, strings.Fields(strings.ToLower(string(m.Text)))
	all := s.actions()
	if len(words) > 0 && strings.HasPrefix(words[0], "cl") {
		all = append(s.fleetKeys(), all...)
	}
	if len(words) == 0 {
		slices.SortStableFunc(all, func(a, b console.Action) int {
			return slices.Index(s.recentCommands, b.Binding.Help().Desc) - slices.Index(s.recentCommands, a.Binding.Help().Desc)
		})
		return all
	}
	var out []console.Action
	names := make([]string, len(all))
	for i, a := range all {
		names[i] = a.Name
		if console.HasAll(a.Binding.Help().Desc, words) {
			out = append(out, a)
		}
	}
	if out = append(out, dialogs.NodeCommands(&s.Console, words)...); len(out) > 0 {
		return out
	}
	for _, near := range fuzzy.Find(strings.Join(words, ""), names) {
		// Reject scattered matches: "alert" must not acknowledge the verdict.
		if at := near.MatchedIndexes; at[len(at)-1]-at[0] < 2*len(at) {
			out = append(out, all[near.Index])
		}
	}
	return out
}

func (m *paletteMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	found := m.matches()
	switch k.String() {
	case "esc":
		s.Mode = nil
	case "up", "ctrl+p":
		m.at = max(0, m.at-1)
	case "down", "ctrl+n", "tab":
		m.at = min(len(found)-1, m.at+1)
	case "enter":
		s.Mode = nil
		if m.at < 0 || m.at >= len(found) {
			s.Notify("no such command")
			return nil
		}
		a := found[m.at]
		if why := a.Reason(); why != "" {
			s.Notify(a.Binding.Help().Desc + ": " + why)
			return nil
		}
		desc := a.Binding.Help().Desc
		m.of.recentCommands = append(slices.DeleteFunc(m.of.recentCommands, func(d string) bool { return d == desc }), desc)
		return a.Run(s)
	default:
		if m.Input.Press(k) {
			m.at = 0
		}
	}
	return nil
}

func (m *paletteMode) Body(_ *console.Console, width, height int) []string {
	s, found := m.of, m.matches()
	lines := []string{s.Rule(width, "Commands", "", "", "")}
	first := max(0, m.at-height+2)
	for i := first; i < min(len(found), first+height); i++ {
		a, l, keys, st := &found[i], s.Line(width), s.St.Key, draw.Style("")
		var names []string
		for _, k := range a.Binding.Keys() {
			names = append(names, console.KeyName(k))
		}
		desc := a.Binding.Help().Desc
		if why := a.Reason(); why != "" {
			desc, keys, st = desc+" ("+why+")", s.St.Dim, s.St.Dim
		}
		if i == m.at {
			l.Over = s.St.Selection
		}
		lines = append(lines, l.Fill("", " ", 2).Field(keys, strings.Join(names, " "), 16, false).Put(st, desc).String())
	}
	return lines
}

func (m *paletteMode) Footer(s *console.Console, l *draw.Line) {
	m.Draw(s.Kit, l.To(1).Put(s.St.Key, ":")).To(l.At + 2)
	s.KeyHelp(l, console.Key("letters", "search"), console.Key("Up Down", "select"), console.Key("Enter", "run"), console.Key("Esc", "cancel"))
}
