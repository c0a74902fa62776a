package inspect

import (
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

// lockProbe lists InnoDB row and table locks. MySQL 8 lists all that a thread holds, INNODB_LOCKS only contended ones.
var lockProbe = &db.Probe{
	Name: "locks", Grant: "PROCESS",
	About: func(i *model.Inspection) model.Num {
		if !i.Trx.Open || i.Trx.RowsLocked.Or(0) > tooManyLocks {
			return model.Num{}
		}
		return i.Trx.ID
	},
	Forms: []db.Form{
		{Flavours: db.MySQLFamily, Since: 80000, PerfS: true, SQL: inspectedDataLocks, Columns: inspectedLockColumns},
		{Flavours: []model.Flavour{mariadbOnly}, SQL: inspectedInnodbLocks, Columns: inspectedLockColumns},
		{Flavours: db.MySQLFamily, Until: 80000, SQL: inspectedInnodbLocks, Columns: inspectedLockColumns},
	},
	Absent: "this server lists no row locks without performance_schema",
	Part:   func(i *model.Inspection) *model.Part { return &i.Locks.Part },
	Row: func(i *model.Inspection, r db.Row) {
		lock := model.InspectedLock{
			Object: unquoted(r.Text(1, 200)), Type: r.Text(3, 32), Mode: r.Text(4, 64), Data: r.Text(5, 200),
			Waiting: strings.EqualFold(r.Raw(6), "WAITING") || i.Trx.Requested != "" && r.Raw(0) == i.Trx.Requested,
		}
		if index := r.Text(2, 64); index != "" {
			lock.Object += " " + index
		}
		addLock(&i.Locks, &lock)
	},
}

var inspectedLockColumns = []string{"lock_id", "lock_table", "lock_index", "lock_type", "lock_mode", "lock_data", "lock_status"}

const (
	inspectedInnodbLocks = `SELECT lock_id, lock_table, lock_index, lock_type, lock_mode, lock_data, '' AS lock_status
 FROM information_schema.INNODB_LOCKS WHERE lock_trx_id = %d LIMIT 51`
	inspectedDataLocks = `SELECT ENGINE_LOCK_ID AS lock_id, CONCAT(OBJECT_SCHEMA, '.', OBJECT_NAME) AS lock_table,
 INDEX_NAME AS lock_index, LOCK_TYPE AS lock_type, LOCK_MODE AS lock_mode, LOCK_DATA AS lock_data,
 LOCK_STATUS AS lock_status FROM performance_schema.data_locks WHERE ENGINE_TRANSACTION_ID = %d LIMIT 51`
)

// ContendedOnlyNote accompanies locks read from INNODB_LOCKS.
const ContendedOnlyNote = "this server lists only locks with waiters, or those this thread waits for; it may hold more"

// unquoted turns InnoDB's `a`.`b` into a.b.
func unquoted(name string) string { return strings.ReplaceAll(name, "`", "") }

// metadataProbe lists metadata locks: MariaDB's plugin shows them without
// instruments, performance_schema only what its instrument saw being taken.
var metadataProbe = &db.Probe{
	Name: "metadata locks", Grant: perfGrant,
	About:  ofThread,
	Absent: "not visible: neither performance_schema nor the plugin metadata_lock_info is on",
	Forms: []db.Form{{
		Flavours: []model.Flavour{mariadbOnly},
		SQL: `SELECT TABLE_SCHEMA, TABLE_NAME, LOCK_TYPE, LOCK_MODE, 'GRANTED' AS LOCK_STATUS
 FROM information_schema.METADATA_LOCK_INFO WHERE THREAD_ID = %d LIMIT 51`,
		Columns: inspectedMDLColumns,
	}},
	Part: func(i *model.Inspection) *model.Part { return &i.Metadata.Part },
	Row:  readMetadataLock,
}

// instrumentedMetadataProbe is asked where the plugin is absent.
var instrumentedMetadataProbe = &db.Probe{
	Name: "instrumented metadata locks", Grant: perfGrant,
	About: func(i *model.Inspection) model.Num {
		if i.Metadata.Error == "" {
			return model.Num{} // the plugin has answered
		}
		return i.InstrumentedAs
	},
	Absent: metadataProbe.Absent,
	Forms: []db.Form{
		{Flavours: []model.Flavour{mariadbOnly}, Since: 100502, PerfS: true, SQL: inspectedMDL, Columns: inspectedMDLColumns},
		{Flavours: db.MySQLFamily, Since: 50700, PerfS: true, SQL: inspectedMDL, Columns: inspectedMDLColumns},
	},
	Part: func(i *model.Inspection) *model.Part { return &i.Metadata.Part },
	Row:  readMetadataLock,
}

var inspectedMDLColumns = []string{"TABLE_SCHEMA", "TABLE_NAME", "LOCK_TYPE", "LOCK_MODE", "LOCK_STATUS"}

const inspectedMDL = `SELECT OBJECT_SCHEMA AS TABLE_SCHEMA, OBJECT_NAME AS TABLE_NAME, OBJECT_TYPE AS LOCK_TYPE,
 LOCK_TYPE AS LOCK_MODE, LOCK_STATUS FROM performance_schema.metadata_locks WHERE OWNER_THREAD_ID = %d LIMIT 51`

func readMetadataLock(i *model.Inspection, r db.Row) {
	lock := model.InspectedLock{
		Object: r.Text(0, 64), Type: r.Text(2, 64), Mode: r.Text(3, 64), Waiting: strings.EqualFold(r.Raw(4), "PENDING"),
	}
	if table := r.Text(1, 64); table != "" {
		lock.Object += "." + table
	}
	if lock.Object = db.LockedObject(lock.Type, lock.Object); lock.Object == "" {
		lock.Object = strings.ToLower(lock.Type)
	}
	addLock(&i.Metadata, &lock)
}

// addLock adds a lock up to the limit. Locks being waited for are always added.
func addLock(to *model.InspectedLocks, lock *model.InspectedLock) {
	if len(to.Rows) >= inspectedLocks && !lock.Waiting {
		to.More = true
		return
	}
	to.Rows = append(to.Rows, *lock)
}
