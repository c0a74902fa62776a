package ui

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/procedures"
)

// fleetKeys are the commands that leave for another cluster. Short names come first: prod must not lead to preprod.
func (s *shell) fleetKeys() (keys []console.Action) {
	if s.Opt.SwitchTo == nil {
		return nil
	}
	for _, name := range slices.SortedStableFunc(slices.Values(s.Opt.Fleet), func(a, b string) int { return len(a) - len(b) }) {
		keys = append(keys, console.Keyless("cluster "+name, func(*console.Console) tea.Cmd { return s.switchTo(name) }))
	}
	return keys
}

// switchTo ends this console, unless that would abandon something that it does to its cluster.
func (s *shell) switchTo(cluster string) tea.Cmd {
	goesOn := func(w *procedures.Walkthrough) bool { return w.BackgroundStatus(&s.Env) != "" }
	switch {
	case len(s.Unfinished()) > 0:
		s.Notify("cannot leave this cluster while an action runs; J shows it")
	case slices.ContainsFunc(s.walkthroughs, goesOn):
		s.Notify("cannot leave this cluster during a procedure; return to it first")
	case s.watch.Rule != nil:
		s.Notify("cannot leave this cluster while a watch rule is on; W ends it")
	default:
		s.leaving = true
		s.Opt.SwitchTo(cluster)
		return tea.Quit
	}
	return nil
}
