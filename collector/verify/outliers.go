package verify

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// dataCopy is one copy of the data: a whole cluster, or a server without Galera.
type dataCopy struct {
	servers  []*server
	voters   []string    // names; a side of a split brain that is not kept has no vote
	upstream []*dataCopy // itself, and all that feed it, directly or not
}

// outliers returns, for all differences, the servers that may be given a new copy, and those that differ from their
// source. A cluster that differs from its source is only among the latter: it takes writes of its own, and an SST
// brings nothing from outside.
func (r *run) outliers() (odd, unlikeSource []string) {
	odd = []string{}
	copies := r.copies()
	note := func(sides []Side) {
		for _, c := range copies {
			own, source := c.majority(sides), c.origin(sides)
			if source < 0 || source == own {
				odd = append(odd, c.outside(sides, own)...)
				continue
			}
			unlikeSource = append(unlikeSource, c.outside(sides, source)...)
			if r.replica(c.servers[0]) {
				odd = append(odd, c.outside(sides, source)...)
			}
		}
	}
	for i := range r.result.Schema {
		note(r.result.Schema[i].Sides)
	}
	for i := range r.result.Tables {
		for j := range r.result.Tables[i].Examples {
			note(r.result.Tables[i].Examples[j].Sides)
		}
	}
	slices.Sort(odd)
	slices.Sort(unlikeSource)
	return slices.Compact(odd), slices.Compact(unlikeSource)
}

// copies groups the servers, and finds what feeds each group.
func (r *run) copies() (all []*dataCopy) {
	byKey, ruling := map[string]*dataCopy{}, judge.Of(r.first)
	for _, s := range r.servers {
		key := r.copyKey(s)
		if byKey[key] == nil {
			byKey[key] = &dataCopy{}
			all = append(all, byKey[key])
		}
		c := byKey[key]
		c.servers = append(c.servers, s)
		if !ruling.HasDiverged(s.node.ID) {
			c.voters = append(c.voters, s.node.Name)
		}
	}
	for _, c := range all {
		c.upstream = []*dataCopy{c}
		for i := 0; i < len(c.upstream); i++ {
			for _, from := range r.sources(c.upstream[i].servers...) {
				if above := byKey[r.copyKey(from)]; !slices.Contains(c.upstream, above) {
					c.upstream = append(c.upstream, above)
				}
			}
		}
	}
	return all
}

// sources returns the servers that these replicate from.
func (r *run) sources(of ...*server) (out []*server) {
	for _, s := range of {
		for _, f := range r.feeds(s) {
			out = append(out, r.servers[f.from])
		}
	}
	return out
}

// copyKey is the same for all members of a cluster, even while it is split. Two clusters may have one name, which
// shows in a link between them.
func (r *run) copyKey(s *server) string {
	key := nameKey(s)
	namesake := func(o *server) bool { return nameKey(o) == key }
	for _, o := range r.servers {
		if namesake(o) && slices.ContainsFunc(r.sources(o), namesake) {
			return key + " " + r.group(s)
		}
	}
	return key
}

func nameKey(s *server) string {
	if s.node.Sample == nil || s.node.WithoutGalera() {
		return "server " + s.node.ID
	}
	return "cluster " + s.node.Sample.Server.ClusterName
}

func sideOf(sides []Side, name string) int {
	return slices.IndexFunc(sides, func(s Side) bool { return slices.Contains(s.Servers, name) })
}

// majority returns the index of the side with over half of the copy's votes, or -1.
func (c *dataCopy) majority(sides []Side) int {
	votes, all := make([]int, len(sides)), 0
	for _, name := range c.voters {
		if i := sideOf(sides, name); i >= 0 {
			votes[i]++
			all++
		}
	}
	return slices.IndexFunc(votes, func(v int) bool { return 2*v > all })
}

// origin returns the side of the topmost compared copies that feed c, or c's own if none does. It is -1 if they
// disagree, as several sources or the parts of a ring may.
func (c *dataCopy) origin(sides []Side) int {
	compared := slices.DeleteFunc(slices.Clone(c.upstream), func(o *dataCopy) bool {
		return !slices.ContainsFunc(o.voters, func(name string) bool { return sideOf(sides, name) >= 0 })
	})
	var found []int
	for _, o := range compared {
		if !slices.ContainsFunc(compared, o.below) {
			found = append(found, o.majority(sides))
		}
	}
	if len(slices.Compact(found)) != 1 {
		return -1
	}
	return found[0]
}

// below reports whether o feeds c, and nothing flows back.
func (c *dataCopy) below(o *dataCopy) bool {
	return slices.Contains(c.upstream, o) && !slices.Contains(o.upstream, c)
}

// outside returns the copy's servers that are on another side than the right one, if that is known.
func (c *dataCopy) outside(sides []Side, right int) (names []string) {
	for _, s := range c.servers {
		if i := sideOf(sides, s.node.Name); right >= 0 && i >= 0 && i != right {
			names = append(names, s.node.Name)
		}
	}
	return names
}

// undecided reports whether a split brain is on record, and no side of it was given up.
func (r *run) undecided() bool {
	return slices.ContainsFunc(r.first.Partings, func(p model.Parting) bool {
		return !slices.ContainsFunc(p.Sides, func(s model.PartedSide) bool { return s.GivenUp })
	})
}
