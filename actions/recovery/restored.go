package recovery

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/actions/internal/loss"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// The newest data is not always the wanted data: a backup is restored in order to undo later writes.

// whyRestored returns the evidence that somebody has put older data on a node, once its position is known; else "".
func (w *world) whyRestored(n *node) string {
	if n.state != isStopped || (n.reading.Recovered == nil && !n.reading.Position().Exact()) {
		return ""
	}
	return loss.WhyRestored(n.reading, w.Logs[n.ID])
}

// restoredBackup tells nodes with a backup from those with later writes.
func restoredBackup(w *world, all members) *conflict {
	c := &conflict{
		code: codeRestored, name: "A backup was restored", advice: "to undo the later writes, keep the restored node",
		means: "The newest data is not the right one if the backup was restored to undo a mistake.",
	}
	var backups lists.Groups[host.Position, *node]
	var restored, others []*node
	for _, n := range all.inState(isStopped, inPrimary, isJoining, nonPrimary) {
		why := w.whyRestored(n)
		if why == "" {
			others = append(others, n)
			continue
		}
		backups.Add(n.reading.Position(), n)
		restored, c.proof = append(restored, n), append(c.proof, row(n.Name, "its data", why))
	}
	for _, at := range backups.Keys {
		c.sides = append(c.sides, backups.Of[at])
	}
	differs := func(n *node) bool { return !slices.Contains(backups.Keys, n.lastPosition()) }
	if slices.ContainsFunc(others, differs) {
		c.sides = append(c.sides, w.lineages(others)...)
	}
	if len(restored) == 0 || len(c.sides) < 2 {
		return nil
	}
	c.title = "Whose data do you keep? A backup was restored on " + names(restored)
	if at := restored[0].reading.Position(); at.Exact() && len(backups.Keys) == 1 {
		c.fork = model.N(at.Seqno + 1)
	}
	return c
}

// restoredFork returns the first seqno that a restored node lacks, or 0 if there is no such conflict.
func (w *world) restoredFork() int64 {
	if w.open.is(codeRestored) {
		return w.open.fork.Or(0)
	}
	return 0
}

func restoredData(n *node) string {
	if at := n.reading.Position(); at.Exact() {
		return fmt.Sprintf("the data that was restored on %s, of seqno %d", n.Name, at.Seqno)
	}
	return "the data that was restored on " + n.Name
}
