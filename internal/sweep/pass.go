package sweep

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/internal/server/cost"
	"github.com/galeratop/galeratop/internal/server/pool"
	"github.com/galeratop/galeratop/internal/server/procedures"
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

	// sweptOnce is set by the first pass that leaves no victim for the next.
	sweptOnce bool
	last      map[uint64]Sighting // the copies of the last pass
	spared    map[uint64]bool     // of those, the ones that were counted as spared

	// A single kill hits each connection once: the first ones that it saw with a copy, and any whose copy is older.
	first    map[uint64]bool
	firstAt  time.Time
	attempts map[uint64]*attempt
}

func (j *job) newSweeper(r *actions.Runner) *sweeper {
	return &sweeper{
		job: j, attempts: map[uint64]*attempt{},
		reader: reader{options: &r.Options, typed: j.Filter != nil, picked: j.picks != nil, withIdle: j.Idle || j.limit > 0},
	}
}

// pass is the result of one look at a node.
type pass struct {
	at       time.Time
	read     *reading  // nil if the threads could not be read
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
	w := j.newSweeper(r)
	defer w.close()
	for !j.stopped.Load() {
		var p pass
		var err error
		w.node = r.Latest().Node(node)
		if reachable(w.node) {
			// A run of minutes must leave the reserved connection to others in between.
			p, err = w.pass(pool.Urgent(ctx, j.Lasts == 0 || (w.kills() && !w.sweptOnce)))
		}
		if ask.Broken(err) {
			w.close()
		}
		j.note(node, &p, nodeState{err: err, ending: p.ending, pending: !w.sweptOnce || (j.limit == 0 && len(p.sent) > 0)})
		for due := time.Now().Add(w.pause(&p)); time.Now().Before(due) && !j.stopped.Load(); {
			time.Sleep(min(passInterval, time.Until(due)))
		}
	}
}

func (w *sweeper) pause(last *pass) time.Duration {
	least := passInterval
	switch {
	case last.unfinished && len(last.sent) > 0:
		return 0
	case last.at.IsZero(), time.Since(w.matched) > leastMeasured:
		least = calmInterval
	case !w.kills() && w.full: // each pass may take the administrator's connection
		least = 2 * calmInterval
	case !w.kills():
		least = 2 * passInterval
	case w.job.sparesTransactions(): // two consoles in step would keep InnoDB from renewing its list
		least = innoDBCache + rand.N(passInterval) + passInterval/5
	}
	return max(least, min(w.budget.Wait(time.Now()), measuredOver))
}

func (w *sweeper) repeats() bool { return w.job.Lasts > 0 || (w.job.limit > 0 && !w.ordersKills()) }

func (w *sweeper) kills() bool {
	return w.job.runs && !w.job.paused.Load() && w.job.Rule == NoRule
}

func (w *sweeper) ordersKills() bool { return reachable(w.node) && lookup.OrdersKills(w.node) }

var errOrderedKills = errors.New("its release runs each KILL in total order")

// pass reads the node, and kills what matches unless it is only to count.
func (w *sweeper) pass(ctx context.Context) (out pass, err error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if w.job.Lasts > 0 && w.kills() && w.ordersKills() {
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
	if time.Since(w.counted) >= calmInterval && !w.job.byRule && !w.picked {
		if out.counters, err = w.readCounters(ctx); err != nil {
			return out, err
		}
		w.counted, w.full = time.Now(), out.counters.full
	}
	read, err := w.read(ctx, w.job.threadIDs()...)
	if err != nil {
		return out, err
	}
	w.classify(read, &out)
	if w.kills() && !w.job.stopped.Load() {
		err = w.killMatches(ctx, read, &out)
	}
	return out, err
}

// threadIDs returns nil unless the job is for certain threads.
func (j *job) threadIDs() []uint64 {
	if j.only != 0 {
		return []uint64{j.only}
	}
	return slices.Collect(maps.Keys(j.picks))
}

func (w *sweeper) classify(read *reading, out *pass) {
	const rowBytes = 50
	out.at, out.read = time.Now(), read
	seen := map[uint64]Sighting{}
	for i := range read.threads {
		t := &read.threads[i]
		covered := w.job.covers(read, t)
		if covered {
			before, was := w.last[t.ID]
			t.restless, seen[t.ID] = was && before.isRestless(t.Process, read.answered), Sighting{t.Process, read.asked}
			out.copies = append(out.copies, t)
		} else if t.Active() {
			out.others = append(out.others, t)
		}
		if covered && t.Active() {
			w.matched = out.at
		}
		if w.isEnding(read, t) {
			out.ending++
		}
		if !covered || !w.kills() || w.spared[t.ID] { // it may be read again
			w.budget.Spend(rowBytes+len(t.LongQuery), out.at)
		}
	}
	w.last = seen
}

// isEnding reports whether a single kill has hit a thread, which has not ended yet.
func (w *sweeper) isEnding(read *reading, t *thread) bool {
	a := w.attempts[t.ID]
	if a == nil || a.hits == 0 {
		return false
	}
	return t.Command == "Killed" || Sighting{&a.row, a.at}.SameStatement(t.Process, read.answered)
}

// isDue reports whether a copy is still to be killed.
func (w *sweeper) isDue(read *reading, t *thread) bool {
	const mostMisses = 10 // a statement may be too short for a distant console
	a := w.attempts[t.ID]
	switch {
	case w.repeats():
		return true
	case a == nil:
		olderThanKill := t.Active() && t.Time >= read.answered.Sub(w.firstAt)
		return w.first == nil || w.first[t.ID] || olderThanKill
	case a.hits > 0:
		return a.hits < MostHits && Sighting{&a.row, a.at}.Forgot(t.Process, read.answered)
	}
	return a.misses < mostMisses
}

func (w *sweeper) killMatches(ctx context.Context, read *reading, out *pass) error {
	due := slices.DeleteFunc(slices.Clone(out.copies), func(t *thread) bool { return !w.isDue(read, t) })
	if len(due) > 0 && !w.job.Idle && !w.picked {
		if err := w.examine(ctx, read, out.at); err != nil {
			return err
		}
	}
	victims := w.choose(read, due, out)
	if w.first == nil {
		w.noteFirst(read, due, victims)
	}
	// InnoDB cuts a long list of transactions. Once those that it shows are gone, it shows the next.
	unknown := func(t *thread) bool { return t.Active() && !t.written.Known }
	if known := slices.DeleteFunc(slices.Clone(victims), unknown); len(known) > 0 && !w.picked {
		victims, out.unfinished = known, out.unfinished || len(known) < len(victims)
	}
	err := w.kill(ctx, slices.Clone(victims), out)
	missed := !w.repeats() && out.killed < len(out.sent)
	err = cmp.Or(err, w.freeSlots(ctx, victims, out))
	w.sweptOnce = w.sweptOnce || (err == nil && !out.unfinished && !missed)
	return err
}

// examine reads what decides on a statement beyond its row.
func (w *sweeper) examine(ctx context.Context, read *reading, at time.Time) error {
	const share = 4 // InnoDB's status may take so many times the bytes that statements may
	if err := w.markCalls(ctx, read, procedures.Read); err != nil {
		return err
	}
	bytes, err := w.readWritten(ctx, read)
	if err != nil {
		return err
	}
	w.budget.Spend(bytes/share, at)
	if w.job.sparesTransactions() {
		return w.readAutocommit(ctx, read)
	}
	return nil
}

func (w *sweeper) noteFirst(read *reading, copies, victims []*thread) {
	w.first, w.firstAt = map[uint64]bool{}, read.asked
	for _, t := range copies {
		w.first[t.ID] = t.Active()
	}
	for _, t := range victims {
		w.first[t.ID] = true
	}
}

func (w *sweeper) choose(read *reading, due []*thread, out *pass) (victims []*thread) {
	spared := map[uint64]bool{}
	for _, t := range due {
		switch w.job.spares(read, t) {
		case none:
			victims = append(victims, t)
		case tooLarge, unlisted, inCall, inTransaction:
			spared[t.ID] = true
			if !w.spared[t.ID] {
				out.spared++
			}
		}
	}
	w.spared = spared
	if w.picked { // the newest connections tend to be at the end of a queue, where nobody moves up when they leave
		slices.SortFunc(victims, func(a, b *thread) int { return cmp.Compare(b.ID, a.ID) })
		return victims
	}
	// The oldest first, so that a pass that is cut short is continued by the next.
	slices.SortStableFunc(victims, func(a, b *thread) int { return cmp.Compare(b.Time, a.Time) })
	switch {
	case !w.repeats() && w.job.limit == 0: // the oldest are about to end, and a KILL that meets an end can take seconds
		slices.Reverse(victims)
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
	return j.covers(r, t) && j.spares(r, t) == none
}
