package model

import (
	"slices"
	"time"
)

// FlawKind is what is wrong with the data of a node.
type FlawKind string

// The kinds of flaws.
const (
	FlawDamaged FlawKind = "damaged" // its server has logged that it cannot read some of it
	FlawUnequal FlawKind = "unequal" // a comparison has found rows that other members do not have
)

// Flaw is a state of a node's data that no status variable shows. It lasts until the node is rebuilt or shown sound.
type Flaw struct {
	Kind  FlawKind
	At    time.Time // when it was last seen
	Proof string    // the line of the error log, or the tables that differ
}

// Flaw returns the node's flaw of a kind, or nil.
func (n *Node) Flaw(kind FlawKind) *Flaw {
	if i := slices.IndexFunc(n.Flaws, func(f Flaw) bool { return f.Kind == kind }); i >= 0 {
		return &n.Flaws[i]
	}
	return nil
}
