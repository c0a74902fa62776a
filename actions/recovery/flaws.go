package recovery

import (
	"errors"
	"slices"

	"github.com/galeratop/galeratop/actions/recovery/decide"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/repair"
)

func (n *node) isDamaged() bool { return n.Flaw(model.FlawDamaged) != nil }

func (ms members) hasSoundMember() bool {
	return slices.ContainsFunc(ms.inState(inPrimary), func(n *node) bool { return n.Synced() && !n.isDamaged() })
}

// needsRebuild reports whether a node's damage is cured by an SST, and by nothing less.
func (w *world) needsRebuild(n *node) bool {
	return n.isDamaged() && w.hasSoundMember() && w.repairFor(n) == nil
}

const codeRepair, repairedWords = "repair", "repaired"

func rebuildWords(n *node) string { return "rebuild " + n.Name }

// repairFor returns the steps that repair a node's damage in place. It is nil if the node has another flaw too,
// or a person prefers an SST.
func (w *world) repairFor(n *node) *repair.Steps {
	if !n.isDamaged() || len(n.Flaws) > 1 || w.declared(rebuildWords(n)) {
		return nil
	}
	return repair.On(n.Node, n.Flaw(model.FlawDamaged).Proof)
}

func askRepair(n *node, fix *repair.Steps) *steps.Move {
	return &steps.Move{
		Kind: steps.Ask, Code: codeRepair, Name: damagedName, Node: n.ID,
		Title: "Repair a table on " + n.Name + " by hand",
		Found: []model.Evidence{row(n.Name, "error log", model.LogQuote+n.Flaw(model.FlawDamaged).Proof)},
		Means: "Run the commands below yourself. The server can repair this table without an SST. " +
			"It drops the rows that it cannot read, and says OK.",
		Will: []string{
			"Have " + n.Name + " write the table to its files: " + fix.Flush,
			"Copy the files as root on its host, and go on only if that has worked: " + fix.Copy,
			"Count the rows on " + n.Name + ", and go on also if that fails: " + fix.Count,
			"Run the repair on " + n.Name + ", which locks the table meanwhile: " + fix.Repair,
			repair.Compare,
			"If the repair ends with OK, and the error log names no other table, type " + quoted(repairedWords) + ".",
			"If the repair fails, type " + quoted(rebuildWords(n)) + " for an SST.",
		},
		Lost: []string{
			"The repair loses any damaged rows. Only the copy keeps their remains.",
			"An SST loses the rows of the MyISAM and Aria tables of " + n.Name + ", which the other nodes may lack.",
		},
		Question: &steps.Question{
			Need: steps.NeedWords, Answers: []string{repairedWords, rebuildWords(n)}, Text: "say how the repair went",
		},
	}
}

// markRepaired ends a node's flaw. If the table is still damaged, the next line of its error log raises it again.
func (a *Assistant) markRepaired(id string) error {
	options := &a.Runner.Options
	if options.Session.ReadOnly || options.Apart == nil {
		return errors.New("this console stores nothing")
	}
	return options.Apart.MarkSound(a.Runner.Latest(), []string{id}, model.FlawDamaged, options.Clock())
}

// damagedMember has a damaged table repaired, or else stops its member to rebuild it from one that is sound.
func damagedMember(w *world) *steps.Move {
	members := w.inState(inPrimary)
	for _, n := range members {
		if fix := w.repairFor(n); fix != nil {
			return askRepair(n, fix)
		}
	}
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
		Means: "The error log of " + n.Name + " says that its data is damaged. As a donor, " +
			"it would pass the damage on.",
		Will: []string{
			"After the SST that follows, the rows of tables that are not InnoDB exist only in the copy of its data.",
			"If " + n.Name + " has been repaired, leave this recovery, and run galeratop equal.",
		},
		Lossless: true,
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
