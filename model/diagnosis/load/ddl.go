package load

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/lockholder"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// ddlStall finds schema changes that wait for a lock, and clients that wait for a
// schema change: in total order isolation nothing commits on any node meanwhile.
func ddlStall(v *rule.View) []model.Finding {
	var f model.Finding
	var blocked *model.Process // the waiting schema change
	var place *model.Node
	waiting, nodes := 0, 0
	for _, n := range v.Nodes {
		if !n.Up() {
			continue
		}
		here, change := ddlWaiters(v, n)
		if change != nil {
			blocked, place = change, n
		}
		if here > 0 {
			nodes++
			waiting += here
			f.Nodes = append(f.Nodes, n.ID)
			f.Evidence = append(f.Evidence,
				rule.Reported(n, "threads running or waiting for a schema change", model.N(int64(here)).Text()))
		}
	}
	if waiting == 0 {
		return ddlBehind(v)
	}
	f.Why = "A schema change runs on all nodes at the same point in the write-set order, and no node commits " +
		"anything after it until it is done."
	if blocked == nil {
		return []model.Finding{ddlRuns(v, f, waiting, nodes)}
	}
	return []model.Finding{ddlWaits(v, f, place, blocked)}
}

// ddlWaiters counts a node's threads that wait in or for a schema change, and returns the change that waits for a lock.
func ddlWaiters(v *rule.View, n *model.Node) (count int, blocked *model.Process) {
	running, own := threads.RunningDDL(n), threads.BlockedChange(v.Snapshot, n)
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		locked := threads.ChangesSchema(p) && (p == own || threads.WaitsForLock(p))
		behind := threads.WaitsForTOI(p) || (running != nil && groupstall.WantsCommit(n, p))
		switch {
		case locked && (p.User == model.SystemUser || p.Time >= stallAfter):
			if blocked == nil || (blocked != own && !blocked.System()) { // later ones only queue behind it
				blocked = p
			}
			count++
		case behind && p.Time >= stallAfter:
			count++
		}
	}
	return count, blocked
}

func waitsForChange(v *rule.View, n *model.Node) bool {
	waiters, _ := ddlWaiters(v, n)
	return waiters > 0
}

// ddlWaits completes the finding about a schema change that waits for a lock.
func ddlWaits(v *rule.View, f model.Finding, place *model.Node, blocked *model.Process) model.Finding {
	lock := stall.LockOn(place, threads.ChangeOwner(place, blocked), blocked)
	c, alone := lockholder.Blame(v, place, &lock, ""), isRSU(v, place, blocked)
	f.Title = "A schema change waits for a lock on " + place.Name
	f.Evidence = slices.Insert(f.Evidence, 0, rule.Reported(place, "the schema change", rule.DraftThread(blocked)))
	switch {
	case place.WithoutGalera():
		f.Why = "Every later statement on its table waits behind it."
		alone = !blocked.System() // a replica must not skip what its source has done
	case alone:
		f.Why = runsAlone(place)
	case lock.Holder != nil:
		const spare = "Do not kill the schema change itself: if it completes on one node but not another, they differ."
		c.Advice = append(c.Advice, step.Step{Text: spare})
	}
	if alone {
		f.Evidence = append(f.Evidence, rule.Reported(place, "runs on", "this server only"))
		offerCancel(c, place, blocked)
	}
	if lock.Holder != nil {
		f.Title += fmt.Sprintf(" that thread %d holds", lock.Holder.ID)
	}
	if lock.Deadlocked {
		f.Title += "; no kill will help"
	}
	f.Nodes, f.Evidence = slices.Concat(c.Nodes, without(f.Nodes, c.Nodes)), append(f.Evidence, c.Evidence...)
	f.Advice, f.Rivals, f.Thread, f.Action = c.Advice, c.Rivals, c.Thread, c.Action
	f.Blame.Threads = c.Blame.Threads
	return f
}

func runsAlone(n *model.Node) string {
	return "The schema change runs on " + n.Name + " only (wsrep_OSU_method=RSU). " +
		"That node is desynced and commits nothing until it is done; the others go on."
}

// isRSU reports whether a client's waiting schema change is certainly outside total order: its node is desynced, but
// not manually, for a joiner or for a backup.
func isRSU(v *rule.View, n *model.Node, ddl *model.Process) bool {
	waits := !ddl.System() && strings.HasPrefix(ddl.State, "Waiting for table metadata lock")
	return waits && groupstall.Look(v, n).ChangesAlone() != nil
}

// ddlBehind finds a node that a schema change keeps behind the others, although no client waits for it.
func ddlBehind(v *rule.View) []model.Finding {
	for _, s := range groupstall.By(v, model.CauseSchemaChange) {
		if !fallsBehind(v, s) {
			continue
		}
		n, st, p := s.Node, s.Node.Status(), s.Threads[0]
		f := model.Finding{
			Title: fmt.Sprintf("%s applies nothing while it runs %s (queue %s)", n.Name, threads.DescribeDDL(p),
				st.RecvQueue.Text()),
			Why: "A node commits nothing after a schema change until that is done. " + standsStill, Nodes: []string{n.ID},
			Do: []string{"Let it finish, and send no clients to " + n.Name + " until it has caught up."},
			Evidence: []model.Evidence{
				rule.Reported(n, "the schema change", rule.DraftThread(p)),
				rule.Reported(n, "wsrep_local_state_comment", st.State().String()),
			},
		}
		if groupstall.Look(v, n).ChangesAlone() != nil {
			f.Why = outsideOrder
		}
		return []model.Finding{f}
	}
	return nil
}

// fallsBehind reports whether a running schema change has kept its node behind the others for a while.
func fallsBehind(v *rule.View, s *stall.Stall) bool {
	n, st, head := s.Node, s.Node.Status(), galera.MostAdvanced(v.Snapshot)
	behind := st.RecvQueue.V > 0 || (head != nil && head.Status().LastCommitted.V > st.LastCommitted.V+1)
	lasts := max(s.Threads[0].Time, stuckFor(v.Past.Node(n.ID).Queue)) >= hungAfter
	return behind && n.Rates.Committed.V == 0 && (lasts || groupstall.Look(v, n).ChangesAlone() != nil)
}

const outsideOrder = "It runs outside the total order (wsrep_OSU_method=RSU): its node is desynced until it is done, " +
	"then has to catch up. The others keep working."

// ddlRuns completes the finding about a schema change that runs rather than waits.
func ddlRuns(v *rule.View, f model.Finding, waiting, nodes int) model.Finding {
	f.Title = fmt.Sprintf("A schema change blocks %s on %s", humanize.Count(waiting, "thread"),
		humanize.Count(nodes, "node"))
	if change := runningRoot(v); change != nil {
		if change.Holds > 0 {
			waiting, nodes = change.Holds, len(nodesBehind(change, map[*model.Node]bool{}))
		}
		f.Title = fmt.Sprintf("The schema change in thread %d on %s blocks %s on %s", change.ID, change.Node.Name,
			humanize.Count(waiting, "thread"), humanize.Count(nodes, "node"))
		if threads.RunsRSU(change.Node) {
			f.Why = outsideOrder
		}
		f.Evidence = slices.Insert(f.Evidence, 0,
			rule.Reported(change.Node, "the schema change", rule.DraftThread(change.Process)))
	}
	f.Do = []string{
		"Estimate the wait from the size of the table: the change takes as long as copying it.",
		"Run the next one with an online schema change tool or node by node, off-peak.",
	}
	if v.Node(f.Nodes[0]).WithoutGalera() {
		f.Why = "Writes to its table wait until it is done."
		return f
	}
	const finish = "Let it finish: killing it may leave the nodes different, or the server may refuse the kill anyway."
	f.Do = append([]string{finish}, f.Do...)
	return f
}

// runningRoot returns the running schema change as the trees of Locks have it: its client, rather than the first
// applier that runs it. If it is no root there, it has no waiters.
func runningRoot(v *rule.View) *threads.Branch {
	for _, tree := range groupstall.Trees(v) {
		if root := tree.Root; root.Known && root.Process == threads.RunningDDL(root.Node) {
			return &root
		}
	}
	for _, n := range v.Nodes {
		if p := threads.RunningDDL(n); p != nil && n.Up() {
			return &threads.Branch{Thread: threads.Thread{Node: n, Process: p}}
		}
	}
	return nil
}

func nodesBehind(b *threads.Branch, found map[*model.Node]bool) map[*model.Node]bool {
	for i := range b.Behind {
		found[b.Behind[i].Node] = true
		nodesBehind(&b.Behind[i], found)
	}
	return found
}
