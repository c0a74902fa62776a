package ui

import (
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
		group(pane, [][2]string{{"g G j k", "first, last, next, previous row; Ctrl-D, Ctrl-U: half a page"}}, s.Pane().Keys(), s.listKeys()),
		group("Everywhere", [][2]string{{"1 to " + registry[len(s.Panes)-1].key, "the panes; Tab: the next one"}}, everywhere),
		group("Change the cluster", [][2]string{{"F", "after e: add the advised index"}},
			dialogs.KillKeys(c), dialogs.NodeKeys(c), panes.SettingKeys(c), s.recovery.Keys(c), s.rolling.Keys(c)),
		group("Time", [][2]string{{"[ ]", "one snapshot back, forward"}, {"{ }", "previous, next event"}, {"+ -", "refresh less, more often"}}, past),
	}, func(g keyGroup) bool { return len(g.keys)+len(g.more) == 0 })
}

// twoColumns is the minimum width for two-column help.
const twoColumns = 76

// keyGroups draws the keys, in two columns of about the same height if there is room.
func (s *shell) keyGroups(width int) draw.Block {
	groups, each := s.groups(), (width-draw.ColumnGap)/2
	if width < twoColumns {
		return drawKeys(&s.Console, groups, width)
	}
	split, left, all := 0, 0, 0
	for _, g := range groups {
		all += g.height()
	}
	for split < len(groups)-1 && left+groups[split].height()/2 < all/2 {
		left += groups[split].height()
		split++
	}
	return s.Row(draw.ColumnGap, drawKeys(&s.Console, groups[:split], each), drawKeys(&s.Console, groups[split:], width-each-draw.ColumnGap))
}

func (g *keyGroup) height() int { return 1 + len(g.keys) + len(g.more) }

// drawKeys draws groups one below the other.
func drawKeys(s *console.Console, groups []keyGroup, width int) draw.Block {
	var lines []string
	for _, g := range groups {
		lines = append(lines, s.Rule(width, g.title, "", "", ""))
		for i := range g.keys {
			lines = append(lines, shortHelp(s, &g.keys[i], width))
		}
		for _, m := range g.more {
			lines = append(lines, s.Line(width).To(1).Field(s.St.Key, m[0], keyWidth, false).Put("", m[1]).String())
		}
	}
	return draw.Drawn(lines...)
}

// keyWidth is the width of the key column.
const keyWidth = 8

// shortHelp renders a key, its description and, if it is disabled, the reason.
func shortHelp(s *console.Console, a *console.Action, width int) string {
	name, desc, why := a.Binding.Help().Key, a.Binding.Help().Desc, a.Reason()
	if name == "" {
		name = ":" // it has no key of its own
	}
	l := s.Line(width).To(1)
	if why == "" {
		return l.Field(s.St.Key, name, keyWidth, false).Put("", desc).String()
	}
	l.Field(s.St.Dim, name, keyWidth, false)
	why = " (" + why + ")"
	if room := l.Left() - draw.Cells(why); room >= 12 {
		return l.Clip(s.St.Dim, desc, room).Put(s.St.Dim, why).String()
	}
	return l.Put(s.St.Dim, a.Name).String()
}
