package judge

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/model"
)

// side is the nodes in sight that are Primary together. The finding split-brain comes too late for a health check: it needs
// confirmation, and it cannot begin until the majority has noticed the loss, which takes evs.suspect_timeout.
type side struct {
	nodes     []*node
	newest    *node // has its latest view
	component *model.Component
	weight    int64 // in the last common view
}

// lists reports whether a node is a member of the side, in sight or not.
func (s *side) lists(n *node) bool {
	return s != nil && (n.side == s || (!n.seen && inView(s.newest, n)))
}

func (s *side) has(match func(*node) bool) bool { return slices.ContainsFunc(s.nodes, match) }

func (s *side) shut() bool { return !s.has(func(n *node) bool { return !n.shut }) }

// apartFrom reports whether each side has gone on without the other. Until then, one sample may just be older.
func (s *side) apartFrom(o *side) bool {
	return !inView(s.newest, o.newest) && !inView(o.newest, s.newest)
}

func inView(of, n *node) bool { return of.Status().HasMember(n.IsMember) }

func viewNumber(n *node) int64 { return n.Status().ConfID.Or(0) }

// hasDropped reports whether a has gone on without b. A view without usable addresses proves nothing.
func hasDropped(a, b *node) bool {
	if a.Status().IncomingAddrs == b.Status().IncomingAddrs {
		return false
	}
	return viewNumber(a) >= viewNumber(b) && inView(a, a) && inView(b, b) && !inView(a, b)
}

// findSides divides the Primary Components further, for they join views that overlap.
func (r *Ruling) findSides() {
	for i := range r.snapshot.Components {
		c, first := &r.snapshot.Components[i], len(r.sides)
		for _, n := range r.primaryNodes(c) {
			at := slices.IndexFunc(r.sides[first:], func(s *side) bool { return !hasDropped(s.newest, n) })
			if at < 0 {
				at = len(r.sides) - first
				r.sides = append(r.sides, &side{newest: n, component: c})
			}
			n.side = r.sides[first+at]
			n.side.nodes = append(n.side.nodes, n)
		}
	}
}

// primaryNodes returns those of a component, the latest view first. A node whose sample is from before it was dropped no
// longer counts as seen: it has probably stopped.
func (r *Ruling) primaryNodes(c *model.Component) []*node {
	var nodes []*node
	for _, n := range r.nodes {
		if n.seen && !n.foreign && n.Status().InPrimary() && slices.Contains(c.Nodes, n.ID) {
			nodes = append(nodes, n)
		}
	}
	for _, n := range nodes {
		n.seen = !slices.ContainsFunc(nodes, func(o *node) bool {
			return o.Sample.At.Sub(n.Sample.At) > r.snapshot.Interval/2 && hasDropped(o, n) && inView(n, o)
		})
	}
	nodes = slices.DeleteFunc(nodes, func(n *node) bool { return !n.seen })
	slices.SortStableFunc(nodes, func(a, b *node) int { return cmp.Compare(viewNumber(b), viewNumber(a)) })
	return nodes
}

// Founder returns the one of several Primary Components that was started as a new cluster beside the others, or nil.
func Founder(all []*model.Component) *model.Component {
	founders := slices.DeleteFunc(slices.Clone(all), func(c *model.Component) bool { return !bootstrapped(c) })
	if len(all) < 2 || len(founders) != 1 {
		return nil // of two, neither is known to be the real cluster
	}
	// A group restored from its last view counts from 0, so after a partition every side may be at conf_id 1.
	asYoung := func(c *model.Component) bool { return c != founders[0] && c.ConfID.Or(0) <= founders[0].ConfID.V }
	if slices.ContainsFunc(all, asYoung) {
		return nil
	}
	return founders[0]
}

// bootstrapped reports whether a component is a single server that was started as a new cluster, so that its conf_id
// counts from 1. A node that was cut off and made Primary continues the group's count, however often it was restarted
// before. One that restored its last view counts from 0.
func bootstrapped(c *model.Component) bool {
	alone := len(c.Nodes) == 1 && c.Size.Or(0)-int64(c.Arbitrators) == 1
	return alone && c.ConfID.Known && c.ConfID.V >= 1 && c.ConfID.V <= 1+int64(c.Arbitrators)
}
