package alter

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/sqltext"
)

// A transaction whose snapshot is older than an index gets error 1412 when it uses that index, and stays open. So a
// change at once builds the index hidden from the optimizer, and reveals it when those transactions have ended.

// CodeStillHidden ends a change at once that has built its index, but has not revealed it.
const CodeStillHidden = "index-still-hidden"

const (
	// snapshotWait is how long the older transactions get to end.
	snapshotWait = 10 * time.Second
	// writersWait is for those that have written. In an overload, each takes many seconds.
	writersWait = 2 * time.Minute
	// snapshotPoll leaves InnoDB the pause after which it lists its transactions anew.
	snapshotPoll = 500 * time.Millisecond
)

// Hides reports whether the change adds an index, and all servers can hide it at first.
func (f *AtOnce) Hides() bool {
	cannot := func(c Copy) bool { return !serverOf(c.Node).HidesIndexes() }
	return !f.Change.Drop && !f.Repeats() && !slices.ContainsFunc(f.Copies, cannot)
}

// addSnapshotEffects says what becomes of the transactions that are older than the index.
func (f *AtOnce) addSnapshotEffects(p *actions.Plan) {
	if f.Change.Drop {
		return
	}
	if !f.Hides() {
		p.AddRisk("These servers cannot hide an index. A transaction that has read before the change " +
			"gets error 1412 if it then uses the index, and stays open.")
		return
	}
	wait := humanize.Span(snapshotWait)
	p.AddEffect("The index is ignored until the older transactions have ended, for up to " + wait + ".")
	p.AddEffect("Those that have written get " + humanize.Span(writersWait) + ", or the index stays ignored.")
}

// buildAndReveal runs whichever of the two statements is still needed.
func (f *AtOnce) buildAndReveal(ctx context.Context, r *actions.Run, step int, n *model.Node) actions.Outcome {
	var built actions.Outcome
	if !f.isBuilt() {
		built = runOnAll(ctx, r, n, f.statement(true))
		if built.Stage != actions.Verifying {
			return built
		}
	}
	const waiting = "The index is ignored until the older transactions have ended."
	r.Publish(actions.Progress{Step: step, Stage: actions.Verifying, Text: waiting})
	if err := f.awaitOlder(ctx, r); err != nil {
		text := humanize.Join("The index is not in use yet", humanize.Sentence(model.Printable(err.Error(), 500)))
		return actions.Outcome{Stage: actions.NotYet, Code: CodeStillHidden, Text: text, Ran: built.Ran}
	}
	out := runOnAll(ctx, r, n, f.reveal())
	out.Ran = slices.Concat(built.Ran, out.Ran)
	if out.Stage != actions.Verifying { // the table has changed all the same
		out.Stage, out.Code = actions.NotYet, CodeStillHidden
	}
	return out
}

// awaitOlder waits until all nodes have the index, and then for the transactions that are older.
func (f *AtOnce) awaitOlder(ctx context.Context, r *actions.Run) error {
	// The ALTER returns when its own node is done. A slower one goes on giving out snapshots without the index.
	now := *f
	err := retry(r, f.Stall.High+time.Minute, func() error {
		now.Copies = Read(ctx, r.Runner, f.Change.Table, f.Copies)
		if len(now.Copies) == 0 || !now.isBuilt() {
			return errors.New("not all nodes are seen to have it")
		}
		return nil
	})
	if err != nil {
		return err
	}
	return awaitOlderOn(ctx, r, now.Copies, ddl.Name{})
}

// awaitOlderOn waits for the transactions that have begun before now. It leaves out those that are at work on a held
// table, if one is named: a local ALTER waits for them by itself.
func awaitOlderOn(ctx context.Context, r *actions.Run, all Copies, held ddl.Name) error {
	builtAt := time.Now()
	checkAll := func(counts func(written int64) bool) error {
		for _, c := range all {
			if err := checkNoneOlder(ctx, r.Runner, c.Node, builtAt, held, counts); err != nil {
				return fmt.Errorf("on %s, %w", c.Node.Name, err)
			}
		}
		return nil
	}
	err := retry(r, snapshotWait, func() error { return checkAll(func(int64) bool { return true }) })
	if err == nil || errors.Is(err, errCancelled) {
		return err
	}
	// A forgotten reader must not keep the index from an overloaded cluster. It has no half that it could commit.
	return retry(r, writersWait, func() error { return checkAll(func(written int64) bool { return written > 0 }) })
}

var errCancelled = errors.New("the action was cancelled")

// retry calls try until it succeeds, and returns its last error when the time is up.
func retry(r *actions.Run, limit time.Duration, try func() error) error {
	for end := time.Now().Add(limit); ; {
		err := try()
		if err == nil || time.Now().After(end) {
			return err
		}
		select {
		case <-r.Stopping():
			return errCancelled
		case <-time.After(snapshotPoll):
		}
	}
}

// checkNoneOlder fails unless a node is seen to have no transaction that may have begun before a time. A SELECT in
// autocommit does not count, since it leaves nothing open. Nor does a reader that has been idle for snapshotWait.
func checkNoneOlder(
	ctx context.Context, r *actions.Runner, n *model.Node, since time.Time, held ddl.Name, counts func(written int64) bool,
) error {
	const sql = "SELECT trx_mysql_thread_id, TIMESTAMPDIFF(SECOND, trx_started, NOW()) AS age, " +
		"trx_autocommit_non_locking AS lone_select, trx_rows_modified, trx_tables_in_use " +
		"FROM information_schema.INNODB_TRX"
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	s, err := db.Dial(ctx, r.Options.Driver, n.Address, n.Sample.Server.SparePort)
	if err != nil {
		return err
	}
	defer s.Close()
	forgotten, onTable, err := sortThreads(ctx, s, held)
	if err != nil {
		return err
	}
	var older int64
	seconds := int64(time.Since(since).Seconds()) // rounded down, since the server counts whole seconds
	err = s.Each(ctx, sql, 5, func(row db.Row) {
		thread, age, autocommit, written := row.Num(0).V, row.Num(1).Or(seconds), row.Num(2).V == 1, row.Num(3).V
		isOlder := thread != 0 && age >= seconds
		isExcused := autocommit || (forgotten[thread] && written == 0) || (onTable[thread] && row.Num(4).V > 0)
		if isOlder && !isExcused && counts(written) {
			older = thread
		}
	})
	if err != nil || older == 0 {
		return err
	}
	return fmt.Errorf("thread %d still has a transaction that is older than the index", older)
}

// sortThreads finds the threads that have been idle for snapshotWait, and those whose statement names a table.
func sortThreads(ctx context.Context, s *db.Session, table ddl.Name) (idle, onTable map[int64]bool, _ error) {
	idle, onTable = map[int64]bool{}, map[int64]bool{}
	err := s.Each(ctx, "SELECT ID, COMMAND, TIME, DB, INFO FROM information_schema.PROCESSLIST", 5, func(row db.Row) {
		id := row.Num(0).V
		idle[id] = row.Raw(1) == "Sleep" && row.Duration(2, time.Second) >= snapshotWait
		onTable[id] = slices.ContainsFunc(sqltext.Tables(row.Raw(4)), func(t sqltext.Table) bool {
			return t.Name == table.Table && cmp.Or(t.Schema, row.Raw(3)) == table.Schema
		})
	})
	return idle, onTable, err
}
