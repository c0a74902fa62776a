package routing

import (
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
)

// Inform adds to a finding of another rule, whose sentences are drafts, what the balancers do with the clients.
func Inform(v *rule.View, x *model.Finding) {
	withdrawRefused(v, x)
	if !hasBalancers(v) {
		return
	}
	f := rule.Once(v, frontOf)
	f.offerQueryRule(x)
	switch rule.ByID(x.Rule).Routes {
	case rule.RoutesChooseSide:
		f.informOfSides(x)
	case rule.RoutesHarmClients:
		f.informOfClients(x)
	case rule.RoutesSpreadWrites:
		f.informOfSpread(x)
	case rule.RoutesLogIn:
		if failing := f.routesOf(x).where(route.failing); len(failing) > 0 {
			x.Do = slices.Concat([]string{"The check of " + failing.places() + " fails there too: try its account first."}, x.Do)
		}
	case rule.RoutesMimic:
		if v.Active("two-writers") {
			x.Do = slices.Concat([]string{"End the two writers first: their conflicts give clients the same error 1213."}, x.Do)
		}
	case rule.RoutesAreEvidence:
		x.Evidence = slices.Concat(x.Evidence, f.evidence(f.routesOf(x)))
	}
	if n := v.Node(x.About); n != nil && x.Action == "drain" && v.Drained(n) && !f.split() { // there it also stops direct clients
		x.Action = ""
	}
}

// withdrawRefused takes an action off a finding if the judge would refuse it.
func withdrawRefused(v *rule.View, x *model.Finding) {
	n := v.Node(x.About)
	if n == nil && len(x.Nodes) > 0 {
		n = v.Node(x.Nodes[0])
	}
	if n == nil || !n.Up() {
		return
	}
	switch x.Action {
	case "undrain":
		if why := judge.Reopened(v.Snapshot, n.ID); why.Rank > judge.Good {
			x.Action, x.Do = "", slices.Concat([]string{"Give " + n.Name + " no clients yet: " + why.String() + "."}, x.Do)
		}
	case "drain", "drain-kill":
		if len(rule.Ruling(v).Without(n.ID).To) == 0 {
			x.Action = ""
		}
	}
}

// routesOf returns the routes to the node that a finding is about, or else to all its nodes.
func (f *front) routesOf(x *model.Finding) routes {
	if f.Whole.Node(x.About) != nil {
		return f.routes.to(x.About)
	}
	return f.routes.where(func(r route) bool { return slices.Contains(x.Nodes, r.Node) })
}

func (f *front) informOfSides(x *model.Finding) {
	used := f.routes.where(func(r route) bool { return r.used() && r.inUse() })
	if writes := used.where(route.writes); len(writes) > 0 {
		x.Title += "; " + f.destinations(writes, "writes")
	}
	x.Evidence = slices.Concat(x.Evidence, f.evidence(used))
}

func (f *front) informOfClients(x *model.Finding) {
	all := f.routesOf(x)
	x.Evidence = slices.Concat(x.Evidence, f.evidence(all))
	if sent := all.where(route.active).where(route.inUse); len(sent) > 0 {
		x.Title += "; " + sent.doing("still sends", "still send") + " clients to " + humanize.Some(f.servers(sent))
	} else if stay := all.where(route.occupied); len(stay) > 0 {
		x.Title += "; " + humanize.Count(stay.clients(), "client") + " of " + stay.places() + " still on " + humanize.Some(f.servers(stay))
	}
}

// informOfSpread names the pools whose clients are on several nodes that write. If the pools for writes lead to only
// one of those, the application writes through one for reads.
func (f *front) informOfSpread(x *model.Finding) {
	var spread routes
	for _, p := range f.pools {
		if writers := p.routes.where(route.active).where(f.writing); len(writers) > 1 {
			spread = append(spread, writers...)
		}
	}
	if len(f.routes.where(route.writes).where(f.writing).nodes()) > 1 {
		spread = spread.where(route.writes)
	}
	if len(spread) == 0 {
		return
	}
	x.Title += "; pool " + spread[0].Pool + " of " + spread.places() + " spreads clients over " + humanize.Some(f.servers(spread))
	x.Evidence = slices.Concat(x.Evidence, f.evidence(spread))
	x.Do = slices.Concat([]string{"Send these writes through a pool with one writer: backup on HAProxy, max_writers=1 on ProxySQL."}, x.Do)
}
