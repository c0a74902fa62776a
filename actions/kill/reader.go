package kill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/collector/innodb"
	"github.com/galeratop/galeratop/collector/storedproc"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/scrub"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
)

// Patience bounds one pass over a node, which may be slow, far away and full.
const Patience = time.Minute

// innoDBCache is for how long nobody must have read INNODB_TRX, or InnoDB answers with the same list again.
const innoDBCache = 100 * time.Millisecond

// thread is a row of the process list. Unless the selector has a typed filter, its LongQuery still has its secrets.
type thread struct {
	threads.Thread
	form   string             // "" if the statement was not read to its end
	origin model.ClientOrigin // set for an idle connection that comes through a balancer
	examined
	// restless is true if its statement keeps taking new query IDs, as one does that calls a stored function.
	restless bool
	// ending and spared are what a policy has decided.
	ending ending
	spared reason
}

// examined is what the row of a statement does not show.
type examined struct {
	// written is the rows that its transaction has changed, and inTransaction whether that seems to go beyond the
	// statement.
	written       model.Num
	inTransaction model.Flag
	listed        bool  // InnoDB's status has its transaction
	locked        int64 // rows
	waits         bool  // for a lock of InnoDB
	unsorted      bool  // it is too new to tell whether it runs inside a transaction
	call          overload.Sign
}

// reads reports whether the statement is a SELECT.
func (t *thread) reads() bool { return overload.Selects.MatchString(t.form) }

// reading is what a node's threads do.
type reading struct {
	threads         []thread
	asked, answered time.Time
}

// reader reads one node again and again.
type reader struct {
	options *actions.Options
	node    *model.Node
	session *db.Session
	// typed is true for a filter that a person has typed, picked for threads, and withIdle if idle connections matter.
	typed, picked, withIdle bool

	forms        sqltext.Forms
	transactions *model.Transactions
	origins      map[string]model.ClientOrigin
	procedures   *model.Procedures
	// Those three were last asked for at these times.
	transactionsAt, originsAt, proceduresAt time.Time
	// listRead is when we last read INNODB_TRX. InnoDB caches that list, and has made it at listMade or later.
	listRead, listMade time.Time
}

var errOwnThreadsOnly = errors.New("the account lacks PROCESS")

func (r *reader) connect(ctx context.Context) (err error) {
	if r.session == nil {
		if r.session, err = db.ConnectSampled(ctx, r.options.Driver, r.node); err != nil {
			return err
		}
	}
	switch {
	case !r.session.Server.CanSeeAll && !r.picked:
		return errOwnThreadsOnly
	case actions.RejectsQueries(r.node):
		return r.session.Exec(ctx, db.DirtyReads)
	}
	return nil
}

func (r *reader) close() {
	r.session.Close()
	r.session, r.transactionsAt = nil, time.Time{}
}

// read returns the clients' threads, or only those with some IDs.
func (r *reader) read(ctx context.Context, only ...uint64) (*reading, error) {
	if err := r.readTransactions(ctx); err != nil {
		return nil, err
	}
	queryID, milliseconds := "NULL AS QUERY_ID", "TIME * 1000 AS TIME_MS"
	if r.session.Server.Flavour == model.FlavourMariaDB {
		queryID, milliseconds = "QUERY_ID", "TIME_MS"
	}
	where := "USER <> 'system user'"
	if len(only) > 0 {
		ids := make([]string, len(only))
		for i, id := range only {
			ids[i] = strconv.FormatUint(id, 10)
		}
		where = "ID IN (" + strings.Join(ids, ", ") + ")"
	} else if !r.withIdle {
		where += " AND COMMAND <> 'Sleep'"
	}
	out, limit := &reading{asked: r.options.Clock()}, textLimit(r.node)
	if r.picked && !r.typed {
		limit = db.QueryLimit + 1
	}
	sql := fmt.Sprintf("SELECT ID, %s, USER, HOST, DB, COMMAND, %s, STATE, LEFT(INFO, %d) AS INFO"+
		" FROM information_schema.PROCESSLIST WHERE ID <> CONNECTION_ID() AND %s", queryID, milliseconds, limit, where)
	err := r.session.Each(ctx, sql, 9, func(row db.Row) { out.threads = append(out.threads, r.threadOf(row, limit)) })
	out.answered = r.options.Clock()
	r.addFacts(out)
	return out, err
}

// textLimit bounds the bytes of a whole list. The server keeps just under 64 KB of a statement.
func textLimit(n *model.Node) int {
	const all, least, most = 16 << 20, 4 << 10, 65_000
	return min(max(all/max(int(n.Status().ThreadsRunning.V), 1), least), most)
}

func (r *reader) threadOf(row db.Row, limit int) (t thread) {
	text := row.Raw(8)
	t.Process = &model.Process{
		ID: uint64(row.Num(0).V), QueryID: row.Num(1), User: row.Word(2, 128), Host: row.Text(3, 256),
		DB: row.Word(4, 64), Command: row.Word(5, 32), Time: row.Duration(6, time.Millisecond), State: row.Word(7, 128),
		Query: scrub.Statement(text, db.QueryLimit), LongQuery: strings.Clone(text),
	}
	if r.typed { // the filter must see what the person saw
		t.LongQuery = scrub.Statement(text, limit-1)
	}
	if text == "" || len(text) >= limit {
		return t
	}
	if form := r.forms.Of(text); !sqltext.IsCut(form) {
		t.form = model.Printable(form, 0)
	}
	return t
}

// addFacts adds what a filter can ask beyond the row. Waits and the statement's progress come from the collector.
func (r *reader) addFacts(read *reading) {
	node, sample := *r.node, *r.node.Sample
	node.Sample, sample.Processes.Own, sample.Slow.Transactions = &sample, r.session.Own(), r.transactions
	open, shown := map[uint64]*model.Transaction{}, map[uint64]threads.Thread{}
	if r.transactions != nil {
		for i, trx := range r.transactions.Rows {
			open[trx.Thread] = &r.transactions.Rows[i]
		}
	}
	if r.typed {
		for _, t := range threads.Of(r.node) {
			shown[t.ID] = t
		}
	}
	for i := range read.threads {
		t := &read.threads[i]
		t.Node, t.Trx, t.origin, t.Blocks = &node, open[t.ID], r.origins[t.Host], shown[t.ID].Blocks
		t.Host = cmp.Or(t.origin.Host, t.Host)
		if old, was := shown[t.ID]; was && t.Continues(old.Process) {
			t.Wait, t.Examined, t.Sent, t.Memory, t.Progress = old.Wait, old.Examined, old.Sent, old.Memory, old.Progress
		}
	}
	if r.picked { // a person may pick another console's thread
		return
	}
	read.threads = slices.DeleteFunc(read.threads, func(t thread) bool {
		monitors := t.Idle() || t.form == "" || sqltext.IsMonitoring(t.form)
		return threads.OwnThread(t.Process, &sample) || (monitors && threads.OfConsole(t.Process, &sample))
	})
}

// readTransactions does so for a typed filter, once a second at most: InnoDB renews that list only after
// nobody has read it for 100 ms.
func (r *reader) readTransactions(ctx context.Context) error {
	asked, needed := time.Now(), r.typed
	if !needed || asked.Sub(r.transactionsAt) < time.Second {
		return nil
	}
	sample := model.Sample{Server: r.session.Server}
	err := r.readList(func() error {
		return r.session.AskAll(ctx, db.Transactions, &sample, db.Transactions.Cadence.Rows)
	})
	if db.Broken(err) {
		return err
	}
	r.transactions, r.transactionsAt = nil, asked
	if err == nil {
		r.transactions = sample.Slow.Transactions
	}
	return nil
}

// readWritten finds out what the transactions of a reading have changed, and returns the bytes that this took. Only
// InnoDB's status proves that: it is made for each reader, while INNODB_TRX stays the same for as long as anybody keeps
// reading it. It is read after the process list, so it has all that a statement's transaction did before that began.
func (r *reader) readWritten(ctx context.Context, read *reading) (bytes int, err error) {
	status := innodb.Status{Partial: true}
	err = r.session.Each(ctx, "SHOW ENGINE INNODB STATUS", 3, func(row db.Row) {
		status, bytes = innodb.Parse(row.Raw(2)), len(row.Raw(2))
	})
	if db.Broken(err) {
		return bytes, err
	}
	read.noteWritten(&status)
	return bytes, nil
}

// noteWritten leaves unknown what a status that was cut short does not list.
func (read *reading) noteWritten(status *innodb.Status) {
	open := make(map[uint64]innodb.Transaction, len(status.Transactions))
	for _, trx := range status.Transactions {
		open[trx.Thread] = trx
	}
	for i := range read.threads {
		t := &read.threads[i]
		trx, listed := open[t.ID]
		t.listed, t.written = listed, model.Num{V: trx.Modified, Known: listed || !status.Partial}
		t.locked, t.waits = trx.Locked, trx.Wait != nil
		switch {
		case t.written.V > 0 && t.reads():
			t.inTransaction = model.On
		case !listed && !status.Partial && t.Time >= innoDBCache: // a younger one may be about to open its tables
			t.inTransaction = model.Off
		}
	}
}

// readList notes the age of INNODB_TRX at a reading. If ours have paused for long enough, InnoDB makes the list anew,
// or has just done so for another reader.
func (r *reader) readList(read func() error) error {
	asked := r.options.Clock()
	err := read()
	if err == nil && asked.Sub(r.listRead) > innoDBCache {
		r.listMade = asked.Add(-innoDBCache)
	}
	r.listRead = r.options.Clock()
	return err
}

// readAutocommit tells the SELECTs in autocommit from those after BEGIN. A row that is older than a statement may be
// that of the connection's last one, and proves nothing.
func (r *reader) readAutocommit(ctx context.Context, read *reading) error {
	const sql = "SELECT trx_mysql_thread_id, trx_autocommit_non_locking FROM information_schema.INNODB_TRX" +
		" WHERE trx_query IS NOT NULL"
	inTransaction := map[uint64]model.Flag{}
	err := r.readList(func() error {
		return r.session.Each(ctx, sql, 2, func(row db.Row) {
			id := uint64(row.Num(0).V)
			inTransaction[id] = model.On
			if row.Num(1).V == 1 {
				inTransaction[id] = model.Off
			}
		})
	})
	for i := range read.threads {
		t := &read.threads[i]
		if err == nil {
			t.sortBy(inTransaction[t.ID], !read.answered.Add(-t.Time).After(r.listMade))
		}
		if errors.Is(err, cost.ErrRefused) && t.written == model.N(0) { // beside a long queue, only writes show one
			t.inTransaction = model.Off
		}
	}
	if db.Broken(err) {
		return err
	}
	return nil
}

// sortBy takes what INNODB_TRX says of the thread, which is Unknown if it has no row. listIsNewer is true if that list
// was made after the statement began. A transaction in it outweighs the earlier lack of one in InnoDB's status.
func (t *thread) sortBy(row model.Flag, listIsNewer bool) {
	if t.inTransaction == model.Unknown || (listIsNewer && row == model.On) {
		t.inTransaction = row
	}
	rowIsDue := row == model.Unknown && (t.listed || t.isStarting())
	t.unsorted = !listIsNewer || rowIsDue
}

// startingStates are those that a statement passes before InnoDB knows of it.
var startingStates = []string{
	"", "starting", "init", "checking permissions", "opening tables", "after opening tables", "system lock",
	"table lock", "optimizing", "statistics", "preparing",
}

// isStarting reports whether a starved server may just not have got to the statement's tables yet.
func (t *thread) isStarting() bool {
	return t.Time < time.Second && slices.Contains(startingStates, strings.ToLower(t.State))
}

// markCalls finds the threads of a reading that show a sign of running inside a CALL.
func (r *reader) markCalls(ctx context.Context, read *reading, readProcedures storedproc.Reader) (err error) {
	const lasts = 5 * time.Second
	running := make([]model.Process, len(read.threads))
	for i := range read.threads {
		running[i] = *read.threads[i].Process
	}
	if time.Since(r.proceduresAt) >= lasts {
		if r.procedures, err = readProcedures(ctx, r.session, running); err != nil {
			return err
		}
		storedproc.AddProxied(ctx, r.procedures, r.options.Balancers)
		r.proceduresAt = time.Now()
	}
	calls := overload.CallsAmong(r.procedures, running)
	for i := range read.threads {
		read.threads[i].call = calls.Sign(&running[i])
	}
	return nil
}

// readOrigins asks the balancers for the true clients. The answer is renewed before a new connection, which may have
// the port of an old one, can count as idle.
func (r *reader) readOrigins(ctx context.Context) (err error) {
	const lasts = 2500 * time.Millisecond
	if time.Since(r.originsAt) < lasts {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, lasts)
	defer cancel()
	r.originsAt = time.Now()
	r.origins, err = balancer.Origins(ctx, r.options.Balancers)
	return err
}
