package sweep

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/server/cost"
	"github.com/galeratop/galeratop/internal/server/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// Errors that KILL can return.
const (
	errNoThread, errNoQuery = 1094, 1957
)

// priceError stops a run before it kills.
type priceError struct{ price }

func (e priceError) Error() string {
	if e.unknown {
		return "it is no longer known how many rows would be rolled back"
	}
	return phrase.Count(int(e.rows), "changed row") + " would be rolled back, more than was confirmed"
}

// sweeper kills on one node.
type sweeper struct {
	job     *job
	node    *model.Node
	session *ask.Session
	reader  reader
	budget  cost.Budget

	// sweptOnce is set by a whole pass, or by several that have sent as many KILLs as the largest would have.
	sweptOnce  bool
	sent, most int
}

// pass is the result of one look at a node.
type pass struct {
	at     time.Time
	gap    time.Duration // since the pass before
	copies int           // before any kill
	ending int           // of those, that were killed before
	killed int
	sent   []string
	// unfinished is true if victims were left for the next pass.
	unfinished bool
}

func (w *sweeper) kills() bool { return w.job.lasts > 0 || w.job.limit > 0 || !w.sweptOnce }

// pass reads the node, and kills what matches unless it is only to count.
func (w *sweeper) pass(ctx context.Context, r *actions.Run) (pass, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	l, err := r.Link(ctx, w.node)
	if err != nil {
		return pass{}, err
	}
	w.session = l.Session
	read, err := w.read(ctx)
	if err != nil {
		return pass{}, l.DropIfBroken(err)
	}
	out, victims, due := w.choose(read)
	if !w.kills() {
		return out, nil
	}
	if due.exceeds(w.job.price) {
		w.job.halt(priceError{due})
		return out, nil
	}
	err = w.kill(ctx, victims, &out)
	w.sent, w.most = w.sent+len(out.sent), max(w.most, len(victims))
	w.sweptOnce = err == nil && (!out.unfinished || w.sent >= w.most)
	return out, l.DropIfBroken(err)
}

func (w *sweeper) read(ctx context.Context) (*reading, error) {
	if actions.RejectsQueries(w.node) {
		if err := w.session.Exec(ctx, actions.DirtyReads); err != nil {
			return nil, err
		}
	}
	where := "USER = " + quote.Literal(w.job.User)
	if !w.job.closes() {
		where += " AND COMMAND <> 'Sleep'"
	}
	return w.reader.read(ctx, w.session, w.node, where)
}

func (w *sweeper) choose(read *reading) (out pass, victims []*thread, due price) {
	out.at = time.Now()
	for i := range read.threads {
		t := &read.threads[i]
		if w.job.covers(t) {
			out.copies++
			if t.Command == "Killed" {
				out.ending++
			}
		}
		if !w.job.hits(read, t) {
			w.budget.Spend(t.bytes, out.at) // it will be read again
			continue
		}
		victims = append(victims, t)
		due.add(read, t)
	}
	// The oldest first, so that a pass that is cut short is continued by the next.
	slices.SortStableFunc(victims, func(a, b *thread) int { return cmp.Compare(b.Time, a.Time) })
	if w.job.limit > 0 {
		surplus := max(len(read.threads)-int(w.job.limit), 0)
		victims = victims[:min(len(victims), surplus)]
	}
	return out, victims, due
}

func (w *sweeper) kill(ctx context.Context, victims []*thread, out *pass) error {
	const atOnce = 1000
	out.unfinished, victims = len(victims) > atOnce, victims[:min(len(victims), atOnce)]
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
	if w.job.closes() || !t.QueryID.Known {
		now, err := w.reader.read(ctx, w.session, w.node, fmt.Sprint("ID = ", t.ID))
		if err != nil || len(now.threads) == 0 || !w.job.hits(now, &now.threads[0]) {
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
	case w.job.closes():
		return fmt.Sprint("KILL CONNECTION ", t.ID)
	case t.QueryID.Known:
		return fmt.Sprint("KILL QUERY ID ", t.QueryID.V)
	}
	return fmt.Sprint("KILL QUERY ", t.ID)
}
