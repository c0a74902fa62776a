package routing

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/mark"
)

// front is what the balancers that can be read do with clients.
type front struct {
	*rule.View
	ruling *judge.Ruling
	pools  []*pool
	routes routes
	sites  map[*model.Balancer]site
}

// site sums up the pools of one balancer. There may be thousands, so no rule goes through all of them for each one.
type site struct {
	clients       int
	takesWrites   bool
	singleWriters int      // pools
	active        []string // the IDs of the nodes that get new clients in some pool, and "" for any other server
}

func siteOf(pools []*pool) (s site) {
	for _, p := range pools {
		s.clients += p.routes.clients()
		for _, r := range p.routes.where(route.active) {
			s.active, s.takesWrites = lists.AppendNew(s.active, r.Node), s.takesWrites || p.writes
		}
		if p.singleWriter() {
			s.singleWriters++
		}
	}
	return s
}

// pool is one pool of one balancer.
type pool struct {
	balancer *model.Balancer
	backends []model.Backend
	writes   bool
	routes   routes
	// passive is true if its balancer has no clients while another has, like the peer that does not hold the virtual address.
	passive bool
}

// route is a backend in its pool.
type route struct {
	*model.Backend
	pool *pool
}

type routes []route

func frontOf(v *rule.View) *front {
	f := &front{View: v, ruling: rule.Ruling(v), sites: map[*model.Balancer]site{}}
	for i := range v.Balancers {
		b := &v.Balancers[i]
		if !b.Up() {
			continue
		}
		pools := poolsOf(b)
		f.sites[b] = siteOf(pools)
		for _, p := range pools {
			f.pools, f.routes = append(f.pools, p), append(f.routes, p.routes...)
		}
	}
	clients := f.routes.clients()
	for _, p := range f.pools {
		p.passive = clients > 0 && f.sites[p.balancer].clients == 0
	}
	return f
}

func poolsOf(b *model.Balancer) (out []*pool) {
	for _, backends := range b.Pools() {
		p := &pool{balancer: b, backends: backends, writes: backends[0].Role == model.PoolWrites}
		for i := range backends {
			p.routes = append(p.routes, route{&backends[i], p})
		}
		out = append(out, p)
	}
	return out
}

// lasts reports whether a condition has held for some time. Until then, a one-shot command waits for it.
func (f *front) lasts(spell rule.Spell, needs time.Duration, level model.Level) bool {
	if f.At.Sub(f.Past.Spells.Note(spell)) >= needs {
		return true
	}
	f.Suspect(level)
	return false
}

// settingsHold reports whether a node's settings were read after a condition began. They are read seldom, and just after
// a drain or its end the old ones contradict the balancer.
func (f *front) settingsHold(spell rule.Spell, n *model.Node, level model.Level) bool {
	from := f.Past.Spells.Note(spell)
	if settings := n.Sample.Slow.Variables; settings != nil && !settings.At.Before(from) {
		return true
	}
	f.Want(n, model.SubjectVariables)
	f.Suspect(level)
	return false
}

func (r route) active() bool   { return r.State == model.BackendActive }
func (r route) occupied() bool { return r.Connections.V > 0 }
func (r route) used() bool     { return r.active() || r.occupied() }
func (r route) in() bool       { return r.State.In() }
func (r route) inUse() bool    { return !r.pool.passive }
func (r route) writes() bool   { return r.pool.writes }

// role returns what the most demanding clients of the routes come for.
func (rs routes) role() model.PoolRole {
	if rs.has(route.writes) {
		return model.PoolWrites
	}
	return model.PoolReads
}

// ordered reports whether a person has taken the server out.
func (r route) ordered() bool { return r.State.Held() && !r.Automatic }

// returnable reports whether an undrain would put the server back. It sets no weights.
func (r route) returnable() bool { return r.ordered() && !r.Weightless }

// failing reports whether a check, an agent or a monitor has taken the server out.
func (r route) failing() bool { return !r.in() && !r.ordered() }

func (rs routes) where(match func(route) bool) (out routes) {
	for _, r := range rs {
		if match(r) {
			out = append(out, r)
		}
	}
	return out
}

func (rs routes) has(match func(route) bool) bool { return slices.ContainsFunc(rs, match) }

func (rs routes) to(node string) routes {
	return rs.where(func(r route) bool { return r.Node == node })
}

// by groups the routes by a property.
func (rs routes) by(property func(route) string) (groups lists.Groups[string, route]) {
	for _, r := range rs {
		groups.Add(property(r), r)
	}
	return groups
}

func (rs routes) clients() (sum int) {
	for _, r := range rs {
		sum += int(r.Connections.V)
	}
	return sum
}

// distinct returns what the routes have for a property, in order, without repeats and blanks.
func (rs routes) distinct(property func(route) string) (out []string) {
	seen := map[string]bool{"": true}
	for _, r := range rs {
		if value := property(r); !seen[value] {
			out, seen[value] = append(out, value), true
		}
	}
	return out
}

func (rs routes) nodes() []string { return rs.distinct(func(r route) string { return r.Node }) }

func (r route) place() string { return r.pool.balancer.Name }

func (rs routes) balancers() []string { return rs.distinct(route.place) }

// places names the balancers.
func (rs routes) places() string { return humanize.Some(rs.balancers()) }

// doing names the balancers with a verb: "lb1 sends", "lb1 and lb2 send".
func (rs routes) doing(one, many string) string {
	return rs.places() + " " + humanize.Agree(len(rs.balancers()), one, many)
}

// quoteWhy returns the first account that a balancer gives of a state, in brackets; or "".
func (rs routes) quoteWhy() string {
	if whys := rs.distinct(func(r route) string { return r.Why }); len(whys) > 0 {
		return " (" + mark.Message(model.Printable(whys[0], 80)) + ")"
	}
	return ""
}

// mostEvidence bounds the backends that one finding lists.
const mostEvidence = 12

func (f *front) evidence(rs routes) (out []model.Evidence) {
	for _, r := range rs[:min(len(rs), mostEvidence)] {
		state := string(r.State)
		if !r.Since.IsZero() && !r.in() {
			state += " for " + humanize.Roughly(f.At.Sub(r.Since))
		}
		parts := []string{state}
		if r.Connections.Known {
			parts = append(parts, humanize.Count(int(r.Connections.V), "client"))
		}
		if r.Check != "" {
			parts = append(parts, "check: "+string(r.Check))
		}
		if r.Why != "" {
			parts = append(parts, mark.Message(r.Why))
		}
		out = append(out, rule.Fact(serverName(f.Whole, r.Backend), r.pool.balancer.Name+", pool "+r.Pool, strings.Join(parts, ", ")))
	}
	return out
}

// serverName returns the name of a backend's node, or else what the balancer calls it.
func serverName(s *model.Snapshot, b *model.Backend) string {
	if n := s.Node(b.Node); n != nil {
		return n.Name
	}
	if b.Address == "" || strings.HasPrefix(b.Address, b.Name) {
		return b.Name
	}
	return b.Name + " (" + b.Address + ")"
}

func (f *front) servers(rs routes) []string { return serverNames(f.Whole, rs) }

func serverNames(s *model.Snapshot, rs routes) []string {
	names := rs.distinct(func(r route) string { return serverName(s, r.Backend) })
	slices.SortFunc(names, humanize.CompareNatural)
	return names
}

// first moves a node to the front of a finding's, where its action looks for it.
func first(id string, ids []string) []string {
	return append([]string{id}, slices.DeleteFunc(ids, func(other string) bool { return other == id })...)
}
