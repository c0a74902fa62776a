package settings

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// ConfigClass says how a setting's values must relate across nodes.
type ConfigClass int

// The classes.
const (
	ConfigFree   ConfigClass = iota // may differ, but worth showing
	ConfigEqual                     // must be equal
	ConfigUnique                    // must differ
	ConfigLocal                     // naturally differs: paths, addresses, positions
)

// String describes the class.
func (c ConfigClass) String() string {
	return [...]string{"OK to differ", "must be equal", "must differ", "per node"}[c]
}

// mustMatch maps settings that must be equal, beyond those in Equal, to the consequence of a mismatch.
var mustMatch = map[string]string{
	"wsrep_cluster_name":       "The group refuses a node with a different name.",
	"wsrep_on":                 "Writes on a node where it is off reach no other node.",
	"binlog_format":            "A node that does not write row events makes the data diverge.",
	"innodb_autoinc_lock_mode": "Appliers deadlock on a node with a different mode.",
	"lower_case_table_names":   "A table name that works on one node fails on another.",
	"character_set_server":     "Tables created without a character set get a different one, depending on the node.",
	"wsrep_provider":           "A different library may speak a different protocol.",
	"default_storage_engine":   "Tables of other engines do not replicate reliably.",
	"log_slave_updates":        "A replica of this node misses the other nodes' writes.",
	"log_replica_updates":      "A replica of this node misses the other nodes' writes.",
	"gmcast.group":             "A node with a different group name is refused.",
	"socket.ssl":               "Nodes with and without encryption cannot talk to each other.",
	"protonet.version":         "Nodes cannot talk to each other.",
	"pc.recovery":              "After a power cut some nodes wait for the others, and some do not.",
}

// mustDiffer maps settings that must be unique to the consequence of a duplicate.
var mustDiffer = map[string]string{
	"wsrep_node_name":             "Donors are chosen by name, and logs become ambiguous.",
	"wsrep_node_address":          "State transfers go to another node.",
	"wsrep_node_incoming_address": "Clients and monitoring get the wrong address.",
	"auto_increment_offset":       "Two nodes generate the same key, and one of the two transactions fails.",
}

// perNode lists settings that naturally differ. A trailing * matches a prefix.
var perNode = []string{
	"hostname", "pid_file", "datadir", "socket", "server_uid", "server_uuid", "bind_address", "port", "report_host", "report_port",
	"general_log_file", "slow_query_log_file", "log_slow_query_file", "log_error",
	"log_bin_basename", "log_bin_index", "relay_log*", "tmpdir", "slave_load_tmpdir",
	"replica_load_tmpdir", "gtid_*", "wsrep_start_position", "wsrep_sst_receive_address", "wsrep_data_home_dir", "wsrep_status_file",
	"server_id", "innodb_version", "last_*", "timestamp", "rand_seed*", "pseudo_*", "identity", "insert_id", "error_count", "warning_count",
	"in_transaction", "core_file", "mysqlx_*socket", "admin_address", "ssl_cert", "ssl_key", "general_log", "wsrep_sst_donor", "extra_port",
	"base_dir", "base_host", "base_port", "gmcast.listen_addr", "gmcast.mcast_addr", "ist.recv_addr", "ist.recv_bind", "gcache.dir",
	"gcache.name", "socket.ssl_cert", "socket.ssl_key", "innodb_data_home_dir", "innodb_log_group_home_dir", "aria_log_dir_path",
	"basedir", "plugin_dir", "character_sets_dir", "lc_messages_dir", "open_files_limit", "license", "version*", "system_time_zone",
	"performance_schema_*", "thread_pool_size", "table_open_cache_instances", "innodb_buffer_pool_filename",
}

// ClassOf returns the class of a variable or provider option, and why it matters.
func ClassOf(name string) (class ConfigClass, why string) {
	if why, ok := mustDiffer[name]; ok {
		return ConfigUnique, why
	}
	if why, ok := mustMatch[name]; ok {
		return ConfigEqual, why
	}
	for i := range Equal {
		if Equal[i].Name == name {
			return ConfigEqual, Equal[i].Why
		}
	}
	if matches(perNode, name) {
		return ConfigLocal, ""
	}
	return ConfigFree, ""
}

// matches reports whether a name is in a list. A trailing * matches a prefix.
func matches(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		begin, some := strings.CutSuffix(pattern, "*")
		return pattern == name || (some && strings.HasPrefix(name, begin))
	})
}

// Equal names what should not differ between nodes, and what happens if it does.
var Equal = []struct {
	Name  string
	Level model.Level
	Why   string
}{
	{"wsrep_max_ws_size", model.LevelWarning, "A write-set that one node accepts and another refuses can get the other expelled from the cluster."},
	{"wsrep_max_ws_rows", model.LevelWarning, "A write-set that one node accepts and another refuses can get the other expelled from the cluster."},
	{
		"wsrep_sst_method", model.LevelNotice,
		"The joiner's method is used, so each donor needs the programs of all. " +
			"If recover has chosen mariabackup for one start, the next restart ends this, unless galeratop was cut off " +
			"during that start. Then first run systemctl unset-environment MYSQLD_OPTS on that host.",
	},
	{"wsrep_osu_method", model.LevelNotice, "A schema change goes to all nodes or stays on one, depending on where it runs."},
	{"wsrep_ignore_apply_errors", model.LevelNotice, "An error that one node ignores makes another leave the cluster as inconsistent."},
	{"wsrep_certification_rules", model.LevelNotice, "Nodes with different certification rules reach different verdicts on the same write-set."},
	{"wsrep_certify_nonpk", model.LevelNotice, "Writes to tables without a primary key are accepted on one node and refused on another."},
	{"wsrep_mode", model.LevelNotice, "Statements are replicated or refused, depending on where they run."},
	{"lower_case_table_names", model.LevelWarning, "A table name finds its table on one node and not on another, so their data differs."},
	{"sql_mode", model.LevelNotice, "The same statement is accepted on one node and refused on another, or stores a different value."},
	{
		"collation_server", model.LevelNotice,
		"Tables created without a collation get a different one, depending on the node.",
	},
	{"innodb_page_size", model.LevelWarning, "Such a node cannot rejoin by an SST that copies files."},
	{"innodb_encrypt_tables", model.LevelNotice, "New tables are encrypted or not, depending on the node."},
	{"explicit_defaults_for_timestamp", model.LevelNotice, "The same CREATE TABLE gives a different table."},
	{
		"innodb_default_row_format", model.LevelNotice,
		"The same CREATE TABLE gives a table with different index limits.",
	},
	{
		"innodb_strict_mode", model.LevelWarning,
		"A CREATE TABLE succeeds on one node and fails on another, which then leaves the group as inconsistent.",
	},
	{"wsrep_gtid_mode", model.LevelNotice, "Nodes give the same transaction different GTIDs."},
	{"wsrep_gtid_domain_id", model.LevelNotice, "Nodes give the same transaction different GTIDs."},
	{"gcs.fc_limit", model.LevelNotice, "The node with the lower limit slows the whole group earlier than intended."},
	{"gcs.fc_factor", model.LevelNotice, "Nodes let the group resume at different queue lengths."},
	{"gcs.fc_single_primary", model.LevelNotice, "Nodes calculate their limits differently."},
	{"gcs.vote_policy", model.LevelNotice, "Nodes count inconsistency votes differently."},
	{"pc.ignore_sb", model.LevelWarning, "After a loss of quorum, nodes decide differently whether to keep working."},
	{"pc.ignore_quorum", model.LevelWarning, "After a loss of quorum, nodes decide differently whether to keep working."},
}
