package db

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/gtid"
)

// Replication runs on every server, since a cluster member may also be a replica.
var Replication = &Statement{
	Name: "replication", Subject: model.SubjectReplication,
	Cadence: Cadence{Hidden: 10 * time.Second, Visible: 10 * time.Second, Volatile: isReplica},
	Start:   func(s *model.Sample) { s.Slow.Replication = &model.Replication{} },
	Parts:   []*Statement{replicaStatus, workers, commits, slaveRunning, position, group},
	Then:    (*Session).readTables,
}

// slaveRunning needs no privilege. It is the fallback when replicaStatus fails.
var slaveRunning = &Statement{
	Name: "replication threads",
	Forms: []Form{{
		SQL:     "SHOW GLOBAL STATUS WHERE Variable_name = 'Slave_running'",
		Columns: []string{"Variable_name", "Value"},
	}},
	Unless: func(s *model.Sample) bool { return s.Slow.Replication.Error == "" },
	Row:    func(s *model.Sample, r Row) { s.Slow.Replication.Applies = model.ParseFlag(r.Raw(1)) },
}

// position reads the GTID position of the server's own binary log.
var position = &Statement{
	Name: "GTID position", Dirty: true,
	Forms: []Form{
		{Flavours: []model.Flavour{model.FlavourMariaDB}, SQL: "SELECT @@GLOBAL.gtid_binlog_pos AS position, @@GLOBAL.gtid_domain_id AS domain, @@GLOBAL.gtid_binlog_state AS logged", Columns: []string{"position", "domain", "logged"}},
		{Flavours: MySQLFamily, Since: 50700, SQL: "SELECT @@GLOBAL.gtid_executed AS position, NULL AS domain, NULL AS logged", Columns: []string{"position", "domain", "logged"}},
	},
	Refused: func(*model.Sample, error) {},
	Row: func(s *model.Sample, r Row) {
		to := s.Slow.Replication
		to.Position, to.Domain, to.Logged = gtids(r.Text(0, gtidLimit)), r.Num(1), gtids(r.Text(2, gtidLimit))
	},
}

// group lists the members of MySQL Group Replication, whose channels do not count as links.
var group = &Statement{
	Name: "group replication", Grant: "SELECT ON performance_schema.*",
	Forms: []Form{{
		Flavours: []model.Flavour{model.FlavourPlain}, Since: 80000, PerfS: true,
		SQL: `SELECT MEMBER_HOST, MEMBER_PORT, MEMBER_STATE, MEMBER_ROLE, MEMBER_ID = @@server_uuid AS OWN
 FROM performance_schema.replication_group_members`,
		Columns: []string{"MEMBER_HOST", "MEMBER_PORT", "MEMBER_STATE", "MEMBER_ROLE", "OWN"},
	}},
	Refused: func(*model.Sample, error) {},
	Row: func(s *model.Sample, r Row) {
		s.Slow.Replication.Group = append(s.Slow.Replication.Group, model.GroupMember{
			Host: r.Text(0, 256), Port: r.Num(1), State: r.Text(2, 32), Role: r.Text(3, 32), Own: r.Num(4) == model.N(1),
		})
	},
}

// gtidLimit bounds a GTID set, which grows long on a MySQL server that has had many sources.
const gtidLimit = 8192

// gtids strips MySQL's line breaks from a GTID set, and drops a truncated last part, which would look like a gap.
func gtids(text string) string {
	if len(text) >= gtidLimit-len("…") {
		text = text[:max(0, strings.LastIndexByte(text, ','))]
	}
	return strings.Join(strings.Fields(text), "")
}

// replicaStatus lists the configured replication sources, running or not.
var replicaStatus = &Statement{
	Name: "replication sources", Grant: "SLAVE MONITOR",
	Forms: []Form{
		{
			Flavours: []model.Flavour{model.FlavourMariaDB}, SQL: "SHOW ALL SLAVES STATUS", ByName: true, Needed: 5,
			Columns: append(linkColumns("Connection_name", "Using_Gtid", "Gtid_IO_Pos", "Gtid_Slave_Pos", "Master", "Slave"), filterNames[commonFilters:]...),
		},
		{
			Flavours: MySQLFamily, Since: 80022, SQL: "SHOW REPLICA STATUS", ByName: true, Needed: 5,
			Columns: linkColumns("Channel_Name", "Auto_Position", "Retrieved_Gtid_Set", "Executed_Gtid_Set", "Source", "Replica"),
		},
		{
			Flavours: MySQLFamily, Since: 50700, Until: 80022, SQL: "SHOW SLAVE STATUS", ByName: true, Needed: 5,
			Columns: linkColumns("Channel_Name", "Auto_Position", "Retrieved_Gtid_Set", "Executed_Gtid_Set", "Master", "Slave"),
		},
	},
	// Keep the parts that need no privilege.
	Refused: func(s *model.Sample, err error) {
		r := &s.Slow.Replication.Reading
		r.Error = model.Printable(err.Error(), 300)
		if IsServerError(err, Denied...) {
			r.Grant = "REPLICATION CLIENT"
			if s.Server.Flavour == model.FlavourMariaDB {
				r.Grant = "SLAVE MONITOR"
			}
			r.Error = "the account lacks " + r.Grant
		}
	},
	Row: func(s *model.Sample, r Row) {
		s.Slow.Replication.Sources = append(s.Slow.Replication.Sources, linkOf(r))
	},
}

// workers reads MySQL's parallel appliers. The coordinator reports only the last one to fail.
var workers = &Statement{
	Name: "replication workers", Grant: "SELECT ON performance_schema.*",
	Forms: []Form{{
		Flavours: MySQLFamily, Since: 80000, PerfS: true,
		SQL: `SELECT w.CHANNEL_NAME, w.WORKER_ID, w.LAST_ERROR_NUMBER, w.LAST_ERROR_MESSAGE, w.APPLYING_TRANSACTION,
 TIMESTAMPDIFF(SECOND, w.LAST_APPLIED_TRANSACTION_ORIGINAL_COMMIT_TIMESTAMP, NOW()) AS applied,
 TIMESTAMPDIFF(SECOND, w.APPLYING_TRANSACTION_ORIGINAL_COMMIT_TIMESTAMP, NOW()) AS applying,
 w.APPLYING_TRANSACTION_RETRIES_COUNT, a.COUNT_TRANSACTIONS_RETRIES, t.PROCESSLIST_STATE, e.COUNT_STAR, (e.SUM_TIMER_WAIT + IFNULL(c.TIMER_WAIT, 0)) DIV 1000 AS spent
 FROM performance_schema.replication_applier_status_by_worker w
 LEFT JOIN performance_schema.replication_applier_status a ON a.CHANNEL_NAME = w.CHANNEL_NAME
 LEFT JOIN performance_schema.threads t ON t.THREAD_ID = w.THREAD_ID
 LEFT JOIN performance_schema.events_transactions_summary_by_thread_by_event_name e ON e.THREAD_ID = w.THREAD_ID AND e.EVENT_NAME = 'transaction'
 LEFT JOIN performance_schema.events_transactions_current c ON c.THREAD_ID = w.THREAD_ID AND c.STATE = 'ACTIVE'
 ORDER BY w.LAST_ERROR_NUMBER = 0, w.LAST_ERROR_TIMESTAMP, w.WORKER_ID LIMIT 256`,
		Columns: []string{
			"CHANNEL_NAME", "WORKER_ID", "LAST_ERROR_NUMBER", "LAST_ERROR_MESSAGE", "APPLYING_TRANSACTION", "applied", "applying",
			"APPLYING_TRANSACTION_RETRIES_COUNT", "COUNT_TRANSACTIONS_RETRIES", "PROCESSLIST_STATE", "COUNT_STAR", "spent",
		},
	}},
	Unless:  func(s *model.Sample) bool { return len(s.Slow.Replication.Sources) == 0 },
	Refused: func(*model.Sample, error) {},
	Row: func(s *model.Sample, r Row) {
		l := linkNamed(s, r.Text(0, 64))
		if l == nil {
			return
		}
		applyCommitAges(l, r.Num(5), r.Num(6))
		applyWorkerError(l, model.ReplicationError{Code: r.Num(2).Or(0), Text: r.message(3)}, r.Text(4, 128))
		l.Retried = r.Num(8)
		if len(l.Workers) < maxWorkers {
			l.Workers = append(l.Workers, model.Worker{
				ID: r.Num(1).Or(0), Retries: r.Num(7).Or(0), State: r.Text(9, 100), Done: r.Num(10), Spent: r.Num(11),
			})
		}
	},
}

// maxWorkers caps the appliers kept per link.
const maxWorkers = 64

func linkNamed(s *model.Sample, connection string) *model.Source {
	all := s.Slow.Replication.Sources
	if i := slices.IndexFunc(all, func(l model.Source) bool { return l.Connection == connection }); i >= 0 {
		return &all[i]
	}
	return nil
}

// errPriorWorkerFailed means that an applier stopped because an earlier one did. Its own transaction is fine and is
// applied later.
const errPriorWorkerFailed = 3030

// applyWorkerError replaces the coordinator's error, which is about the last applier to stop, with that of the one that
// failed. If several failed, the earliest transaction in source order wins.
func applyWorkerError(l *model.Source, e model.ReplicationError, transaction string) {
	if e.Code == 0 || l.SQLError.Code == 0 || l.FailedGTID != "" && !gtid.Earlier(transaction, l.FailedGTID) {
		return
	}
	if e.Code != errPriorWorkerFailed {
		l.SQLError, l.FailedGTID = e, transaction
	}
}

// applyCommitAges keeps the ages of the newest applied and the oldest pending transaction across appliers.
func applyCommitAges(l *model.Source, applied, applying model.Num) {
	if applied.Known && (!l.Applied.Known || applied.V < l.Applied.V) {
		l.Applied = applied
	}
	if applying.Known && applying.V >= l.Applying.V {
		l.Applying = applying
	}
}

// commits reads the age of the last event that a MariaDB replica applied.
var commits = &Statement{
	Name: "commit times",
	Forms: []Form{{
		Flavours: []model.Flavour{model.FlavourMariaDB}, Since: 110600,
		SQL:     "SELECT CONNECTION_NAME AS link, TIMESTAMPDIFF(SECOND, SLAVE_LAST_EVENT_TIME, NOW()) AS applied FROM information_schema.SLAVE_STATUS",
		Columns: []string{"link", "applied"},
	}},
	Unless:  func(s *model.Sample) bool { return len(s.Slow.Replication.Sources) == 0 },
	Refused: func(*model.Sample, error) {},
	Row: func(s *model.Sample, r Row) {
		if l := linkNamed(s, r.Text(0, 64)); l != nil {
			applyCommitAges(l, r.Num(1), model.Num{})
		}
	},
}

// firstFilter is the index of the first filter in linkColumns.
const firstFilter = 26

// linkColumns returns the status columns in master/slave or source/replica terms, filters last.
func linkColumns(name, gtid, got, done, source, replica string) []string {
	return append([]string{
		name, source + "_Host", source + "_Port", replica + "_IO_Running", replica + "_SQL_Running",
		source + "_Server_Id", source + "_User", "Last_IO_Errno", "Last_IO_Error", "Last_SQL_Errno", "Last_SQL_Error",
		replica + "_SQL_Running_State", "Seconds_Behind_" + source, "SQL_Delay",
		source + "_Log_File", "Read_" + source + "_Log_Pos", "Relay_" + source + "_Log_File", "Exec_" + source + "_Log_Pos",
		gtid, got, done, "Relay_Log_Space", "Relay_Log_Pos", source + "_SSL_Allowed", "Retried_transactions", // MariaDB's
		"Relay_Log_File",
	}, filterNames[:commonFilters]...)
}

// filterNames are the replication filter columns; those after commonFilters are MariaDB only.
var filterNames = []string{
	"Replicate_Do_DB", "Replicate_Ignore_DB", "Replicate_Do_Table", "Replicate_Ignore_Table", "Replicate_Wild_Do_Table", "Replicate_Wild_Ignore_Table",
	"Replicate_Do_Domain_Ids", "Replicate_Ignore_Domain_Ids",
}

const commonFilters = 6

func linkOf(r Row) model.Source {
	fault := func(i int) model.ReplicationError {
		return model.ReplicationError{Code: r.Num(i).Or(0), Text: r.message(i + 1)}
	}
	var filters []string
	for i := firstFilter; i < len(r); i++ {
		if r.Raw(i) != "" {
			filters = append(filters, filterNames[i-firstFilter]+"="+r.Text(i, 200))
		}
	}
	return model.Source{
		Connection: r.Text(0, 64), Host: r.Text(1, 256), Port: r.Num(2), Receives: model.ParseFlag(r.Raw(3)), Applies: model.ParseFlag(r.Raw(4)),
		ServerID: r.Num(5), User: r.Text(6, 64), IOError: fault(7), SQLError: fault(9), State: r.Text(11, 100),
		Behind: r.Num(12), Delay: r.Num(13),
		Received: model.LogPosition{File: r.Text(14, 256), Pos: r.Num(15).Or(0)}, Executed: model.LogPosition{File: r.Text(16, 256), Pos: r.Num(17).Or(0)},
		GTID:    !strings.EqualFold(r.Raw(18), "No") && r.Raw(18) != "0" && r.Raw(18) != "",
		GotGTID: gtids(r.Text(19, gtidLimit)), DoneGTID: gtids(r.Text(20, gtidLimit)), Waiting: r.Num(21),
		RelayFile: r.Text(25, 256), RelayPos: r.Num(22), Encrypted: model.ParseFlag(r.Raw(23)), Filtered: len(filters) > 0, Filters: strings.Join(filters, "; "), Retried: r.Num(24),
	}
}

// isReplica reports whether a server has a replication source or is in MySQL Group Replication.
func isReplica(s *model.Slow) bool {
	return s.Replication != nil && (len(s.Replication.Sources) > 0 || len(s.Replication.Group) > 0)
}
