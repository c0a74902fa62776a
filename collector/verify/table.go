package verify

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/internal/humanize"
)

// tableRun is the comparison of one table.
type tableRun struct {
	*run
	t         *table
	tableHash string // the table's fingerprint
	attempt   int
	from      TableCheckpoint // where it was resumed
	read      time.Time       // when the reading ended; zero if there was nothing to read
	err       error           // what ended the comparison early
	result    *Table
	suspects  []*suspect
	confirmed []*suspect      // not yet in the result
	named     map[string]bool // the keys of the rows that differ
	moving    int             // rows that kept changing
}

const (
	// maxListedRows is the size of a range that is not narrowed down any further.
	maxListedRows = 1000
	// maxDiffering ends the search: such a table has to be copied as a whole.
	maxDiffering = 1000
	// maxKeylessRows limits tables without an index to split them by.
	maxKeylessRows = 1_000_000
)

var errTooManyDifferences = errors.New("enough")

// compare compares the table range by range, starting after a key, or at the beginning if it is nil. It may leave
// suspects.
func (w *tableRun) compare(ctx context.Context, after key) error {
	if w.t.key == nil {
		return w.compareWhole(ctx)
	}
	turn := 0
	var guess key
	for at := (span{after: after}); ; {
		if err := w.throttle.wait(ctx); err != nil {
			return err
		}
		// The servers take turns finding the end of the next range. A small table is a single range.
		turn = (turn + 1) % len(w.t.servers)
		end := guess
		if end == nil && (at.after != nil || 2*w.t.rows > w.throttle.size) {
			var err error
			if end, err = w.rangeEnd(ctx, w.t, turn, span{after: at.after}, w.throttle.size); err != nil {
				return err
			}
		}
		if w.t.servers[turn].excluded != "" {
			continue
		}
		if end != nil && slices.Equal(end, at.after) {
			w.missed("keys that " + w.t.servers[turn].node.Name + " returns unsorted")
			return nil
		}
		at.upTo = end
		before := w.result.Rows
		if err := w.bisect(ctx, at, rangeAttempts); err != nil {
			return err
		}
		rows := w.result.Rows - before
		w.throttle.finishRange(rows)
		guess = w.t.guessEnd(at, rows, w.throttle.size)
		w.report("", w.t.name.String(), w.progress.Tables)
		if end == nil {
			return nil
		}
		at.after = end
		w.checkpoint(end, false)
		if len(w.suspects) > 0 && time.Since(w.suspects[0].since) > maxUnconfirmed {
			if w.settleSuspects(ctx, w); w.err != nil {
				return w.err
			}
		}
	}
}

// compareWhole compares a table without a usable index in one read.
func (w *tableRun) compareWhole(ctx context.Context) error {
	if w.t.rows > maxKeylessRows {
		w.missed("no index to split it by, and too many rows to read at once")
		return nil
	}
	if err := w.throttle.wait(ctx); err != nil {
		return err
	}
	if err := w.bisect(ctx, span{}, rangeAttempts); err != nil {
		return err
	}
	w.throttle.finishRange(0)
	return nil
}

// rangeAttempts is how often a differing range without a unique key is read: most mismatches are writes in flight.
const rangeAttempts = 3

// bisect compares a span, and notes the rows that differ. Where no key names them, it reads the span up to tries times
// and, if it still differs, its halves.
func (w *tableRun) bisect(ctx context.Context, s span, tries int) error {
	var sums []sum
	for try := range tries {
		if try > 0 {
			backoff.Sleep(ctx, backoff.Range{First: 10 * time.Millisecond, Last: time.Second}.Delay(try))
		}
		var err error
		switch sums, err = w.sums(ctx, w.t, s); {
		case db.IsServerError(err, timeoutCodes...):
			return w.shorten(ctx, s, tries)
		case err != nil:
			return err
		}
		equal, most, _ := compareSums(w.t.servers, sums)
		if equal {
			w.count(most)
			return nil
		}
		whole := s.after == nil && s.upTo == nil
		if w.t.identity != nil || (whole && most <= maxListedRows) {
			break // single rows and small tables are rechecked together with others
		}
	}
	return w.narrowDown(ctx, s, sums)
}

// narrowDown notes the suspects in a span that differs.
func (w *tableRun) narrowDown(ctx context.Context, s span, sums []sum) error {
	_, most, where := compareSums(w.t.servers, sums)
	if w.t.identity != nil {
		parts, err := w.differingParts(ctx, s, most)
		if err == nil {
			return w.listEach(ctx, parts)
		}
		if !db.IsServerError(err, timeoutCodes...) {
			return err
		}
	}
	if w.t.key != nil && most > maxListedRows {
		end, err := w.rangeEnd(ctx, w.t, where, s, most/2)
		if err != nil {
			return err
		}
		if end != nil && !slices.Equal(end, s.upTo) {
			return w.halves(ctx, s, end, 1) // one half is bound to differ, so do not retry
		}
	}
	w.suspectAll(s, sums)
	return nil
}

// suspectAll notes a span that differs, and whose rows cannot be named.
func (w *tableRun) suspectAll(s span, sums []sum) {
	has := make([]string, len(sums))
	for i := range sums {
		has[i] = sums[i].String()
	}
	_, most, _ := compareSums(w.t.servers, sums)
	w.count(most)
	w.suspects = append(w.suspects, newSuspect(nil, s, has))
}

func (w *tableRun) halves(ctx context.Context, whole span, middle key, tries int) error {
	for _, s := range []span{{after: whole.after, upTo: middle}, {after: middle, upTo: whole.upTo}} {
		w.throttle.rest(ctx)
		if err := w.bisect(ctx, s, tries); err != nil {
			return err
		}
	}
	return nil
}

// shorten splits a span that timed out, using any server with enough rows in it.
func (w *tableRun) shorten(ctx context.Context, s span, tries int) error {
	if w.t.key != nil {
		w.throttle.size = max(w.throttle.size/4, 1)
		for i := range w.t.servers {
			end, err := w.rangeEnd(ctx, w.t, i, s, w.throttle.size)
			if err != nil {
				return err
			}
			if end != nil && !slices.Equal(end, s.upTo) {
				return w.halves(ctx, s, end, tries)
			}
		}
	}
	w.missed("rows that take too long to read")
	return nil
}

func (w *tableRun) listEach(ctx context.Context, parts []span) error {
	for _, s := range parts {
		w.throttle.rest(ctx)
		if err := w.rows(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// rows lists a span and notes the rows that differ, or the span itself if their keys are too long for that.
func (w *tableRun) rows(ctx context.Context, s span) error {
	found, full, err := w.list(ctx, w.t, func(i int) string { return w.t.from() + w.t.within(i, s) }, 2*maxPartRows)
	switch {
	case err != nil:
		return err
	case found.unnamed():
		sums, err := w.sums(ctx, w.t, s)
		if err == nil {
			w.suspectAll(s, sums)
		}
		return err
	case full:
		w.missed("rows that are written faster than they can be read")
		return nil
	}
	w.count(int64(len(found.keys)))
	maps.DeleteFunc(found.hashes, func(_ string, has []string) bool { return allEqual(w.t.servers, has) })
	for _, id := range slices.SortedFunc(maps.Keys(found.hashes), humanize.CompareNatural) {
		if err := w.makeRoom(ctx); err != nil {
			return err
		}
		w.suspects = append(w.suspects, newSuspect(found.keys[id], span{}, found.hashes[id]))
	}
	return nil
}

// makeRoom settles the suspects if one more would pass the limit, and ends the search if they all differ.
func (w *tableRun) makeRoom(ctx context.Context) error {
	if len(w.suspects) > 0 && w.result.Differing+len(w.suspects) >= maxDiffering {
		w.settleSuspects(ctx, w)
	}
	if w.err == nil && w.result.Differing >= maxDiffering {
		return errTooManyDifferences
	}
	return w.err
}

// moved records the suspects that kept changing.
func (w *tableRun) moved(moving []*suspect) {
	for _, s := range moving {
		if s.key != nil {
			w.moving++
		} else {
			w.missed("rows without a unique key that kept changing")
		}
	}
}

func (w *tableRun) count(rows int64) {
	w.result.Rows += rows
	w.progress.Rows += rows
}

func (w *tableRun) missed(what string) {
	if !slices.Contains(w.result.Missing, what) {
		w.result.Missing = append(w.result.Missing, what)
	}
}

// finish sets the table's verdict.
func (w *tableRun) finish(err error) {
	if w.moving > 0 {
		w.missed(humanize.Count(w.moving, "row") + " that kept changing")
	}
	switch {
	case errors.Is(err, errTooManyDifferences):
		w.result.More = true
		w.missed("the search stops at " + humanize.Int(maxDiffering) +
			" differing rows: which other rows differ, and on which servers, is unknown")
	case errors.Is(err, context.Canceled), errors.Is(err, errAlone):
		w.missed("the rest was not reached")
	case db.IsServerError(err, db.Denied...):
		w.missed("the account lacks SELECT on it")
	case err != nil:
		w.missed(w.readFailure(err))
	}
	for _, s := range w.t.servers {
		if s.excluded != "" {
			w.missed(s.node.Name + " was left out")
		}
	}
	w.result.Counts = w.t.lastCounts()
	switch {
	case len(w.result.Examples) > 0 || w.result.Differing > 0 || w.t.countsDiffer:
		w.result.Verdict = Different
	case len(w.result.Missing) > 0:
		w.result.Verdict = NotCompared
	default:
		w.result.Verdict = Equal
	}
}

// readFailure describes a read error. Private omits the server's message, which may quote values.
func (w *tableRun) readFailure(err error) string {
	where, why := "", ": "+err.Error()
	if r, ok := errors.AsType[*serverError](err); ok {
		where = " on " + r.on
	}
	if _, words, ok := db.ServerError(err); ok {
		why = ": " + words
	}
	if w.Private {
		why = ""
	}
	return "could not be read" + where + why
}
