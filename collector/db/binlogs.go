package db

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/load"
	"github.com/galeratop/galeratop/model/threads"
)

// BinaryLogs reads which binary logs a server can still send to replicas.
var BinaryLogs = &Statement{
	Name: "binary logs", Subject: model.SubjectBinaryLogs, Grant: "REPLICATION CLIENT",
	Cadence: Cadence{Hidden: time.Minute, Visible: time.Minute, Unless: logMayBeLocked, Prompted: reconnected},
	Start:   func(s *model.Sample) { s.Slow.BinaryLogs = &model.BinaryLogs{} },
	Parts:   []*Statement{logList, oldestLog, newestLog, purged},
}

var logList = &Statement{
	Name: "list of binary logs", Grant: "REPLICATION CLIENT",
	Forms: []Form{{Flavours: MySQLFamily, SQL: "SHOW BINARY LOGS", ByName: true, Columns: []string{"Log_name"}}},
	Row: func(s *model.Sample, r Row) {
		if s.Slow.BinaryLogs.Oldest == "" {
			s.Slow.BinaryLogs.Oldest = r.Text(0, 256)
		}
	},
}

// oldestLog returns two rows where SHOW BINARY LOGS may return thousands. The second event of a MariaDB log lists the
// GTIDs that precede it.
var oldestLog = &Statement{
	Name: "oldest binary log", Grant: "REPLICATION CLIENT",
	Forms: []Form{{
		Flavours: []model.Flavour{model.FlavourMariaDB}, SQL: "SHOW BINLOG EVENTS LIMIT 2", ByName: true,
		Columns: []string{"Log_name", "Event_type", "Info"},
	}},
	Row: func(s *model.Sample, r Row) {
		if s.Slow.BinaryLogs.Oldest = r.Text(0, 256); r.Raw(1) == "Gtid_list" {
			s.Slow.BinaryLogs.Purged = gtids(strings.Trim(r.Text(2, gtidLimit), "[]"))
		}
	},
}

// newestLog has no row without log_bin, although the filters then still keep rows from Galera.
var newestLog = &Statement{
	Name: "newest binary log", Grant: "REPLICATION CLIENT",
	Forms: []Form{
		{Flavours: MySQLFamily, Since: 80200, SQL: "SHOW BINARY LOG STATUS", ByName: true, Columns: newestLogColumns},
		{SQL: "SHOW MASTER STATUS", ByName: true, Columns: newestLogColumns},
	},
	Row: func(s *model.Sample, r Row) {
		logs := s.Slow.BinaryLogs
		logs.Newest, logs.FiltersRead = r.Text(0, 256), true
		logs.DoDB, logs.IgnoreDB = r.Text(1, 1024), r.Text(2, 1024)
	},
}

var newestLogColumns = []string{"File", "Binlog_Do_DB", "Binlog_Ignore_DB"}

var purged = &Statement{
	Name: "purged GTIDs", Dirty: true,
	Forms: []Form{{
		Flavours: MySQLFamily, Since: 50700, SQL: "SELECT @@GLOBAL.gtid_purged AS purged", Columns: []string{"purged"},
	}},
	Row: func(s *model.Sample, r Row) { s.Slow.BinaryLogs.Purged = gtids(r.Text(0, gtidLimit)) },
}

// logMayBeLocked reports whether a statement on the binary log could hang. No timeout ends one, so each try would keep a
// connection. On MariaDB 10.5, an applier that holds the log's lock on a full disk shows only that it commits.
func logMayBeLocked(s *model.Sample) bool {
	return load.ShowsStall(s) || slices.ContainsFunc(s.Processes.Rows, func(p model.Process) bool {
		commits := threads.PhaseOf(p.State, p.System()) == threads.PhaseCommitting
		return p.Time >= time.Second && (commits || strings.HasPrefix(p.Query, "SHOW BINLOG EVENTS"))
	})
}
