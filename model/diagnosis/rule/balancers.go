package rule

import (
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// Ruling returns the judge's ruling on the view's cluster.
func Ruling(v *View) *judge.Ruling { return Once(v, rulingOf) }

func rulingOf(v *View) *judge.Ruling {
	if v.LinkedCluster != "" || v.Whole == nil {
		return judge.Of(v.Snapshot)
	}
	return judge.Of(v.Whole) // a pool for reads may have replicas
}

// Using returns the names of the balancers that are willing to send a node clients, or still have some there. known is false
// if there is none that has the node, or one cannot be read.
func (v *View) Using(n *model.Node) (names []string, known bool) {
	unread := false
	for i := range v.Balancers {
		b := &v.Balancers[i]
		if !b.Up() {
			unread = true
			continue
		}
		backends := b.Of(n.ID)
		known = known || len(backends) > 0
		if slices.ContainsFunc(backends, func(x model.Backend) bool { return (x.State.In() && !x.Reserve) || x.Connections.V > 0 }) {
			names = append(names, b.Name)
		}
	}
	return names, known && !unread
}

// Unused reports whether all balancers are known to have a node out, with no client left on it.
func (v *View) Unused(n *model.Node) bool {
	names, known := v.Using(n)
	return known && len(names) == 0
}

// Drained reports whether a node is unused because somebody ordered that. What it refuses then hurts nobody.
func (v *View) Drained(n *model.Node) bool {
	ordered := func(x model.Backend) bool { return x.Node == n.ID && x.State.Held() && !x.Automatic }
	return v.Unused(n) && slices.ContainsFunc(v.Balancers, func(b model.Balancer) bool { return slices.ContainsFunc(b.Backends, ordered) })
}

// TakeOut begins the advice to keep clients from a node, with what is known of the balancers.
func (v *View) TakeOut(n *model.Node) string {
	switch names, known := v.Using(n); {
	case !known:
		return "Take " + n.Name + " out of the load balancer"
	case len(names) == 0:
		return "Keep " + n.Name + " out of the load balancer"
	default:
		return "Take " + n.Name + " out at " + humanize.And(names)
	}
}
