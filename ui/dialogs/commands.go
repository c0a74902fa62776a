package dialogs

import (
	"slices"

	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/ui/console"

	tea "charm.land/bubbletea/v2"
)

// NodeCommands returns the node actions that match all words, as in "desync db2". With no words it returns none, since
// they would swamp the other commands.
func NodeCommands(s *console.Console, words []string) []console.Action {
	if len(words) == 0 {
		return nil
	}
	var out []console.Action
	for _, n := range s.Present().Nodes {
		for _, a := range slices.Concat(nodes.Actions(n), service.Actions()) {
			desc := a.ID + " " + n.Name
			if !console.HasAll(desc+" "+a.Name, words) {
				continue
			}
			run := func(s *console.Console) tea.Cmd { startActionByID(s, n.ID, a.ID); return nil }
			out = append(out, console.Keyless(desc, run).Detail(a.About).Unless(s.WhyReadOnly))
		}
	}
	return out
}

func startActionByID(s *console.Console, node, id string) {
	if c := choiceOf(s, node, id); c != nil {
		startAction(s, node, c)
	} else {
		s.Notify("this node's server does not support " + id)
	}
}
