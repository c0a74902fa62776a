package rolling

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// The actions around the change of an index.
const (
	desync = "desync"
	resync = "resync"
)

// indexMove is move for an index. A node's turn is drain, desync, change, catch up, resync, undrain. Which nodes are
// done is read from their tables, so the opposite order undoes a change from wherever it stands.
func (t *progress) indexMove() Move {
	if t.Session.ReadOnly {
		return Move{Kind: Refused, Code: "plan-refused", Why: actions.ReadOnly}
	}
	if t.Others != nil && len(t.Others.Busy) > 0 {
		return t.wait("busy", strings.Join(t.Others.Busy, "; "))
	}
	if m := t.awaitReplies(); m != nil {
		return *m
	}
	failed := t.failedRun()
	if failed == nil || (failed.Action != resync && failed.Action != traffic.Undrain) {
		if m := t.returnIdle(failed != nil || t.order.Index.AtOnce); m != nil {
			return *m
		}
	}
	switch {
	case failed != nil:
		return Move{Kind: Stopped, Code: "step-failed", Node: t.member.Name, Why: failureText(failed)}
	case t.copies.Gone() && len(t.runs) > 0:
		return Move{Kind: Finished, Code: "table-gone", Why: "the table no longer exists"}
	case len(t.left) == 0:
		return t.finish()
	case t.node == nil:
		return Move{Kind: Refused, Code: actions.CodeNodeGone, Node: t.left[0], Why: t.left[0] + " is no longer known"}
	case t.order.Index.AtOnce:
		return t.allAtOnce()
	}
	return t.indexTurn()
}

func (t *progress) allAtOnce() Move {
	if known := t.copies.Known(); known.Verdict != actions.Met || t.atOnce == nil {
		return t.wait("table-unread", "the table cannot be read "+known.Evidence)
	}
	forecast := *t.atOnce
	forecast.Preset, forecast.Copies = t.order.Index.Preset, t.copies
	m := t.act(forecast.Plan(t.Snapshot, t.Session))
	m.Node = ""
	return m
}

// passesOver reports whether a node is down, and the change of an index will reach it in total order.
func (t *progress) passesOver(n *model.Node) bool {
	x := t.order.Index
	return x != nil && alter.IsAbsent(n) && len(t.copies) > 0 && (x.AtOnce || t.copies.ReachAbsent())
}

// isUnlogged reports whether a node was changed on its own, and the change is still to be put into the binary logs.
func (t *progress) isUnlogged() bool {
	if !t.repeats(t.Snapshot) {
		return false
	}
	for _, r := range slices.Backward(t.runs) {
		if r.Action == alter.IndexAtOnce && r.Stage != actions.Stopped.String() {
			return r.Stage != actions.Done.String() // it may have built on each node by itself
		}
		if r.Action == alter.Index {
			return true
		}
	}
	return false
}

// repeats reports whether a change node by node ends with its repetition for replicas. A commit that fails can stop a
// CALL halfway, which is not risked for replicas that may not exist.
func (v *View) repeats(s *model.Snapshot) bool {
	mayCutCall := v.atOnce != nil && v.atOnce.Called
	return v.copies.CanRepeat() && (!mayCutCall || alter.HasReplicas(s) || v.copies.ReachAbsent())
}

// finish ends a change that all nodes have, after its repetition for replicas.
func (t *progress) finish() Move {
	end := t.whenQuiet(t.compare())
	if end.Kind != Finished || !t.isUnlogged() {
		return end
	}
	if t.atOnce == nil || !t.atOnce.Repeats() {
		return t.wait("table-unread", "checking what holds the table")
	}
	return t.act(t.atOnce.Plan(t.Snapshot, t.Session))
}

// failedRun returns the newest step that failed since the operator last resumed, or nil.
func (t *progress) failedRun() *actions.PastRun {
	for _, r := range slices.Backward(t.runs) {
		if t.hasFailed(&r) {
			return &r
		}
	}
	return nil
}

// returnIdle returns the move that puts a node back into service whose turn it is not; with all, that of any node.
func (t *progress) returnIdle(all bool) *Move {
	for _, member := range t.order.Nodes {
		one := *t
		one.member, one.node = member, member.in(t.Snapshot)
		if one.node == nil || (member == t.member && !all) {
			continue
		}
		if _, m := one.standingDesync(); m != nil {
			return m
		}
	}
	return nil
}

// standingDesync is standingDrain for a node that may be far behind. Back in flow control, it would pause all writers.
func (t *progress) standingDesync() (text string, undo *Move) {
	if !t.keepsDesynced() {
		text, undo = t.standingDrain()
		if undo != nil && !t.settingsAreFresh() {
			undo = t.awaitNode()
		}
		return text, undo
	}
	n, text := t.node, "was desynced, and stays so until someone resyncs it."
	switch {
	case !n.Up() || !t.settingsAreFresh():
		return text, t.awaitNode()
	case nodes.NotDonor(nodes.CaseOf(t.Snapshot, n, nil)).Verdict != actions.Met:
		return text, new(t.wait("building", n.Name+" is still busy with the index, a backup or a joiner"))
	case judge.LagOf(n) > judge.CaughtUp:
		return text, new(t.wait("lagging", fmt.Sprintf("%s catches up: %d write-sets to apply", n.Name, n.Status().RecvQueue.V)))
	}
	return text, new(t.act(nodes.Plan(t.Snapshot, t.Session, n.ID, resync, "")))
}

func (t *progress) awaitNode() *Move { return new(t.wait("connecting", "checking "+t.node.Name)) }

// keepsDesynced reports whether a desync by this procedure may still hold.
func (t *progress) keepsDesynced() bool {
	runs := slices.DeleteFunc(t.runsOf(t.member, drain, desync, resync), func(r actions.PastRun) bool { return !toldServer(&r) })
	if len(runs) == 0 {
		return false
	}
	if last := runs[len(runs)-1]; last.Action == resync && last.Stage == actions.Done.String() {
		return false
	}
	return !t.settingsAreFresh() || alter.Desynced(t.node)
}

// settingsAreFresh reports whether the node's status and variables were read after the last step.
func (t *progress) settingsAreFresh() bool {
	s := t.node.Sample
	return t.last == nil || (t.node.Up() && s.Slow.Variables != nil && s.Slow.Variables.At.After(t.last.Last) && s.At.After(t.last.Last))
}

func (t *progress) turnOf(n *model.Node) alter.Turn {
	turn := alter.Turn{Change: t.order.Index.IndexChange, Node: n.ID, Copies: t.copies}
	if last := t.drained(); n == t.node && last != nil && len(last.Places) > 0 {
		turn.Moved = last.Last
	}
	return turn
}

// indexTurn takes the current node out and changes it.
func (t *progress) indexTurn() Move {
	if t.node.Up() && !t.settingsAreFresh() {
		return *t.awaitNode()
	}
	if calm := t.whenQuiet(Move{Kind: Act}); calm.Kind != Act {
		return calm
	}
	if t.drained() == nil && !t.keepsDesynced() {
		if m := t.lookAhead(true); m != nil {
			return *m
		}
	}
	// A node that somebody else has closed is not drained: the undrain would open it.
	if m := t.takeOut(); m != nil && (t.drained() != nil || !judge.Closed(t.node)) {
		return *m
	}
	if !alter.Desynced(t.node) {
		return t.act(nodes.Plan(t.Snapshot, t.Session, t.node.ID, desync, ""))
	}
	m := t.actOrAsk(t.declare(t.turnOf(t.node).Plan(t.Snapshot, t.Session, nil)))
	if m.Code == alter.CodeStillWrites {
		m.Why += ". Move its writers to another node, or let them wait"
	}
	return m
}

// indexChecks returns the preconditions of a node's turn, apart from its drain.
func (t *progress) indexChecks(n *model.Node) []actions.Check {
	p := &actions.Plan{Checks: t.turnOf(n).Possible(t.Snapshot)}
	var sent []actions.Step // to all nodes, so that one message names all that is missing
	for _, c := range t.copies {
		if c.Err == nil {
			sql := append(alter.Setup(c.Node), "SET GLOBAL wsrep_desync = ON")
			sent = append(sent, actions.Step{Node: c.Node.ID, Text: strings.Join(sql, "; ")})
		}
	}
	p.CheckPrivileges(t.Snapshot, sent)
	if may := t.copies.MayAlter(); may.Verdict != actions.Met {
		p.Checks = slices.Insert(p.Checks, 1, may)
	}
	return append(p.Checks, checksOf(nodes.Plan(t.Snapshot, t.Session, n.ID, desync, ""))...)
}

// compare ends the procedure once all members have the change, which includes those that have joined meanwhile.
func (t *progress) compare() Move {
	if known := t.copies.Known(); known.Verdict != actions.Met {
		return t.wait(known.Code, "the table cannot be read "+known.Evidence)
	}
	for _, c := range t.copies {
		if !t.copies.Has(c.Node.ID, t.order.Index.IndexChange) {
			why := c.Node.Name + " has joined without the change: abort, then run galeratop ddl --resume"
			return Move{Kind: Refused, Code: alter.CodeDiffers, Why: why}
		}
	}
	done := t.copies.Nodes() + " have the index"
	if t.order.Index.Drop {
		done = "no node has the index"
	}
	if differs := t.copies.Differences(true); len(differs) > 0 {
		why := done + ", but the table DIFFERS in other ways between " + strings.Join(differs, "; ")
		return Move{Kind: Finished, Code: alter.CodeDiffers, Why: why}
	}
	return Move{Kind: Finished, Code: codeCompleted, Why: done + ", and the table's definition is the same on all"}
}
