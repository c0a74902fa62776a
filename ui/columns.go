package ui

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// listKeys returns the keys that all lists share.
func (s *shell) listKeys() []console.Action {
	choose := console.Do("sort and columns; S reverses", func(c *console.Console) { c.Mode = newColumnsMode(s) }, "s")
	_, list := s.Pane().Columns()
	sorts := 0
	for _, h := range list.Heads() {
		if h.Sorts {
			sorts++
		}
	}
	if sorts > 2 { // short lists hardly need it
		choose = choose.InFooter("sort")
	}
	return []console.Action{
		choose,
		console.Act("reverse the order", func(c *console.Console) tea.Cmd {
			of, list := c.Pane().Columns()
			c.Notify(of + " " + list.Reverse())
			return s.savePrefs()
		}, "S"),
		console.Act("copy the row; Y: the list, as Markdown", copyRow, "y"),
		console.Act("copy the list, as Markdown", copyList, "Y"),
	}
}

// columnsMode is the menu for sorting a list and choosing its columns.
type columnsMode struct {
	console.Chooser
	shell *shell
	of    string
	list  console.ColumnList
}

func newColumnsMode(s *shell) *columnsMode {
	m := &columnsMode{shell: s}
	m.of, m.list = s.Pane().Columns()
	for _, h := range m.list.Heads() {
		if h.Sorted || m.At == "" {
			m.At = h.Title
		}
	}
	return m
}

// resetEntry is the menu entry that restores the defaults.
const resetEntry = "reset"

// matches returns the columns that match the typed text, title matches first.
func (m *columnsMode) matches() []table.Head {
	all := append(m.list.Heads(), table.Head{Title: resetEntry, About: "back to the defaults"})
	words := strings.Fields(strings.ToLower(string(m.Text)))
	all = slices.DeleteFunc(all, func(h table.Head) bool { return !console.HasAll(h.Title+" "+h.About, words) })
	elsewhere := func(h table.Head) int { return map[bool]int{false: 1}[console.HasAll(h.Title, words)] }
	slices.SortStableFunc(all, func(a, b table.Head) int { return elsewhere(a) - elsewhere(b) })
	return all
}

func (m *columnsMode) index(found []table.Head) int {
	return max(0, slices.IndexFunc(found, func(h table.Head) bool { return h.Title == m.At }))
}

func (m *columnsMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	found := m.matches()
	at := m.index(found)
	to, moves := console.MoveIndex(k.String(), at, len(found))
	switch {
	case k.String() == "esc":
		s.Mode = nil
		return m.shell.savePrefs()
	case len(found) == 0:
		m.Input.Press(k)
	case moves:
		m.At = found[to].Title
	case k.String() == "enter":
		return m.choose(s, &found[at])
	case k.String() == "space":
		m.toggle(s, &found[at])
	default:
		m.Input.Press(k)
	}
	return nil
}

// choose sorts by a column.
func (m *columnsMode) choose(s *console.Console, h *table.Head) tea.Cmd {
	switch {
	case h.Title == resetEntry:
		m.list.Reset()
		s.Notify(m.of + " reset to defaults")
	case !h.Sorts:
		s.Notify(m.of + " cannot be sorted by " + h.Title)
		return nil
	default:
		s.Notify(m.of + " " + m.list.SortOn(h.Title))
	}
	s.Mode = nil
	return m.shell.savePrefs()
}

func (m *columnsMode) toggle(s *console.Console, h *table.Head) {
	switch {
	case h.Title == resetEntry:
	case h.Fixed:
		s.Notify(h.Title + " cannot be hidden: it identifies the row")
	default:
		m.list.Toggle(h.Title)
	}
}

func (m *columnsMode) Body(s *console.Console, width, height int) []string {
	found := m.matches()
	at := m.index(found)
	lines := make([]string, 0, len(found))
	for i := range found {
		h, l := &found[i], s.Line(width)
		if i == at {
			l.Over = s.St.Selection
		}
		word, st := "", s.St.Dim
		switch {
		case h.Title == resetEntry:
		case h.Hidden:
			word = "hidden"
		case h.Shown:
			word, st = "shown", s.St.Text
		default:
			word = "no room"
		}
		title := h.Title
		if h.Sorted {
			title += " " + map[bool]string{true: s.G.Descending, false: s.G.Ascending}[h.Descending]
		}
		l.Fill("", " ", 1).Field(st, word, 9, false).Field(s.St.Accent, title, 18, false)
		lines = append(lines, l.Put(s.St.Text, h.About).Done(""))
	}
	if len(found) == 0 {
		lines = append(lines, s.Line(width).To(1).Put(s.St.Dim, "no match").String())
	}
	head := s.Rule(width, "Columns of the "+m.of, "", "", "")
	return s.Fit(slices.Insert(m.Window(lines, at, max(1, height-1)), 0, head), width, height)
}

func (m *columnsMode) Footer(s *console.Console, l *draw.Line) {
	if !m.StartFooter(s, l) {
		return
	}
	l.Put(s.St.Key, "Enter").Put(s.St.Dim, " sorts, again reverses").Put(s.St.Key, "  Space").Put(s.St.Dim, " shows or hides")
	l.Put(s.St.Key, "  letters").Put(s.St.Dim, " filter").Put(s.St.Key, "  Esc").Put(s.St.Dim, " back")
}

// savePrefs saves the preferences of all lists. If saves overlap, whichever runs last writes the newest state.
func (s *shell) savePrefs() tea.Cmd {
	if s.Opt.SavePrefs == nil {
		return nil
	}
	all := make(map[string]table.Prefs, len(s.Prefs))
	for name, l := range s.Prefs {
		all[name] = table.Prefs{Sort: l.Sort, Reverse: l.Reverse, Columns: maps.Clone(l.Columns)}
	}
	s.prefsToSave.Store(&all)
	return func() tea.Msg {
		return prefsSavedMsg{s.Opt.SavePrefs(func() map[string]table.Prefs { return *s.prefsToSave.Load() })}
	}
}

type prefsSavedMsg struct{ err error }

// Apply shows the error, if any.
func (m prefsSavedMsg) Apply(s *console.Console) bool {
	if m.err != nil {
		s.Notify("cannot save list settings: " + m.err.Error())
	}
	return m.err != nil
}

// newTitles has the columns that earlier releases have stored under another title.
var newTitles = map[string]string{"via": "clients", "sender": "pausing", "per hit": "read/sent"}

func withNewTitles(p table.Prefs) table.Prefs {
	p.Sort, p.Columns = cmp.Or(newTitles[p.Sort], p.Sort), maps.Clone(p.Columns)
	for old, title := range newTitles {
		if shown, chosen := p.Columns[old]; chosen {
			p.Columns[title] = shown
			delete(p.Columns, old)
		}
	}
	return p
}
