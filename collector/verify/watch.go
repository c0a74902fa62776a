package verify

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/backoff"
)

// suspect is an unconfirmed difference: a row, or a span of rows without a unique key.
type suspect struct {
	key    key
	span   span
	seen   [][]string // every hash seen, by server
	last   []string
	stable int // unchanged reads after all servers had caught up
	// since is when it last changed.
	since time.Time
}

func newSuspect(k key, s span, has []string) *suspect {
	out := &suspect{key: k, span: s, seen: make([][]string, len(has)), last: has, since: time.Now()}
	for i, h := range has {
		out.seen[i] = []string{h}
	}
	return out
}

// stableReads is how many unchanged reads confirm a difference. A write needs one round per replication hop.
const stableReads = 4

// watchTimeout is when to give up on suspects that keep changing.
const watchTimeout = 30 * time.Second

// converged reports whether some hash has been seen on every server, not necessarily at the same time. This clears rows
// that are written faster than they can be read.
func (s *suspect) converged(servers []*server) bool {
	var common []string
	first := true
	for i, server := range servers {
		switch {
		case server.excluded != "":
		case first:
			common, first = s.seen[i], false
		default:
			common = slices.DeleteFunc(slices.Clone(common), func(h string) bool { return !slices.Contains(s.seen[i], h) })
		}
	}
	return len(common) > 0
}

// observe records the current hashes. caught means that every server has applied what any of them had in the previous
// round.
func (s *suspect) observe(servers []*server, now []string, caught bool) {
	moved := false
	for i, h := range now {
		if servers[i].excluded != "" {
			continue
		}
		moved = moved || h != s.last[i]
		if !slices.Contains(s.seen[i], h) {
			s.seen[i] = append(s.seen[i], h)
		}
	}
	s.last = now
	switch {
	case moved:
		s.stable, s.since = 0, time.Now()
	case caught:
		s.stable++
	}
}

// watch rereads the suspects of tables until each is cleared or confirmed, that is, unchanged on every server while all
// caught up with each other. The undecided ones remain suspects. The error is one that concerns all tables.
func (r *run) watch(ctx context.Context, tables []*tableRun) error {
	was, err := r.positions(ctx)
	begin := time.Now()
	pauses := backoff.Range{First: 10 * time.Millisecond, Last: 500 * time.Millisecond}
	for _, w := range tables {
		for _, s := range w.suspects {
			s.since = begin // nobody looked at it while it waited
		}
	}
	open := slices.Clone(tables)
	for round := 0; err == nil && len(open) > 0 && worthAnother(round, begin, open); round++ {
		if !backoff.Sleep(ctx, pauses.Delay(round)) {
			break
		}
		var caught bool
		if caught, err = r.reached(ctx, was); err != nil {
			break
		}
		open = slices.DeleteFunc(open, func(w *tableRun) bool {
			w.err = w.recheck(ctx, caught, r.confirmTime(was))
			return w.err != nil || len(w.suspects) == 0
		})
		if caught {
			was, err = r.positions(ctx)
		}
	}
	return cmp.Or(err, ctx.Err())
}

// worthAnother reports whether to go on watching. Rounds are slow with many tables or under load, so suspects that hold
// still get enough of them to be confirmed.
func worthAnother(round int, begin time.Time, tables []*tableRun) bool {
	holdsStill := func(w *tableRun) bool {
		return slices.ContainsFunc(w.suspects, func(s *suspect) bool { return s.stable > 0 })
	}
	return time.Since(begin) < watchTimeout || (round < 2*stableReads && slices.ContainsFunc(tables, holdsStill))
}

// recheck reads the suspects once more, and sorts out those that are cleared, or that have stayed the same for lasting.
func (w *tableRun) recheck(ctx context.Context, caught bool, lasting time.Duration) error {
	w.throttle.rest(ctx)
	now, err := w.reread(ctx, w.t, w.suspects)
	if err != nil {
		return err
	}
	for i, s := range w.suspects {
		s.observe(w.t.servers, now[i], caught)
	}
	w.suspects = slices.DeleteFunc(w.suspects, func(s *suspect) bool {
		if s.converged(w.t.servers) {
			return true
		}
		confirmed := s.stable >= stableReads && time.Since(s.since) >= lasting
		if confirmed {
			w.confirmed = append(w.confirmed, s)
		}
		return confirmed
	})
	return nil
}

// batch is how many single rows a statement asks for.
const batch = 100

// reread returns the current hash of each suspect on each server.
func (r *run) reread(ctx context.Context, t *table, suspects []*suspect) ([][]string, error) {
	out := make([][]string, len(suspects))
	var rows []int
	for i, s := range suspects {
		if s.key != nil {
			rows = append(rows, i)
			continue
		}
		r.throttle.rest(ctx)
		sums, err := r.sums(ctx, t, s.span)
		if err != nil {
			return nil, err
		}
		for _, sum := range sums {
			out[i] = append(out[i], sum.String())
		}
	}
	for part := range slices.Chunk(rows, batch) {
		keys := make([]key, len(part))
		for j, i := range part {
			keys[j] = suspects[i].key
		}
		// Depending on the collation, a key may also match other spellings.
		found, _, err := r.list(ctx, t, func(i int) string { return t.at(i, keys) }, 10*batch)
		if err != nil {
			return nil, err
		}
		for j, i := range part {
			if out[i] = found.hashes[keys[j].id()]; out[i] == nil {
				out[i] = make([]string, len(t.servers))
			}
		}
	}
	return out, nil
}
