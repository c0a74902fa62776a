package recovery

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// fullCrash handles a cluster with no node in a group: all are stopped, crashed, or waiting for the others. Every
// node's state must be known before one is bootstrapped.
func fullCrash(w *world) *steps.Move {
	if w.anyInGroup() {
		return nil
	}
	cr := newCrash(w)
	if !cr.reachesAllHosts() {
		return cr.byHand()
	}
	m := firstOf(cr.readHosts, cr.requireHosts, cr.stopServers, cr.stopArbitrators, cr.requireMembers,
		cr.chooseSide, cr.findPositions, cr.askOpen, cr.requireData, cr.bootstrap)
	if !slices.ContainsFunc(w.members, func(n *node) bool { return !n.Found.StoppedCleanly }) {
		m.Name = cmp.Or(m.Name, "All nodes were shut down")
	}
	return m
}

// crash has the steps from a cluster without a group to its bootstrap.
type crash struct {
	members
	planner
	reach           *reach
	open            *conflict
	loggedView      *history.Entry // the newest in any error log, or nil
	arbitratorHosts []string
	garbds          map[string][]host.Arbitrator
	retiredHosts    []string // see model.Snapshot
}

func newCrash(w *world) *crash {
	return &crash{
		members: w.members, planner: w, reach: w.reach, open: w.open, loggedView: splitbrain.LatestView(w.Logs),
		arbitratorHosts: w.ArbitratorHosts, garbds: w.garbds,
		retiredHosts: w.RetiredHosts,
	}
}

// firstOf returns the first step that is open, or nil.
func firstOf(all ...func() *steps.Move) *steps.Move {
	for _, step := range all {
		if m := step(); m != nil {
			return m
		}
	}
	return nil
}

const crashMeans = "The node with the newest writes must start first, so all nodes are checked. " +
	"A node that cannot be reached may still be running."

func (cr *crash) readHosts() *steps.Move {
	if list := cr.inState(unread); len(list) > 0 {
		return askRead(list, crashMeans)
	}
	return nil
}

func (cr *crash) requireHosts() *steps.Move {
	list := cr.inState(unreadable)
	if len(list) == 0 {
		return nil
	}
	n := list[0]
	means := humanize.Join("It is unknown whether the server of "+n.Name+" runs", n.hostError(), crashMeans)
	return cr.reach.askUnreadable(n, list, means, lostOrSplit(n))
}

// stopServers handles servers that run without being in a group.
func (cr *crash) stopServers() *steps.Move {
	list := cr.inState(unresponsive, outside)
	if len(list) == 0 {
		return nil
	}
	// The oldest view goes first, so that only the newest can be restored by those that are left.
	slices.SortStableFunc(list, func(a, b *node) int {
		return cmp.Or(bit(b.loopsForEver())-bit(a.loopsForEver()), cmp.Compare(a.savedViewNumber(), b.savedViewNumber()))
	})
	n := list[0]
	if i := slices.IndexFunc(list, (*node).recovers); i >= 0 && !n.loops() {
		return cr.awaitRecovery(list[i])
	}
	m := &steps.Move{
		Kind: steps.Watch, Code: "no-group", Node: n.ID, Found: rowsOf(cr.members),
		Title: "Waiting for " + n.Name + ": its server runs but is not in the cluster",
		Means: "After a crash, the servers re-form their cluster once all its last members run. " +
			"A server that finds no cluster exits after 30s.",
		Will: []string{"If nothing changes for " + humanize.Span(stallLimit) + ", the next step stops " + n.Name + "."},
	}
	out := stopOfAll(list, m.Found)
	if n.loops() {
		m.Means = n.whyLoops() + " " + m.Means
	}
	vain := ""
	if !slices.ContainsFunc(list, func(o *node) bool { return o.mayServe(false) }) {
		vain = whyNoReunion(list)
	}
	out.Means = strings.TrimSpace(vain + " " + out.Means)
	m.Instead = cr.stopOrKill(n, out)
	hopeless := vain != "" || n.loopsForEver() || cr.waitIsPointless(n, list)
	if hopeless && (m.Instead.Kind == steps.Act || n.reading == nil) {
		return m.Instead
	}
	return m
}

// stopOfAll describes the stop of the first server, whose confirmation covers the others.
func stopOfAll(list members, found []model.Evidence) steps.Move {
	n, rest := list[0], list[1:]
	out := steps.Move{Found: found, Means: n.Name + " serves no clients. Once stopped, " +
		"it can be compared with the others."}
	if n.loops() {
		out.Code, out.Means = "restart-loop", n.whyLoops()+" "+out.Means
	}
	for _, o := range rest {
		out.Covers = append(out.Covers, steps.Order{Node: o.ID, Action: service.Stop})
		if n.needsKill() { // only a confirmed kill covers further kills
			out.Covers = append(out.Covers, steps.Order{Node: o.ID, Action: service.Kill})
		}
	}
	if len(rest) > 0 {
		out.Will = []string{names(rest) + " " + humanize.Agree(len(rest), "is", "are") + " then stopped in the same way, " +
			"unless the cluster re-forms."}
	}
	return out
}

func (cr *crash) awaitRecovery(n *node) *steps.Move {
	m := &steps.Move{
		Kind: steps.Watch, Code: "no-group", Node: n.ID, Found: rowsOf(cr.members),
		Title: "Waiting for the crash recovery of " + n.Name, Means: "With large logs, that takes minutes.",
	}
	m.Instead = cr.stopOrKill(n, steps.Move{Found: m.Found, Means: "Its crash recovery then starts over."})
	return m
}

func (n *node) loops() bool { return n.state == unresponsive && n.reading.State.Server.Value.Loops }

// loopsForEver reports whether a container is started again and again for a bootstrap that Galera refuses. The others then
// wait for it in vain.
func (n *node) loopsForEver() bool {
	return n.loops() && n.reading.State.Bootstraps.Value != "" && !n.reading.SafeToBootstrap()
}

func (n *node) whyLoops() string {
	text := "The container of " + n.Name + " exits after each start, and its restart policy starts it again"
	if n.loopsForEver() {
		return text + ": " + n.reading.State.Bootstraps.Value + ", and after a crash Galera refuses to bootstrap."
	}
	return text + "; galeratop logs shows why it exits."
}

// waitIsPointless reports whether a server will never find its group: a member that it needs is lost or was stopped for
// the same reason, it is ignoring a stop, it was voted out, or Puppet has started it with no group to re-form.
func (cr *crash) waitIsPointless(n *node, waiting members) bool {
	noSavedView := n.state == unresponsive && n.reading.State.Gvwstate.Value == nil
	if n.wasOutvoted() || (n.startedByOther && noSavedView) {
		return true
	}
	if n.stopping() && n.ignoredStop {
		return true
	}
	agreed := cr.agreed(steps.Order{Node: n.ID, Action: service.Stop})
	return (agreed && !willReunite(waiting)) || len(cr.deadIDs()) > 0
}

// findPositions requires the position of every stopped node.
func (cr *crash) findPositions() *steps.Move {
	var list []*node
	for _, n := range cr.inState(isStopped) {
		switch p := n.position; {
		case !n.reading.State.Grastate.Known():
			m := refuse("grastate-unknown", "Fix grastate.dat on "+n.Name,
				"Its position is unknown, and it may be the most advanced node: "+n.reading.State.Grastate.Unknown+".",
				[]*node{n}, "Make the file readable. If its seqno is damaged, set the seqno to -1, "+
					"so that it is read from InnoDB.",
				checkAgain)
			m.Node = n.ID
			return orWithout(n, m)
		case p.unknown != "":
			m := cr.reach.askDead(n, []*node{n},
				"The position of "+n.Name+" is unknown: "+p.unknown+". It may be the most advanced node.",
				lostWithout(n))
			if n.reading.Broken != "" {
				m.Title = "Continue without the data of " + n.Name + "?"
				m.Will[0] = "If the data of " + n.Name + " can be repaired, do that first, " +
					"and press Enter to check again."
				m.Will[1] = declareIfBeyondRepair(n) + " " + n.Name + " then rejoins by SST later."
			}
			return m
		case p.recover && p.none == "":
			if verdict := cr.mayStart(n, service.MarkAndBootstrap); verdict.Code == "galera-off" {
				return orWithout(n, refuseStart(n, verdict)) // such a server prints no position
			}
			list = append(list, n)
		}
	}
	if len(list) > 0 {
		return cr.askPosition(list, "A crash or a failed start leaves no position in grastate.dat, but InnoDB has it.")
	}
	return nil
}
