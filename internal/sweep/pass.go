package sweep

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/server/cost"
	"github.com/galeratop/galeratop/internal/server/pool"
	"github.com/galeratop/galeratop/threads"
)

// sweeper kills on one node.
type sweeper struct {
	reader
	job    *job
	budget cost.Budget
	// counted is when the counters were last read, and matched when a statement last matched.
	counted, matched time.Time
	full             bool

	// sweptOnce is set by a whole pass, or by several that have sent as many KILLs as the largest would have.
	sweptOnce  bool
	sent, most int
	// left has the threads that were spared for their rollback, and hit the victims of a single kill.
	left, hit map[uint64]bool
}

// pass is the result of one look at a node.
type pass struct {
	at       time.Time
	counters *counters // nil if they were not due
	// copies are the threads that the selector covers, before any kill. others are the rest with a statement.
	copies, others []*thread
	ending         int // threads that a single kill has hit, and that are still there
	killed, spared int
	sent           []string
	// unfinished is true if victims were left for the next pass.
	unfinished bool
}

// sweep makes passes over one node until the job is done.
func (j *job) sweep(ctx context.Context, r *actions.Runner, node string) {
	w := &sweeper{job: j, left: map[uint64]bool{}, hit: map[uint64]bool{}}
	w.reader = reader{options: &r.Options, typed: j.Filter != nil, withIdle: j.Idle || j.limit > 0}
	defer w.close()
	for !j.stopped.Load() {
		var p pass
		var err error
		w.node = r.Latest().Node(node)
		if reachable(w.node) {
			// A run of minutes must leave the reserved connection to others in between.
			p, err = w.pass(pool.Urgent(ctx, j.Lasts == 0 || !w.sweptOnce))
		}
		if ask.Broken(err) {
			w.close()
		}
		j.note(node, &p, nodeState{err: err, ending: p.ending, pending: !w.sweptOnce || (j.limit == 0 && len(p.sent) > 0)})
		for due := time.Now().Add(w.pause(&p)); time.Now().Before(due) && !j.stopped.Load(); {
			time.Sleep(passInterval)
		}
	}
}

func (w *sweeper) pause(last *pass) time.Duration {
	least := passInterval
	switch {
	case last.unfinished:
		return 0
	case last.at.IsZero(), time.Since(w.matched) > leastMeasured:
		least = calmInterval
	case !w.kills() && w.full: // each pass may take the administrator's connection
		least = 2 * calmInterval
	case !w.kills():
		least = 2 * passInterval
	}
	return max(least, min(w.budget.Wait(time.Now()), measuredOver))
}

func (w *sweeper) kills() bool {
	repeats := w.job.Lasts > 0 || (w.job.limit > 0 && !w.ordersKills())
	return w.job.runs && (repeats || !w.sweptOnce)
}

func (w *sweeper) ordersKills() bool { return reachable(w.node) && ordersKills(w.node) }

var errOrderedKills = errors.New("its release runs each KILL in total order")

// pass reads the node, and kills what matches unless it is only to count.
func (w *sweeper) pass(ctx context.Context) (out pass, err error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if w.job.Lasts > 0 && w.ordersKills() {
		return out, errOrderedKills
	}
	if err := w.connect(ctx); err != nil {
		return out, err
	}
	if w.job.Origin.Host != "" {
		if err := w.readOrigins(ctx); err != nil && len(w.origins) == 0 {
			return out, err
		}
	}
	if time.Since(w.counted) >= calmInterval && !w.job.byRule {
		if out.counters, err = w.readCounters(ctx); err != nil {
			return out, err
		}
		w.counted, w.full = time.Now(), out.counters.full
	}
	var only []uint64
	if w.job.only != 0 {
		only = append(only, w.job.only)
	}
	read, err := w.read(ctx, only...)
	if err != nil {
		return out, err
	}
	w.sort(read, &out)
	if w.kills() && !w.job.stopped.Load() {
		err = w.killMatches(ctx, read, &out)
	}
	return out, err
}

func (w *sweeper) sort(read *reading, out *pass) {
	const rowBytes = 50
	out.at = time.Now()
	for i := range read.threads {
		t := &read.threads[i]
		covered := w.job.covers(t)
		if covered {
			out.copies = append(out.copies, t)
		} else if t.Active() {
			out.others = append(out.others, t)
		}
		if covered && t.Active() {
			w.matched = out.at
		}
		if t.Command == "Killed" && w.hit[t.ID] {
			out.ending++
		}
		if !covered || !w.kills() || w.left[t.ID] { // it may be read again
			w.budget.Spend(rowBytes+len(t.LongQuery), out.at)
		}
	}
}

func (w *sweeper) killMatches(ctx context.Context, read *reading, out *pass) error {
	if len(out.copies) > 0 && !w.job.Idle {
		const share = 4 // InnoDB's status may take so many times the bytes that statements may
		bytes, err := w.readWritten(ctx, read)
		if err != nil {
			return err
		}
		w.budget.Spend(bytes/share, out.at)
	}
	victims := w.choose(read, out)
	w.most = max(w.most, len(victims))
	// InnoDB cuts a long list of transactions. Once those that it shows are gone, it shows the next.
	unknown := func(t *thread) bool { return t.Active() && !t.written.Known }
	if known := slices.DeleteFunc(slices.Clone(victims), unknown); len(known) > 0 {
		victims, out.unfinished = known, len(known) < len(victims)
	}
	if w.job.Lasts == 0 {
		for _, t := range victims {
			w.hit[t.ID] = true
		}
	}
	err := w.kill(ctx, victims, out)
	w.sent += len(out.sent)
	w.sweptOnce = w.sweptOnce || (err == nil && (!out.unfinished || w.sent >= w.most))
	return err
}

func (w *sweeper) choose(read *reading, out *pass) (victims []*thread) {
	left := map[uint64]bool{}
	for _, t := range out.copies {
		switch w.job.spares(read, t) {
		case none:
			victims = append(victims, t)
		case tooLarge, unlisted:
			left[t.ID] = true
			if !w.left[t.ID] {
				out.spared++
			}
		}
	}
	w.left = left
	// The oldest first, so that a pass that is cut short is continued by the next.
	slices.SortStableFunc(victims, func(a, b *thread) int { return cmp.Compare(b.Time, a.Time) })
	switch {
	case w.job.limit > 0:
		return w.job.aboveLimit(read, victims)
	case w.job.Throttles && len(victims) > 0:
		return victims[1:]
	}
	return victims
}

// aboveLimit returns the connections to close. A limit does not touch those that are open, so it also takes idle ones,
// which would send the statement next.
func (j *job) aboveLimit(read *reading, victims []*thread) []*thread {
	surplus := -int(j.limit)
	for i := range read.threads {
		t := &read.threads[i]
		if t.User == j.User {
			surplus++
		}
		if t.Idle() && j.hits(read, t) && !slices.Contains(victims, t) {
			victims = append(victims, t)
		}
	}
	return victims[:min(len(victims), max(surplus, 0))]
}

// hits reports whether a thread may be killed.
func (j *job) hits(r *reading, t *thread) bool {
	if j.limit > 0 && t.User == j.User && t.Idle() {
		return threads.Protected(t.Process, t.Node.Sample) == "" && r.sparesIdle(t, 0) == none
	}
	return j.covers(t) && j.spares(r, t) == none
}
