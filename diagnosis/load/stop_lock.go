package load

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/diagnosis/internal/kill"
	"github.com/galeratop/galeratop/diagnosis/internal/stalls"
	"github.com/galeratop/galeratop/diagnosis/internal/step"
	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/internal/stall"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/threads"
)

// lockCause blames a lock on a node, and names the schema changes that wait for it.
func lockCause(v *rule.View, n *model.Node, lock *stall.Lock) *cause {
	if t := stalls.Look(v, n).Transfer(); t != nil && threads.HeldGlobally(n) {
		return lockedDonor(v, t, n)
	}
	what, waiting := "the writes", []model.Evidence(nil)
	for _, change := range stalls.Changes(v) {
		for _, at := range change.Blocked {
			if at.Node == n && (lock.Change == nil || at.Thread == lock.Change) {
				what, waiting = change.What, append(waiting, rule.Reported(n, "the schema change", rule.DraftThread(at.Thread)))
			}
		}
	}
	if lock.Holder == nil {
		v.Want(n, model.SubjectProcesses|model.SubjectLocks|model.SubjectTransactions) // an idle session may hold it
	}
	c := blameHolder(n, lock, what)
	c.evidence = append(waiting, c.evidence...)
	c.do = append(step.CancelFlush(n), c.do...)
	if ddl := stalls.Look(v, n).ChangesAlone(); ddl != nil && isRSU(v, n, ddl) {
		c.why = runsAlone(n)
		c.offerCancel(n, ddl)
	}
	return c
}

// offerCancel is for a schema change that runs on one server only. Whoever holds the lock, cancelling it ends the stop.
func (c *cause) offerCancel(n *model.Node, ddl *model.Process) {
	if c.rivals != nil {
		c.rivals, c.thread, c.action, c.do = nil, 0, "", unknownHolderAdvice(n)
	}
	c.do = append(slices.DeleteFunc(c.do, sparesWaiters), step.Local(step.Kill(n.ID, ddl.ID, cancelAdvice)))
}

// lockedDonor blames the lock that an SST takes on its donor.
func lockedDonor(v *rule.View, t *model.Transfer, n *model.Node) *cause {
	return &cause{
		id: model.CauseLock, text: n.Name + " blocks writes while it sends " + t.Joiner + " its data", nodes: []string{n.ID},
		why: "Its state transfer method locks the donor until all files are copied.",
		do: step.Harmless(
			whileLocked(v, t, "Send writes to another node until the transfer is complete."),
			"Use mariabackup or xtrabackup for the next transfer: they lock the donor only briefly.",
		),
		evidence: []model.Evidence{rule.Reported(n, "wsrep_local_state_comment", n.Status().StateComment)},
	}
}

// blameHolder names who holds the lock that blocks what.
func blameHolder(n *model.Node, lock *stall.Lock, what string) *cause {
	c, h := &cause{
		id: model.CauseLock, nodes: []string{n.ID},
		why: "Appliers cannot break a lock held by LOCK TABLES, FLUSH TABLES WITH READ LOCK or a backup, " +
			"so every later write-set waits.",
	}, lock.Holder
	if h == nil {
		c.blameUnknownHolder(n, lock, what)
	} else {
		c.text = fmt.Sprintf("%s on %s holds a lock blocking %s", holderName(h.ID, h.Thread), n.Name, what)
		c.evidence, c.do = []model.Evidence{rule.Reported(n, "holds the lock", describeOwner(h))}, holderAdvice(n, h)
		if lookup.OrdersKills(n) {
			c.do = append(c.do, step.Step{Text: orderedKillAdvice})
		}
		c.thread, c.action = killAction(n, h)
	}
	if lock.Deadlocked {
		c.text = fmt.Sprintf("thread %d on %s and %s wait for each other", lock.Stuck.ID, n.Name, what)
		if h == nil && !threads.RunsDDL(lock.Stuck) {
			c.text = fmt.Sprintf("a commit on %s and %s wait for each other", n.Name, what)
		}
		first := "No KILL helps: the holder of the lock waits for its turn, behind what waits for the lock. " +
			n.Name + " needs a restart."
		c.do = append(step.Harmless(first), restartAdvice(n.Name, n.ID)...)
		c.rivals, c.thread, c.action = nil, 0, string(model.EffectStop)
		c.evidence = append(c.evidence, rule.Reported(n, "waits for its turn", rule.DraftThread(lock.Stuck)),
			rule.Reported(n, waitForEachOther, "every client that could hold the lock waits for its turn"))
	}
	return c
}

func holderName(id uint64, p *model.Process) string {
	if p != nil && threads.Dumps(p) {
		return fmt.Sprintf("a dump in thread %d", id)
	}
	return fmt.Sprintf("thread %d", id)
}

// blameUnknownHolder offers the kill of the likeliest holder, as a guess.
func (c *cause) blameUnknownHolder(n *model.Node, lock *stall.Lock, what string) {
	c.text = fmt.Sprintf("a lock on %s blocks %s, its holder is unknown", n.Name, what)
	c.do, c.evidence, c.rivals = unknownHolderAdvice(n), unknownHolderEvidence(n), holderRivals(n, lock)
	if lock.Stuck != nil {
		c.rivals = []model.Rival{
			{Cause: "an idle session or a backup holds the lock", Check: "writes go on as soon as it disconnects"},
			{
				Cause: fmt.Sprintf("a client that waits for its turn under LOCK TABLES holds it, such as thread %d", lock.Stuck.ID),
				Check: "no KILL helps, only a restart. That shows here once the other clients have left " + n.Name,
			},
		}
	}
	p := lock.Likely
	if p == nil || lock.Deadlocked {
		return
	}
	c.text = fmt.Sprintf("%s on %s may hold a lock blocking %s", holderName(p.ID, p), n.Name, what)
	c.evidence = append(c.evidence, rule.Reported(n, "may hold the lock", rule.DraftThread(p)))
	if c.rivals == nil {
		c.rivals = []model.Rival{rivalClient}
	}
	if p == lock.Stuck {
		c.text += "; then no kill will help"
		slices.Reverse(c.rivals)
		c.do = step.Harmless("Send the clients of "+n.Name+" to another node, and have their pools disconnect.", spareWaiters)
	}
	if c.thread, c.action = killAction(n, &threads.Owner{ID: p.ID}); c.thread == 0 {
		return
	}
	const guess = "If the writers cannot wait, kill the connection of thread %d (%s). " +
		"That is a guess: the server does not list its locks."
	c.do[0] = step.Kill(n.ID, p.ID, fmt.Sprintf(guess, p.ID, mark.Client(p)))
	for _, other := range lock.Others[:min(len(lock.Others), mostCandidates)] {
		c.evidence = append(c.evidence, rule.Reported(n, "could also hold it", rule.DraftThread(other)))
	}
	if threads.Dumps(p) {
		c.do = slices.Insert(c.do, 1, step.Step{Text: dumpAdvice})
	}
}

const mostCandidates = 3

const dumpAdvice = "Run the next dump with --single-transaction, which locks no table."

var rivalClient = model.Rival{Cause: "a client holds the lock", Check: "writes go on as soon as it disconnects"}

// holderRivals are for a lock whose holder is unknown. One on the whole server is always a client's.
func holderRivals(n *model.Node, lock *stall.Lock) []model.Rival {
	if lock.Global || threads.HeldGlobally(n) {
		return nil
	}
	return []model.Rival{
		rivalClient,
		{Cause: "the server's own purge holds it, and waits for a slow disk", Check: "iostat -x on " + n.Name + " shows a busy volume"},
	}
}

func describeOwner(h *threads.Owner) string {
	text := fmt.Sprintf("thread %d", h.ID)
	if h.Thread != nil {
		text = rule.DraftThread(h.Thread)
	}
	if h.Object != "" {
		text += ", on " + mark.Label(h.Object)
	}
	return text
}

// killAction returns the action that kills a lock holder, unless the thread is protected or that would not help.
func killAction(n *model.Node, h *threads.Owner) (thread uint64, action string) {
	if kill.Refusal(n, h.ID, false) != "" {
		return 0, ""
	}
	return h.ID, "kill-connection"
}

func holderAdvice(n *model.Node, h *threads.Owner) []step.Step {
	who := ""
	switch p := h.Thread; {
	case p == nil:
	case stall.AwaitsTurn(n, p):
		return step.Harmless(
			fmt.Sprintf("Wait some seconds: thread %d waits for its turn, where no KILL reaches it.", h.ID),
			"If that lasts, check the disk of "+n.Name+" (iostat -x, dmesg). If the disk is idle, "+
				"the server is deadlocked.",
		)
	case kill.RollsBack(n, p):
		return step.Harmless(
			fmt.Sprintf("Wait: thread %d rolls back, and keeps its lock until that is done.", h.ID),
			"Watch its changed rows fall in the Queries pane. A restart would have to do the same rollback.",
		)
	case threads.Ending(p):
		return step.Harmless(
			fmt.Sprintf("Thread %d is killed already, but has not ended, and no rollback is seen.", h.ID),
			"Check the disk of "+n.Name+", and read its error log. Send its clients to another node meanwhile.",
		)
	case threads.Dumps(p):
		const text = "Kill the connection of thread %d (%s): writes go on at once, and the dump has to start over."
		return []step.Step{step.Kill(n.ID, h.ID, fmt.Sprintf(text, h.ID, mark.Client(p))), {Text: dumpAdvice}}
	default:
		who = " (" + mark.Client(h.Thread) + ")"
	}
	return []step.Step{
		{Text: fmt.Sprintf("Have the owner of thread %d on %s%s commit, "+
			"unlock its tables or finish its backup.", h.ID, n.Name, who)},
		step.Kill(n.ID, h.ID,
			"If nobody answers, kill that connection: this releases its lock. A killed backup has to start over."),
	}
}

const orderedKillAdvice = "This release runs each KILL in total order, so it probably waits behind the blocked " +
	"applier. If it does, end the holder's program on its own host."

const spareWaiters = "Do not kill what is waiting: " +
	"a schema change that is killed on one node only leaves it different from the others."

// unknownHolderAdvice returns the steps to take when the server does not identify the holder.
func unknownHolderAdvice(n *model.Node) []step.Step {
	switch locks := n.Sample.Slow.Locks; {
	case n.WithoutGalera():
		return step.Harmless(
			"Find out on "+n.Name+" who holds the lock: usually an idle session with an open transaction, or a backup.",
			"To see the holder, enable the metadata_lock_info plugin on MariaDB, or performance_schema's metadata locks.",
		)
	case locks != nil && locks.Metadata:
		return step.Harmless(
			"Read the server's list of metadata locks on "+n.Name+" before you kill anything: "+
				"no single holder follows from it.",
			spareWaiters,
		)
	}
	return step.Harmless(
		"Find out on "+n.Name+" who holds the lock before you kill anything: a backup, "+
			"FLUSH TABLES WITH READ LOCK, LOCK TABLES or an open transaction, usually in a session that is now idle.",
		"To see the holder next time, enable the metadata_lock_info plugin on MariaDB, or performance_schema's metadata lock instrument elsewhere. Not now: installing the plugin would hang too.",
		spareWaiters,
	)
}

// unknownHolderEvidence explains why the holder cannot be identified.
func unknownHolderEvidence(n *model.Node) []model.Evidence {
	if l := n.Sample.Slow.Locks; l != nil {
		if why := cmp.Or(l.Blind, mark.Message(l.Error)); why != "" {
			return []model.Evidence{rule.Reported(n, "locks", why)}
		}
	}
	return nil
}
