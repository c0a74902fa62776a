package alter

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/collector/ddlimpact"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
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
	isSlow         bool // a crowd of statements on it is slow, or inTransactions is true
	inTransactions bool // a slow transaction that has changed rows may run a statement on it
	isWritten      bool
}

// useOf takes what it cannot read to be so.
func (all Copies) useOf(ctx context.Context, r *actions.Runner, name ddl.Name) (found use) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	for _, c := range all {
		s, err := db.Dial(ctx, r.Options.Driver, c.Node.Address, c.Node.Sample.Server.SparePort)
		if err != nil {
			return use{isSlow: true, inTransactions: true, isWritten: true}
		}
		atLeast := func(count int, rows string) (has bool) {
			sql := fmt.Sprint("SELECT 1 FROM information_schema.", rows, " LIMIT 1 OFFSET ", count-1)
			err := s.Rows(ctx, sql, 1, func(db.Row) { has = true })
			return has || err != nil
		}
		table := quote.Literal(name.Table)
		slow := "TIME >= 1"
		if serverOf(c.Node).Flavour == model.FlavourMariaDB {
			slow = "TIME_MS >= 200"
		}
		isCrowded := atLeast(crowd, "PROCESSLIST WHERE ID <> CONNECTION_ID() AND "+slow+" AND INSTR(INFO, "+table+")")
		onTable := "INNODB_TRX WHERE INSTR(trx_query, " + table + ")"
		// InnoDB's list is stale while somebody keeps reading it, and has only the start of a long statement.
		isUnlisted := isCrowded && !atLeast(1, onTable)
		hasChanges := onTable + " AND trx_rows_modified > 0"
		if !isCrowded { // quick ones are ordinary traffic
			hasChanges += " AND trx_started < NOW() - INTERVAL 1 SECOND"
		}
		found.inTransactions = found.inTransactions || isUnlisted || atLeast(1, hasChanges)
		found.isSlow = found.isSlow || found.inTransactions || isCrowded
		found.isWritten = found.isWritten || atLeast(1, fmt.Sprintf(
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

// localScript holds the table throughout if the work is brief: for the build of a small table, and to reveal any index.
// LOCK=NONE waits for the lock twice, each time for as long as a statement takes in the overload.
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
	p.AddEffect("On a full node, max_connections is raised by up to two meanwhile.")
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
	ctx = pool.Urgent(ctx, true)
	b := &builder{run: r}
	defer b.close(ctx)
	if err := b.open(ctx, c.Node); err != nil {
		return b.ran, err
	}
	build, reveal := f.localScript()
	if !f.Change.HiddenIn(c.Table.Table) {
		if err := b.alter(ctx, build); err != nil {
			return b.ran, err
		}
	}
	if err := awaitOlderOn(ctx, r, Copies{c}, f.Change.Table); err != nil {
		return b.ran, err
	}
	err := b.alter(ctx, reveal)
	return b.ran, err
}
