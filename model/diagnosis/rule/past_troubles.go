package rule

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// stallTime is the delay of a message or an answer that clients notice.
const stallTime = time.Second

// undatedStall is the same for a delay from before the first sample. A routine join, which was not seen either, can
// hold a message until Galera sends it again after a second.
const undatedStall = 1500 * time.Millisecond

// updateTroubles records stalls and late answers. It comes before the nodes' latency is updated.
func (p *Past) updateTroubles(s *model.Snapshot) {
	p.troubles = slices.DeleteFunc(p.troubles, func(t model.Trouble) bool { return s.At.Sub(t.At) > model.TroubleSpan })
	isLate := func(n *model.Node) bool {
		return n.Link == model.LinkStale || (n.Up() && max(n.Sample.Took, n.Age-s.Interval) >= stallTime)
	}
	late := model.NodesWhere(s.Nodes, isLate)
	if len(late) == 1 && len(s.Nodes) > 1 {
		p.troubles = append(p.troubles, model.Trouble{Node: late[0].ID, Kind: model.TroubleLate, At: s.At})
	}
	p.troubles = append(p.troubles, p.gap.update(s)...)
	for _, n := range s.Nodes {
		now, known := model.ParseLatency(n.Status().EVSReplLatency)
		if !known || !n.Up() {
			continue
		}
		past := &p.Node(n.ID).Delivery
		t := model.Trouble{Node: n.ID, Kind: model.TroubleStall, At: s.At, Lasted: longestSince(now, past.Last)}
		least := stallTime
		if !past.seen { // it was at any time in the server's current minute
			t.At, t.Lasted = s.At.Add(-viewSettles), time.Duration(now.Max*float64(time.Second))
			least = undatedStall
		}
		if t.Lasted >= least {
			p.troubles = append(p.troubles, t)
		}
	}
}

// longestSince returns how long a message has taken at least, since an earlier reading. The maximum would hide all
// stalls after the longest, so this uses the sum of squares.
func longestSince(l, before model.Latency) time.Duration {
	if l.Samples < before.Samples || l.Max < before.Max {
		before = model.Latency{}
	}
	squares := func(l model.Latency) float64 { return l.Samples * (l.StdDev*l.StdDev + l.Avg*l.Avg) }
	seconds := 0.0
	if l.Max > before.Max {
		seconds = l.Max
	} else if sum := l.Samples*l.Avg - before.Samples*before.Avg; sum >= stallTime.Seconds() {
		seconds = min((squares(l)-squares(before))/sum, l.Max)
	}
	return time.Duration(seconds * float64(time.Second))
}

// Recent returns the troubles of one kind in the last model.TroubleSpan, oldest first: those that were watched, and
// those that servers and logs still show. Every change of the membership delays messages, which is no stall.
func (v *View) Recent(kind model.TroubleKind) (all []model.Trouble) {
	for _, t := range slices.Concat(v.Past.troubles, v.Snapshot.Whole().Troubles) {
		if t.Kind != kind || v.Node(t.Node) == nil {
			continue
		}
		near := func(change time.Time) bool { return change.Sub(t.At).Abs() < viewSettles }
		if kind != model.TroubleStall || !slices.ContainsFunc(v.Past.Node(t.Node).ViewChanges, near) {
			all = append(all, t)
		}
	}
	slices.SortStableFunc(all, func(a, b model.Trouble) int { return a.At.Compare(b.At) })
	return all
}

// Sluggish reports whether a node is often much slower than the others at our own statements, which touch no disk and
// no other node. It is not far away, since at times it is quick.
func (v *View) Sluggish(n *model.Node) bool {
	const slow, clearly = 20 * time.Millisecond, 4
	own := v.Past.Node(n.ID).answers
	slowOnes := func(times []time.Duration) (count int) {
		for _, took := range times {
			if took >= slow {
				count++
			}
		}
		return count
	}
	if !n.Up() || slowOnes(own) < max(2, len(own)/3) {
		return false
	}
	working, _ := v.Past.Node(n.ID).Work.Threads()
	uneven := slices.Max(own) >= clearly*slices.Min(own)
	quick := func(o *model.Node) bool { return o != n && o.Up() && slowOnes(v.Past.Node(o.ID).answers) < 2 }
	return (uneven || working >= 1) && slices.ContainsFunc(v.Nodes, quick)
}
