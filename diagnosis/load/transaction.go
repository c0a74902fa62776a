package load

import (
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/diagnosis/internal/step"
	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/threads"
)

// Thresholds for transactions and stalls.
const (
	idleAfter    = time.Minute      // idle with locks, blocking nobody
	idleBlocking = 2 * time.Second  // idle with locks while others wait
	longAfter    = 10 * time.Minute // active
	stallAfter   = 2 * time.Second  // a schema change that waits or is waited for
	hungAfter    = 8 * time.Second  // a stuck seqno
)

// openTrx is a transaction with the client thread that it belongs to.
type openTrx struct {
	model.Transaction
	p *model.Process
}

// clientTransactions joins a node's transactions with its client threads. The transaction list is older than the
// process list, so it skips threads that have moved on since.
func clientTransactions(n *model.Node) iter.Seq[openTrx] {
	return func(yield func(openTrx) bool) {
		t := n.Sample.Slow.Transactions
		if t == nil || t.Error != "" {
			return
		}
		since := n.Sample.At.Sub(t.At)
		process := lookup.Processes(n, len(t.Rows))
		for _, row := range t.Rows {
			p := process(row.Thread)
			if p == nil || p.System() || since > p.Time+time.Second {
				continue
			}
			row.Age += max(0, since)
			if p.Idle() { // a transaction is at least as old as its thread's idle time
				row.Age = max(row.Age, p.Time)
			}
			if !yield(openTrx{row, p}) {
				return
			}
		}
	}
}

// oldestOf returns one finding per node, about its oldest qualifying transaction.
func oldestOf(v *rule.View, qualifies func(*model.Node, openTrx) bool, describe func(*model.Node, openTrx) model.Finding) []model.Finding {
	var out []model.Finding
	for _, n := range v.Nodes {
		if !n.Up() {
			continue
		}
		var first *model.Finding
		more := 0
		for t := range clientTransactions(n) {
			switch {
			case !qualifies(n, t):
			case first == nil:
				f := describe(n, t)
				f.About, f.Nodes = n.ID, []string{n.ID}
				f.Evidence = append([]model.Evidence{
					rule.Reported(n, "thread", rule.DraftThread(t.p)),
					transactionEvidence(n, t),
				}, f.Evidence...)
				first = &f
			default:
				more++
			}
		}
		if first == nil {
			continue
		}
		if more > 0 {
			first.Evidence = append(first.Evidence, rule.Reported(n, "more like it", model.N(int64(more)).Text()))
		}
		out = append(out, *first)
	}
	return out
}

func transactionEvidence(n *model.Node, t openTrx) model.Evidence {
	return rule.Reported(n, "transaction",
		fmt.Sprintf("open for %s, %s changed, %d locked", phrase.Span(t.Age), phrase.Count(int(t.Modified), "row"), t.Locked))
}

// holdsPurge reports whether a transaction is the one that keeps old row versions from being purged.
func holdsPurge(v *rule.View, n *model.Node, t openTrx) bool {
	holder := purgeHolder(v, n)
	return holder != nil && holder.Thread == t.Thread
}

func idleTransactions(v *rule.View) []model.Finding {
	blockers := map[*model.Node]uint64{}
	for _, n := range v.Nodes {
		if n.Up() && threads.ShowsWaits(n.Sample) {
			if id, queue := mainBlocker(n); queue {
				blockers[n] = id
			}
		}
	}
	return oldestOf(
		v, func(n *model.Node, t openTrx) bool {
			if !t.p.Idle() || t.Locked+t.Modified == 0 {
				return false
			}
			if main, queue := blockers[n]; queue && main != t.Thread { // it would be taken for the cause
				return false
			}
			othersWait := n.Status().RowLockWaits.Or(0) > 0
			return t.p.Time >= idleAfter || (othersWait && t.p.Time >= idleBlocking)
		},
		func(n *model.Node, t openTrx) model.Finding {
			does := "has been idle in a transaction for " + phrase.Span(t.p.Time) + ", holding its locks"
			held := threads.Behind(n, t.p.ID)
			if held > 0 {
				does = "blocks " + phrase.Count(held, "thread") + ", idle in a transaction for " + phrase.Span(t.p.Time)
			}
			f := model.Finding{
				Action: "kill-connection", Thread: t.p.ID, Timed: true,
				Title: fmt.Sprintf("Thread %d on %s %s", t.p.ID, n.Name, does),
				Why: "Its client forgot to commit or is stuck. Others that need the same rows on this node wait for it, old row versions pile up, " +
					"and schema changes to its tables cannot start.",
				Advice: []step.Step{
					{Text: fmt.Sprintf("Find the application behind %s and have it commit or roll "+
						"back.", mark.Client(t.p))},
					step.Kill(n.ID, t.p.ID,
						fmt.Sprintf("If nobody answers, kill connection %d%s.", t.p.ID, rollbackClause(t.Modified))),
				},
			}
			if w := n.Status().RowLockWaits; w.V > 0 {
				f.Evidence = []model.Evidence{rule.Reported(n, "Innodb_row_lock_current_waits", w.Text())}
			}
			if held == 0 && t.p.Time < idleAfter { // it is only idle while others wait
				f.Action, f.Thread = "", 0
				f.Title += "; others may wait for it"
				f.Rivals = []model.Rival{
					{Cause: "the waiting clients need its rows", Check: "the Locks pane lists them under this thread"},
					{Cause: "they wait for another transaction", Check: "the Locks pane lists them under that one"},
				}
			}
			if holdsPurge(v, n, t) {
				f.Evidence = append(f.Evidence, historyEvidence(v, n))
			}
			return f
		})
}

// mainBlocker returns the thread that holds up the most others, or 0 if that is unknown. queue is false unless they
// have waited for a while, and their blocker is known or they are many.
func mainBlocker(n *model.Node) (id uint64, queue bool) {
	const many = 100
	all, most, waiting := threads.Of(n), 0, 0
	for i := range all {
		if all[i].Blocks > most {
			id, most = all[i].ID, all[i].Blocks
		}
		if w := all[i].Wait; w != nil && w.Age >= idleBlocking {
			waiting++
		}
	}
	return id, n.Status().RowLockWaits.V > many || (waiting > 0 && id != 0)
}

// rollbackClause describes what a kill would roll back.
func rollbackClause(rows int64) string {
	if rows == 0 {
		return "; it has changed no rows"
	}
	return ", which rolls back " + phrase.Count(int(rows), "changed row")
}

func hugeTransactions(v *rule.View) []model.Finding {
	return oldestOf(
		v, func(_ *model.Node, t openTrx) bool {
			return t.Modified >= rule.HugeRows && !strings.HasPrefix(t.State, "ROLLING")
		},
		func(n *model.Node, t openTrx) model.Finding {
			return model.Finding{
				Title: fmt.Sprintf("Thread %d on %s has changed %d rows and has not committed", t.p.ID, n.Name, t.Modified),
				Why: "On commit it is all sent as one write-set: the other nodes apply it with one thread, flow control then pauses all writers, " +
					"and if it exceeds wsrep_max_ws_size, it fails only then.",
				Do: []string{
					"Ask whether the job can be stopped now: killing it later costs more, because its changes are rolled back row by row.",
					"If it has to run, run it when there are no other writes, and watch the receive queues when it commits.",
					"Have the job commit every few thousand rows, or turn on streaming replication for its session.",
				},
			}
		})
}

func longTransactions(v *rule.View) []model.Finding {
	return oldestOf(
		v, func(n *model.Node, t openTrx) bool {
			// history-list and backup name those that hold back the purge, and dumps.
			works := !t.p.Idle() || t.p.Time < idleBlocking
			return t.Age >= longAfter && works && !holdsPurge(v, n, t) && !threads.Dumps(t.p)
		},
		func(n *model.Node, t openTrx) model.Finding {
			return model.Finding{
				Timed: true,
				Title: fmt.Sprintf("Thread %d on %s has had a transaction running for %s", t.p.ID, n.Name, phrase.Span(t.Age)),
				Why: "The longer it runs, the more likely a write-set from another node aborts it, and meanwhile " +
					"old row versions that it may read cannot be purged.",
				Do: []string{
					fmt.Sprintf("Check what thread %d is doing and whether it makes progress; explain its statement.", t.p.ID),
					"If it is a report, move it to a node that nothing else depends on.",
				},
			}
		})
}

// ddlStall finds schema changes that wait for a lock, and clients that wait for a
// schema change: in total order isolation nothing commits on any node meanwhile.
func ddlStall(v *rule.View) []model.Finding { return rule.Once(v, findDDLStalls) }

type ddlStalls []model.Finding

func findDDLStalls(v *rule.View) ddlStalls {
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
			f.Evidence = append(f.Evidence, rule.Reported(n, "threads running or waiting for a schema change", model.N(int64(here)).Text()))
		}
	}
	if waiting == 0 {
		return ddlBehind(v)
	}
	f.Why = "A schema change runs on all nodes at the same point in the write-set order, and no node commits anything after it until it is done."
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
		behind := threads.WaitsForTOI(p) || (running != nil && wantsCommit(n, p))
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

// ddlWaits completes the finding about a schema change that waits for a lock.
func ddlWaits(v *rule.View, f model.Finding, place *model.Node, blocked *model.Process) model.Finding {
	f.Title = "A schema change waits for a lock on " + place.Name
	f.Evidence = append([]model.Evidence{rule.Reported(place, "the schema change", rule.DraftThread(blocked))}, f.Evidence...)
	f.Advice = unknownHolderAdvice(place)
	cancel := step.Local(step.Kill(place.ID, blocked.ID, cancelAdvice))
	alone := isRSU(v, place, blocked)
	if alone {
		f.Why, f.Advice = runsAlone(place), slices.DeleteFunc(f.Advice, sparesWaiters)
	}
	if place.WithoutGalera() {
		f.Why = "Every later statement on its table waits behind it."
		alone = !blocked.System() // a replica must not skip what its source has done
	}
	if alone {
		f.Evidence = append(f.Evidence, rule.Reported(place, "runs on", "this server only"))
	}
	h := threads.ChangeOwner(place, blocked)
	if h == nil {
		var c cause
		blameUnknownHolder(&c, place, "")
		f.Evidence = append(f.Evidence, c.evidence...)
		if alone {
			step.Add(&f, cancel)
		} else {
			f.Advice, f.Rivals = c.do, c.rivals
		}
		return f
	}
	f.Title += fmt.Sprintf(" that thread %d holds", h.ID)
	f.Evidence = append(f.Evidence, holderEvidence(place, h)...)
	f.Advice = holderAdvice(place, h)
	switch {
	case alone:
		step.Add(&f, cancel)
	case !place.WithoutGalera():
		const spare = "Do not kill the schema change itself: if it completes on one node but not another, they differ."
		step.Add(&f, step.Step{Text: spare})
	}
	f.Nodes = append([]string{place.ID}, without(f.Nodes, []string{place.ID})...)
	f.Thread, f.Action = killAction(place, h)
	return f
}

func runsAlone(n *model.Node) string {
	return "The schema change runs on " + n.Name + " only (wsrep_OSU_method=RSU). " +
		"That node is desynced and commits nothing until it is done; the others go on."
}

func sparesWaiters(s step.Step) bool { return s.Text == spareWaiters }

const cancelAdvice = "Or cancel the schema change with KILL QUERY: it has changed nothing yet, and the node goes on at once."

// isRSU reports whether a client's waiting schema change is certainly outside total order: its node is desynced, but
// not manually, for a joiner or for a backup.
func isRSU(v *rule.View, n *model.Node, ddl *model.Process) bool {
	return changesAlone(v, n) != nil && !ddl.System() && strings.HasPrefix(ddl.State, "Waiting for table metadata lock")
}

// ddlBehind finds a node that a schema change keeps behind the others, although no client waits for it.
func ddlBehind(v *rule.View) []model.Finding {
	head := galera.MostAdvanced(v.Snapshot)
	for _, n := range v.Nodes {
		p := threads.RunningDDL(n)
		if !n.Up() || p == nil || threads.WaitsForLock(p) {
			continue
		}
		st, alone := n.Status(), changesAlone(v, n) != nil
		behind := st.RecvQueue.V > 0 || head != nil && head.Status().LastCommitted.V > st.LastCommitted.V+1
		if !behind || n.Rates.Committed.V > 0 || !alone && max(p.Time, stuckFor(v.Past.Node(n.ID).Queue)) < hungAfter {
			continue
		}
		f := model.Finding{
			Title: fmt.Sprintf("%s applies nothing while it runs %s (queue %s)", n.Name, threads.DescribeDDL(p), st.RecvQueue.Text()),
			Why:   "A node commits nothing after a schema change until that is done. " + standsStill, Nodes: []string{n.ID},
			Do: []string{"Let it finish, and send no clients to " + n.Name + " until it has caught up."},
			Evidence: []model.Evidence{
				rule.Reported(n, "the schema change", rule.DraftThread(p)),
				rule.Reported(n, "wsrep_local_state_comment", st.State().String()),
			},
		}
		if alone {
			f.Why = outsideOrder
		}
		return []model.Finding{f}
	}
	return nil
}

const outsideOrder = "It runs outside the total order (wsrep_OSU_method=RSU): its node is desynced until it is done, " +
	"then has to catch up. The others keep working."

// ddlRuns completes the finding about a schema change that runs rather than waits.
func ddlRuns(v *rule.View, f model.Finding, waiting, nodes int) model.Finding {
	f.Title = fmt.Sprintf("A schema change blocks %s on %s", phrase.Count(waiting, "thread"), phrase.Count(nodes, "node"))
	for _, n := range v.Nodes {
		if !n.Up() {
			continue
		}
		if p := threads.RunningDDL(n); p != nil {
			f.Title = fmt.Sprintf("The schema change in thread %d on %s blocks %s on %s", p.ID, n.Name, phrase.Count(waiting, "thread"), phrase.Count(nodes, "node"))
			if threads.RunsRSU(n) {
				f.Why = outsideOrder
			}
			f.Evidence = append([]model.Evidence{rule.Reported(n, "the schema change", rule.DraftThread(p))}, f.Evidence...)
			break
		}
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

// stuckFor returns how long the seqno has been unchanged.
func stuckFor(points []galera.QueuePoint) time.Duration {
	if len(points) == 0 {
		return 0
	}
	last := points[len(points)-1]
	var d time.Duration
	for i := len(points) - 2; i >= 0 && points[i].Applied == last.Applied; i-- {
		d = last.At.Sub(points[i].At)
	}
	return d
}

// undisturbed reports whether the group is complete and stable. A view change or a lost member stalls everything for
// seconds.
func undisturbed(v *rule.View, n *model.Node) bool {
	evs := n.Status().EVSState
	if evs != "" && !strings.EqualFold(evs, "OPERATIONAL") {
		return false
	}
	for _, o := range v.Nodes {
		if o.Listed && !o.Up() {
			return false
		}
	}
	return v.Settled(5)
}

// certificationHung finds nodes whose clients all wait for certification while
// the seqno stands still, without flow control or a schema change to explain it.
func certificationHung(v *rule.View) []model.Finding {
	const crowd = 3
	var out []model.Finding
	for _, n := range v.Nodes {
		if !n.Synced() || n.Rates.Paused.V >= HeavyPauses || !undisturbed(v, n) {
			continue
		}
		if stuckFor(v.Past.Node(n.ID).Queue) < hungAfter || explained(v, n) {
			continue
		}
		var longest *model.Process
		waiting := 0
		for i := range n.Sample.Processes.Rows {
			p := &n.Sample.Processes.Rows[i]
			if threads.Certifies(p) && p.Time >= 5*time.Second {
				waiting++
				longest = threads.Longer(longest, p)
			}
		}
		if waiting < crowd {
			continue
		}
		out = append(out, unlessDisk(n, model.Finding{
			About: n.ID, Nodes: []string{n.ID}, Action: rule.Drain(n),
			Title: fmt.Sprintf("%s hangs: %s wait for certification and its seqno is stuck", n.Name, phrase.Count(waiting, "writer")),
			Why:   "The node neither certifies nor applies, though it reports Synced. It will not recover on its own, and its clients wait without an error.",
			Advice: []step.Step{
				{Text: v.TakeOut(n) + ", so that no more clients hang."},
				{Text: "If you can, take a stack dump of the server process first: " +
					"without one the cause will stay unknown."},
				step.On(model.EffectRestart,
					"Restart only this node, and only while the others keep quorum without it.", n.ID),
			},
			Evidence: []model.Evidence{
				rule.Reported(n, "wsrep_last_committed", n.Status().LastCommitted.Text()+" for "+phrase.Span(stuckFor(v.Past.Node(n.ID).Queue))),
				rule.Reported(n, "longest wait", rule.DraftThread(longest)),
			},
		}))
	}
	return out
}

// unlessDisk makes it a guess that a node hangs, if a commit there may wait for the disk.
func unlessDisk(n *model.Node, f model.Finding) model.Finding {
	if !commitMayWaitForDisk(n, 0) {
		return f
	}
	f.Title = n.Name + " commits nothing: it may wait for its disk, or hang"
	f.Why = "Its clients wait without an error, though it reports Synced."
	f.Rivals = []model.Rival{rivalDisk, {Cause: "the server hangs", Check: "the disk is idle. Save a stack dump"}}
	return f
}

// zombies finds nodes that report Synced and an empty queue but no longer receive the group's write-sets.
func zombies(v *rule.View) []model.Finding {
	const behind = 20 // write-sets; with a stuck seqno, more than sampling skew explains
	head := galera.MostAdvanced(v.Snapshot)
	var out []model.Finding
	for _, n := range v.Nodes {
		st := n.Status()
		past := v.Past.Node(n.ID).Queue
		if !n.Synced() || n == head || !sameGroup(v, head, n) || !undisturbed(v, n) || explained(v, n) || st.RecvQueue.Or(1) > 0 || !st.LastCommitted.Known {
			continue
		}
		missed := head.Status().LastCommitted.V - st.LastCommitted.V
		if missed < behind || stuckFor(past) < hungAfter || !seqnoAdvances(v.Past.Node(head.ID).Queue) || head.Status().LastCommitted.V-past[len(past)-1].Applied < behind {
			continue
		}
		out = append(out, model.Finding{
			About: n.ID, Nodes: []string{n.ID, head.ID}, Action: rule.Drain(n),
			Title: fmt.Sprintf("%s says Synced but has applied nothing for %s: it lacks %d write-sets", n.Name, phrase.Span(stuckFor(past)), missed),
			Why:   "Its readers see stale data and its writers fail, while load balancers consider it healthy.",
			Advice: []step.Step{
				{Text: v.TakeOut(n) + "."},
				step.On(model.EffectRestart,
					"Read its error log, then restart only this node while the others keep quorum without it.", n.ID),
			},
			Evidence: []model.Evidence{
				rule.Reported(n, "wsrep_last_committed", st.LastCommitted.Text()+" for "+phrase.Span(stuckFor(past))),
				rule.Reported(head, "wsrep_last_committed", head.Status().LastCommitted.Text()),
				rule.Reported(n, "wsrep_local_recv_queue", st.RecvQueue.Text()),
			},
		})
	}
	return out
}

// sameGroup reports whether two nodes are in one component.
func sameGroup(v *rule.View, a, b *model.Node) bool {
	return slices.ContainsFunc(v.Components, func(c model.Component) bool {
		return slices.Contains(c.Nodes, a.ID) && slices.Contains(c.Nodes, b.ID)
	})
}
