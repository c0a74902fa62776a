package recovery

import (
	"slices"

	"github.com/galeratop/galeratop/actions/recovery/internal/decide"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/logs/errorlog"
	"github.com/galeratop/galeratop/model"
)

func (n *node) isDamaged() bool { return n.Flaw(model.FlawDamaged) != nil }

func (ms members) hasSoundMember() bool {
	return slices.ContainsFunc(ms.inState(inPrimary), func(n *node) bool { return n.Synced() && !n.isDamaged() })
}

func (ms members) canBeRepaired(n *node) bool { return n.isDamaged() && ms.hasSoundMember() }

// damagedMember stops a member whose data is damaged, to rebuild it from one that is sound.
func damagedMember(w *world) *steps.Move {
	members := w.inState(inPrimary)
	i := slices.IndexFunc(members, (*node).isDamaged)
	if i < 0 || len(w.primaries) != 1 || !w.hasSoundMember() {
		return nil
	}
	n := members[i]
	const why = "its error log says that its data is damaged"
	if !n.reachable {
		return newRejoin(w).rejoinBySST(n, why)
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

func unequal(w *world) *steps.Move {
	if !w.open.is(decide.CodeUnequal) {
		return nil
	}
	return w.askOpen()
}

// whyMayBeRight returns the evidence that a node was voted out without having failed itself, or "". It may be the only
// one that could apply a write-set, because the data of the others is damaged or wrong.
func (n *node) whyMayBeRight() string {
	switch {
	case !n.wasOutvoted():
		return ""
	case n.Exit == nil:
		return "no log shows whether it failed to apply a write-set, or the others did"
	case errorlog.FailedToApply(n.Exit.Line):
		return ""
	}
	return model.LogQuote + n.Exit.Line
}

// isAllThatIsKept reports whether a person has given up all data but that of the node, and of those voted out with it.
func (w *world) isAllThatIsKept(n *node) bool {
	isKept := func(o *node) bool {
		hasData, sameSide := !o.dead && !o.isEmpty(), o == n || o.wasOutvoted()
		return hasData && !sameSide && !o.chosenAgainst
	}
	return len(w.Choices.Losers) > 0 && !slices.ContainsFunc(w.members, isKept)
}
