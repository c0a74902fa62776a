package ask

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// shownVariables are the non-wsrep variables that Variables reads.
var shownVariables = []string{
	"auto_increment_increment", "auto_increment_offset", "binlog_expire_logs_auto_purge", "binlog_expire_logs_seconds", "binlog_format", "datadir",
	"default_storage_engine", "expire_logs_days", "gtid_domain_id", "gtid_ignore_duplicates", "gtid_mode", "gtid_purged", "gtid_slave_pos", "innodb_autoinc_lock_mode",
	"innodb_buffer_pool_size", "innodb_flush_log_at_trx_commit", "innodb_flush_neighbors", "innodb_io_capacity", "innodb_log_file_size", "log_bin",
	"log_error", "log_output", "log_replica_updates", "log_slave_updates", "max_connections", "max_user_connections", "pxc_maint_mode",
	"pxc_strict_mode", "read_only", "replica_parallel_workers", "replica_preserve_commit_order", "rpl_semi_sync_master_enabled",
	"rpl_semi_sync_source_enabled", "server_id", "slave_connections_needed_for_purge",
	"slave_parallel_mode", "slave_parallel_threads", "sql_mode", "super_read_only", "sync_binlog", "version",
}

// Variables reads the settings that the collector needs on each server.
var Variables = &Statement{
	Name: "variables", Subject: model.SubjectVariables,
	Forms: []Form{{
		SQL:     "SHOW GLOBAL VARIABLES WHERE Variable_name LIKE 'wsrep%' OR Variable_name IN " + inList(shownVariables),
		Columns: []string{"Variable_name", "Value"},
	}},
	Start: func(s *model.Sample) { s.Slow.Variables = &model.Variables{Values: make(map[string]string, 80)} },
	Row: func(s *model.Sample, r Row) {
		s.Slow.Variables.Values[strings.ToLower(r.Text(0, 64))] = redact(r.Raw(0), r.Text(1, 8192))
	},
	Then: (*Session).readSemiSync,
}

var semiSync = &Statement{
	Name: "semi-synchronous replication",
	Forms: []Form{{
		SQL:     "SHOW GLOBAL STATUS WHERE Variable_name IN ('Rpl_semi_sync_master_status', 'Rpl_semi_sync_source_status')",
		Columns: []string{"Variable_name", "Value"},
	}},
	Row: func(s *model.Sample, r Row) { s.Slow.Variables.SemiSync = model.ParseFlag(r.Raw(1)) },
}

// readSemiSync checks whether semi-synchronous replication, if enabled, is still active.
func (s *Session) readSemiSync(ctx context.Context, sample *model.Sample) error {
	values := sample.Slow.Variables.Values
	if model.ParseFlag(cmp.Or(values["rpl_semi_sync_source_enabled"], values["rpl_semi_sync_master_enabled"])) != model.On {
		return nil
	}
	if err := s.Ask(ctx, semiSync, sample, 0); Broken(err) {
		return err
	}
	return nil
}

// redact hides credentials: wsrep_sst_auth holds a cleartext user and password on servers that still have it, and any
// account can read report_password. Password policy settings are not secret.
func redact(name, value string) string {
	name = strings.ToLower(name)
	secret := name == "wsrep_sst_auth" || strings.HasSuffix(name, "_password") && name != "disconnect_on_expired_password"
	if secret && value != "" {
		return "********"
	}
	return value
}

const membersSQL = "SELECT node_uuid, node_name, node_incoming_address FROM mysql.wsrep_cluster_members LIMIT 1000"

var memberColumns = []string{"node_uuid", "node_name", "node_incoming_address"}

// Members reads the membership table. On a non-Primary node it lists the last Primary Component, whose members must be
// checked before a bootstrap.
var Members = &Statement{
	Name: "members", Subject: model.SubjectMembers,
	Grant: "SELECT ON mysql.wsrep_cluster_members", Dirty: true,
	Forms: []Form{
		{Flavours: []model.Flavour{model.FlavourMariaDB}, Since: 100400, SQL: membersSQL, Columns: memberColumns},
		{Flavours: []model.Flavour{model.FlavourPXC, model.FlavourMySQL}, Since: 80000, SQL: membersSQL, Columns: memberColumns},
	},
	Start: func(s *model.Sample) { s.Slow.Members = &model.Members{} },
	Row: func(s *model.Sample, r Row) {
		m := model.Member{UUID: r.Text(0, 64), Name: r.Text(1, 64), Address: s.Server.FillPorts(r.Text(2, 256))}
		s.Slow.Members.Rows = append(s.Slow.Members.Rows, m)
	},
}

// View reads the age of the current view from the update time of the membership table, which servers rewrite with every
// Primary view.
var View = &Statement{
	Name: "view", Subject: model.SubjectView,
	Forms: []Form{{
		Flavours: []model.Flavour{model.FlavourMariaDB}, Since: 100400,
		SQL: `SELECT TIMESTAMPDIFF(SECOND, UPDATE_TIME, NOW()) AS AGE FROM information_schema.TABLES
 WHERE TABLE_SCHEMA = 'mysql' AND TABLE_NAME = 'wsrep_cluster_members'`,
		Columns: []string{"AGE"},
	}},
	Start: func(s *model.Sample) { s.Slow.View = &model.GroupView{} },
	Row: func(s *model.Sample, r Row) {
		s.Slow.View.Age, s.Slow.View.Known = max(r.Duration(0, time.Second), 0), r.Num(0).Known
	},
}

// Transactions reads open InnoDB transactions. Ages use the server's clock, which may differ from ours.
var Transactions = &Statement{
	Name: "transactions", Subject: model.SubjectTransactions, Grant: "PROCESS",
	Forms: []Form{{
		SQL: `SELECT trx_mysql_thread_id, trx_state, TIMESTAMPDIFF(SECOND, trx_started, NOW()) AS age,
 trx_rows_modified, trx_rows_locked FROM information_schema.INNODB_TRX
 WHERE trx_mysql_thread_id <> 0 ORDER BY trx_started LIMIT %d`,
		Columns: []string{"trx_mysql_thread_id", "trx_state", "age", "trx_rows_modified", "trx_rows_locked"},
	}},
	Start: func(s *model.Sample) { s.Slow.Transactions = &model.Transactions{} },
	Row: func(s *model.Sample, r Row) {
		t := model.Transaction{
			Thread: thread(r, 0), State: r.Text(1, 32), Age: max(r.Duration(2, time.Second), 0),
			Modified: r.Num(3).V, Locked: r.Num(4).V,
		}
		s.Slow.Transactions.Rows = append(s.Slow.Transactions.Rows, t)
	},
}

// Files reads the age of two system tables to detect data that came by SST after the server started. All other system
// tables are rewritten by an upgrade or at every start.
var Files = &Statement{
	Name: "files", Subject: model.SubjectFiles, Grant: "SELECT ON mysql.gtid_slave_pos",
	Forms: []Form{{
		Flavours: []model.Flavour{model.FlavourMariaDB},
		SQL: `SELECT TIMESTAMPDIFF(SECOND, CREATE_TIME, NOW()) AS AGE FROM information_schema.TABLES
 WHERE TABLE_SCHEMA = 'mysql' AND TABLE_NAME IN ('gtid_slave_pos', 'transaction_registry')`,
		Columns: []string{"AGE"},
	}},
	Start: func(s *model.Sample) { s.Slow.Files = &model.Files{} },
	Row: func(s *model.Sample, r Row) {
		if age := r.Num(0); age.Known && (!s.Slow.Files.Age.Known || age.V > s.Slow.Files.Age.V) {
			s.Slow.Files.Age = age
		}
	},
}

// Clock reads the server's time, to detect clock skew between nodes.
var Clock = &Statement{
	Name: "clock", Subject: model.SubjectClock,
	Forms: []Form{{SQL: "SELECT UNIX_TIMESTAMP(NOW(6)) AS CLOCK", Columns: []string{"CLOCK"}}},
	Start: func(s *model.Sample) { s.Slow.Clock = &model.Clock{} },
	Row: func(s *model.Sample, r Row) {
		s.Slow.Clock.Server = time.UnixMicro(int64(r.Real(0).V * 1e6))
	},
}
