package answer

import (
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/demo/group"
)

func lockRows(locks func(*group.Node) []group.Lock) func(*Session) []any {
	return func(s *Session) []any { return list(locks(s.Node)...) }
}

func rowLocks(n *group.Node) []group.Lock { return n.Threads.RowLocks() }

func waitingRowLocks(n *group.Node) []group.Lock {
	return slices.DeleteFunc(rowLocks(n), func(l group.Lock) bool { return !l.Waiting })
}

// lockID returns an InnoDB lock ID: transaction, space, page and record.
func lockID(t *group.Thread, table string) string {
	page := "912"
	if table == "orders" {
		page = "77"
	}
	return strconv.FormatUint(trx(t), 10) + ":46:" + page + ":118"
}

// requestedLockID returns the ID of the row lock that a thread waits for, or "".
func requestedLockID(t *group.Thread) string {
	if holder, _, table := t.RowHolder(); holder != nil {
		return lockID(t, table)
	}
	return ""
}

// rowLockColumns covers the row lock tables of both flavours, and the tables they are joined with.
var rowLockColumns = []column{
	of("lock_id", func(l group.Lock) value { return textValue(lockID(l.T, l.Table)) }),
	of("lock_trx_id", func(l group.Lock) value { return intValue(trx(l.T)) }),
	of("ENGINE_TRANSACTION_ID", func(l group.Lock) value { return intValue(trx(l.T)) }),
	of("lock_mode", func(l group.Lock) value {
		if l.T.Node.Engine.Profile.Flavour == group.MariaDB {
			return textValue("X")
		}
		return textValue("X,REC_NOT_GAP")
	}),
	constant("lock_type", textValue("RECORD")),
	of("lock_table", func(l group.Lock) value { return textValue("`" + l.Schema + "`.`" + l.Table + "`") }),
	constant("lock_index", textValue("PRIMARY")),
	constant("lock_data", textValue("4711")),
	of("lock_status", lockStatus("WAITING")),
	of("trx_mysql_thread_id", func(l group.Lock) value { return intValue(l.T.ID) }),
	of("trx_requested_lock_id", func(l group.Lock) value { return textOrNull(requestedLockID(l.T)) }),
	of("waited", func(l group.Lock) value {
		if requestedLockID(l.T) == "" {
			return null
		}
		return ago(l.T.Node, l.T.Since)
	}),
	of("WAITER", func(l group.Lock) value { return intValue(l.T.ID) }),
	of("BLOCKER", func(l group.Lock) value { return intValue(l.Holder.ID) }),
}

func lockStatus(asked string) func(group.Lock) value {
	return func(l group.Lock) value {
		if l.Waiting {
			return textValue(asked)
		}
		return textValue("GRANTED")
	}
}

// pluginColumns are those of MariaDB's METADATA_LOCK_INFO.
var pluginColumns = []column{
	of("THREAD_ID", func(l group.Lock) value { return intValue(l.T.ID) }),
	of("LOCK_MODE", func(l group.Lock) value { return textValue("MDL_" + l.Mode) }),
	of("LOCK_TIME_MS", func(l group.Lock) value { return intValue(milliseconds(&l)) }),
	of("LOCK_TYPE", func(l group.Lock) value {
		if l.On == group.LockOnBackup {
			return textValue("Backup lock")
		}
		return textValue("Table metadata lock")
	}),
	of("TABLE_SCHEMA", func(l group.Lock) value { return textValue(l.Schema) }),
	of("TABLE_NAME", func(l group.Lock) value { return textValue(l.Table) }),
}

func milliseconds(l *group.Lock) int64 { return max(0, (l.T.Node.Engine.Now - l.Since).Milliseconds()) }

func longestFirst(row any) float64 {
	l := row.(group.Lock)
	return -float64(milliseconds(&l))
}

// metadataColumns are those of performance_schema.
var metadataColumns = []column{
	of("PROCESSLIST_ID", func(l group.Lock) value { return intValue(l.T.ID) }),
	of("OWNER_THREAD_ID", func(l group.Lock) value { return intValue(perfThread(l.T)) }),
	of("OBJECT_TYPE", func(l group.Lock) value { return textValue(strings.ToUpper(l.On)) }),
	of("OBJECT_SCHEMA", func(l group.Lock) value { return textOrNull(l.Schema) }),
	of("OBJECT_NAME", func(l group.Lock) value { return textOrNull(l.Table) }),
	of("LOCK_TYPE", func(l group.Lock) value { return textValue(l.Mode) }),
	of("LOCK_STATUS", lockStatus("PENDING")),
}

// waitersLast sorts waiters after holders, longest wait first.
func waitersLast(row any) float64 {
	switch l := row.(group.Lock); {
	case l.On == group.LockOnRow && requestedLockID(l.T) != "":
		return l.T.Since.Seconds()
	case l.On != group.LockOnRow && l.Waiting:
		return 0
	}
	return -rank
}

var instrumentColumns = []column{
	of("NAME", textValue),
	{"ENABLED", func(s *Session, _ any) value { return yesNo(s.Node.Engine.Profile.Flavour != group.MariaDB) }},
}
