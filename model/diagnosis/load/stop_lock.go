package load

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/lockholder"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// lockCause blames a lock on a node, and names the schema changes that wait for it.
func lockCause(v *rule.View, n *model.Node, lock *stall.Lock) *model.Finding {
	if t := groupstall.Look(v, n).Transfer(); t != nil && threads.HeldGlobally(n) {
		return lockedDonor(v, t, n)
	}
	what, waiting := "the writes", []model.Evidence(nil)
	for _, change := range groupstall.Changes(v) {
		for _, at := range change.Blocked {
			if at.Node == n && (lock.Change == nil || at.Thread == lock.Change) {
				what, waiting = change.What, append(waiting, rule.Reported(n, "the schema change", rule.DraftThread(at.Thread)))
			}
		}
	}
	f := lockholder.Blame(v, n, lock, what)
	f.Evidence = append(waiting, f.Evidence...)
	if ddl := groupstall.Look(v, n).ChangesAlone(); ddl != nil && isRSU(v, n, ddl) {
		f.Why = runsAlone(n)
		offerCancel(f, n, ddl)
	}
	return f
}

// offerCancel is for a schema change that runs on one server only.
func offerCancel(f *model.Finding, n *model.Node, ddl *model.Process) {
	const text = "Cancel the schema change with KILL QUERY: it has changed nothing yet, and the node goes on at once."
	lockholder.ProposeCancel(f, n, step.Local(step.Kill(n.ID, ddl.ID, text)))
}

// lockedDonor blames the lock that an SST takes on its donor.
func lockedDonor(v *rule.View, t *model.Transfer, n *model.Node) *model.Finding {
	return &model.Finding{
		Cause: model.CauseLock, Nodes: []string{n.ID},
		Title: n.Name + " blocks writes while it sends " + t.Joiner + " its data",
		Why:   "Its state transfer method locks the donor until all files are copied.",
		Advice: step.Harmless(
			whileLocked(v, t, "Send writes to another node until the transfer is complete."),
			"Use mariabackup or xtrabackup for the next transfer: they lock the donor only briefly.",
		),
		Evidence: []model.Evidence{rule.Reported(n, "wsrep_local_state_comment", n.Status().StateComment)},
	}
}
