package recovery

import (
	"slices"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/logs/errorlog"
	"github.com/galeratop/galeratop/model"
)

func (n *node) isDamaged() bool { return n.Flaw(model.FlawDamaged) != nil }

func (w *world) hasSoundMember() bool {
	return slices.ContainsFunc(w.inState(inPrimary), func(n *node) bool { return n.Synced() && !n.isDamaged() })
}

func (w *world) canBeRepaired(n *node) bool { return n.isDamaged() && w.hasSoundMember() }

// damagedMember stops a member whose data is damaged, to rebuild it from one that is sound.
func damagedMember(w *world) *steps.Move {
	members := w.inState(inPrimary)
	i := slices.IndexFunc(members, (*node).isDamaged)
	if i < 0 || len(w.primaries) != 1 || !w.hasSoundMember() {
		return nil
	}
	n := members[i]
	const why = "its error log says that its data is damaged"
	if !w.reachesHost(n) {
		return w.rejoinBySST(n, why)
	}
	return w.act(steps.Order{Node: n.ID, Action: service.Stop}, steps.Move{
		Code: "damaged", Name: damagedName, Title: "Stop " + n.Name + ", to rebuild it from a sound node",
		Found: []model.Evidence{row(n.Name, "error log", model.LogQuote+n.Flaw(model.FlawDamaged).Proof)},
		Means: n.Name + ": " + why + ". As a donor, it would pass that on.",
		Will:  []string{"if it has been repaired, leave, and run galeratop verify"},
		Lost:  []string{"nothing yet: its data stays where it is"},
	})
}

const damagedName = "The data of a member is damaged"

// unequalRows tells members apart whose rows galeratop verify has found to differ.
func unequalRows(_ *world, all members) *conflict {
	c := &conflict{
		code: codeUnequal, title: "Whose rows do you keep? galeratop verify has found that they differ",
		means:  "The nodes have applied the same write-sets, so some rows were changed outside Galera.",
		advice: "if you have corrected the rows, leave, and run galeratop verify again", lost: "rows that only it has",
	}
	var rest []*node
	for _, n := range all.inState(inPrimary) {
		if flaw := n.Flaw(model.FlawUnequal); flaw != nil {
			c.sides, c.proof = append(c.sides, []*node{n}), append(c.proof, row(n.Name, "differs in", flaw.Proof))
		} else {
			rest = append(rest, n)
		}
	}
	c.sides = append(c.sides, rest)
	return c
}

func unequal(w *world) *steps.Move {
	if !w.open.is(codeUnequal) {
		return nil
	}
	return w.askOpen()
}

// mayBeRight reports whether a node was voted out without having failed itself. It may be the only one that could apply
// a write-set, because the data of the others is damaged or wrong.
func (n *node) mayBeRight() bool {
	return n.wasOutvoted() && (n.Exit == nil || !errorlog.FailedToApply(n.Exit.Line))
}

// lostVote tells the Primary Component from such nodes.
func lostVote(w *world, all members) *conflict {
	if len(w.primaries) != 1 {
		return nil
	}
	c := &conflict{
		code: "outvoted", name: "A node was voted out, and may be the sound one", advice: compareFirst,
		means: "The majority wins a vote even if its own data is damaged, or lacks rows.",
	}
	var out []*node
	for _, n := range all.inState(isStopped, outside) {
		if !n.mayBeRight() {
			continue
		}
		why := "no log shows whether it failed to apply a write-set, or the others did"
		if n.Exit != nil {
			why = model.LogQuote + n.Exit.Line
		}
		out, c.proof = append(out, n), append(c.proof, row(n.Name, "voted out", why))
	}
	group := w.membersOf(w.primaries[0])
	for _, n := range group {
		if n.isDamaged() {
			c.proof = append(c.proof, row(n.Name, "its data", "DAMAGED, by its error log"))
		}
	}
	c.title = "Whose data do you keep? " + names(out) + " may have applied a write on which the others failed"
	c.sides, c.lost = [][]*node{group, out}, "its writes since the vote, and rows that only it has"
	return c
}

// isAllThatIsKept reports whether a person has given up all data but that of the node, and of those voted out with it.
func (w *world) isAllThatIsKept(n *node) bool {
	isKept := func(o *node) bool {
		hasData, sameSide := !o.dead && !o.isEmpty(), o == n || o.wasOutvoted()
		return hasData && !sameSide && !o.givenUp
	}
	return len(w.Choices.Losers) > 0 && !slices.ContainsFunc(w.members, isKept)
}
