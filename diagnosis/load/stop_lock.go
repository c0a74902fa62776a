package load

import (
	"cmp"
	"fmt"

	"github.com/galeratop/galeratop/diagnosis/internal/kill"
	"github.com/galeratop/galeratop/diagnosis/internal/step"
	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/threads"
)

// blameLockHolder fills c with the holder of the lock that blocks what. It offers a kill only if the server lists that
// thread's lock.
func blameLockHolder(c *cause, n *model.Node, h *threads.Owner, what string) {
	c.why = "Appliers cannot break a lock held by LOCK TABLES, FLUSH TABLES WITH READ LOCK or a backup, so every later write-set waits."
	if h == nil {
		blameUnknownHolder(c, n, what)
		return
	}
	c.text = fmt.Sprintf("thread %d on %s holds a lock blocking %s", h.ID, n.Name, what)
	c.evidence = append(c.evidence, holderEvidence(n, h)...)
	c.do = holderAdvice(n, h)
	c.thread, c.action = killAction(n, h)
}

// blameUnknownHolder goes by the process list. If every client that could hold the lock is stuck in its commit, it does
// not matter which one does.
func blameUnknownHolder(c *cause, n *model.Node, what string) {
	c.text = fmt.Sprintf("a lock on %s blocks %s, its holder is unknown", n.Name, what)
	c.do = unknownHolderAdvice(n)
	c.evidence = append(c.evidence, unknownHolderEvidence(n)...)
	stuck, onlySuch := stuckClients(n)
	switch {
	case stuck == nil:
		c.rivals = holderRivals(n)
	case onlySuch:
		c.text = fmt.Sprintf("a commit on %s and %s wait for each other", n.Name, what)
		c.do = deadlockAdvice(n)
		c.evidence = append(c.evidence, rule.Reported(n, "in its commit", rule.DraftThread(stuck)),
			rule.Reported(n, waitForEachOther, "every client that could hold the lock is in its commit"))
	default:
		c.rivals = []model.Rival{
			{Cause: "an idle session or a backup holds the lock", Check: "writes go on as soon as it disconnects"},
			{
				Cause: fmt.Sprintf("a client in its commit holds it, such as thread %d in an import with LOCK TABLES", stuck.ID),
				Check: "no KILL helps, only a restart. That shows here once the other clients have left " + n.Name,
			},
		}
	}
}

var rivalClient = model.Rival{Cause: "a client holds the lock", Check: "writes go on as soon as it disconnects"}

// holderRivals are for a lock whose holder is unknown. One on the whole server is always a client's.
func holderRivals(n *model.Node) []model.Rival {
	if threads.HeldGlobally(n) {
		return nil
	}
	return []model.Rival{
		rivalClient,
		{Cause: "the server's own purge holds it, and waits for a slow disk", Check: "iostat -x on " + n.Name + " shows a busy volume"},
	}
}

func holderEvidence(n *model.Node, h *threads.Owner) []model.Evidence {
	out := []model.Evidence{rule.Reported(n, "holds the lock", describeOwner(h))}
	if stuckInCommit(n, h.Thread) {
		out = append(out, rule.Reported(n, waitForEachOther, "the holder has been in its commit for "+phrase.Span(h.Thread.Time)))
	}
	return out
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
	case stuckInCommit(n, p):
		return deadlockAdvice(n)
	case kill.InCommit(n, p):
		return step.Harmless(
			fmt.Sprintf("Wait some seconds: thread %d is in its commit, where no KILL reaches it.", h.ID),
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
