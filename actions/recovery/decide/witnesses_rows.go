package decide

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// These witnesses speak of rows that were changed outside the order of write-sets.

// restoredBackup tells nodes with a backup from those with later writes.
func restoredBackup(f *Facts, all Members) *Conflict {
	c := &Conflict{
		Code: CodeRestored, Name: "A backup was restored", Advice: "To undo the later writes, keep the restored node.",
		Means: "The newest data is not the right one if the backup was restored to undo a mistake.",
	}
	var backups lists.Groups[history.Position, *Member]
	var restored, others Members
	for _, n := range all.in(Stopped, Primary, Joining, NonPrimary) {
		why := n.Restored
		if why == "" {
			others = append(others, n)
			continue
		}
		backups.Add(n.Backup, n)
		restored, c.Proof = append(restored, n), append(c.Proof, row(n.Name, "its data", why))
	}
	for _, at := range backups.Keys {
		c.Sides = append(c.Sides, backups.Of[at])
	}
	differs := func(n *Member) bool { return !slices.Contains(backups.Keys, n.Last) }
	if slices.ContainsFunc(others, differs) {
		c.Sides = append(c.Sides, f.lineages(others)...)
	}
	if len(restored) == 0 || len(c.Sides) < 2 {
		return nil
	}
	c.Title = "Which side do you keep? A backup was restored on " + restored.names()
	if again := restored.where(func(n *Member) bool { return n.NewBackup }); len(again) > 0 {
		c.Means += " Somebody has given up " + again.names() + ", but that may have been before the restore."
	}
	if at := restored[0].Backup; at.Seqno >= 0 && len(backups.Keys) == 1 {
		c.Fork = model.N(at.Seqno + 1)
	}
	return c
}

// lostVote tells the Primary Component from nodes that may have been right.
func lostVote(f *Facts, all Members) *Conflict {
	if len(f.Primaries) != 1 {
		return nil
	}
	c := &Conflict{
		Code: "outvoted", Name: "A node was voted out, and may be the sound one", Advice: compareFirst,
		Means: "The majority wins a vote even if its own data is damaged, or lacks rows.",
	}
	var out Members
	for _, n := range all.in(Stopped, Outside) {
		if n.Outvoted != "" {
			out, c.Proof = append(out, n), append(c.Proof, row(n.Name, "voted out", n.Outvoted))
		}
	}
	if len(out) == 0 {
		return nil
	}
	group := f.Primaries[0]
	for _, n := range group {
		if n.Damaged {
			c.Proof = append(c.Proof, row(n.Name, "its data", "DAMAGED, by its error log"))
		}
	}
	c.Title = "Which side do you keep? " + out.names() + " may have applied a write on which the others failed"
	c.addByRows(group)
	if len(c.Sides) > 1 {
		c.Title = "Which side do you keep? " + out.names() + " lost a vote, and the rows of " + group.names() +
			" differ too"
		c.Means = "The nodes that won the vote have only met the same error. None of them is known to be right."
		if first := c.Sides[0][0].Unequal; first != nil {
			c.Title += ", in " + first.Proof
		}
	}
	c.Sides, c.Lost = append(c.Sides, out), "the writes since the vote, and the rows that only that side has"
	return c
}

// uncompared tells nodes apart that are or were in a group without a history.
func uncompared(_ *Facts, contenders Members) *Conflict {
	all := contenders.where(func(n *Member) bool { return n.Nameless })
	c := &Conflict{
		Code: CodeUncompared, Title: "Whose rows do you keep? They were not compared on " + all.names(), Means: NamelessMeans,
		Advice: "First run galeratop verify, which shows the rows that differ. If none differs, keep any node.",
		Lost:   "the rows that only that side has",
	}
	for _, n := range all {
		c.Sides = append(c.Sides, Members{n})
		if l := n.Log; l != nil && history.IsSet(l.Started.UUID) {
			c.Proof = append(c.Proof,
				row(n.Name, "initial position, from its error log", fmt.Sprintf("%s:%d", l.Started.UUID, l.Started.Seqno)))
		}
	}
	return c
}

// unequalRows tells members apart whose rows galeratop verify has found to differ.
func unequalRows(_ *Facts, all Members) *Conflict {
	c := &Conflict{
		Code: CodeUnequal, Title: "Whose rows do you keep? A comparison has found that they differ",
		Means: "The nodes have applied the same write-sets, so some rows were changed outside Galera, " +
			"or by a schema change that gave each node other values.",
		Advice: "If you have corrected the rows, leave this recovery, and run galeratop verify again.",
		Lost:   "the rows that only that side has",
	}
	c.addByRows(all.in(Primary))
	return c
}

// addByRows adds a side for each member whose rows were found to differ, and one for the rest.
func (c *Conflict) addByRows(group Members) {
	var rest Members
	for _, n := range group {
		if flaw := n.Unequal; flaw != nil {
			c.Sides, c.Proof = append(c.Sides, Members{n}), append(c.Proof, row(n.Name, "differs in", flaw.Proof))
		} else {
			rest = append(rest, n)
		}
	}
	if rest != nil {
		c.Sides = append(c.Sides, rest)
	}
}
