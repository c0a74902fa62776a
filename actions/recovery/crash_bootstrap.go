package recovery

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/actions/recovery/decide"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
)

// candidate is a stopped node with an exact position.
type candidate struct {
	*node
	position
}

// candidates returns the stopped nodes from which the cluster may be bootstrapped.
func (ms members) candidates() []candidate {
	var out []candidate
	for _, n := range ms.inState(isStopped) {
		if p := n.position; p.usable() && n.fate.Kept {
			out = append(out, candidate{n, p})
		}
	}
	return out
}

func (cr *crash) requireData() *steps.Move {
	if len(cr.candidates()) == 0 {
		return refuse("no-position", "No node has a position, so none can start first",
			"Without a history there is nothing to continue from. "+
				"A newly bootstrapped node has whatever data it has, and all others get a copy of that.", cr.members,
			"Look for the cause on the hosts, such as an emptied data directory or a state transfer that died.",
			"If no data is left, restore a backup on one node.")
	}
	return nil
}

// chooseSide asks for a side if the nodes were last seen in a split brain.
func (cr *crash) chooseSide() *steps.Move {
	if cr.open.is(decide.CodeLastSeen) {
		return cr.askOpen()
	}
	return nil
}

// bestCandidate returns the most advanced candidate. Ties go to one marked safe_to_bootstrap, then to one with an
// intact grastate.dat, then to one that is not damaged, then to one that could not join.
func bestCandidate(all []candidate) candidate {
	return slices.MinFunc(all, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(b.Seqno, a.Seqno), bit(b.safe())-bit(a.safe()), bit(a.torn)-bit(b.torn),
			bit(a.isDamaged())-bit(b.isDamaged()), bit(b.cannotJoin())-bit(a.cannotJoin()),
			humanize.CompareNatural(a.Name, b.Name))
	})
}

// cannotJoin reports whether any start of it is a bootstrap, as with the founder in a compose file.
func (c *candidate) cannotJoin() bool { return c.reading.State.Bootstraps.Value != "" }

func (c *candidate) safe() bool {
	return c.reading.SafeToBootstrap()
}

// bootstrap bootstraps from the most advanced node.
func (cr *crash) bootstrap() *steps.Move {
	all := cr.candidates()
	best, refusal := firstToStart(all, cr.mayStart)
	if refusal != nil {
		return refusal
	}
	m := steps.Move{Found: rowsOf(cr.members), Lost: cr.lostBy(best), GivesUp: cr.deadIDs()}
	m.Means = cr.whyFirst(best, all)
	order := steps.Order{Node: best.ID, Action: service.Bootstrap}
	if !best.safe() {
		order.Action = service.MarkAndBootstrap
		m.Will = append(m.Will, "safe_to_bootstrap is set to 1 in the grastate.dat of "+best.Name+".")
	}
	m.Title = "Bootstrap the cluster from " + best.Name
	cr.coverStarts(&m, best.node)
	return cr.withNewHistory(best, cr.act(order, m))
}

// coverStarts makes the confirmation of m also cover starting the other stopped nodes.
func (ms members) coverStarts(m *steps.Move, first *node) {
	rest := slices.DeleteFunc(ms.inState(isStopped), func(n *node) bool { return n == first || !n.fate.Kept })
	for _, n := range rest {
		m.Covers = append(m.Covers, steps.Order{Node: n.ID, Action: service.Start})
	}
	if len(rest) > 0 {
		m.Will = append(m.Will, names(rest)+" "+humanize.Agree(len(rest), "is", "are")+
			" then started, one node at a time. You confirm an SST separately.")
	}
}

func (ms members) whyFirst(best candidate, all []candidate) string {
	if !best.HasHistory() {
		return "The rows of " + best.Name + " are kept. Its cluster had no history, so it starts one, and all others get an SST."
	}
	equal := 0
	for _, c := range all {
		if c.Seqno == best.Seqno {
			equal++
		}
	}
	text := fmt.Sprintf("%s is at seqno %d, and no node is ahead of it.", best.Name, best.Seqno)
	if len(ms.losers()) > 0 {
		text = fmt.Sprintf("%s is at seqno %d, and no node whose data is kept is ahead of it.", best.Name, best.Seqno)
	}
	if equal > 1 {
		text += fmt.Sprintf(" %d nodes are at that seqno", equal)
		if best.safe() {
			text += "; its own grastate.dat marks it safe"
		}
		text += "."
	}
	if best.torn {
		text += " Its grastate.dat is missing, or lost its history in a crash during a schema change. So " +
			best.Name + " starts a new history. That loses no data, but all other nodes get an SST."
	}
	return text
}
