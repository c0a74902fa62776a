package ddlimpact

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// Galera sends a definition as text, and the other nodes run it in sessions of their own.

// travelling are the variables whose values are sent with it. A test on real servers finds them out.
var travelling = []string{
	"character_set_client", "character_set_connection", "character_set_server", "check_constraint_checks",
	"collation_connection", "collation_server", "explicit_defaults_for_timestamp", "foreign_key_checks", "lc_time_names",
	"sql_auto_is_null", "sql_if_exists", "sql_mode", "system_versioning_insert_history", "unique_checks",
}

// inert matches the variables that decide only how fast a statement runs, or what is logged or answered about it.
var inert = lazy.Regexp(`^(` +
	`(analyze|aria|deadlock|histogram|log|myisam|optimizer|profiling|query|session_track)(_.*)?|` +
	`.*_(buffer_size|buff_size|alloc_block_size|prealloc_size)|net_.*|(interactive|wait|lock_wait|innodb_lock_wait)_timeout|` +
	`(tx|transaction)_isolation|wsrep_(sync_wait|causal_reads|dirty_reads|retry_autocommit|trx_fragment_unit)|` +
	`sql_(big_selects|buffer_result|log_off|notes|quote_show_create|warnings)|character_set_results|lc_messages|note_verbosity|` +
	`long_query_time|slow_query_log|min_examined_row_limit|progress_report_time|tcp_nodelay|thread_pool_priority|` +
	`max_(delayed_threads|error_count|execution_time|heap_table_size|insert_delayed_threads|length_for_sort_data)|` +
	`max_(rowid_filter_size|seeks_for_key|sp_recursion_depth|tmp_tables)|tmp_(memory_)?table_size|big_tables|` +
	`eq_range_index_dive_limit|expensive_subquery_limit|in_predicate_conversion_threshold|join_.*|use_stat_tables|` +
	`binlog_annotate_row_events|default_master_connection|default_tmp_storage_engine|group_concat_max_len|low_priority_updates|` +
	`auto_increment_(increment|offset)|last_insert_id|identity|rand_seed[12]|skip_parallel_replication|` +
	`character_set_filesystem|column_compression_.*|idle_.*_timeout|(max_)?binlog_large_commit_threshold|` +
	`max_relay_log_size|sql_slave_skip_counter|mhnsw_ef_search|redirect_url|innodb_tmpdir|updatable_views_with_limit)$`)

// followed are the variables that stay on the first node, and whose effects are all foreseen.
var followed = []string{
	"autocommit", "default_storage_engine", "max_statement_time", "sql_log_bin", "time_zone",
	"wsrep_on", "wsrep_osu_method", "wsrep_trx_fragment_size",
}

// concerns limits some of the other variables to the statements that they can affect.
var concerns = []struct {
	variables *regexp.Regexp
	kinds     []ddl.Kind
}{
	{regexp.MustCompile(`^(alter_algorithm|old_alter_table|binlog_alter_two_phase)$`), []ddl.Kind{ddl.AlterTable, ddl.OptimizeTable}},
	{regexp.MustCompile(`^old_passwords$`), []ddl.Kind{ddl.Account}},
	{
		regexp.MustCompile(`^(innodb_(strict_mode|compression_default|default_encryption_key_id|ft_.*)|(enforce_)?storage_engine|` +
			`keep_files_on_create|default_regex_flags|default_week_format|div_precision_increment|max_sort_length)$`),
		[]ddl.Kind{ddl.CreateTable, ddl.AlterTable, ddl.OptimizeTable, ddl.TruncateTable, ddl.Sequence, ddl.View},
	},
	{
		regexp.MustCompile(`^(binlog_(format|row_image|direct_.*)|innodb_snapshot_isolation|insert_id|max_join_size|` +
			`max_recursive_iterations|sql_safe_updates|sql_select_limit|standard_compliant_cte)$`),
		[]ddl.Kind{ddl.Insert, ddl.Update, ddl.Delete, ddl.Select, ddl.View},
	},
}

func (m *migration) concerned(ctx context.Context, name string, s *ddl.Statement) bool {
	some := func(is func(*ddl.Table) bool) bool {
		return slices.ContainsFunc(s.Tables, func(n ddl.Name) bool { return m.table(ctx, n).err != nil || is(m.table(ctx, n).now.Table) })
	}
	switch name {
	case "system_versioning_alter_history":
		versioned := func(t *ddl.Table) bool { return t.Versioned || s.Says("versioning") }
		return s.Kind == ddl.AlterTable && !s.OnlyAddsIndexes() && some(versioned)
	case "innodb_strict_mode":
		if !some(func(t *ddl.Table) bool { return !t.Roomy(m.defaults) }) && !s.Says("row_format", "key_block_size") {
			return false
		}
	}
	for _, c := range concerns {
		if c.variables.MatchString(name) {
			return slices.Contains(c.kinds, s.Kind) || (s.Kind == ddl.CreateTable && s.Query != "")
		}
	}
	return true
}

// foreignModes change how a statement is read, or stay on the first node.
var foreignModes = lazy.Regexp(`oracle|mssql|db2|maxdb|postgresql|empty_string_is_null|` +
	`simultaneous_assignment|no_dir_in_create`)

func vouched(name string) bool {
	return slices.Contains(travelling, name) || slices.Contains(followed, name) || inert().MatchString(name)
}

// sessions returns each session that may run a definition: the client's on any node, and the appliers.
func (m *migration) sessions(temporary bool) (all []ddl.Server) {
	for _, n := range m.nodes {
		all = append(all, m.on(n.server))
	}
	if temporary || !m.galera || m.off("wsrep_on") {
		return all[:1]
	}
	for _, n := range m.nodes {
		applier := n.applier()
		for _, name := range travelling {
			if value, known := all[0].Variables[name]; known {
				applier = applier.With(name, value)
			}
		}
		all = append(all, applier)
	}
	return all
}

func (n *node) applier() ddl.Server {
	server := n.server
	for name, value := range n.atStart {
		server = server.With(name, value)
	}
	return server
}

// made is what one session makes of a definition.
type made struct {
	table   *ddl.Table
	refusal error
}

// agree notes a refusal, or that the sessions would not all do the same. It reports whether the client's succeeds.
func (m *migration) agree(r *Result, all []made) bool {
	refused := slices.IndexFunc(all, func(o made) bool { return o.refusal != nil })
	switch {
	case !slices.ContainsFunc(all, func(o made) bool { return o.refusal == nil }):
		r.reject("%v", all[0].refusal)
	case refused >= 0:
		r.note(Splits, Dangerous, "some nodes would carry it out, and others refuse: %v. %s", all[refused].refusal, stays)
	default:
		for _, other := range all[1:] {
			if found := ddl.Differences(all[0].table, other.table); len(found) > 0 {
				r.note(Splits, Dangerous, "the nodes would get different tables: %s. %s", found[0], stays)
			}
		}
	}
	return all[0].refusal == nil
}

const stays = "The other nodes get a setting only from SET STATEMENT name=value FOR, in front of the statement"

// checkSettings notes what is not known about the session of a statement.
func (m *migration) checkSettings(ctx context.Context, r *Result, s *ddl.Statement) {
	if mode := foreignModes().FindString(m.value("sql_mode")); mode != "" {
		r.note(Setting, Unknown, "sql_mode has %s, which is not judged", strings.ToUpper(mode))
	}
	for _, name := range slices.Sorted(maps.Keys(m.changedAt)) {
		if m.concerned(ctx, name, s) {
			r.note(Setting, Unknown, "line %d sets %s, which may matter here and not reach the other nodes", m.changedAt[name], name)
		}
	}
	for _, once := range s.Settings {
		if !once.Constant || (!vouched(once.Name) && !slices.Contains(ddl.Variables, once.Name)) {
			r.note(Setting, Unknown, "the effect of this value of %s is not known", once.Name)
		}
	}
	limit := time.Duration(model.ParseReal(m.value("max_statement_time")).V * float64(time.Second))
	if limit > 0 && limit < 2*max(r.Time.High, r.Stall.High, time.Second) {
		r.note(Setting, Unknown, "max_statement_time may end it on the first node, while the others finish a change: set it to 0")
	}
}
