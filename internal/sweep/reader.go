package sweep

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/server/scrub"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/sqltext"
)

// patience bounds one pass over a node, which may be slow, far away and full.
const patience = time.Minute

// thread is a row of the process list. Its Query has only the start of the statement.
type thread struct {
	model.Process
	form  string // "" if the statement was not read to its end
	bytes int
}

// transactions are those of one node.
type transactions struct {
	asked    time.Time
	changed  map[uint64]int64 // rows, by thread
	complete bool
}

// reading is what a node's threads do.
type reading struct {
	threads []thread
	transactions
	sinceTransactions time.Duration
	sample            model.Sample // the collector's, with our connections of now
}

// reader reads one node again and again.
type reader struct {
	forms sqltext.Forms
	last  transactions
}

var errOwnThreadsOnly = errors.New("the account lacks PROCESS")

// read returns the threads that meet a condition.
func (r *reader) read(ctx context.Context, s *ask.Session, n *model.Node, where string) (*reading, error) {
	const innoDBCache = 100 * time.Millisecond // its list of transactions may be that old
	if !s.Server.CanSeeAll {
		return nil, errOwnThreadsOnly
	}
	if err := r.readTransactions(ctx, s); err != nil {
		return nil, err
	}
	out, limit := &reading{transactions: r.last, sample: *n.Sample}, textLimit(n)
	queryID, milliseconds := "NULL AS QUERY_ID", "TIME * 1000 AS TIME_MS"
	if s.Server.Flavour == model.FlavourMariaDB {
		queryID, milliseconds = "QUERY_ID", "TIME_MS"
	}
	sql := fmt.Sprintf("SELECT ID, %s, USER, HOST, DB, COMMAND, %s, STATE, LEFT(INFO, %d) AS INFO"+
		" FROM information_schema.PROCESSLIST WHERE ID <> CONNECTION_ID() AND %s", queryID, milliseconds, limit, where)
	err := s.Each(ctx, sql, 9, func(row ask.Row) { out.threads = append(out.threads, r.threadOf(row, limit)) })
	out.sample.Processes.Own, out.sinceTransactions = s.Own(), time.Since(r.last.asked)+innoDBCache
	return out, err
}

// textLimit bounds the bytes of a whole list. The server keeps just under 64 KB of a statement.
func textLimit(n *model.Node) int {
	const all, least, most = 16 << 20, 4 << 10, 65_000
	return min(max(all/max(int(n.Status().ThreadsRunning.V), 1), least), most)
}

func (r *reader) threadOf(row ask.Row, limit int) thread {
	text := row.Raw(8)
	t := thread{bytes: len(text), Process: model.Process{
		ID: uint64(row.Num(0).V), QueryID: row.Num(1), User: row.Word(2, 128), Host: row.Text(3, 256),
		DB: row.Word(4, 64), Command: row.Word(5, 32), Time: row.Duration(6, time.Millisecond), State: row.Word(7, 128),
		Query: scrub.Statement(text, ask.QueryLimit),
	}}
	if text == "" || len(text) >= limit {
		return t
	}
	if form := r.forms.Of(text); !sqltext.IsCut(form) {
		t.form = model.Printable(form, 0)
	}
	return t
}

// readTransactions does so once a second at most: InnoDB takes its lock on all locks for that.
func (r *reader) readTransactions(ctx context.Context, s *ask.Session) error {
	asked := time.Now()
	if asked.Sub(r.last.asked) < time.Second {
		return nil
	}
	sample := model.Sample{Server: s.Server}
	err := s.AskAll(ctx, ask.Transactions, &sample, ask.Transactions.Cadence.Rows)
	if ask.Broken(err) {
		return err
	}
	r.last = transactions{asked: asked, changed: map[uint64]int64{}}
	if list := sample.Slow.Transactions; err == nil {
		r.last.complete = list.Complete()
		for _, t := range list.Rows {
			r.last.changed[t.Thread] = t.Modified
		}
	}
	return nil
}
