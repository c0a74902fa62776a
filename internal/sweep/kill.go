package sweep

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// Errors that KILL can return.
const errNoThread, errNoQuery = 1094, 1957

func (w *sweeper) kill(ctx context.Context, victims []*thread, out *pass) error {
	const atOnce = 1000
	out.unfinished, victims = out.unfinished || len(victims) > atOnce, victims[:min(len(victims), atOnce)]
	if len(victims) > 0 && w.session.Server.Flavour == model.FlavourMariaDB {
		if err := w.killAtOnce(ctx, victims, out); err == nil || ask.Broken(err) {
			return err
		}
	}
	var refusal error // of one thread, which must not protect the others
	var again recheck
	for i := range victims {
		err := w.killOne(ctx, victims[i:], &again, out)
		if ask.Broken(err) {
			return err
		}
		refusal = cmp.Or(refusal, err)
	}
	return refusal
}

// recheck is a second reading of the next victims. The server lists all its threads even to find one, so among
// thousands a reading for each KILL takes minutes. One reading therefore serves for as long as it took, which at most
// doubles the age of what is known at a KILL.
type recheck struct {
	*reading
	ids   []uint64
	until time.Time
}

// isStillHit reports whether the first of some victims still does what it was chosen for.
func (w *sweeper) isStillHit(ctx context.Context, victims []*thread, again *recheck) (bool, error) {
	const atOnce, longest = 50, 500 * time.Millisecond
	t := victims[0]
	if !slices.Contains(again.ids, t.ID) || time.Now().After(again.until) {
		ids := make([]uint64, 0, atOnce)
		for _, next := range victims[:min(len(victims), atOnce)] {
			ids = append(ids, next.ID)
		}
		begin := time.Now()
		now, err := w.read(ctx, ids...)
		if err != nil {
			return false, err
		}
		*again = recheck{now, ids, time.Now().Add(min(time.Since(begin), longest))}
	}
	at := slices.IndexFunc(again.threads, func(now thread) bool { return now.ID == t.ID })
	if at < 0 {
		return false, nil
	}
	now := &again.threads[at]
	now.written = t.written
	return now.Continues(t.Process) && w.job.hits(again.reading, now), nil
}

// killAtOnce needs one round trip: one for each KILL would not keep up with a storm on a distant or starved server.
// A single KILL can take seconds, and the list is then outdated. So the server skips what is left after half a second.
func (w *sweeper) killAtOnce(ctx context.Context, victims []*thread, out *pass) error {
	var sql strings.Builder
	fmt.Fprintf(&sql, "BEGIN NOT ATOMIC DECLARE sent, gone INT DEFAULT 0; "+
		"DECLARE due DATETIME(6) DEFAULT SYSDATE(6) + INTERVAL 0.5 SECOND; "+
		"DECLARE CONTINUE HANDLER FOR %d, %d SET gone = gone + 1; ", errNoThread, errNoQuery)
	kills := make([]string, len(victims))
	for i, t := range victims {
		kills[i] = w.statement(t)
		fmt.Fprintf(&sql, "IF SYSDATE(6) < due THEN %s; SET sent = %d; END IF; ", kills[i], i+1)
	}
	sql.WriteString("SELECT sent, gone; END")
	out.sent = kills // unless the answer says otherwise
	return w.session.Each(ctx, sql.String(), 2, func(r ask.Row) {
		sent := min(max(int(r.Num(0).V), 0), len(kills))
		out.sent, out.killed = kills[:sent], sent-int(r.Num(1).V)
		out.unfinished = out.unfinished || sent < len(kills)
	})
}

// killOne kills the first of some victims. It reads that again, unless the KILL names a query ID, which stands for one
// statement for ever.
func (w *sweeper) killOne(ctx context.Context, victims []*thread, again *recheck, out *pass) error {
	t := victims[0]
	if w.job.stopped.Load() {
		return nil
	}
	if w.job.closes(t) || !t.QueryID.Known {
		if hit, err := w.isStillHit(ctx, victims, again); !hit {
			return err
		}
	}
	out.sent = lists.AppendNew(out.sent, w.statement(t))
	err := w.session.Exec(ctx, w.statement(t))
	switch {
	case err == nil:
		out.killed++
	case ask.IsServerError(err, errNoThread, errNoQuery):
		return nil
	}
	return err
}

func (w *sweeper) statement(t *thread) string {
	switch {
	case w.job.closes(t):
		return fmt.Sprint("KILL CONNECTION ", t.ID)
	case t.QueryID.Known:
		return fmt.Sprint("KILL QUERY ID ", t.QueryID.V)
	}
	return fmt.Sprint("KILL QUERY ", t.ID)
}

func (j *job) closes(t *thread) bool { return j.limit > 0 || j.needsClosing(t) }
