package serve

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/phrase"
)

// Instances do not talk to each other. They agree on the writer because they go by what all of them see: where the writes
// arrive, and which server has run longest.
const (
	// busyRate is the least number of write-sets a second that shows clients. A heartbeat table stays below it.
	busyRate = 1.5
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

// writes is what was seen of the write-sets that originate on a node.
type writes struct {
	since time.Time // it has been busy in every sample; zero if it is not
	alive time.Time // it last answered, or sent a write-set
}

// bySeniority puts the server first that has run longest. One that was restarted thus comes last.
func bySeniority(a, b *node) int {
	return cmp.Or(cmp.Compare(b.uptime(), a.uptime()), phrase.CompareNatural(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
}

// elect returns the writer, which is nil only if no node passes.
func (r *round) elect() *node {
	r.measureWrites()
	fit := r.candidates()
	if len(fit) == 0 {
		return nil
	}
	var busy []*node
	for _, n := range r.nodes {
		w := &n.past.writes
		switch {
		case !slices.Contains(fit, n):
			w.since = time.Time{}
		case !w.since.IsZero() && (!r.elected || r.now.Sub(w.since) >= followAfter):
			busy = append(busy, n)
		}
	}
	slices.SortFunc(busy, bySeniority)
	w := r.choose(fit, busy)
	if w.ID != r.writer.Writer {
		r.writer = Election{Writer: w.ID, Former: r.writer.Writer}
		for _, n := range r.nodes {
			n.past.writes.since = time.Time{} // the balancers need a moment to follow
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
	rankOf := func(n *node) rank {
		switch {
		case n.state == vouchedFor && !n.readOnly() && r.mayStillWrite(n):
			return good // other instances may see it, and would not follow
		case n.readOnly():
			return max(n.state.rank, doubtful)
		}
		return n.state.rank
	}
	best := doubtful
	for _, n := range r.nodes {
		best = min(best, rankOf(n))
	}
	fit := slices.DeleteFunc(slices.Clone(r.nodes), func(n *node) bool { return rankOf(n) != best })
	slices.SortFunc(fit, bySeniority)
	return fit
}

// mayStillWrite reports whether clients seem to reach a member that does not answer.
func (r *round) mayStillWrite(n *node) bool {
	w := &n.past.writes
	return !w.since.IsZero() || (n.ID == r.writer.Writer && r.now.Sub(w.alive) < unseenWriterFor)
}

// measureWrites notes who is busy. The seqnos that no node in sight accounts for are from the member that is not.
func (r *round) measureWrites() {
	var hidden []*node
	var all, explained float64
	for _, n := range r.nodes {
		switch {
		case !r.kept.lists(n):
			n.past.writes.since = time.Time{}
		case n.seen:
			n.past.writes.note(n.Rates.Replicated.V, r.now)
			n.past.writes.alive = r.now
			all, explained = max(all, n.Rates.Committed.V), explained+n.Rates.Replicated.V
		default:
			hidden = append(hidden, n)
		}
	}
	// The nodes are sampled at slightly different times, so a small remainder means nothing.
	rest := all - 1.25*explained
	for _, n := range hidden {
		if rest > 0 {
			n.past.writes.alive = r.now
		}
		if len(hidden) == 1 {
			n.past.writes.note(rest, r.now)
		} else {
			n.past.writes.since = time.Time{}
		}
	}
}

func (w *writes) note(rate float64, now time.Time) {
	switch {
	case rate < busyRate:
		w.since = time.Time{}
	case w.since.IsZero():
		w.since = now
	}
}
