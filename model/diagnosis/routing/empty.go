package routing

import (
	"cmp"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// findEmptyPools finds pools in which no server gets clients. Those for writes say more than those for reads.
func findEmptyPools(f *front) []model.Finding {
	var empty routes
	for _, p := range f.pools {
		// A pool of one server beside the writer's is a door to that node, and closes with it.
		door := len(p.routes) == 1 && f.sites[p.balancer].takesWrites
		if !p.routes.has(route.active) && !door && !p.routes[0].Reserve {
			empty = append(empty, p.routes...)
		}
	}
	if writes := empty.where(route.writes); len(writes) > 0 {
		empty = writes
	}
	if len(empty) == 0 || f.Discovering() {
		return nil
	}
	x := model.Finding{
		Nodes: empty.nodes(), Evidence: f.evidence(empty), Title: "NO NODE LEFT at " + empty.places(),
		Why: "The balancer turns away every new client, so the application is down however healthy the cluster is.",
	}
	served := f.routes.where(func(r route) bool { return r.writes() && r.active() && r.occupied() })
	switch {
	case !empty[0].writes():
		x.Level, x.Title = model.LevelWarning, "No node left for reads at "+empty.places()
		x.Why = "Clients of pool " + empty[0].Pool + " are turned away, unless the balancer falls back on the writer."
	case len(served) > 0 && empty.clients() == 0:
		x.Level, x.Title = model.LevelWarning, "No node left in pool "+empty[0].Pool+" of "+empty.places()
		x.Why = "Whoever connects there is turned away. That may be nobody yet: " + served.doing("serves", "serve") + " clients."
	}
	f.explainEmpty(&x, empty)
	return []model.Finding{x}
}

// absence is why a server gets no clients. Those that are quickest to end come first.
type absence int

const (
	absentByCheck absence = iota
	absentAsDonor
	absentAsFull
	absentByOrder
	absentAsSpare
	absentUnknown
	absentUnfit
)

var absences = []struct{ one, many, do string }{
	absentByCheck: {"is healthy but fails the check", "are healthy but fail the check", ""},
	absentAsDonor: {
		"is a donor or desynced, which the check refuses", "are donors or desynced, which the check refuses",
		"Resync a node that is desynced by hand. Let a transfer run: unless it blocks the donor, have the check pass donors, " +
			"with AVAILABLE_WHEN_DONOR=1 for clustercheck or available_when_donor for MaxScale.",
	},
	absentAsFull: {
		"has no connection left", "have no connections left", "Free connections, or raise max_connections: the check needs one too.",
	},
	absentByOrder: {"is held out", "are held out", "End the drain, the maintenance or the weight 0 of a node on which nobody works."},
	absentAsSpare: {
		"stands by but is not promoted", "stand by but are not promoted",
		"Have the balancer choose a writer anew: on ProxySQL, LOAD MYSQL SERVERS TO RUNTIME, which also applies pending edits.",
	},
	absentUnknown: {"is out", "are out", "See whether the balancer has the nodes' present addresses, and whether they answer there."},
	absentUnfit:   {"cannot serve", "cannot serve", "Bring a node back: its own finding says how."},
}

func (f *front) absenceOf(r route) absence {
	n := f.Node(r.Node)
	switch {
	case r.ordered():
		return absentByOrder
	case r.in():
		return absentAsSpare
	case n == nil:
		return absentUnknown
	case f.healthy(n, r.Role):
		return absentByCheck
	case judge.IsFull(n):
		return absentAsFull
	case n.Up() && n.Status().InPrimary() && n.Status().State() == model.StateDonor:
		return absentAsDonor
	case !n.Up() && !f.gone(n) && len(f.Transfers) == 0:
		return absentUnknown
	}
	return absentUnfit
}

// explainEmpty adds why each server is out, and what to do about it.
func (f *front) explainEmpty(x *model.Finding, empty routes) {
	var reasons []string
	for why, words := range absences {
		out := empty.where(func(r route) bool { return f.absenceOf(r) == absence(why) })
		if len(out) == 0 {
			continue
		}
		names := f.servers(out)
		reason := humanize.Some(names) + " " + humanize.Agree(len(names), words.one, words.many)
		if absence(why) == absentByCheck {
			reason += out.quoteWhy()
		}
		reasons, x.Do = append(reasons, reason), append(x.Do, cmp.Or(words.do, failingCheckAdvice(out[0])))
	}
	x.Title += ": " + strings.Join(reasons, "; ")
	for _, r := range empty.where(route.returnable) {
		if n := f.Node(r.Node); n != nil && f.mayReturn(n) {
			x.Action, x.Nodes = "undrain", first(n.ID, x.Nodes)
			return
		}
	}
}
