package groupstall

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/stall"
)

const (
	// unsteadySpan is how long a member's lapses and silences count.
	unsteadySpan = 2 * time.Minute
	sameTime     = 2 * time.Second
	// calmSpan is how long a member must have held up nobody before it no longer counts as stalling the group.
	calmSpan = 10 * time.Second
	// servedSpan is the same for a member that is seen to serve. It outlasts the runs of a starved server, and leaves
	// time to notice: the verdict must have changed when the clients have been served for calmSpan.
	servedSpan = 6 * time.Second
)

// unsteady returns the node that has lately been the only one to answer late, and that the group has dropped or has
// waited for twice, although its server has run all along. It lacks CPU or memory, or its link fails.
func unsteady(v *rule.View) *model.Node {
	const lately = 30 * time.Second
	return lists.Find(v.Nodes, func(n *model.Node) bool {
		if n.Sample == nil || !wasLate(v, n, v.At, lately) || isOut(n) {
			return false
		}
		return outlivedDrop(v, n) || (!isCrowded(v, n) && len(distinct(v, waitsFor(v, n))) > 1)
	})
}

// KeepsStalling returns the unsteady member and its lapses, once one hang or two short pauses cannot explain them. The
// group drops a hung server again when it resumes, and a snapshot pauses a machine twice.
func KeepsStalling(v *rule.View) (n *model.Node, times []time.Time) {
	if n = unsteady(v); n == nil {
		return nil, nil
	}
	times = lapses(v, n)
	absences := max(silences(v, n), len(distinct(v, waitsFor(v, n))), 1)
	if outlivedDrop(v, n) {
		absences++
	}
	if min(len(times), absences) < 2 || max(len(times), absences) < 3 {
		return nil, nil
	}
	return n, times
}

// StillStalls reports whether the group has just waited for a node or dropped it, or is likely to wait for it now. The
// silence of a node that the group has gone on without holds up nobody.
func StillStalls(v *rule.View, n *model.Node) bool {
	if servesWell(v, n) {
		return false
	}
	isRecent := func(at time.Time) bool { return v.At.Sub(at) < calmSpan }
	if slices.ContainsFunc(lapses(v, n), isRecent) {
		return true
	}
	awaits := func(c *model.Component) bool { return slices.Contains(c.Silent, n.ID) }
	takesPart := n.Up() || slices.ContainsFunc(v.Primaries(), awaits)
	return takesPart && wasLate(v, n, v.At, calmSpan)
}

// servesWell reports whether a member has answered in time for servedSpan. That counts up to its last answer, since it
// may stand still again by now.
func servesWell(v *rule.View, n *model.Node) bool {
	if !n.Synced() || !judge.IsMember(n) {
		return false
	}
	isRecent := func(at time.Time) bool { return n.Sample.At.Sub(at) <= servedSpan }
	isLate := func(t model.Trouble) bool { return t.Node == n.ID && isRecent(t.At) }
	return !slices.ContainsFunc(v.Recent(model.TroubleLate), isLate) && !slices.ContainsFunc(Drops(v, n), isRecent)
}

// AwaitedBy returns another member that the commits of a node may be waiting for, or nil. From the node itself, that
// looks like a wait for its own disk.
func AwaitedBy(v *rule.View, n *model.Node) *model.Node {
	return lists.Find(v.Nodes, func(o *model.Node) bool { return o != n && o.Sample != nil && StillStalls(v, o) })
}

// lapses returns when the group has lately dropped a node, or has waited for it.
func lapses(v *rule.View, n *model.Node) []time.Time {
	return distinct(v, slices.Concat(Drops(v, n), waitsFor(v, n)))
}

// Drops returns when the group dropped the server that runs now. A stop or a crash of an earlier one is no lapse.
func Drops(v *rule.View, n *model.Node) []time.Time {
	started := n.Sample.At.Add(-time.Duration(n.Status().Uptime.V) * time.Second)
	isEarlier := func(drop time.Time) bool { return drop.Sub(started) < sameTime }
	return slices.DeleteFunc(slices.Clone(v.Past.Node(n.ID).Drops), isEarlier)
}

func outlivedDrop(v *rule.View, n *model.Node) bool {
	return slices.ContainsFunc(Drops(v, n), n.Sample.At.After)
}

// isCrowded reports whether a node's own clients may be why it is late. They would follow it to the next node.
func isCrowded(v *rule.View, n *model.Node) bool {
	looks, _ := v.Past.Node(n.ID).Work.Crowded(stall.Crowd)
	return looks > 0
}

// isOut reports whether a node has been stopped or evicted, and so stalls nobody any more.
func isOut(n *model.Node) bool {
	if n.Failure != nil && n.Failure.Kind == model.FailRefused {
		return true
	}
	if !judge.IsMember(n) && strings.EqualFold(n.Status().ClusterStatus, model.Disconnected) {
		return true // it has learnt of its eviction, and no longer has the ID
	}
	return judge.StandingOf(n).Place == model.Evicted
}

func wasLate(v *rule.View, n *model.Node, at time.Time, within time.Duration) bool {
	return slices.ContainsFunc(v.Recent(model.TroubleLate), func(t model.Trouble) bool {
		return t.Node == n.ID && t.At.Sub(at).Abs() <= within
	})
}

// silences counts the separate times at which a node was late for more than one snapshot.
func silences(v *rule.View, n *model.Node) (count int) {
	var last time.Time
	inRow := 0
	for _, t := range v.Recent(model.TroubleLate) {
		if t.Node != n.ID || v.At.Sub(t.At) > unsteadySpan {
			continue
		}
		if t.At.Sub(last) >= max(v.Interval, time.Second)*3/2 {
			inRow = 0
		}
		if last, inRow = t.At, inRow+1; inRow == 2 {
			count++
		}
	}
	return count
}

// waitsFor returns when commits stalled while a node was late.
func waitsFor(v *rule.View, n *model.Node) (times []time.Time) {
	for _, t := range v.Recent(model.TroubleStall) {
		if wasLate(v, n, t.At, sameTime) {
			times = append(times, t.At)
		}
	}
	return times
}

// distinct returns the times that still count, one for each event.
func distinct(v *rule.View, times []time.Time) []time.Time {
	times = slices.DeleteFunc(times, func(t time.Time) bool { return v.At.Sub(t) > unsteadySpan })
	slices.SortFunc(times, time.Time.Compare)
	return slices.CompactFunc(times, func(a, b time.Time) bool { return a.Sub(b).Abs() < sameTime })
}
