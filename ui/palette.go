package ui

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"

	tea "charm.land/bubbletea/v2"
	"github.com/sahilm/fuzzy"
)

// paletteMode finds an action by its name, or by the words of its description.
type paletteMode struct {
	of *shell
	console.Input
	at    int
	asked string // the loose match that the next Enter runs
}

// matches returns the commands that fit what is typed, the best first. Recent commands come first only while nothing is
// typed, so the same words always select the same command.
func (m *paletteMode) matches() []command {
	s, words := m.of, strings.Fields(strings.ToLower(string(m.Text)))
	all := s.commands(words)
	if len(words) == 0 {
		recency := func(c command) int { return slices.Index(s.recentCommands, c.Binding.Help().Desc) }
		slices.SortStableFunc(all, func(a, b command) int { return recency(b) - recency(a) })
		return all
	}
	var out []command
	names := make([]string, len(all))
	for i, c := range all {
		names[i] = c.Name
		if c.fit > noFit {
			out = append(out, c)
		}
	}
	if len(out) > 0 {
		slices.SortStableFunc(out, func(a, b command) int { return cmp.Compare(b.fit, a.fit) })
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
	found, asked := m.matches(), m.asked
	m.asked = ""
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
		isGuess := len(m.Text) > 0 && m.at == 0 && a.fit != fitsName
		if isGuess && !a.shows && asked != desc {
			s.Mode, m.asked = m, desc
			return nil
		}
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
		name, _, _ := strings.Cut(a.names, ",")
		l.Fill("", " ", 2).Field(keys, strings.Join(names, " "), 12, false).Field(keys, name, 10, false)
		lines = append(lines, l.Put(st, desc).String())
	}
	return lines
}

func (m *paletteMode) Footer(s *console.Console, l *draw.Line) {
	m.Draw(s.Kit, l.To(1).Put(s.St.Key, ":")).To(l.At + 2)
	if m.asked != "" {
		l.Put(s.St.Warn, "Enter again runs ").Put("", m.asked)
		return
	}
	s.KeyHelp(l, console.Key("letters", "search"), console.Key("Up Down", "select"), console.Key("Enter", "run"), console.Key("Esc", "cancel"))
}
