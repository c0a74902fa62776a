package service

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// This file judges what an SST would cost a node, for plans and for the steps that introduce them.

// LossKind is what only the node has.
type LossKind uint8

// No kind but Empty spares the copy: rows that were written with wsrep_on=OFF leave no trace.
const (
	LossUnknown  LossKind = iota
	LossRestored          // older data that somebody has put there
	LossWrites            // write-sets that the cluster may lack
	LossBehind            // the cluster has all its write-sets, so none need saving
	LossEmpty             // it has no database
)

// LossVerdict is a kind with its evidence, as a clause about the node.
type LossVerdict struct {
	Kind LossKind
	Why  string
}

// Codes of the refusals that protect a node's data.
const (
	CodeNoCopy       = "no-copy"
	CodeUnsaved      = "writes-unsaved"
	CodeDonorDamaged = "donor-damaged"
)

// LiftWords let a start lift a hold.
const LiftWords = "lift the hold"

// DiscardWords let an SST replace a node's data without a copy.
func DiscardWords(name string) string { return "discard the data of " + name }

// UnsavedWords let it do so although not all of the node's own writes could be saved.
func UnsavedWords(name string) string { return "skip the unsaved writes of " + name }

// LossOf judges the node of an order. r is the reading of its host.
func LossOf(s *model.Snapshot, o *actions.HostOrder, r *inventory.Reading) LossVerdict {
	n, log := s.Node(o.Node), o.Logs[o.Node]
	at := positionOf(n, r)
	differs := splitbrain.Why(s, n.ID, at)
	givenUp := slices.Contains(o.Losers, n.ID) || HasDiverged(s, n.ID)
	switch restored := WhyRestored(r, log); {
	case r.State.Empty:
		return LossVerdict{LossEmpty, "there is no database in its data directory"}
	case o.Contained:
		return LossVerdict{LossBehind, untraceable}
	case r.IncompleteSST():
		return LossVerdict{LossUnknown, "a state transfer to it never finished"}
	case restored != "":
		return LossVerdict{LossRestored, restored}
	case n.Flaw(model.FlawUnequal) != nil:
		return LossVerdict{LossUnknown, "galeratop verify has found rows on it that differ"}
	case givenUp:
		return LossVerdict{LossWrites, "it may have writes that the cluster lacks"}
	case splitbrain.PositionMismatch(s, n.ID, at) != "":
		return LossVerdict{LossWrites, differs}
	case differs != "":
		return LossVerdict{LossUnknown, differs}
	}
	return byLogs(s, n, o.Logs, r)
}

const untraceable = "writes that bypass Galera leave no trace"

// HasDiverged reports whether a node is on a side of a divergence that a person has not chosen to keep.
func HasDiverged(s *model.Snapshot, id string) bool {
	p := s.Divergence(id)
	undecided := p != nil && !slices.ContainsFunc(p.Sides, func(side model.PartedSide) bool { return side.GivenUp })
	return undecided || s.GivenUp(id)
}

// byLogs tells whether the error logs place a node's position in the cluster's history.
func byLogs(s *model.Snapshot, n *model.Node, logs map[string]*splitbrain.Log, r *inventory.Reading) LossVerdict {
	log, at := logs[n.ID], r.Position()
	shares := func(o *model.Node) bool { return o.Synced() && log.Shares(logs[o.ID], at.Seqno) == history.Shared }
	switch {
	case n.Up() || r.State.Server.Value.Running:
		return LossVerdict{LossUnknown, "its server still runs"}
	case isDamaged(n, r):
		return LossVerdict{LossUnknown, "its data is damaged"}
	case log == nil:
		return LossVerdict{LossUnknown, "its error log cannot be read"}
	case log.ZeroUUIDView != nil:
		return LossVerdict{LossUnknown, "it was Primary by itself, in a cluster without a history"}
	case log.Unreplicated:
		return LossVerdict{LossUnknown, "its server has taken clients without Galera"}
	case !at.Exact() || !slices.ContainsFunc(s.Nodes, shares):
		return LossVerdict{LossUnknown, "no error log proves that the cluster has all its writes"}
	}
	return LossVerdict{LossBehind, untraceable}
}

func isDamaged(n *model.Node, r *inventory.Reading) bool {
	return r.Broken != "" || n.Flaw(model.FlawDamaged) != nil
}

func positionOf(n *model.Node, r *inventory.Reading) history.Position {
	if n.Up() {
		return splitbrain.PositionOf(n)
	}
	return r.Position()
}

// WhyRestored returns the evidence that somebody has put older data on a stopped node, or "". log may be nil.
func WhyRestored(r *inventory.Reading, log *splitbrain.Log) string {
	at, saved := r.Position(), r.State.Grastate.Value
	noCrash := saved == nil || saved.Exact()
	outvoted := saved != nil && log != nil && log.Reason == model.ExitOutvoted // that clears its history too
	switch {
	case r.State.Server.Value.Running || r.IncompleteSST():
		return ""
	case r.State.Backup && !outvoted:
		return "its data directory was filled from a backup"
	case log.RolledBack(at, noCrash):
		return "its data is older than its error log says, as after a restore"
	}
	return ""
}
