package serve

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// Instances do not talk to each other. They agree on the writer because they go by what all of them see: where the writes
// arrive, and which server has run longest.
const (
	// followAfter is how long writes have to arrive elsewhere before the writer follows them.
	followAfter = 5 * time.Second
	// unseenWriterFor is how long a member that does not answer stays the writer without a sign of writes.
	unseenWriterFor = 10 * time.Second
	// startSlack is the tolerance when start times are compared.
	startSlack = 5 * time.Second
)

// Election is the choice of a writer. It is stored, for a restart while nobody writes.
type Election struct {
	Writer  string    `json:"writer"`           // node ID
	Started time.Time `json:"started,omitzero"` // when the writer's server did
	Former  string    `json:"former,omitempty"` // the writer before
}

func bySeniority(a, b *node) int { return judge.BySeniority(a.Node, b.Node) }

// elect returns the writer, which is nil only if no node passes.
func (r *round) elect() *node {
	fit := r.candidates()
	if len(fit) == 0 {
		return nil
	}
	var busy []*node
	for _, n := range r.nodes {
		if !slices.Contains(fit, n) || !r.isBusy(n) {
			n.past.busySince = time.Time{}
			continue
		}
		n.past.busySince = cmp.Or(n.past.busySince, r.now)
		if isNew := !r.elected && !r.current; isNew || r.now.Sub(n.past.busySince) >= followAfter {
			busy = append(busy, n)
		}
	}
	slices.SortFunc(busy, bySeniority)
	w := r.choose(fit, busy)
	if w.ID != r.writer.Writer {
		r.writer = Election{Writer: w.ID, Former: r.writer.Writer}
		for _, n := range r.nodes {
			n.past.busySince = time.Time{} // the balancers need a moment to follow
		}
	}
	if w.seen && !r.writer.sameStart(w) {
		r.writer.Started = startOf(w)
	}
	r.elected = true
	return w
}

// choose takes the nodes that are fit, and those of them with steady writes, each by seniority.
func (r *round) choose(fit, busy []*node) *node {
	current := r.node(r.writer.Writer)
	stays := slices.Contains(fit, current) && (r.elected || !current.seen || r.writer.sameStart(current))
	switch {
	case len(busy) == 1:
		return busy[0]
	case len(busy) == 2 && stays && busy[0] == current && busy[1].ID != r.writer.Former:
		return busy[1] // another instance has failed over, on something that this one missed
	case stays:
		return current
	}
	return fit[0]
}

func startOf(n *node) time.Time {
	return n.Sample.At.Add(-time.Duration(n.Status().Uptime.V) * time.Second).Round(time.Second)
}

func (e *Election) sameStart(n *node) bool { return startOf(n).Sub(e.Started).Abs() <= startSlack }

// candidates returns the nodes that are fittest to be the writer, by seniority.
func (r *round) candidates() []*node {
	rankOf := func(n *node) judge.Rank {
		switch {
		case r.ruling.Reason(n.ID, model.PoolWrites) == judge.ReadsOnly:
			return max(n.state.Rank, judge.Doubtful)
		case n.state == judge.VouchedFor && n.ID == r.writer.Writer && n.Sample != nil && r.now.Sub(n.Sample.At) < unseenWriterFor:
			return judge.Good // other instances may see it, and would not follow
		}
		return n.state.Rank
	}
	best := judge.Doubtful
	for _, n := range r.nodes {
		best = min(best, rankOf(n))
	}
	fit := slices.DeleteFunc(slices.Clone(r.nodes), func(n *node) bool { return rankOf(n) != best })
	slices.SortFunc(fit, bySeniority)
	return fit
}

// isBusy reports whether clients write on the node in this very sample.
func (r *round) isBusy(n *node) bool {
	if !n.seen {
		return !n.Wrote.IsZero() && r.now.Sub(n.Wrote) < rejudgeAfter
	}
	return n.Rates.Replicated.V >= judge.BusyRate
}
