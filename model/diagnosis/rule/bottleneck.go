package rule

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// Bottleneck is the verdict on why a node is slow. Its sentences are drafts; see package mark.
type Bottleneck struct {
	Cause model.Cause // "" while the evidence is being read
	// Clients is true if it is about the node's clients, and false if it is about what the node applies.
	Clients bool
	// Lasts is false once the node has been well for some seconds. The verdict is kept a little longer, in case it relapses.
	Lasts bool
	// Says follows the node's name, as in "has a slow disk, 40ms a request". It quotes no client.
	Says      string
	Subject   string // replaces the name and Says in a title, if the node is not to blame
	Alike     bool   // the other nodes have the same resource, or the same load
	Shared    bool   // other nodes are as slow, for the same reason
	Statement string // the one to blame, if any
	Table     string // likewise
	Why       string
	Do        []string
	Advice    []model.DraftStep // follows Do, as in a finding
	Evidence  []model.Evidence
	Rivals    []model.Rival // if the evidence does not show it
	Action    string        // that removes the cause, if any
}

// Words returns Says, with the statement.
func (b *Bottleneck) Words() string {
	if b.Statement == "" {
		return b.Says
	}
	return b.Says + ", most of all " + b.Statement
}

// Clause returns the verdict as the end of a title that has named the node, or "" if there is none yet.
func (b *Bottleneck) Clause() string {
	switch {
	case b.Cause.Decided():
		return ": it " + b.Words()
	case b.Cause == model.CauseUndecided:
		return "; " + b.Says
	}
	return ""
}

// DelaysMessages reports whether the cause also holds up the thread that talks to the group.
func (b *Bottleneck) DelaysMessages() bool {
	causes := []model.Cause{model.CauseSwap, model.CauseSteal, model.CauseNeighbour, model.CauseStatements, model.CauseCores}
	return b.Lasts && slices.Contains(causes, b.Cause)
}

// Bottleneck returns the verdict on a node, which is empty if there is none.
func (v *View) Bottleneck(n *model.Node) *Bottleneck {
	if b := v.Bottlenecks[n.ID]; b != nil {
		return b
	}
	return &Bottleneck{}
}
