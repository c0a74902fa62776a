package exporter

import (
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/pager"
)

// families are all metrics, in the order in which they are written. The manual's list is made from them.
var families = sync.OnceValue(func() []family {
	return slices.Concat(verdictFamilies(), clusterFamilies(), nodeFamilies(), flowFamilies(), replicaFamilies(), balancerFamilies())
})

// view is a snapshot with what several families need of it.
type view struct {
	*model.Snapshot
	current bool
	firing  []pager.Problem
	members *model.Snapshot // without replicas, sources and linked clusters
}

// A snapshot is current for some intervals, and for as long as a busy machine may delay the next.
const (
	currentIntervals = 3
	currentSlack     = 2 * time.Second
)

func viewOf(s *model.Snapshot, now time.Time) *view {
	if s == nil {
		return &view{Snapshot: &model.Snapshot{}}
	}
	return &view{Snapshot: s, current: now.Sub(s.At) <= currentIntervals*s.Interval+currentSlack, members: s.Members()}
}

// single makes the collect function of a family that has one series.
func single(value func(*view) model.Real) func(*view, adder) {
	return func(v *view, add adder) { add(value(v)) }
}

// nodeName returns "" for an ID that is no node's. So it does for a replica that only its source lists: that name is a client's claim.
func (v *view) nodeName(id string) string {
	if n := v.Node(id); n != nil && !n.RegisteredOnly() {
		return n.Name
	}
	return ""
}
