package ui

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/panes"
)

// keyGroup is a section of the help.
type keyGroup struct {
	title string
	keys  []console.Action
	more  [][2]string // summary lines that cover several keys
}

// unlistedKeys get no help line of their own: they are obvious or mentioned on another line.
var unlistedKeys = []string{"down", "up", "pgdown", "pgup", "home", "end", "tab", "shift+tab", "esc", "ctrl+z", "?", "[", "]", "{", "}", "+", "-", "ctrl+d", "ctrl+u", "N", "S", "Y"}

// timeKeys go in the Time section.
var timeKeys = []string{"z", "@", "Z", "H", "w"}

func (s *shell) groups() []keyGroup {
	c := &s.Console
	group := func(title string, more [][2]string, lists ...[]console.Action) keyGroup {
		keys := slices.DeleteFunc(slices.Concat(lists...), func(a console.Action) bool {
			keys := a.Binding.Keys()
			return len(keys) > 0 && (slices.Contains(unlistedKeys, keys[0]) || len(keys[0]) == 1 && keys[0][0] >= '1' && keys[0][0] <= '9')
		})
		return keyGroup{title, keys, more}
	}
	var past, everywhere []console.Action
	for _, a := range s.shellKeys() {
		if slices.Contains(timeKeys, a.Binding.Keys()[0]) {
			past = append(past, a)
		} else {
			everywhere = append(everywhere, a)
		}
	}
	pane := s.Names[s.Current]
	if s.Zoomed() {
		pane = "Topology"
	}
	return slices.DeleteFunc([]keyGroup{
		group("Custom", nil, s.userKeys()),
		group(pane, [][2]string{{"g G j k", "first, last, next, previous row; Ctrl-D, Ctrl-U: half a page"}},
			s.Pane().Keys(), explainKeys(s.Pane()), s.listKeys()),
		group("Everywhere", [][2]string{{"Tab", "the next pane"}}, everywhere),
		group("Change the cluster", nil, dialogs.KillKeys(c), dialogs.NodeKeys(c), panes.SettingKeys(c), s.recovery.Keys(c), s.rolling.Keys(c)),
		group("Time", [][2]string{{"[ ]", "one snapshot back, forward"}, {"{ }", "previous, next event"}, {"+ -", "refresh less, more often"}}, past),
	}, func(g keyGroup) bool { return len(g.keys)+len(g.more) == 0 })
}

// mostUsed are the keys that come first.
var mostUsed = [][2]string{
	{"v", "explain the top line: the evidence, and what to do"},
	{"a", "list the actions for the top line, or for the selected node"},
	{"R", "recover from a crash, a lost quorum or a split brain"},
	{"1 to 9", "open a pane; 4 has all queries, 5 the heaviest, 6 the locks"},
	{"Down", "select a row; Enter opens the row, and Esc goes back"},
	{"e", "explain the selected query; F then adds the advised index"},
	{"x", "kill the selected query; you are asked first"},
	{"/", "filter the list"},
	{"t", "go back in time; z returns to the present"},
	{"q", "quit"},
}

// putKeys adds the keys, in two columns of about the same height if there is room.
func (s *shell) putKeys(p *console.Page) {
	groups := slices.Concat([]keyGroup{{title: "Most used", more: mostUsed}}, s.groups())
	split, left, all := 0, 0, 0
	for _, g := range groups {
		all += g.height()
	}
	for split < len(groups)-1 && left+groups[split].height()/2 < all/2 {
		left += groups[split].height()
		split++
	}
	p.Spaced = false
	p.Columns(func(p *console.Page) { s.putGroups(p, groups[:split]) }, func(p *console.Page) { s.putGroups(p, groups[split:]) })
	p.Spaced = true
}

func (g *keyGroup) height() int { return 1 + len(g.keys) + len(g.more) }

// putGroups wraps what is too long, and dims a key that is disabled, with the reason.
func (s *shell) putGroups(p *console.Page, groups []keyGroup) {
	const keyWidth = 8
	label := func(st draw.Style, key string) *draw.Line {
		return s.Line(keyWidth+1).To(1).Field(st, key, keyWidth, false)
	}
	for _, g := range groups {
		p.Heading(g.title)
		for _, a := range g.keys {
			key, does := cmp.Or(a.Binding.Help().Key, ":"), a.Binding.Help().Desc // the palette has those without a key
			if why := a.Reason(); why != "" {
				p.Verbatim(label(s.St.Dim, key), s.St.Dim, does+" ("+why+")")
			} else {
				p.Verbatim(label(s.St.Key, key), "", does)
			}
		}
		for _, m := range g.more {
			p.Verbatim(label(s.St.Key, m[0]), "", m[1])
		}
	}
}
