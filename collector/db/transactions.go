package db

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/load"
	"github.com/galeratop/galeratop/model/threads"
)

// Transactions reads open InnoDB transactions. Ages use the server's clock, which may differ from ours.
var Transactions = &Statement{
	Name: "transactions", Subject: model.SubjectTransactions, Grant: "PROCESS",
	Cadence: Cadence{
		Hidden: 15 * time.Second, Visible: 2 * time.Second, Rows: maxTransactions,
		Urgent: holdsUp, Prompted: mayHaveGrown, Expensive: true,
	},
	Forms: []Form{{
		SQL: `SELECT trx_mysql_thread_id, trx_state, TIMESTAMPDIFF(SECOND, trx_started, NOW()) AS age,
 trx_rows_modified, trx_rows_locked, trx_isolation_level, trx_tables_in_use > 0 AND trx_query IS NULL AS locks_tables
 FROM information_schema.INNODB_TRX
 ORDER BY trx_rows_modified + trx_rows_locked DESC, trx_started LIMIT %d`,
		Columns: []string{
			"trx_mysql_thread_id", "trx_state", "age", "trx_rows_modified", "trx_rows_locked", "trx_isolation_level",
			"locks_tables",
		},
	}},
	Start: func(s *model.Sample) { s.Slow.Transactions = &model.Transactions{} },
	Row: func(s *model.Sample, r Row) {
		t := model.Transaction{
			Thread: thread(r, 0), State: r.Word(1, 32), Age: max(r.Duration(2, time.Second), 0),
			Modified: r.Num(3).V, Locked: r.Num(4).V,
		}
		s.Slow.Transactions.Rows = append(s.Slow.Transactions.Rows, t)
		if r.Num(6).V == 1 && t.Thread != 0 {
			s.Slow.Transactions.LockTables = append(s.Slow.Transactions.LockTables, t.Thread)
		}
		if strings.HasPrefix(r.Raw(5), "READ ") && t.Thread != 0 {
			s.Slow.Transactions.Viewless = append(s.Slow.Transactions.Viewless, t.Thread)
		}
	},
	Then: func(s *Session, ctx context.Context, sample *model.Sample) error {
		s.rollbacks.note(sample.Slow.Transactions, time.Now())
		return s.readAppliedKeys(ctx, sample)
	},
	Done: func(s *model.Sample) {
		t := s.Slow.Transactions
		slices.SortStableFunc(t.Rows, func(a, b model.Transaction) int { return cmp.Compare(b.Age, a.Age) })
		if len(t.Rows) >= maxTransactions {
			t.Left = max(t.Left, 1)
		}
	},

	instead: (*Session).transactionsFromEngine,
}

// maxTransactions is high because a row has only some 40 bytes, and the server builds all of them anyway.
const maxTransactions = 10_000

// holdsUp reports whether a transaction may be what clients or queued write-sets wait for.
func holdsUp(s *model.Sample) bool {
	return load.ShowsStall(s) || s.Status.RecvQueue.V > 0 && threads.ShowsSeeking(s)
}

// mayHaveGrown has the list read every five seconds while a client waits for a row or runs a long statement. Without
// these, a transaction matters only once it is old, and the list costs InnoDB its lock on all locks.
func mayHaveGrown(s *model.Sample, last LastRead) bool {
	long := func(p model.Process) bool { return p.Query != "" && p.Time >= time.Second }
	if s.At.Sub(last.At) < 5*time.Second {
		return false
	}
	return s.Status.RowLockWaits.V > 0 || s.Status.RecvQueue.V > 0 || slices.ContainsFunc(s.Processes.Rows, long)
}
