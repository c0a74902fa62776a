package console

import (
	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"
)

// Action is a key and what it does. The footer, the help and the palette are
// built from actions; there is no other list of keys.
type Action struct {
	Binding key.Binding
	Name    string // the description without its detail
	Run     func(*Console) tea.Cmd
	// WhyDisabled returns why the key is disabled, or "".
	WhyDisabled func() string
	FooterLabel string // empty: not shown in the footer
	Rank        int    // priority in the footer: lower ranks get their space first
}

// Act makes an action. keys[0] is how help names it.
func Act(desc string, run func(*Console) tea.Cmd, keys ...string) Action {
	return Action{Name: desc, Binding: key.NewBinding(key.WithKeys(keys...), key.WithHelp(KeyName(keys[0]), desc)), Run: run}
}

// Do makes an action that returns no command.
func Do(desc string, run func(*Console), keys ...string) Action {
	return Act(desc, func(s *Console) tea.Cmd { run(s); return nil }, keys...)
}

// Keyless makes an action that only the palette offers.
func Keyless(name string, run func(*Console) tea.Cmd) Action {
	return Action{Name: name, Binding: key.NewBinding(key.WithHelp("", name)), Run: run}
}

// Detail extends the description. Fuzzy search ignores the detail, and a narrow help may omit it.
func (a Action) Detail(text string) Action {
	a.Binding.SetHelp(a.Binding.Help().Key, a.Name+": "+text)
	return a
}

// Footer priorities.
const (
	rankFirst = iota
	RankUsual
	RankSpare
)

// InFooter shows the action in the footer with the given label.
func (a Action) InFooter(word string) Action { a.FooterLabel, a.Rank = word, RankUsual; return a }

// InFooterIfRoom is like InFooter, with the lowest priority.
func (a Action) InFooterIfRoom(word string) Action { a.FooterLabel, a.Rank = word, RankSpare; return a }

// AlwaysInFooter is like InFooter, with the highest priority.
func (a Action) AlwaysInFooter(word string) Action { a.FooterLabel = word; return a }

// Unless disables the action whenever the function returns a reason.
func (a Action) Unless(dead func() string) Action { a.WhyDisabled = dead; return a }

// Reason returns why the action is disabled, or "".
func (a *Action) Reason() string {
	if a.WhyDisabled == nil {
		return ""
	}
	return a.WhyDisabled()
}

var keyNames = map[string]string{
	"enter": "Enter", "esc": "Esc", "tab": "Tab", "shift+tab": "Shift-Tab", "up": "Up", "down": "Down",
	"left": "Left", "right": "Right", "pgup": "PgUp", "pgdown": "PgDn", "home": "Home", "end": "End",
	"ctrl+z": "Ctrl-Z", "space": "Space", "ctrl+c": "Ctrl-C", "ctrl+k": "Ctrl-K", "ctrl+x": "Ctrl-X",
	"ctrl+d": "Ctrl-D", "ctrl+u": "Ctrl-U", "ctrl+f": "Ctrl-F", "ctrl+b": "Ctrl-B", "backspace": "Backspace",
	"ctrl+l": "Ctrl-L", "ctrl+r": "Ctrl-R", "f5": "F5", "delete": "Delete",
}

// KeyName returns the display name of a key.
func KeyName(k string) string {
	if n, ok := keyNames[k]; ok {
		return n
	}
	return k
}

// Moves returns the cursor keys of a list.
func Moves(m Mover) []Action {
	return []Action{
		Do("one row down", func(*Console) { m.Move(1) }, "down", "j"),
		Do("one row up", func(*Console) { m.Move(-1) }, "up", "k"),
		Do("one page down", func(*Console) { m.Page(1) }, "pgdown", "ctrl+f"),
		Do("one page up", func(*Console) { m.Page(-1) }, "pgup", "ctrl+b"),
		Do("half a page down", func(s *Console) { m.Move(halfPage(s)) }, "ctrl+d"),
		Do("half a page up", func(s *Console) { m.Move(-halfPage(s)) }, "ctrl+u"),
		Do("first row", func(*Console) { m.End(false) }, "home", "g"),
		Do("last row", func(*Console) { m.End(true) }, "end", "G"),
	}
}

func halfPage(s *Console) int {
	_, list := s.Pane().Columns()
	_, height := list.Extent()
	return max(1, height/2)
}
