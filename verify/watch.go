package verify

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"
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

// watch rereads suspects until each is cleared or confirmed, that is, unchanged on every server while all caught up
// with each other. The undecided ones are returned as moving.
func (r *run) watch(ctx context.Context, t *table, suspects []*suspect) (different, moving []*suspect, err error) {
	if len(suspects) == 0 {
		return nil, nil, nil
	}
	was, err := r.positions(ctx)
	begin, pause := time.Now(), 10*time.Millisecond
	for err == nil && len(suspects) > 0 && time.Since(begin) < watchTimeout && sleep(ctx, pause) {
		pause = min(2*pause, 500*time.Millisecond)
		var caught bool
		if caught, err = r.reached(ctx, was); err != nil {
			break
		}
		var now [][]string
		if now, err = r.reread(ctx, t, suspects); err != nil {
			break
		}
		for i, s := range suspects {
			s.observe(t.servers, now[i], caught)
		}
		suspects = slices.DeleteFunc(suspects, func(s *suspect) bool { return s.converged(t.servers) })
		lasting := r.confirmTime(was)
		suspects = slices.DeleteFunc(suspects, func(s *suspect) bool {
			is := s.stable >= stableReads && time.Since(s.since) >= lasting
			if is {
				different = append(different, s)
			}
			return is
		})
		if caught {
			was, err = r.positions(ctx)
		}
	}
	return different, suspects, cmp.Or(err, ctx.Err())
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
			if out[i] = found.hashes[strings.Join(keys[j], "\x00")]; out[i] == nil {
				out[i] = make([]string, len(t.servers))
			}
		}
	}
	return out, nil
}
