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
	"github.com/galeratop/galeratop/collector/ddlimpact"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// A replicated change aborts the transactions that use its table, and a careless client then commits the rest of its
// work. With wsrep_on off, a node builds the index as any server would: it waits for them, and aborts nobody. But an
// applier that needs the table would queue behind it, so this is only for a table that nobody writes.

const (
	// unwrittenFor is how long a table must have had no write.
	unwrittenFor = 30 * time.Second
	// localLockWait outlasts the statements that run in an overload. New ones wait meanwhile.
	localLockWait = 30 * time.Second
	// crowd is how many slow statements are an overload. Behind a single report, quick ones must not be made to wait.
	crowd = 4
)

// use is what the application does with a table.
type use struct {
	isSlow         bool // several statements on it have run for a while, or one of such a transaction
	inTransactions bool // a slow transaction that has changed rows runs a statement on it
	isWritten      bool
}

// useOf takes what it cannot read to be so.
func (all Copies) useOf(ctx context.Context, r *actions.Runner, name ddl.Name) (found use) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	for _, c := range all {
		s, err := db.Dial(ctx, r.Options.Driver, c.Node.Address, c.Node.Sample.Server.SparePort)
		if err != nil {
			return use{true, true, true}
		}
		exist := func(count int, rows string) (has bool) {
			sql := fmt.Sprint("SELECT 1 FROM information_schema.", rows, " LIMIT 1 OFFSET ", count-1)
			err := s.Rows(ctx, sql, 1, func(db.Row) { has = true })
			return has || err != nil
		}
		table := quote.Literal(name.Table)
		found.inTransactions = found.inTransactions || exist(1, "INNODB_TRX WHERE trx_rows_modified > 0 AND "+
			"trx_started < NOW() - INTERVAL 1 SECOND AND INSTR(trx_query, "+table+")")
		slow := "TIME >= 1"
		if serverOf(c.Node).Flavour == model.FlavourMariaDB {
			slow = "TIME_MS >= 200"
		}
		found.isSlow = found.isSlow || found.inTransactions ||
			exist(crowd, "PROCESSLIST WHERE ID <> CONNECTION_ID() AND "+slow+" AND INSTR(INFO, "+table+")")
		found.isWritten = found.isWritten || exist(1, fmt.Sprintf(
			"TABLES WHERE TABLE_SCHEMA = %s AND TABLE_NAME = %s AND UPDATE_TIME > NOW() - INTERVAL %.0f SECOND",
			quote.Literal(name.Schema), table, unwrittenFor.Seconds()))
		s.Close()
	}
	return found
}

// Locally reports whether each node builds the index by itself, while it serves.
func (f *AtOnce) Locally() bool {
	isOther := func(c Copy) bool { return serverOf(c.Node).Flavour != model.FlavourMariaDB }
	return f.use.isSlow && !f.use.isWritten && f.Hides() && !slices.ContainsFunc(f.Copies, isOther)
}

// FailsRequests reports whether the change would abort statements that are known to run.
func (f *AtOnce) FailsRequests() bool { return !f.Locally() && f.use.isSlow }

// Aborts reports whether the change would abort work halfway.
func (f *AtOnce) Aborts() bool { return !f.Locally() && (f.Called || f.use.inTransactions) }

// AbortsTransactions is the harm that a change at once does to the transactions on its table.
const AbortsTransactions = "Transactions with changed rows use this table. A change at once aborts them, and a " +
	"client that goes on after an error commits the rest of its work alone."

// localScript keeps the lock where that is short. LOCK=NONE waits for it twice, each time for as long as a statement
// takes in the overload, and builds on what CPU those leave.
func (f *AtOnce) localScript() (build, reveal string) {
	const exclusive = ", ALGORITHM=INPLACE, LOCK=EXCLUSIVE"
	server, lock := serverOf(f.Copies[0].Node), online
	if f.Copies.Small() {
		lock = exclusive
	}
	return f.Change.HiddenSQL(server) + lock, f.Change.RevealSQL(server) + exclusive
}

func (f *AtOnce) planLocally(s *model.Snapshot, session actions.Session) *actions.Plan {
	build, reveal := f.localScript()
	title := Title(f.Change) + " on each node while it serves"
	p := planOnAll(s, session, IndexAtOnce, title, "SET SESSION wsrep_on = OFF", build, reveal)
	p.Subject = f
	p.AddRisk("New statements on this table wait until those that run have ended, for up to " +
		humanize.Span(localLockWait) + " at a time. None is aborted, but a client with a short timeout gives up.")
	p.AddEffect("The node with the most writes comes first. A build gives way if another node writes to the table.")
	if f.Copies.CanRepeat() {
		p.AddEffect("Then it is repeated for " + f.Copies.Stragglers() + ".")
	}
	f.addFit(p)
	// It waits for transactions, and stops no writes.
	f.addObstacles(p, slices.DeleteFunc(slices.Clone(f.notes), func(n ddlimpact.Note) bool {
		return n.Code == ddlimpact.Transaction
	}))
	return p
}

func (f *AtOnce) buildLocally(ctx context.Context, r *actions.Run, step int, s *model.Snapshot) actions.Outcome {
	writes := func(c Copy) int64 { return int64(cmp.Or(s.Node(c.Node.ID), c.Node).Rates.Replicated.V) }
	running := func(c Copy) int64 { return c.Node.Status().ThreadsRunning.V }
	order := slices.SortedStableFunc(slices.Values(f.Copies), func(a, b Copy) int {
		return cmp.Or(cmp.Compare(writes(b), writes(a)), cmp.Compare(running(b), running(a)))
	})
	var ran []string
	for _, c := range order {
		if f.Change.MadeIn(c.Table.Table) {
			continue
		}
		r.Publish(actions.Progress{Step: step, Stage: actions.Running, Text: c.Node.Name + " builds the index."})
		sent, err := f.buildOn(ctx, r, c)
		if ran = append(ran, sent...); err != nil {
			text := humanize.Join("The index is not in use on "+c.Node.Name+".", model.Printable(err.Error(), 500))
			return actions.Outcome{Stage: actions.NotYet, Code: CodeStillHidden, Text: text, Ran: ran}
		}
	}
	out := actions.Outcome{Stage: actions.Verifying}
	if f.Copies.CanRepeat() {
		out = runOnAll(ctx, r, order[0].Node, f.ifMissing(f.Change.SQL()+online))
	}
	out.Ran = append(ran, out.Ran...)
	return out
}

// buildOn hides the index at first, as a change on all nodes does.
func (f *AtOnce) buildOn(ctx context.Context, r *actions.Run, c Copy) (ran []string, _ error) {
	build, reveal := f.localScript()
	if !f.Change.HiddenIn(c.Table.Table) {
		ran = append(ran, build)
		if err := alterLocally(ctx, r, c.Node, build); err != nil {
			return ran, err
		}
	}
	if err := awaitOlderOn(ctx, r, Copies{c}, f.Change.Table); err != nil {
		return ran, err
	}
	return append(ran, reveal), alterLocally(ctx, r, c.Node, reveal)
}

var errGaveWay = errors.New("another node has written to the table, and its applier must not wait")

// alterLocally runs a statement on one node only. Its session is not used again.
func alterLocally(ctx context.Context, r *actions.Run, n *model.Node, sql string) error {
	dial := func() (*db.Session, error) {
		return db.Dial(ctx, r.Runner.Options.Driver, n.Address, n.Sample.Server.SparePort)
	}
	builder, err := dial()
	if err != nil {
		return err
	}
	defer builder.Close()
	guard, err := dial()
	if err != nil {
		return err
	}
	defer guard.Close()
	setup := fmt.Sprintf("SET SESSION wsrep_on = OFF, max_statement_time = 0, lock_wait_timeout = %.0f",
		localLockWait.Seconds())
	if Logs(n) {
		setup += ", sql_log_bin = 0"
	}
	// A session that has set a variable keeps its connection, and on a full server the second may get none.
	prepare, prepared := context.WithTimeout(ctx, readTimeout)
	defer prepared()
	var thread int64
	err = cmp.Or(builder.Exec(prepare, db.AsClients), builder.Exec(prepare, setup), guard.Exec(prepare, db.AsOurs),
		builder.Rows(prepare, "SELECT CONNECTION_ID()", 1, func(row db.Row) { thread = row.Num(0).V }))
	if err != nil {
		return err
	}
	build, cancel := context.WithTimeout(ctx, buildLimit)
	defer cancel()
	ended := make(chan error, 1)
	safe.Go(func() { ended <- builder.Exec(build, sql) })
	return giveWay(ctx, r, guard, thread, ended)
}

// giveWay waits for the end of a statement, and kills it as soon as an applier queues, or that cannot be told.
func giveWay(ctx context.Context, r *actions.Run, guard *db.Session, thread int64, ended <-chan error) error {
	const interval = 100 * time.Millisecond
	var why error
	for why == nil {
		select {
		case err := <-ended:
			return err
		case <-r.Stopping():
			why = errCancelled
		case <-time.After(interval):
			why = checkAppliers(ctx, guard)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	if err := guard.Exec(ctx, fmt.Sprint("KILL QUERY ", thread)); err != nil {
		return errors.Join(why, err) // the builder's connection is closed, and its wait has a limit
	}
	if <-ended == nil {
		return nil
	}
	return why
}

func checkAppliers(ctx context.Context, guard *db.Session) (why error) {
	const queued = "SELECT 1 FROM information_schema.PROCESSLIST " +
		"WHERE USER = 'system user' AND STATE LIKE 'Waiting for %metadata lock' LIMIT 1"
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	err := guard.Rows(ctx, queued, 1, func(db.Row) { why = errGaveWay })
	return cmp.Or(err, why)
}
