package sweep

import (
	"cmp"
	"context"
	"fmt"
	"strings"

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
	for _, t := range victims {
		err := w.killOne(ctx, t, out)
		if ask.Broken(err) {
			return err
		}
		refusal = cmp.Or(refusal, err)
	}
	return refusal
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

// killOne reads the thread again, unless the KILL names a query ID, which stands for one statement for ever.
func (w *sweeper) killOne(ctx context.Context, t *thread, out *pass) error {
	if w.job.stopped.Load() {
		return nil
	}
	if w.job.closes(t) || !t.QueryID.Known {
		now, err := w.read(ctx, t.ID)
		if err != nil || len(now.threads) == 0 {
			return err
		}
		again := &now.threads[0]
		again.written = t.written
		if !again.Continues(t.Process) || !w.job.hits(now, again) {
			return nil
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
