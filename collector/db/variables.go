package db

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/secret"
)

// shownVariables are the non-wsrep variables that Variables reads.
var shownVariables = []string{
	"auto_increment_increment", "auto_increment_offset", "binlog_expire_logs_auto_purge", "binlog_expire_logs_seconds", "binlog_format", "datadir",
	"default_storage_engine", "expire_logs_days", "gtid_domain_id", "gtid_ignore_duplicates", "gtid_mode", "gtid_purged", "gtid_slave_pos", "innodb_autoinc_lock_mode",
	"innodb_buffer_pool_size", "innodb_flush_log_at_trx_commit", "innodb_flush_neighbors", "innodb_io_capacity", "innodb_log_file_size", "log_bin",
	"log_error", "log_output", "log_replica_updates", "log_slave_updates", "max_connections",
	"max_prepared_stmt_count", "max_user_connections", "pxc_maint_mode",
	"pxc_strict_mode", "read_only", "replica_parallel_workers", "replica_preserve_commit_order", "rpl_semi_sync_master_enabled",
	"rpl_semi_sync_source_enabled", "server_id", "slave_connections_needed_for_purge",
	"slave_parallel_mode", "slave_parallel_threads", "sql_mode", "super_read_only", "sync_binlog", "version",
	"binlog_commit_wait_count", "binlog_group_commit_sync_delay", "binlog_do_db", "binlog_ignore_db", "enforce_storage_engine",
	"lower_case_table_names", "replicate_do_db", "replicate_ignore_db", "replicate_rewrite_db", "replicate_do_table",
	"replicate_ignore_table", "replicate_wild_do_table", "replicate_wild_ignore_table", "innodb_snapshot_isolation",
	"binlog_commit_wait_usec", "skip_name_resolve",
	"tmpdir", "innodb_log_group_home_dir", "log_bin_basename", "sql_error_log_rate", "sql_error_log_filename",
	"event_scheduler", "innodb_force_recovery", "collation_server", "innodb_page_size", "innodb_encrypt_tables",
	"explicit_defaults_for_timestamp", "innodb_default_row_format", "innodb_strict_mode", "innodb_redo_log_capacity",
	"open_files_limit", "general_log", "general_log_file", "slow_query_log", "slow_query_log_file",
}

// Variables reads the settings that the collector needs on each server.
var Variables = &Statement{
	Name: "variables", Subject: model.SubjectVariables,
	Cadence: Cadence{Hidden: 15 * time.Second, Visible: 5 * time.Second},
	Forms: []Form{{
		SQL:     "SHOW GLOBAL VARIABLES WHERE Variable_name LIKE 'wsrep%' OR Variable_name IN " + inList(shownVariables),
		Columns: []string{"Variable_name", "Value"},
	}},
	Start: func(s *model.Sample) { s.Slow.Variables = &model.Variables{Values: make(map[string]string, 80)} },
	Row: func(s *model.Sample, r Row) {
		name := strings.ToLower(r.Word(0, 64))
		s.Slow.Variables.Values[name] = shared(secret.Value(name, model.Printable(r.Raw(1), 8192)))
	},
	Then: (*Session).afterVariables,
}

var semiSync = &Statement{
	Name: "semi-synchronous replication",
	Forms: []Form{{
		SQL:     "SHOW GLOBAL STATUS WHERE Variable_name IN ('Rpl_semi_sync_master_status', 'Rpl_semi_sync_source_status')",
		Columns: []string{"Variable_name", "Value"},
	}},
	Row: func(s *model.Sample, r Row) { s.Slow.Variables.SemiSync = model.ParseFlag(r.Raw(1)) },
}

// afterVariables also tells the pool of a change to max_connections.
func (s *Session) afterVariables(ctx context.Context, sample *model.Sample) error {
	if limit := model.ParseNum(sample.Slow.Variables.Values["max_connections"]); limit.Known && s.pooled != nil {
		s.pooled.SetLimit(limit.V)
	}
	return s.readSemiSync(ctx, sample)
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
