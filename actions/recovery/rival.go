package recovery

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/statefile"
)

// soleOperatorWords declares that nobody else is recovering the cluster.
const soleOperatorWords = "nobody else recovers it"

// rival detects another operator working against the choice made here: a server that was given up and stopped is
// Primary again, without any node of the kept side. The two would keep stopping each other's servers while clients
// write to both.
func rival(w *world) *steps.Move {
	for _, n := range w.withIDs(w.Choices.Losers) {
		ended, stopped := w.Choices.StoppedAt[n.ID]
		c := w.ComponentOf(n.ID)
		if !stopped || n.state != inPrimary || !n.Since.After(ended) || c == nil || w.Choices.Words[soleOperatorWords].At.After(n.Since) ||
			slices.ContainsFunc(c.Nodes, func(id string) bool { return !slices.Contains(w.Choices.Losers, id) }) {
			continue
		}
		const risk = "If someone else continues too, each of you stops the other's servers. " +
			"What clients write meanwhile is lost on one side or the other."
		return &steps.Move{
			Kind: steps.Ask, Node: n.ID, Title: "Who else is working on this cluster?", Found: rowsOf(w.members), Lost: []string{
				risk,
			},
			Means: "This recovery gave up the side of " + n.Name + ", and stopped the node. " +
				"Someone has started it again, and it is Primary and takes writes. " +
				"They may have chosen the other side.",
			Will: []string{
				"Find out who it is, and agree on whose data is kept and who leads. The other person leaves with q.",
				"If you lead, type " + quoted(soleOperatorWords) + ".",
			},
			Question: &steps.Question{Need: steps.NeedWords, Words: soleOperatorWords, Risk: risk, Text: "declare that nobody else is recovering the cluster"},
		}
	}
	return nil
}

// lockedByOther waits while another console holds the lock of a node's data. What it does there changes the next step.
func lockedByOther(w *world) *steps.Move {
	for _, n := range w.members {
		if n.Up() || n.reading == nil || !isLocked(n.reading) {
			continue
		}
		holder := n.reading.State.Server.Value.Holder
		if holder == (host.Holder{}) {
			return w.awaitCopy(n)
		}
		m := &steps.Move{
			Kind: steps.Watch, Code: service.CodeLocked, Node: n.ID, Found: rowsOf(w.members),
			Title: "Waiting for " + holder.Who + ", who is working on " + n.Name,
			Means: "On the host of " + n.Name + ", " + holder.String() + ". Only one person may work on this data.",
			Will: []string{
				"Agree on who leads. The other person leaves with q.",
				"When the work on " + n.Name + " has ended, the next step is shown.",
			},
		}
		if holder.Who == statefile.Who() {
			m.Name = "Another console of your account is working on a node"
			m.Title = "Waiting for the step that your account (" + holder.Who + ") began on " + n.Name
			m.Will[0] = "If that console is gone, its lock ends within a minute after its command. " +
				"Otherwise leave one of the two consoles with q."
		}
		return m
	}
	return nil
}

// awaitCopy waits for a copy that has outlasted the console which began it.
func (ms members) awaitCopy(n *node) *steps.Move {
	return &steps.Move{
		Kind: steps.Watch, Code: "copy-running", Node: n.ID, Found: rowsOf(ms),
		Title: "Waiting for the copy of the data of " + n.Name,
		Means: "On its host, " + n.reading.State.Server.Value.Copier.String() + ". A start would spoil that copy.",
		Will:  []string{"The copy is used when it is complete. To do without the copy, kill that process."},
	}
}

func isLocked(r *inventory.Reading) bool {
	return r.State != nil && cmp.Or(r.State.Server.Value.Holder, r.State.Server.Value.Copier) != host.Holder{}
}
