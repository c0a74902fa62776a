package inspect

import (
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/scrub"
)

// Limits of an inspection, besides those in the SQL.
const (
	inspectedLocks = 50
	// tooManyLocks is the row lock count above which locks are not listed: the server builds every row before applying
	// the LIMIT.
	tooManyLocks = 100_000
	// perfText is how much of a statement of performance_schema is kept, in bytes.
	perfText = 4096
)

const (
	perfGrant = "SELECT ON performance_schema.*"
	// PerfAbsent is the message for parts that need performance_schema.
	PerfAbsent  = "performance_schema is off"
	mariadbOnly = model.FlavourMariaDB
)

func ofThread(i *model.Inspection) model.Num { return model.N(int64(min(i.Thread, 1<<62))) }

func ofInstrumented(i *model.Inspection) model.Num { return i.InstrumentedAs }

// Probes run in this order: later ones use IDs that earlier ones found.
var Probes = []*db.Probe{
	transactionProbe, instrumentedProbe, attributeProbe, currentTrxProbe, HistoryProbe, lockProbe, metadataProbe,
	instrumentedMetadataProbe,
}

var transactionProbe = &db.Probe{
	Name: "transaction", Grant: "PROCESS", About: ofThread,
	Forms: []db.Form{{
		SQL: `SELECT trx_id, trx_state, TIMESTAMPDIFF(SECOND, trx_started, NOW()) AS age,
 TIMESTAMPDIFF(SECOND, trx_wait_started, NOW()) AS waiting, trx_requested_lock_id, trx_operation_state,
 trx_tables_in_use, trx_tables_locked, trx_rows_locked, trx_rows_modified, trx_isolation_level, trx_is_read_only
 FROM information_schema.INNODB_TRX WHERE trx_mysql_thread_id = %d LIMIT 1`,
		Columns: []string{
			"trx_id", "trx_state", "age", "waiting", "trx_requested_lock_id", "trx_operation_state", "trx_tables_in_use",
			"trx_tables_locked", "trx_rows_locked", "trx_rows_modified", "trx_isolation_level", "trx_is_read_only",
		},
	}},
	Part: func(i *model.Inspection) *model.Part { return &i.Trx.Part },
	Row: func(i *model.Inspection, r db.Row) {
		t := &i.Trx
		t.Open, t.ID, t.State, t.Age = true, r.Num(0), r.Text(1, 32), max(r.Duration(2, time.Second), 0)
		t.Waiting, t.Requested, t.Operation = r.Num(3), r.Text(4, 128), r.Text(5, 128)
		t.TablesInUse, t.TablesLocked, t.RowsLocked, t.RowsModified = r.Num(6), r.Num(7), r.Num(8), r.Num(9)
		t.Isolation, t.ReadOnly = r.Text(10, 32), model.ParseFlag(r.Raw(11))
	},
}

// instrumentedProbe finds the performance_schema THREAD_ID.
var instrumentedProbe = &db.Probe{
	Name: "thread", Grant: perfGrant, About: ofThread, Absent: PerfAbsent,
	Forms: []db.Form{{
		PerfS:   true,
		SQL:     "SELECT THREAD_ID FROM performance_schema.threads WHERE PROCESSLIST_ID = %d LIMIT 1",
		Columns: []string{"THREAD_ID"},
	}},
	Part: func(i *model.Inspection) *model.Part { return &i.History.Part },
	Row:  func(i *model.Inspection, r db.Row) { i.InstrumentedAs = r.Num(0) },
}

var attributeProbe = &db.Probe{
	Name: "attributes", Grant: perfGrant, About: ofThread, Absent: PerfAbsent,
	Forms: []db.Form{{
		PerfS: true,
		SQL: `SELECT ATTR_NAME, ATTR_VALUE FROM performance_schema.session_connect_attrs
 WHERE PROCESSLIST_ID = %d ORDER BY ORDINAL_POSITION LIMIT 20`,
		Columns: []string{"ATTR_NAME", "ATTR_VALUE"},
	}},
	Part: func(i *model.Inspection) *model.Part { return &i.Attributes.Part },
	Row: func(i *model.Inspection, r db.Row) {
		i.Attributes.Rows = append(i.Attributes.Rows, model.Attribute{Name: r.Text(0, 64), Value: r.Text(1, 256)})
	},
}

// currentTrxProbe finds the open transaction's event ID, to mark its statements in the history. The table exists from
// MariaDB 10.5.2 and MySQL 5.7.
var currentTrxProbe = &db.Probe{
	Name: "current transaction", Grant: perfGrant, About: ofInstrumented,
	Forms: []db.Form{
		{Flavours: []model.Flavour{mariadbOnly}, Since: 100502, PerfS: true, SQL: currentTrxSQL, Columns: []string{"EVENT_ID"}},
		{Flavours: db.MySQLFamily, Since: 50700, PerfS: true, SQL: currentTrxSQL, Columns: []string{"EVENT_ID"}},
	},
	Part: func(*model.Inspection) *model.Part { return &model.Part{} },
	Row:  func(i *model.Inspection, r db.Row) { i.Trx.Instrumented = r.Num(0) },
}

const currentTrxSQL = `SELECT EVENT_ID FROM performance_schema.events_transactions_current
 WHERE THREAD_ID = %d AND STATE = 'ACTIVE' LIMIT 1`

// HistoryProbe reads the latest statements of a thread.
var HistoryProbe = &db.Probe{
	Name: "history", Grant: perfGrant, About: ofInstrumented, Absent: PerfAbsent,
	Forms: []db.Form{{
		PerfS: true,
		SQL: `SELECT EVENT_ID, LEFT(SQL_TEXT, 4096) AS SQL_TEXT, TIMER_WAIT, ROWS_AFFECTED, ROWS_EXAMINED, MYSQL_ERRNO,
 NESTING_EVENT_ID, NESTING_EVENT_TYPE FROM performance_schema.events_statements_history
 WHERE THREAD_ID = %d ORDER BY EVENT_ID DESC LIMIT 20`,
		Columns: []string{
			"EVENT_ID", "SQL_TEXT", "TIMER_WAIT", "ROWS_AFFECTED", "ROWS_EXAMINED", "MYSQL_ERRNO",
			"NESTING_EVENT_ID", "NESTING_EVENT_TYPE",
		},
	}},
	Part: func(i *model.Inspection) *model.Part { return &i.History.Part },
	Row: func(i *model.Inspection, r db.Row) {
		st := model.InspectedStatement{
			Event: r.Num(0), Text: scrub.Statement(r.Raw(1), perfText), Took: db.Picoseconds(r.Real(2)),
			Affected: r.Num(3), Examined: r.Num(4), Errno: r.Num(5),
		}
		if r.Raw(7) == "TRANSACTION" {
			st.SetTransaction(r.Num(6))
		}
		i.History.Rows = append(i.History.Rows, st)
	},
}
