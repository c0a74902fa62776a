package ui

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
)

// viewNames has, by key, the short names of the commands that only show something. The palette lists the first of each.
var viewNames = map[string]string{
	"1": "overview", "2": "nodes", "3": "flow,fc", "4": "queries,threads,processlist,ps", "5": "top,digests",
	"6": "locks", "7": "config,configuration,settings,variables", "8": "events", "9": "health,report",
	"L": "logs,log", "O": "topology", "B": "big", "H": "graphs", "Z": "diff", "J": "jobs", "T": "theme,colours,colors",
	"?": "help,h,keys", "/": "filter,search", "v": "why,details", "s": "sort,columns", "z": "pause",
	"[": "rewind,history", "@": "goto,time", "ctrl+l": "redraw",
}

// commandNames has those of the others.
var commandNames = map[string]string{
	"q": "quit,q,q!,qa,exit", "A": "ack,acknowledge", "w": "bundle", "R": "recover", "W": "watch",
	"x": "kill", "y": "copy",
	"P": "privacy", "M": "mouse", "-": "faster", "+": "slower", "a": "actions", "e": "explain",
}

// fit is how well typed words fit a command.
type fit int

const (
	noFit fit = iota
	fitsDescription
	fitsStartOfTitle
	fitsStartOfName
	fitsStartOfView
	fitsName
)

// command is an action in the palette.
type command struct {
	console.Action
	names string // separated by commas
	shows bool   // it changes and writes nothing
	fit   fit
}

// commands returns all that the palette offers, each rated for the typed words.
func (s *shell) commands(words []string) []command {
	all := s.actions()
	if len(words) > 0 && strings.HasPrefix(words[0], "cl") {
		all = append(all, s.fleetKeys()...)
	}
	onNodes := dialogs.NodeCommands(&s.Console, words)
	out := make([]command, 0, len(all)+len(onNodes))
	for i, a := range slices.Concat(all, onNodes) {
		c := command{Action: a}
		switch keys := a.Binding.Keys(); {
		case i < len(s.Opt.Commands):
			c.names = strings.ToLower(s.Opt.Commands[i].Name)
		case i >= len(all):
			c.fit = fitsDescription
		case len(keys) > 0:
			c.names, c.shows = cmp.Or(viewNames[keys[0]], commandNames[keys[0]]), viewNames[keys[0]] != ""
		}
		c.rate(words)
		out = append(out, c)
	}
	return out
}

func (c *command) rate(words []string) {
	typed, title := strings.Join(words, " "), strings.ToLower(c.Name)
	startsName := strings.Contains(","+c.names, ","+typed)
	switch {
	case title == typed || slices.Contains(strings.Split(c.names, ","), typed):
		c.fit = fitsName
	case startsName && c.shows:
		c.fit = fitsStartOfView
	case startsName:
		c.fit = fitsStartOfName
	case strings.HasPrefix(title, typed):
		c.fit = fitsStartOfTitle
	case console.HasAll(c.Binding.Help().Desc, words):
		c.fit = fitsDescription
	}
}
