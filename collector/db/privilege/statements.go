package privilege

import (
	"regexp"
	"strings"
)

// kinds lists what statements need by how they begin. The first match counts. A test on real servers compares the
// variables with what MariaDB demands.
var kinds = []struct {
	begins []string
	needs  []Need
}{
	{[]string{"KILL "}, []Need{Kill}},
	{[]string{"ALTER USER "}, []Need{{mariaDB: "CREATE USER", mySQL: "CREATE USER"}}},
	{[]string{"SHUTDOWN"}, []Need{Shutdown}},
	{[]string{"START ", "STOP ", "CHANGE "}, []Need{Replication}},
	{[]string{"RESET "}, []Need{{mariaDB: "RELOAD", mySQL: "RELOAD"}}},
	{[]string{"SET gtid_next "}, []Need{{
		mySQL: "SESSION_VARIABLES_ADMIN", leftSuper: 110000, also: []string{"SYSTEM_VARIABLES_ADMIN", "REPLICATION_APPLIER"},
	}}},
	{[]string{"SET SESSION sql_log_bin "}, []Need{SkipBinlog}},
	{[]string{"SET SESSION wsrep_on "}, []Need{Super}},
	{[]string{"SET SESSION wsrep_dirty_reads ", "SET default_master_connection ", "BEGIN", "COMMIT", "END"}, nil},
	{[]string{"SET SESSION lock_wait_timeout "}, nil},

	{global(
		"binlog_alter_two_phase ", "binlog_checksum ", "binlog_large_commit_threshold ", "binlog_legacy_event_pos ",
		"slave_transaction_retries ",
	), []Need{Settings}},
	{global(
		"slave_max_statement_time ",
	), []Need{{mariaDB: Replication.mariaDB, mySQL: Settings.mySQL, leftSuper: 101000}}},
	{global("read_only "), []Need{{mariaDB: "READ_ONLY ADMIN", mySQL: Settings.mySQL, leftSuper: 101100}}},
	{global(
		"connect_timeout ", "disconnect_on_expired_password ", "extra_max_connections ", "init_connect ", "max_connections ",
		"max_connect_errors ", "max_password_errors ", "proxy_protocol_networks ", "secure_auth ", "slow_launch_time ",
		"thread_pool_",
	), []Need{setting(Kill.mariaDB)}},
	{global(
		"gtid_binlog_state ", "gtid_domain_id ", "master_verify_checksum ", "rpl_semi_sync_master_", "server_id ",
	), []Need{setting("REPLICATION MASTER ADMIN")}},
	{global(
		"binlog_", "expire_logs_days ", "log_bin_", "max_binlog_", "slave_connections_needed_for_purge ",
		"sql_log_bin ", "sync_binlog ",
	), []Need{setting("BINLOG ADMIN")}},
	{global(
		"gtid_", "init_slave ", "read_binlog_speed_limit ", "relay_log_", "replicate_", "rpl_semi_sync_slave_", "slave_",
		"sync_master_info ", "sync_relay_log",
	), []Need{setting(Replication.mariaDB)}},
	{global(""), []Need{Settings}},
}

func global(variables ...string) []string {
	for i, name := range variables {
		variables[i] = "SET GLOBAL " + name
	}
	return variables
}

var literal = regexp.MustCompile(`'[^']*'`)

// For returns what the statements of a step need, which are separated by semicolons. known is false if one of them is
// of no known kind.
func For(sql string) (needs []Need, known bool) {
	known = true
	for statement := range strings.SplitSeq(literal.ReplaceAllString(sql, "''"), ";") {
		own, ok := forOne(strings.TrimSpace(statement))
		needs, known = append(needs, own...), known && ok
	}
	return needs, known
}

func forOne(statement string) ([]Need, bool) {
	for _, kind := range kinds {
		for _, begin := range kind.begins {
			if strings.HasPrefix(statement, begin) {
				return kind.needs, true
			}
		}
	}
	return nil, false
}
