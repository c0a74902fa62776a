package db

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/load"
	"github.com/galeratop/galeratop/model/threads"
)

// maxLocks bounds each list of locks. A client that waits for a row holds two metadata locks meanwhile.
const maxLocks = 20_000

// Locks reads held and requested locks, which takes several statements.
var Locks = &Statement{
	Name: "locks", Subject: model.SubjectLocks, Grant: "PROCESS",
	Cadence: Cadence{Hidden: 5 * time.Second, Visible: 2 * time.Second, Rows: maxLocks, When: threads.ShowsWaits, Urgent: load.ShowsStall, Expensive: true},
	Start:   func(s *model.Sample) { s.Slow.Locks = &model.Locks{} },
	Parts:   []*Statement{rowLocks, rowWaits, metadataInfo, metadataInstrument, metadataLocks, tableHandles, flushers},
	Then:    (*Session).nameWaitedLocks,
	Done:    markLocksTruncated,

	instead: (*Session).waitsFromEngine,
}

var rowLockColumns = []string{
	"trx_mysql_thread_id", "lock_id", "trx_requested_lock_id", "lock_mode", "lock_table", "lock_index", "waited",
}

// rowLocks lists contended row locks and the requests for them. It avoids INNODB_LOCK_WAITS, which grows quadratically
// with the queue. Running transactions come first, so that the limit cuts waiters rather than their blocker.
var rowLocks = &Statement{
	Name: "row locks", Grant: "PROCESS",
	Forms: []Form{
		{Flavours: []model.Flavour{model.FlavourMariaDB}, SQL: rowLockSQL, Columns: rowLockColumns},
		{Flavours: MySQLFamily, Until: 80000, SQL: rowLockSQL, Columns: rowLockColumns},
	},
	Row: func(s *model.Sample, r Row) {
		object := strings.ReplaceAll(r.Text(4, 256), "`", "")
		if index := r.Text(5, 128); index != "" {
			object += " (" + index + ")"
		}
		_, record, _ := strings.Cut(r.Raw(1), ":")
		addLock(s, model.Lock{
			Thread: thread(r, 0), Kind: model.LockRow, Object: object, Mode: r.Text(3, 16), Record: strings.Clone(record),
			Pending: r.Raw(1) == r.Raw(2), Age: max(r.Duration(6, time.Second), 0),
		})
	},
}

const rowLockSQL = `SELECT t.trx_mysql_thread_id, l.lock_id, t.trx_requested_lock_id, l.lock_mode, l.lock_table, l.lock_index,
 TIMESTAMPDIFF(SECOND, t.trx_wait_started, NOW()) AS waited
 FROM information_schema.INNODB_LOCKS l JOIN information_schema.INNODB_TRX t ON t.trx_id = l.lock_trx_id
 WHERE t.trx_mysql_thread_id <> 0 ORDER BY t.trx_state DESC, t.trx_wait_started LIMIT %d`

// rowWaits lists waiter and blocker pairs on MySQL 8. It avoids data_locks, which has a row for every row lock that
// anybody holds: while the server fills it with millions, all writers stand for seconds.
var rowWaits = &Statement{
	Name: "row waits", Grant: "SELECT ON performance_schema.*",
	Forms: []Form{{
		Flavours: MySQLFamily, Since: 80000, PerfS: true,
		SQL: `SELECT w.PROCESSLIST_ID AS WAITER, b.PROCESSLIST_ID AS BLOCKER,
 TIMESTAMPDIFF(SECOND, t.trx_wait_started, NOW()) AS WAITED
 FROM performance_schema.data_lock_waits d
 JOIN performance_schema.threads w ON w.THREAD_ID = d.REQUESTING_THREAD_ID
 JOIN performance_schema.threads b ON b.THREAD_ID = d.BLOCKING_THREAD_ID
 JOIN information_schema.INNODB_TRX t ON t.trx_id = d.REQUESTING_ENGINE_TRANSACTION_ID LIMIT %d`,
		Columns: []string{"WAITER", "BLOCKER", "WAITED"},
	}},
	Row: func(s *model.Sample, r Row) {
		s.Slow.Locks.Waits = append(s.Slow.Locks.Waits, model.LockWait{
			Waiter: thread(r, 0), Blocker: thread(r, 1), Kind: model.LockRow, Age: max(r.Duration(2, time.Second), 0),
		})
	},
	Refused: func(s *model.Sample, err error) {
		if errors.Is(err, ErrNoForm) && s.Server.Flavour != model.FlavourMariaDB && s.Server.Release >= 80000 {
			s.Slow.Locks.Blind = "row locks not visible: performance_schema is off"
		}
	},
}

// metadataInfo lists granted metadata locks through MariaDB's plugin, which does not show requests.
var metadataInfo = &Statement{
	Name: "metadata lock info", Grant: "PROCESS",
	// A lock's age came with a maintenance release of each series from 10.6 on, so the server's answer decides there.
	Forms: []Form{
		metadataInfoForm(100600, "LOCK_TIME_MS", "LOCK_TIME_MS DESC"),
		metadataInfoForm(0, "NULL AS LOCK_TIME_MS", "THREAD_ID"),
	},
	Start: func(s *model.Sample) { s.Slow.Locks.Metadata = true },
	Row: func(s *model.Sample, r Row) {
		addLock(s, model.Lock{
			Thread: thread(r, 0), Kind: metadataKind(r.Raw(3)), Object: shared(LockedObject(r.Raw(3), tableName(r, 4))),
			Mode: strings.TrimPrefix(r.Word(1, 32), "MDL_"), Age: max(r.Duration(2, time.Millisecond), 0),
		})
	},
	Refused: func(s *model.Sample, err error) {
		switch {
		case IsServerError(err, errUnknownTable):
			s.Slow.Locks.Blind = "metadata locks not visible: INSTALL SONAME 'metadata_lock_info'"
		case IsServerError(err, Denied...):
			s.Slow.Locks.Blind = "metadata locks not visible: the account lacks PROCESS"
		case !errors.Is(err, ErrNoForm):
			s.Slow.Locks.Blind = "metadata locks not visible: reading metadata_lock_info fails; " +
				"galeratop doctor --details says why"
		}
	},
}

func metadataInfoForm(since model.Release, age, order string) Form {
	return Form{
		Flavours: []model.Flavour{model.FlavourMariaDB}, Since: since,
		SQL: "SELECT THREAD_ID, LOCK_MODE, " + age + `, LOCK_TYPE, TABLE_SCHEMA, TABLE_NAME
 FROM information_schema.METADATA_LOCK_INFO WHERE THREAD_ID <> CONNECTION_ID()
 ORDER BY LOCK_MODE IN ('MDL_SHARED_READ', 'MDL_SHARED_WRITE', 'MDL_BACKUP_TRANS_DML'), ` + order + " LIMIT %d",
		Columns: []string{"THREAD_ID", "LOCK_MODE", "LOCK_TIME_MS", "LOCK_TYPE", "TABLE_SCHEMA", "TABLE_NAME"},
	}
}

// errUnknownTable is ER_UNKNOWN_TABLE, for tables of information_schema.
const errUnknownTable = 1109

// metadataInstrument checks whether performance_schema instruments metadata locks.
var metadataInstrument = &Statement{
	Name: "metadata lock instrument", Grant: "SELECT ON performance_schema.*",
	Unless: func(s *model.Sample) bool { return s.Slow.Locks.Metadata },
	Forms: []Form{
		{Flavours: []model.Flavour{model.FlavourMariaDB}, Since: 100502, PerfS: true, SQL: instrumentSQL, Columns: []string{"ENABLED"}},
		{Flavours: MySQLFamily, Since: 50700, PerfS: true, SQL: instrumentSQL, Columns: []string{"ENABLED"}},
	},
	Row: func(s *model.Sample, r Row) {
		l := s.Slow.Locks
		if l.Metadata = strings.EqualFold(r.Raw(0), "YES"); l.Metadata {
			l.Blind = ""
		} else if l.Blind == "" {
			l.Blind = "metadata locks not visible: performance_schema's instrument wait/lock/metadata/sql/mdl is off"
		}
	},
	Refused: func(s *model.Sample, err error) {
		l := s.Slow.Locks
		switch {
		case l.Blind != "":
		case IsServerError(err, Denied...):
			l.Blind = "metadata locks not visible: the account lacks SELECT ON performance_schema.*"
		case errors.Is(err, ErrNoForm):
			l.Blind = "metadata locks not visible: performance_schema is off"
		}
	},
}

const instrumentSQL = `SELECT ENABLED FROM performance_schema.setup_instruments WHERE NAME = 'wait/lock/metadata/sql/mdl'`

// metadataLocks lists metadata locks from performance_schema, granted before pending.
var metadataLocks = &Statement{
	Name: "metadata locks", Grant: "SELECT ON performance_schema.*",
	Unless: func(s *model.Sample) bool {
		return !s.Slow.Locks.Metadata ||
			slices.ContainsFunc(s.Slow.Locks.Known, func(l model.Lock) bool { return l.Kind != model.LockRow })
	},
	Forms: []Form{
		{Flavours: []model.Flavour{model.FlavourMariaDB}, Since: 100502, PerfS: true, SQL: metadataSQL, Columns: metadataColumns},
		{Flavours: MySQLFamily, Since: 50700, PerfS: true, SQL: metadataSQL, Columns: metadataColumns},
	},
	Row: func(s *model.Sample, r Row) {
		addLock(s, model.Lock{
			Thread: thread(r, 0), Kind: metadataKind(r.Raw(1)), Object: LockedObject(r.Raw(1), tableName(r, 2)),
			Mode: strings.TrimPrefix(r.Text(4, 32), "MDL_"), Pending: strings.EqualFold(r.Raw(5), "PENDING"),
		})
	},
	Refused: func(s *model.Sample, err error) {
		if errors.Is(err, errHazard) {
			s.Slow.Locks.Metadata = false
			s.Slow.Locks.Blind = "metadata locks not visible: reading them can crash this release"
		}
	},
}

var metadataColumns = []string{"PROCESSLIST_ID", "OBJECT_TYPE", "OBJECT_SCHEMA", "OBJECT_NAME", "LOCK_TYPE", "LOCK_STATUS"}

const metadataSQL = `SELECT t.PROCESSLIST_ID, m.OBJECT_TYPE, m.OBJECT_SCHEMA, m.OBJECT_NAME, m.LOCK_TYPE, m.LOCK_STATUS
 FROM performance_schema.metadata_locks m JOIN performance_schema.threads t ON t.THREAD_ID = m.OWNER_THREAD_ID
 WHERE t.PROCESSLIST_ID <> CONNECTION_ID() ORDER BY m.LOCK_STATUS LIMIT %d`

// tableHandles lists the open tables, for which performance_schema needs no instrument switched on. That shows LOCK
// TABLES and running statements, but not the tables that an open transaction has used.
var tableHandles = &Statement{
	Name: "table handles", Grant: "SELECT ON performance_schema.*",
	Unless: func(s *model.Sample) bool { return s.Slow.Locks.Metadata || !waitsForTable(s) },
	Forms: []Form{
		{Flavours: []model.Flavour{model.FlavourMariaDB}, Since: 100502, PerfS: true, SQL: handleSQL, Columns: handleColumns},
		{Flavours: MySQLFamily, Since: 50700, PerfS: true, SQL: handleSQL, Columns: handleColumns},
	},
	Row: func(s *model.Sample, r Row) {
		modes := [2]string{"SHARED_READ", "SHARED_WRITE"}
		if r.Raw(1) == "Sleep" { // only LOCK TABLES keeps a table open between two statements
			modes = [2]string{"SHARED_READ_ONLY", "SHARED_NO_READ_WRITE"}
		}
		lock := model.Lock{Thread: thread(r, 0), Kind: model.LockMetadata, Object: tableName(r, 2), Mode: modes[0]}
		if strings.HasPrefix(r.Raw(4), "WRITE") {
			lock.Mode = modes[1]
		}
		addLock(s, lock)
	},
	Refused: func(*model.Sample, error) {}, // Blind says already that the locks are not listed
}

var handleColumns = []string{"PROCESSLIST_ID", "PROCESSLIST_COMMAND", "OBJECT_SCHEMA", "OBJECT_NAME", "EXTERNAL_LOCK"}

const handleSQL = `SELECT t.PROCESSLIST_ID, t.PROCESSLIST_COMMAND, h.OBJECT_SCHEMA, h.OBJECT_NAME, h.EXTERNAL_LOCK
 FROM performance_schema.table_handles h JOIN performance_schema.threads t ON t.THREAD_ID = h.OWNER_THREAD_ID
 WHERE h.EXTERNAL_LOCK IS NOT NULL AND t.PROCESSLIST_USER IS NOT NULL AND t.PROCESSLIST_ID <> CONNECTION_ID() LIMIT %d`

// waitsForTable spares the server that list, which has all of its table cache, while only rows are waited for.
func waitsForTable(s *model.Sample) bool {
	return slices.ContainsFunc(s.Processes.Rows, func(p model.Process) bool { return threads.WaitKind(&p) != "" })
}

// flushers finds the sessions that may hold a global read lock. performance_schema counts each thread's statements by
// their kind, also where it keeps no history of them.
var flushers = &Statement{
	Name: "sessions that have flushed", Grant: "SELECT ON performance_schema.*",
	Unless: func(s *model.Sample) bool { return s.Slow.Locks.Metadata || !waitsForServer(s) },
	Forms: []Form{
		{Flavours: []model.Flavour{model.FlavourMariaDB}, Since: 100502, PerfS: true, SQL: flusherSQL, Columns: threadColumn},
		{Flavours: MySQLFamily, Since: 50700, PerfS: true, SQL: flusherSQL, Columns: threadColumn},
	},
	Row:     func(s *model.Sample, r Row) { s.Slow.Locks.Flushed = append(s.Slow.Locks.Flushed, thread(r, 0)) },
	Refused: func(*model.Sample, error) {}, // Blind says already that the locks are not listed
}

var threadColumn = []string{"PROCESSLIST_ID"}

const flusherSQL = `SELECT t.PROCESSLIST_ID
 FROM performance_schema.events_statements_summary_by_thread_by_event_name e
 JOIN performance_schema.threads t ON t.THREAD_ID = e.THREAD_ID
 WHERE e.EVENT_NAME IN ('statement/sql/flush', 'statement/sql/backup') AND e.COUNT_STAR <> 0
 AND t.PROCESSLIST_COMMAND = 'Sleep' LIMIT %d`

func waitsForServer(s *model.Sample) bool {
	return slices.ContainsFunc(s.Processes.Rows, func(p model.Process) bool {
		kind := threads.WaitKind(&p)
		return kind == model.LockBackup || kind == model.LockGlobal
	})
}

func addLock(s *model.Sample, l model.Lock) {
	if l.Thread != 0 {
		s.Slow.Locks.Known = append(s.Slow.Locks.Known, l)
	}
}

func thread(r Row, i int) uint64 { return uint64(max(r.Num(i).V, 0)) }

// tableName joins columns i and i+1 as schema.table, or returns the schema alone.
func tableName(r Row, i int) string {
	schema, table := r.Text(i, 64), r.Text(i+1, 64)
	if table == "" {
		return schema
	}
	return schema + "." + table
}

// LockedObject returns the display name of a locked object. User locks become GET_LOCK('name'), so that privacy mode
// masks the name as a literal.
func LockedObject(on, name string) string {
	switch on = strings.ToLower(on); {
	case on == "binlog":
		return model.BinlogLock
	case strings.HasPrefix(on, "user"):
		return "GET_LOCK(" + quote.Shown(strings.TrimPrefix(name, ".")) + ")"
	}
	return name
}

// metadataKind parses an object type from the plugin or performance_schema.
func metadataKind(on string) model.LockKind {
	switch on = strings.ToLower(on); {
	case strings.HasPrefix(on, "backup"), on == "binlog":
		return model.LockBackup
	case strings.HasPrefix(on, "global"), strings.HasPrefix(on, "commit"):
		return model.LockGlobal
	}
	return model.LockMetadata
}

// markLocksTruncated records that a list hit the row limit.
func markLocksTruncated(s *model.Sample) {
	l := s.Slow.Locks
	rows, metadata := len(l.Waits), 0
	for i := range l.Known {
		if l.Known[i].Kind == model.LockRow {
			rows++
		} else {
			metadata++
		}
	}
	if rows >= maxLocks || metadata >= maxLocks {
		l.Left = max(l.Left, 1)
	}
}
