package bottleneck

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
)

const (
	maxInquiries = 3 // at a time; when more nodes are slow, they share a cause
	maxPeers     = 3 // that a node is compared with
	staleTicks   = 2 // for which a finding keeps its title when its rule pauses

	earliest    = 4 * time.Second  // before which no cause is named
	latest      = 8 * time.Second  // after which the lack of one is admitted; a one-shot command waits this long
	leastLooks  = 3                // at a slow refresh, these times would be over after one
	overturned  = 6 * time.Second  // how long a cause must lack evidence before another replaces it
	withdrawn   = 20 * time.Second // and before it is given up without another
	lull        = 3 * time.Second  // between two signs of the same trouble
	closedAfter = 10 * time.Second // of calm: pauses come in bursts
)

// Finder follows the slow nodes of one cluster from snapshot to snapshot. The zero value is ready for use.
type Finder struct {
	open   []*inquiry
	trails map[string]*trail // of the nodes in open, and of their peers
	calm   calmPast
}

// inquiry is the search for one node's bottleneck.
type inquiry struct {
	node        string
	kind        kind
	began, last time.Time // the first and the latest sign
	verdict     rule.Bottleneck
	doubted     time.Time // since when the evidence has said something else; zero if it agrees
	news        int       // snapshots until the first verdict is in all findings
}

// Next sets the causes in a view's flow control, and its bottlenecks, and asks for what they need.
func (f *Finder) Next(v *rule.View) {
	groupstall.Explain(v)
	f.admit(v)
	f.calm.update(v, f.inquiryOf)
	if len(f.open) == 0 {
		f.trails = nil
		return
	}
	before := f.trails
	f.trails, v.Bottlenecks = map[string]*trail{}, map[string]*rule.Bottleneck{}
	for _, q := range f.open {
		n := server(v, q.node)
		c := &comparison{View: v, kind: q.kind, own: f.follow(v, n, before), earlier: f.calm.of(n)}
		for _, peer := range peersOf(v, q) {
			c.peers = append(c.peers, f.follow(v, peer, before))
		}
		for _, other := range v.Nodes {
			if other != n && other.Synced() && len(c.others) < maxPeers {
				c.others = append(c.others, f.follow(v, other, before))
			}
		}
		lasts := v.At.Sub(q.last) <= lull
		if lasts { // the figures of a node that has recovered say nothing about why it was slow
			q.weigh(c)
		}
		q.verdict.Lasts, q.verdict.Clients = lasts, q.kind == ofClients
		v.Bottlenecks[q.node] = &q.verdict
	}
	explainFlow(v)
}

// admit opens an inquiry for each new suspect, and closes those that are over.
func (f *Finder) admit(v *rule.View) {
	for _, s := range suspects(v, &f.calm) {
		q := f.inquiryOf(s.node)
		switch {
		case q == nil && len(f.open) < maxInquiries:
			f.open = append(f.open, &inquiry{node: s.node, kind: s.kind, began: v.At, last: v.At})
		case q != nil && q.kind == s.kind:
			q.last = v.At
		case q != nil && q.kind >= ofClients && s.kind < q.kind:
			*q = inquiry{node: s.node, kind: s.kind, began: q.began, last: v.At}
		}
	}
	f.open = slices.DeleteFunc(f.open, func(q *inquiry) bool {
		n := server(v, q.node)
		return n == nil || !n.Up() || v.At.Sub(q.last) > closedAfter
	})
}

func (f *Finder) inquiryOf(node string) *inquiry {
	if i := slices.IndexFunc(f.open, func(q *inquiry) bool { return q.node == node }); i >= 0 {
		return f.open[i]
	}
	return nil
}

// server finds a member or a replica.
func server(v *rule.View, id string) *model.Node {
	if n := v.Node(id); n != nil {
		return n
	}
	return v.Whole.Node(id)
}

// peersOf returns servers that keep up with the same writes. A pause or two do not rule one out: behind a slow node, the
// writers come in bursts that overrun the others too.
func peersOf(v *rule.View, q *inquiry) (out []*model.Node) {
	for _, n := range v.Nodes {
		keepsUp := n.Synced() && !lags(n) || q.kind == ofReplica && n.Up() && n.WithoutGalera() && !replicaLags(n)
		if n.ID != q.node && keepsUp && len(out) < maxPeers {
			out = append(out, n)
		}
	}
	return out
}

// follow adds the snapshot to a node's trail, and asks for its figures.
func (f *Finder) follow(v *rule.View, n *model.Node, before map[string]*trail) *trail {
	t := cmp.Or(f.trails[n.ID], before[n.ID])
	if t == nil {
		t = &trail{}
	}
	t.add(n)
	f.trails[n.ID] = t
	v.Want(n, model.SubjectUsage|model.SubjectVariables)
	return t
}

// weigh renews the verdict. A cause stands until the evidence has said something else for a while.
func (q *inquiry) weigh(c *comparison) {
	next, waited := c.judge(), c.At.Sub(q.began)
	patience := latest
	if next.Cause.Decided() && !c.incomplete {
		patience = earliest
	}
	switch {
	case q.verdict.Cause == "" && (waited < patience || len(c.own.looks) < leastLooks):
		q.news = staleTicks + 1
	case !q.verdict.Cause.Decided() || next.Cause == q.verdict.Cause:
		q.verdict, q.doubted = next, time.Time{}
	case q.doubted.IsZero():
		q.doubted = c.At
	case next.Cause.Decided() && c.At.Sub(q.doubted) >= overturned, c.At.Sub(q.doubted) >= withdrawn:
		q.verdict, q.doubted = next, time.Time{}
	}
	if q.news > 0 {
		q.news--
		c.Suspect(model.LevelNotice)
	}
}

// explainFlow copies the verdicts to where the screens find them.
func explainFlow(v *rule.View) {
	if v.Flow == nil {
		return
	}
	for i := range v.Flow.Nodes {
		f := &v.Flow.Nodes[i]
		b := v.Bottlenecks[f.ID]
		if b == nil || b.Clients || !isOpen(v, f) {
			continue
		}
		switch {
		case f.Reason == model.BecauseKeyless && b.Cause != model.CauseIndex:
			if b.Cause == model.CauseKeyless {
				f.Because = b.Says
			}
		case f.Because != "" && !rule.Proves(b.Cause, b.Rivals): // one guess is as good as another
		case b.Cause == model.CauseAppliers:
			f.Reason, f.Cause, f.Because = model.BecauseAppliers, b.Cause, b.Says
		case b.Cause.Decided(), f.Reason == model.BecauseSlow, f.Reason == model.BecauseAppliers,
			b.Cause == model.CauseUndecided && betweenBursts(f):
			f.Reason, f.Cause, f.Because = model.BecauseSlow, b.Cause, b.Says
		}
	}
}

// betweenBursts reports whether a node has applied nothing for only a moment. One that waits for checkpoints does that
// again and again, so after a full comparison it is no reason to wait for more evidence.
func betweenBursts(f *model.FlowNode) bool {
	return f.Reason == model.BecauseUnknown && f.Trend.Frozen < galera.HugeAfter
}
