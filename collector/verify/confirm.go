package verify

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/internal/humanize"
)

// Confirming a difference takes seconds of waiting, so tables that were read to their end share them. These bound how
// long a result is put off, and how much one round rereads.
const (
	maxDeferral         = 10 * time.Second
	maxDeferredSuspects = 10_000
)

// maxUnconfirmed is how long suspects wait while their own table is read. Its checkpoint waits with them.
const maxUnconfirmed = time.Minute

// confirmsBefore reports whether the doubtful tables should be confirmed before the next one is read.
func (r *run) confirmsBefore(next *table) bool {
	suspects := 0
	for _, w := range r.doubtful {
		suspects += len(w.suspects)
	}
	if suspects == 0 {
		return false
	}
	putOff := time.Since(r.doubtful[0].read).Seconds() + float64(next.rows)/max(r.progress.Rate, 1)
	return suspects >= maxDeferredSuspects || putOff > maxDeferral.Seconds()
}

// confirm concludes all doubtful tables. An error means that no other can be compared.
func (r *run) confirm(ctx context.Context) (err error) {
	for len(r.doubtful) > 0 { // one that was altered comes back
		tables := r.doubtful
		r.doubtful = nil
		r.settleSuspects(ctx, tables...)
		for _, w := range tables {
			err = cmp.Or(r.conclude(ctx, w), err)
		}
	}
	return err
}

const stepRecheck = "rechecking rows that differ"

// settleSuspects clears or confirms the differences found so far. Each table keeps its own error.
func (r *run) settleSuspects(ctx context.Context, tables ...*tableRun) {
	which := tables[0].t.name.String()
	if len(tables) > 1 {
		which = "in " + humanize.Count(len(tables), "table")
	}
	r.report(stepRecheck, which, r.progress.Tables)
	begin := time.Now()
	err := r.watch(ctx, tables)
	r.watched += time.Since(begin)
	for _, w := range tables {
		if len(w.suspects) > 0 {
			w.err = cmp.Or(w.err, err)
		}
		if w.err == nil {
			w.moved(w.suspects)
		} else if len(w.suspects) > 0 {
			w.missed(humanize.Count(len(w.suspects), "row") + " that differed at first, and could not be rechecked")
		}
		w.recordDifferences(ctx, w.confirmed)
		w.suspects, w.confirmed = nil, nil
	}
}

// maxTableAttempts limits the attempts on a table that is altered during the comparison.
const maxTableAttempts = 3

// conclude records the result of a table, or starts over if it was altered. An error means that no other can be compared.
func (r *run) conclude(ctx context.Context, w *tableRun) error {
	if db.IsServerError(w.err, alteredCodes...) && w.attempt < maxTableAttempts {
		return r.startOver(ctx, w)
	}
	if w.finish(w.err); !w.read.IsZero() && w.err == nil {
		w.checkpoint(nil, true)
	}
	r.countResumed(w.from)
	r.result.Rows += w.result.Rows
	r.result.Tables = append(r.result.Tables, *w.result)
	if ctx.Err() != nil || errors.Is(w.err, errAlone) {
		return errors.Join(ctx.Err(), w.err)
	}
	return nil
}

func (r *run) startOver(ctx context.Context, w *tableRun) error {
	r.progress.Rows -= w.result.Rows
	r.progress.Resumed -= w.from.Rows
	backoff.Sleep(ctx, time.Second) // the DDL may not have reached every server yet
	var t *table
	redefine := func(n name, servers []*server, defs []*definition) { t = tableOf(n, servers, defs) }
	err := r.readDefinitionBatch(ctx, []name{w.t.name}, redefine)
	switch {
	case err != nil:
		r.skipTable(w.t.name, "altered meanwhile")
		return err
	case t == nil:
		r.skipTable(w.t.name, "dropped meanwhile")
		return nil
	}
	return r.table(ctx, t, w.attempt+1)
}
