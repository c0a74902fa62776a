package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model/history"
)

const quorumMeans = "No node that answers is in a Primary Component, so none of them takes writes. " +
	"One must be made Primary by hand, but only if no other node is Primary anywhere, " +
	"since two would be a split brain. " +
	"A node that cannot be reached may still be running."

// noPrimary handles nodes that lost quorum but are still connected to a group.
func noPrimary(w *world) *steps.Move {
	if len(w.primaries) > 0 || len(w.inState(nonPrimary, isJoining)) == 0 {
		return nil
	}
	if w.Looking {
		return &steps.Move{
			Kind: steps.Watch, Code: "discovering", Title: "Looking for the other members", Found: rowsOf(w.members),
			Means: quorumMeans,
		}
	}
	for _, step := range []func(*world) *steps.Move{
		quorumAbandoned, quorumSettles, quorumUnread, quorumRuns, quorumPositions, quorumHistories, quorumBlank,
		quorumAhead, quorumIgnoredBootstrap, quorumMake,
	} {
		if m := step(w); m != nil {
			return m
		}
	}
	return nil
}

// quorumAbandoned stops a node that was declared dead and shows up after this recovery has begun to stop the others for
// its bootstrap. It must not become Primary in their place, since its link may be gone again in a moment.
func quorumAbandoned(w *world) *steps.Move {
	n := lists.Find(w.inState(nonPrimary), (*node).isAbandoned)
	if n == nil || len(w.Choices.StoppedAt) == 0 {
		return nil
	}
	return w.stopWaiting(n, "declared-dead", "which was declared dead", "the most advanced node",
		n.Name+" answers again, but it serves no clients. Once it is stopped, its position is compared with the others.")
}

// quorumSettles waits while seqnos or the membership are changing. That can last forever: a server stuck requesting a
// state transfer applies nothing. Once it is stopped, its position is on disk.
func quorumSettles(w *world) *steps.Move {
	for _, n := range w.inState(nonPrimary) {
		s, m := n.Status(), &steps.Move{Kind: steps.Watch, Node: n.ID, Found: rowsOf(w.members)}
		switch {
		case s.EVSState != "" && !strings.EqualFold(s.EVSState, "OPERATIONAL"):
			m.Code, m.Title, m.Means = "unstable", "Waiting for the membership to settle", quorumMeans
			m.Found = append(m.Found, row(n.Name, "wsrep_evs_state", s.EVSState))
		case s.RecvQueue.Known && s.RecvQueue.V > 0:
			m.Code, m.Title = "applying", fmt.Sprintf("Waiting for %s to apply its queue: %d write-sets", n.Name, s.RecvQueue.V)
			m.Means = "Until its queue is empty, its seqno is not its position, and the most advanced node is not known."
		default:
			continue
		}
		m.Instead = w.stopOrKill(n, steps.Move{
			Found: m.Found, Means: "If its queue does not shrink, it is stuck. Once it is stopped, its position can be read.",
		})
		return m
	}
	return nil
}

// quorumUnread reads the hosts of unreachable nodes, which may be Primary or have more writes.
func quorumUnread(w *world) *steps.Move {
	if list := w.inState(unread); len(list) > 0 && w.hasHostAccess() {
		return askRead(list, "Whether "+names(list)+" "+humanize.Agree(len(list), "is", "are")+
			" stopped, or Primary somewhere else, can only be seen on the "+humanize.Agree(len(list), "host", "hosts")+". "+
			quorumMeans)
	}
	return nil
}

// quorumRuns handles a server that runs but does not answer: it may be Primary.
func quorumRuns(w *world) *steps.Move {
	list := slices.DeleteFunc(w.inState(unresponsive), w.followsLeader)
	if len(list) == 0 {
		return nil
	}
	n := list[0]
	m := &steps.Move{
		Kind: steps.Watch, Code: "unresponsive", Node: n.ID,
		Title: "Waiting for " + n.Name + ": its server runs but does not answer", Found: rowsOf(w.members),
		Means: "It may be starting, or be Primary for clients that can reach it. " + quorumMeans,
		Will:  []string{"Fix the connection to " + n.Name + ", and its state will show here."},
	}
	stop := steps.Move{Found: m.Found, Means: "Once it is stopped, it cannot be Primary, and its position can be read."}
	if len(members(list).where((*node).awaitsGroup)) == len(list) {
		stop = stopOfAll(list, m.Found)
		m.Means, m.Will = "It has started, and waits for a Primary Component. "+quorumMeans, nil
	}
	m.Instead = w.stopOrKill(n, stop)
	if m.Instead.Agreed || (n.ignoredStop && n.waitsOutside() && m.Instead.Kind == steps.Act) {
		return m.Instead
	}
	return m
}

// followsLeader reports whether a server only waits for the most advanced node to become Primary. Any other must be
// stopped first, so that its data can be compared.
func (w *world) followsLeader(n *node) bool {
	leader := w.mostAdvanced()
	if leader == nil || n.stopping() {
		return false
	}
	return n.fate.Kept && host.WaitsToFollow(n.reading.State, leader.Node)
}

func quorumPositions(w *world) *steps.Move {
	var list []*node
	for _, n := range w.inState(isStopped) {
		if p := n.position; p.recover && p.none == "" && p.unknown == "" {
			list = append(list, n)
		}
	}
	if len(list) > 0 {
		return w.askPosition(list, "Before a node is made Primary, it must be known whether a stopped server has "+
			"writes that the others lack.")
	}
	return nil
}

// quorumHistories handles waiting nodes whose data differs from that of other nodes.
func quorumHistories(w *world) *steps.Move {
	if w.open != nil {
		return w.askOpen()
	}
	for _, n := range w.inState(nonPrimary) {
		if !n.fate.Kept {
			return w.stopLoser(n, steps.Move{
				Found: rowsOf(w.members), Means: "Its writes were given up, and it waits for a cluster that must not come back.",
			})
		}
	}
	return nil
}

// quorumBlank handles a server that was started after its group was gone. It has not learned the history of its data,
// so it cannot be made Primary.
func quorumBlank(w *world) *steps.Move {
	n := w.mostAdvanced()
	if n != nil && n.knowsHistory() { // the guards cannot compare it with a node that names no history at all
		n = lists.Find(w.inState(nonPrimary), func(o *node) bool {
			return !o.knowsHistory() && splitbrain.PositionOf(o.Node).UUID != n.Status().ClusterStateUUID
		})
	}
	if n == nil {
		return nil
	}
	return w.stopWaiting(n, "no-history", "so that its data can be compared with the others'", "the most advanced node",
		n.Name+" was started and waits for a cluster that is gone. It has no history, so it cannot be made Primary, "+
			"and it serves no clients. Once it is stopped, its position can be read on its host.")
}

func (n *node) knowsHistory() bool { return history.IsSet(n.Status().ClusterStateUUID) }

// stopWaiting stops a server that is waiting for its group, so that the cluster can be bootstrapped.
func (w *world) stopWaiting(n *node, code, purpose, from, means string) *steps.Move {
	return w.act(steps.Order{Node: n.ID, Action: service.Stop}, steps.Move{
		Code: code, Title: "Stop " + n.Name + ", " + purpose, Found: rowsOf(w.members), Means: means,
		Will: []string{
			"When no server waits for its cluster any more, the cluster is bootstrapped from " + from + ", " +
				"and the other nodes join it.",
		},
		Lossless: true,
	})
}

// quorumAhead handles a stopped node that is ahead of all reachable ones. Those serve no clients, so they can be
// stopped and rebuilt from it without loss.
func quorumAhead(w *world) *steps.Move {
	best := w.mostAdvanced()
	if best == nil {
		return nil
	}
	for _, c := range w.candidates() {
		if c.UUID == best.Status().ClusterStateUUID && c.Seqno > best.Status().LastCommitted.V {
			return w.stopWaiting(best, "stopped-ahead", "so that the cluster comes back from "+c.Name, c.Name, fmt.Sprintf(
				"%s is stopped and at seqno %d; %s, the most advanced one that answers, is at %d and serves no clients. If made Primary, it would lose the write-sets %d to %d, which only %s has.",
				c.Name, c.Seqno, best.Name, best.Status().LastCommitted.V, best.Status().LastCommitted.V+1, c.Seqno, c.Name))
		}
	}
	return nil
}

// quorumIgnoredBootstrap handles servers that ignore pc.bootstrap because the group communication layer still considers
// itself Primary, as when all were joiners whose donor left.
func quorumIgnoredBootstrap(w *world) *steps.Move {
	n := w.mostAdvanced()
	if n == nil || !w.Choices.IgnoredBootstrap || !w.hasHostAccess() {
		return nil
	}
	m := w.stopWaiting(n, "ignored-bootstrap", "which ignores pc.bootstrap", "the most advanced node",
		n.Name+" accepted pc.bootstrap, but did not become Primary. A server ignores that setting while its group "+
			"communication layer still counts as Primary. "+n.Name+" serves no clients.")
	w.coverStops(m, n)
	return m
}

// coverStops makes the confirmation of m also cover stopping the other non-Primary nodes.
func (ms members) coverStops(m *steps.Move, first *node) {
	for _, o := range ms.inState(nonPrimary) {
		if o != first && m.Kind == steps.Act {
			m.Covers = append(m.Covers, steps.Order{Node: o.ID, Action: service.Stop})
			m.Will = append(m.Will, o.Name+" is then stopped in the same way.")
		}
	}
}

// mostAdvanced returns the node to make Primary: the highest seqno wins, then one that knows its history, then one
// that was not declared dead, then the largest component.
func (ms members) mostAdvanced() *node {
	list := ms.inState(nonPrimary)
	if len(list) == 0 {
		return nil
	}
	return slices.MinFunc(list, func(a, b *node) int {
		return cmp.Or(
			cmp.Compare(b.Status().LastCommitted.Or(-1), a.Status().LastCommitted.Or(-1)),
			bit(b.knowsHistory())-bit(a.knowsHistory()),
			bit(a.abandoned)-bit(b.abandoned),
			cmp.Compare(b.Status().ClusterSize.Or(0), a.Status().ClusterSize.Or(0)),
			humanize.CompareNatural(a.Name, b.Name))
	})
}

func quorumMake(w *world) *steps.Move {
	n := w.mostAdvanced()
	if n == nil {
		m := &steps.Move{
			Kind: steps.Watch, Code: "primary-hidden",
			Title: "Waiting: nodes are joining a Primary Component that is not visible here", Found: rowsOf(w.members),
			Means: quorumMeans,
		}
		if list := w.inState(isJoining); len(list) > 0 {
			m.Node = list[0].ID
			m.Instead = w.stopOrKill(list[0], steps.Move{Found: m.Found, Means: "Its donor is gone, and it cannot get another. Once stopped, it can be compared with the others."})
			if !slices.ContainsFunc(w.members, func(n *node) bool { return n.state != isJoining && n.state != isStopped && !n.dead }) {
				return m.Instead // nobody is left who could be Primary
			}
		}
		return m
	}
	if n.Sample.Slow.Members == nil && db.HasMemberTable(&n.Sample.Server) {
		return &steps.Move{
			Kind: steps.Watch, Code: "members-unread", Node: n.ID, Title: "Waiting for the member table of " + n.Name,
			Found: rowsOf(w.members), Means: "It shows who was in the last Primary Component, arbitrators included.",
		}
	}
	m := steps.Move{
		GivesUp: w.deadIDs(),
		Title:   "Make the component of " + n.Name + " the Primary one", Found: rowsOf(w.members), Means: quorumMeans,
		Will: []string{
			"pc.bootstrap is set on " + n.Name + ", and on no other node.",
			"The nodes that can reach " + n.Name + " join it, by IST if they are behind.",
		},
	}
	for _, other := range w.members {
		if other.dead {
			m.Lost = append(m.Lost, other.Name+" was declared lost, and so is whatever it committed that "+n.Name+
				" lacks.")
		}
	}
	w.coverStarts(&m, n)
	m.Lost = append(m.Lost, w.lostByRollback(n, n.lastPosition().Seqno)...)
	return w.stopForNewHistory(n, w.act(steps.Order{Node: n.ID, Action: opMakePrimary}, m))
}
