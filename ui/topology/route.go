package topology

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// Route is where some balancers send the same clients to the same servers.
type Route struct {
	Kind  RouteKind
	From  []*model.Balancer
	To    []Target // none: no node is left
	Level model.Level
	Left  model.Num // Lingering: the connections
}

// RouteKind is whose route it is.
type RouteKind int

// The kinds of routes, in the order in which they are drawn.
const (
	Silent    RouteKind = iota // the balancer does not answer, so its routes are unknown
	Writes                     // new clients of the pools for writes
	Lingering                  // their older connections, which go on writing elsewhere
	Reads
)

// Target is the end of a route.
type Target struct {
	ID   string // "" if it is no known node
	Name string
}

// routes returns the routes of all balancers, with those that are equal as one.
func (c *carder) routes() (all []Route) {
	for i := range c.e.Snap.Balancers {
		for _, r := range c.routesOf(&c.e.Snap.Balancers[i]) {
			same := slices.IndexFunc(all, func(o Route) bool { return o.Kind == r.Kind && o.Kind != Silent && slices.Equal(o.To, r.To) })
			if same < 0 {
				all = append(all, r)
				continue
			}
			have := &all[same]
			have.From, have.Left, have.Level = append(have.From, r.From...), sum(have.Left, r.Left), max(have.Level, r.Level)
		}
	}
	slices.SortStableFunc(all, func(a, b Route) int { return cmp.Compare(a.Kind, b.Kind) })
	c.setLevels(all)
	return all
}

func (c *carder) routesOf(b *model.Balancer) []Route {
	from := []*model.Balancer{b}
	if b.Link == model.LinkConnecting && b.Failure == nil {
		return []Route{{Kind: Silent, From: from}}
	}
	if !b.Up() {
		return []Route{{Kind: Silent, From: from, Level: model.LevelWarning}}
	}
	writes, lingering, reads := Route{Kind: Writes, From: from}, Route{Kind: Lingering, From: from}, Route{Kind: Reads, From: from}
	has := map[model.PoolRole]bool{}
	for i := range b.Backends {
		backend := &b.Backends[i]
		has[backend.Role] = true
		if p := partOf(backend); p == writer {
			c.extend(&writes, backend)
		} else if p == reader {
			c.extend(&reads, backend)
		}
	}
	var routes []Route
	if has[model.PoolWrites] || !has[model.PoolReads] {
		routes = append(routes, writes)
	}
	if c.linger(&lingering, b, writes.To); len(lingering.To) > 0 {
		routes = append(routes, lingering)
	}
	if has[model.PoolReads] {
		routes = append(routes, reads)
	}
	return routes
}

// linger finds the nodes that write for clients whom the balancer would now send to its one writer.
func (c *carder) linger(r *Route, b *model.Balancer, writers []Target) {
	for i := range b.Backends {
		old := &b.Backends[i]
		elsewhere := len(writers) == 1 && writers[0].ID != old.Node && old.Role == model.PoolWrites
		if !elsewhere || old.Connections.V == 0 || c.shares[old.Node].V == 0 {
			continue
		}
		c.extend(r, old)
		r.Left, r.Level = sum(r.Left, old.Connections), max(r.Level, model.LevelNotice)
		if !old.State.Held() {
			r.Level = model.LevelWarning
		}
	}
}

func (c *carder) extend(r *Route, b *model.Backend) {
	to := Target{Name: b.Name + "?"}
	if n := c.nodes[b.Node]; n != nil {
		to = Target{n.ID, n.Name}
	}
	at, found := slices.BinarySearchFunc(r.To, to, func(a, b Target) int {
		return cmp.Or(humanize.CompareNatural(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	if !found {
		r.To = slices.Insert(r.To, at, to)
	}
}

// setLevels raises the level of routes that end nowhere or at a node that fails its clients, and of writes that take
// different routes.
func (c *carder) setLevels(routes []Route) {
	writeRoutes := 0
	for _, r := range routes {
		if r.Kind == Writes {
			writeRoutes++
		}
	}
	for i := range routes {
		r, role := &routes[i], model.PoolWrites
		if r.Kind == Reads || len(r.To) > 1 { // a pool that spreads its clients may be for reading without saying so
			role = model.PoolReads
		}
		fails := func(to Target) bool { return c.fails(to.ID, role) }
		switch {
		case r.Kind == Silent:
		case len(r.To) == 0, slices.ContainsFunc(r.To, fails):
			r.Level = model.LevelCritical
		case r.Kind == Writes && writeRoutes > 1:
			r.Level = model.LevelWarning
		}
	}
}

// fails reports whether clients get errors there, or the wrong data.
func (c *carder) fails(id string, role model.PoolRole) bool {
	switch why := c.ruling().Reason(id, role); why {
	case judge.Foreign, judge.Maintenance:
		return false
	case judge.Diverged:
		return !c.ruling().Passes(id, role)
	case judge.ReadsOnly: // unless the cluster is a standby
		return slices.ContainsFunc(c.e.Snap.Nodes, func(n *model.Node) bool { return c.ruling().Passes(n.ID, role) })
	default:
		return why.Rank == judge.Barred
	}
}
