package stalls

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// Unsteady returns the node that has lately been dropped by the group, and been the only one to answer late, although
// its server has run all along. Such a member lacks CPU or memory, or its link fails. It is nil if there is none.
func Unsteady(v *rule.View) *model.Node {
	const lately = 30 * time.Second
	return lists.Find(v.Nodes, func(n *model.Node) bool {
		drops := v.Past.Node(n.ID).Drops
		if len(drops) == 0 || n.Sample == nil || isOut(v, n) {
			return false
		}
		started := n.Sample.At.Add(-time.Duration(n.Status().Uptime.V) * time.Second)
		outlived := func(drop time.Time) bool { return started.Before(drop) && n.Sample.At.After(drop) }
		return slices.ContainsFunc(drops, outlived) && wasLate(v, n, v.At, lately)
	})
}

// isOut reports whether a node has been stopped or evicted, and so stalls nobody any more.
func isOut(v *rule.View, n *model.Node) bool {
	if n.Failure != nil && n.Failure.Kind == model.FailRefused {
		return true
	}
	if !n.Listed && strings.EqualFold(n.Status().ClusterStatus, model.Disconnected) {
		return true // it has learnt of its eviction, and no longer has the ID
	}
	id := n.Status().GcommUUID
	evicts := func(o *model.Node) bool { return o.Up() && id != "" && strings.Contains(o.Status().EVSEvictList, id) }
	return !n.Listed && slices.ContainsFunc(v.Nodes, evicts)
}

func wasLate(v *rule.View, n *model.Node, at time.Time, within time.Duration) bool {
	return slices.ContainsFunc(v.Recent(model.TroubleLate), func(t model.Trouble) bool {
		return t.Node == n.ID && t.At.Sub(at).Abs() <= within
	})
}

// Relapsed reports whether a node that the group had dropped answered in time again, and is late once more. A single
// hang does not look like that.
func Relapsed(v *rule.View, n *model.Node) bool {
	drops := v.Past.Node(n.ID).Drops
	late := slices.DeleteFunc(v.Recent(model.TroubleLate), func(t model.Trouble) bool { return t.Node != n.ID })
	follows := func(i int) bool { return late[i].At.Sub(late[i-1].At) < max(v.Interval, time.Second)*3/2 }
	for i := 1; len(drops) > 0 && i+1 < len(late); i++ {
		if late[i].At.After(drops[0]) && !follows(i) && follows(i+1) {
			return true
		}
	}
	return false
}

// Lapses returns when the group has waited for a node: it was dropped, or others' commits stalled while it was late.
func Lapses(v *rule.View, n *model.Node) []time.Time {
	const sameTime = 2 * time.Second
	times := slices.Clone(v.Past.Node(n.ID).Drops)
	for _, t := range v.Recent(model.TroubleStall) {
		if t.Node != n.ID && wasLate(v, n, t.At, sameTime) {
			times = append(times, t.At)
		}
	}
	slices.SortFunc(times, time.Time.Compare)
	return slices.CompactFunc(times, func(a, b time.Time) bool { return a.Sub(b).Abs() < sameTime })
}
