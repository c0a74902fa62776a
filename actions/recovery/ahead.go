package recovery

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
)

// outlook shows where a recovery stands, and what is likely to follow.
type outlook struct {
	members
	primaries int
}

// returns lists the actions after which a node is in the group.
var returns = []string{
	service.Start, service.ForceSST, service.ForceSSTWithCopy, service.ForceSSTAnew, service.Bootstrap, service.MarkAndBootstrap,
	opBootstrapAnew, opMakePrimary, opReconnect,
}

const (
	chooseAhead        = "Choose whose data is kept"
	bootstrapKeptAhead = "Bootstrap the cluster from the side that is kept"
)

// ahead forecasts the steps after m. It decides nothing: each step is derived anew when its time comes.
func (v *outlook) ahead(m *steps.Move) []string {
	if m.Kind == steps.Done || m.Kind == steps.Refused || m.Situation == steps.Blind || m.Situation == electionID {
		return nil
	}
	if asksForSide(m) {
		var sides []string
		for _, side := range slices.Backward(m.Sides) { // the first is the most likely to be kept
			sides = append(sides, side.Names)
		}
		return []string{"Stop the side you give up: " + strings.Join(sides, ", or "), "Rebuild that side by SST"}
	}
	if asksForSide(m.Instead) || m.Situation == backupUnreadID {
		return []string{chooseAhead}
	}
	stops, starts := v.nodesAhead(m)
	onlyLosersServe := len(v.inState(inPrimary)) > 0 && !v.keptSideServes()
	if (v.primaries > 0 && !onlyLosersServe) || (m.Order != nil && founds(*m.Order)) {
		return append(stops, starts...)
	}
	if len(v.inState(nonPrimary)) > 0 {
		return slices.Concat(stops, []string{"Make the component of the most advanced node Primary"}, starts)
	}
	// Which node comes first is not known yet.
	others := slices.Repeat([]string{"Rejoin the next node"}, max(0, len(starts)-1))
	first := "Bootstrap the cluster from the most advanced node"
	if len(v.losers()) > 0 { // those may be further
		first = bootstrapKeptAhead
	}
	return slices.Concat(stops, []string{first}, others)
}

// nodesAhead forecasts the stops and the starts of single nodes after m.
func (v *outlook) nodesAhead(m *steps.Move) (stops, starts []string) {
	losers := v.losers()
	for _, n := range v.members {
		givenUp := n.state == inPrimary && slices.Contains(losers, n.ID)
		stopsNow := orders(m, n, service.Stop, service.Kill, opStopSQL)
		stopsLater := (givenUp && !stopsNow) || slices.Contains(m.Covers, steps.Order{Node: n.ID, Action: service.Stop})
		if stopsLater {
			stops = append(stops, "Stop "+n.Name)
		}
		out := stopsNow || stopsLater || !v.needsNoStart(n)
		if out && !n.dead && !orders(m, n, returns...) {
			starts = append(starts, "Bring "+n.Name+" back")
		}
	}
	return stops, starts
}

// orders reports whether m does one of some actions to a node.
func orders(m *steps.Move, n *node, actions ...string) bool {
	return m.Order != nil && m.Order.Node == n.ID && slices.Contains(actions, m.Order.Action)
}

// needsNoStart reports whether a node is in the group or comes by itself, as non-Primary nodes do once one is made Primary.
func (v *outlook) needsNoStart(n *node) bool {
	if n.live && (n.state == unread || n.state == unreadable) {
		return true
	}
	return n.state == inPrimary || n.state == isJoining || (n.state == nonPrimary && v.primaries == 0)
}
