package load

import (
	"cmp"
	"fmt"

	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/threads"
)

// blameLockHolder fills c with the holder of the lock that blocks what. It offers a kill only if the server lists that
// thread's lock.
func blameLockHolder(c *cause, n *model.Node, h *threads.Owner, what string) {
	c.why = "Appliers cannot break a lock held by LOCK TABLES, FLUSH TABLES WITH READ LOCK or a backup, so every later write-set waits."
	if h == nil {
		c.text = fmt.Sprintf("a lock on %s blocks %s, its holder is unknown", n.Name, what)
		c.do = unknownHolderAdvice(n)
		c.evidence = append(c.evidence, unknownHolderEvidence(n)...)
		return
	}
	c.text = fmt.Sprintf("thread %d on %s holds a lock blocking %s", h.ID, n.Name, what)
	c.evidence = append(c.evidence, rule.Reported(n, "holds the lock", describeOwner(h)))
	c.do = holderAdvice(n, h)
	c.thread, c.action = killAction(n, h)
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

// killAction returns the action that kills a lock holder, unless the thread is protected.
func killAction(n *model.Node, h *threads.Owner) (thread uint64, action string) {
	if h.Thread == nil || threads.Protected(h.Thread, n.Sample) != "" {
		return 0, ""
	}
	return h.ID, "kill-connection"
}

func holderAdvice(n *model.Node, h *threads.Owner) []string {
	who := ""
	if h.Thread != nil {
		who = " (" + mark.Client(h.Thread) + ")"
	}
	return []string{
		fmt.Sprintf("Have the owner of thread %d on %s%s commit, unlock its tables or end its backup.", h.ID, n.Name, who),
		"If nobody answers, kill that connection: this releases its lock. A killed backup has to start over.",
	}
}

// unknownHolderAdvice returns the steps to take when the server does not identify the holder.
func unknownHolderAdvice(n *model.Node) []string {
	return []string{
		"Find out on " + n.Name + " who holds the lock before you kill anything: a backup, FLUSH TABLES WITH READ LOCK or LOCK TABLES, usually in a session that is now idle.",
		"To see the holder next time, enable the metadata_lock_info plugin on MariaDB, or performance_schema's metadata lock instrument elsewhere. Not now: installing the plugin would hang too.",
		"Do not kill what is waiting: a schema change that is killed on one node only leaves it different from the others.",
	}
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
