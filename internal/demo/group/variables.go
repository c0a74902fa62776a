package group

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/demo/protocol"
	"github.com/galeratop/galeratop/model"
)

type variableKind uint8

const (
	kindName variableKind = iota
	kindSwitch
	kindCount
	kindSeconds
)

type access uint8

// What SET may do to a variable.
const (
	ReadOnly    access = iota
	GlobalOnly         // SET GLOBAL only
	both               // SET GLOBAL and SET SESSION
	SessionOnly        // it has no global value
)

// Variable is one system variable.
type Variable struct {
	Name    string
	Flavour model.Flavour
	kind    variableKind
	Access  access
	Initial func(*Node) string
	// check validates and normalises a value; nil accepts whatever the kind allows.
	check func(string) (string, bool)
	// set is the side effect of SET GLOBAL.
	set func(*Node, *Thread, string) error
}

func fixedText(s string) func(*Node) string { return func(*Node) string { return s } }

// Value returns the variable's current value on a node.
func (v *Variable) Value(n *Node) string {
	if v.Name == "pxc_maint_mode" && n.View != nil && !n.View.Primary { // log_view takes it for a mix of versions
		return "MAINTENANCE"
	}
	if set, ok := n.variables[v.Name]; ok {
		return set
	}
	return v.Initial(n)
}

// Assign runs SET GLOBAL for the thread by, which is nil for scenarios. On error the old value stays.
func (v *Variable) Assign(n *Node, value string, by *Thread) error {
	before, had := n.variables[v.Name]
	n.variables[v.Name], n.Assigned[v.Name] = value, n.Engine.Clock()
	if v.set == nil {
		return nil
	}
	err := v.set(n, by, value)
	if err != nil {
		delete(n.variables, v.Name)
		if had {
			n.variables[v.Name] = before
		}
	}
	return err
}

var variableByName = func() map[string][]*Variable {
	m := make(map[string][]*Variable, len(Variables))
	for i := range Variables {
		m[Variables[i].Name] = append(m[Variables[i].Name], &Variables[i])
	}
	return m
}()

// Variable returns the variable with this lower-case name, or nil if the flavour has none.
func (f *Profile) Variable(name string) *Variable {
	for _, v := range variableByName[name] {
		if f.Is(v.Flavour) {
			return v
		}
	}
	return nil
}

var switchWords = map[string]string{"on": "ON", "1": "ON", "true": "ON", "off": "OFF", "0": "OFF", "false": "OFF"}

// Normalize returns a value as the server would show it, and whether it is valid.
func (v *Variable) Normalize(text string) (string, bool) {
	if v.check != nil {
		return v.check(text)
	}
	switch v.kind {
	case kindSwitch:
		word, ok := switchWords[strings.ToLower(text)]
		return word, ok
	case kindCount:
		return strconv.FormatInt(int64(LeadingNumber(text)), 10), text != "" && text[0] >= '0' && text[0] <= '9'
	case kindSeconds:
		return fmt.Sprintf("%f", LeadingNumber(text)), text != ""
	case kindName:
	}
	return text, true
}

func oneOf(words ...string) func(string) (string, bool) {
	return func(text string) (string, bool) {
		for _, w := range words {
			if strings.EqualFold(w, text) {
				return w, true
			}
		}
		return "", false
	}
}

// atLeastOne clamps to 1..512, as wsrep_slave_threads does with a warning.
func atLeastOne(text string) (string, bool) {
	if n := LeadingNumber(text); n >= 1 {
		return strconv.FormatInt(int64(min(n, 512)), 10), true
	}
	return "1", text == "0"
}

// Appliers returns the number of applier threads.
func (n *Node) Appliers() int {
	for _, name := range []string{"wsrep_slave_threads", "wsrep_applier_threads"} {
		if set, ok := n.variables[name]; ok {
			return int(LeadingNumber(set))
		}
	}
	return n.Engine.Profile.appliers
}

// setSkip sets sql_slave_skip_counter, which servers refuse while the SQL thread runs.
func setSkip(n *Node, _ *Thread, value string) error {
	if n.Link != nil && n.Link.SQLRunning() == "Yes" {
		return protocol.Errorf(protocol.ErrRunning, "This operation cannot be performed as you have a running slave ''; run STOP SLAVE '' first")
	}
	if n.Link != nil {
		n.Link.skips = value != "0"
	}
	return nil
}

func setDesync(n *Node, _ *Thread, value string) error {
	on := value == "ON"
	switch {
	case !n.Ready() && n.Engine.Profile.Flavour == MariaDB:
		return protocol.Errorf(protocol.ErrFailed, "Operation 'desync' failed for set global wsrep_desync=%s", value)
	case !n.Ready():
		return protocol.Errorf(protocol.ErrWrongValue, "Variable 'wsrep_desync' can't be set to the value of '%s'", value)
	}
	n.SetDesync(on)
	return nil
}

func setReject(n *Node, by *Thread, value string) error {
	if value != "ALL_KILL" {
		return nil
	}
	l := &n.Threads
	for len(l.Clients) > 0 {
		l.drop(l.Clients[len(l.Clients)-1])
	}
	for _, t := range l.Sessions {
		if t != by || n.Engine.Profile.Flavour == PXC {
			t.Real.End()
		}
	}
	return nil
}

func setAppliers(n *Node, _ *Thread, _ string) error {
	n.Threads.startSystem()
	return nil
}

func setAddress(n *Node, _ *Thread, value string) error {
	n.variables["wsrep_cluster_address"] = value
	n.emptyAddress = value == EmptyAddress || n.emptyAddress && n.Engine.Profile.Flavour == MariaDB
	n.reconnect()
	return nil
}

// ClusterAddress returns the wsrep_cluster_address that lists all data nodes.
func ClusterAddress(n *Node) string {
	var hosts []string
	for _, m := range n.Engine.Nodes {
		if !m.Arbitrator {
			hosts = append(hosts, m.Address)
		}
	}
	return "gcomm://" + strings.Join(hosts, ",")
}

func text(name string, flavour model.Flavour, value string) Variable {
	return Variable{Name: name, Flavour: flavour, Initial: fixedText(value)}
}

func number(name string, flavour model.Flavour, value string) Variable {
	return Variable{Name: name, Flavour: flavour, kind: kindCount, Initial: fixedText(value)}
}

func toggle(name string, flavour model.Flavour, value string) Variable {
	return Variable{Name: name, Flavour: flavour, kind: kindSwitch, Initial: fixedText(value)}
}

func (v Variable) as(a access) Variable { v.Access = a; return v }

func (v Variable) onSet(check func(string) (string, bool), set func(*Node, *Thread, string) error) Variable {
	v.Access, v.check, v.set = GlobalOnly, check, set
	return v
}

func (v Variable) from(f func(*Node) string) Variable { v.Initial = f; return v }

func port(n *Node) string {
	if i := strings.LastIndexByte(n.Address, ':'); i >= 0 {
		return n.Address[i+1:]
	}
	return "3306"
}

// Variables lists all system variables.
var Variables = []Variable{
	number("auto_increment_increment", "", "").as(both).from(func(n *Node) string {
		if n.View == nil {
			return "1"
		}
		return strconv.Itoa(len(n.View.Members))
	}),
	number("auto_increment_offset", "", "").as(both).from(func(n *Node) string { return strconv.Itoa(max(n.LocalIndex, 0) + 1) }),
	toggle("autocommit", "", "ON").as(both),
	text("binlog_format", "", "ROW").as(both),
	text("character_set_server", "", "utf8mb4").as(both),
	text("collation_server", MariaDB, "utf8mb4_general_ci").as(both),
	text("collation_server", PXC, "utf8mb4_0900_ai_ci").as(both),
	text("datadir", "", "").from(func(n *Node) string { return "/var/lib/mysql-" + n.Name + "/" }),
	text("default_storage_engine", "", "InnoDB").as(both),
	text("hostname", "", "").from(func(n *Node) string { return n.Name + ".shop.example" }),
	text("log_bin_basename", "", "").from(func(n *Node) string { return n.Disk.Data + "/binlog" }),
	text("tmpdir", "", "/tmp"),
	number("innodb_autoinc_lock_mode", "", "2"),
	number("innodb_buffer_pool_size", "", "17179869184").as(GlobalOnly),
	number("innodb_flush_log_at_trx_commit", "", "1").as(GlobalOnly),
	number("innodb_flush_neighbors", "", "0").as(GlobalOnly),
	number("innodb_io_capacity", "", "2000").as(GlobalOnly),
	number("innodb_lock_wait_timeout", "", "50").as(both),
	number("innodb_log_file_size", "", "2147483648"),
	number("interactive_timeout", "", "28800").as(both),
	toggle("log_bin", MariaDB, "OFF"),
	toggle("log_bin", PXC, "ON"),
	text("log_error", "", "").from(func(n *Node) string { return n.Log.Path }),
	text("log_output", "", "FILE").as(GlobalOnly),
	toggle("log_replica_updates", PXC, "ON"),
	toggle("log_slave_updates", "", "ON"),
	number("lock_wait_timeout", "", "86400").as(both),
	number("lower_case_table_names", "", "0"),
	number("max_allowed_packet", "", "67108864").as(both),
	number("max_connections", "", "2000").as(GlobalOnly),
	number("max_user_connections", "", "0").as(GlobalOnly),
	number("max_execution_time", PXC, "0").as(both),
	{Name: "max_statement_time", Flavour: MariaDB, kind: kindSeconds, Access: both, Initial: fixedText("0.000000")},
	toggle("performance_schema", "", "ON"),
	text("pid_file", "", "").from(func(n *Node) string { return "/run/mysqld/" + n.Name + ".pid" }),
	number("port", "", "").from(port),
	text("pxc_encrypt_cluster_traffic", PXC, "ON"),
	text("pxc_maint_mode", PXC, "DISABLED").onSet(oneOf("DISABLED", "MAINTENANCE"), nil),
	number("pxc_maint_transition_period", PXC, "10").as(GlobalOnly),
	text("pxc_strict_mode", PXC, "ENFORCING").onSet(oneOf("DISABLED", "PERMISSIVE", "ENFORCING", "MASTER"), nil),
	toggle("read_only", "", "OFF").as(GlobalOnly),
	number("server_id", "", "").as(both).from(func(n *Node) string { return strconv.Itoa(n.Index + 1) }),
	text("server_uid", MariaDB, "").from(func(n *Node) string { return fmt.Sprintf("demo%s%016xQ5Q=", n.Name, n.Engine.Seed) }),
	text("server_uuid", PXC, "").from(func(n *Node) string {
		return fmt.Sprintf("5e3c1d7a-%04x-11f0-9d52-%012x", uint16(n.Engine.Seed), n.Index+1) //nolint:gosec // any part of it will do
	}),
	text("sql_mode", MariaDB, "STRICT_TRANS_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_AUTO_CREATE_USER,NO_ENGINE_SUBSTITUTION").as(both),
	text("sql_mode", PXC, "ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION").as(both),
	number("sql_select_limit", "", "18446744073709551615").as(both),
	toggle("super_read_only", PXC, "OFF").as(GlobalOnly),
	number("sync_binlog", MariaDB, "0").as(GlobalOnly),
	number("sync_binlog", PXC, "1").as(GlobalOnly),
	text("system_time_zone", "", "UTC"),
	text("time_zone", "", "SYSTEM").as(both),
	text("transaction_isolation", PXC, "REPEATABLE-READ").as(both),
	text("tx_isolation", MariaDB, "REPEATABLE-READ").as(both),
	text("version", "", "").from(func(n *Node) string { return n.Engine.Profile.Version }),
	text("version_comment", "", "").from(func(n *Node) string { return n.Engine.Profile.Comment }),
	number("wait_timeout", "", "28800").as(both),

	{Name: "sql_log_bin", kind: kindSwitch, Access: SessionOnly, Initial: fixedText("ON")},
	text("wsrep_osu_method", MariaDB, "TOI").as(both),
	text("wsrep_osu_method", PXC, "TOI").as(both),
	text("wsrep_sr_store", MariaDB, "table"),
	text("wsrep_allowlist", MariaDB, ""),
	number("wsrep_applier_threads", PXC, "").from(func(n *Node) string { return strconv.Itoa(n.Appliers()) }).onSet(atLeastOne, setAppliers),
	toggle("wsrep_applier_fk_checks", PXC, "ON").as(GlobalOnly),
	toggle("wsrep_applier_uk_checks", PXC, "OFF").as(GlobalOnly),
	toggle("wsrep_auto_increment_control", "", "ON").as(GlobalOnly),
	toggle("wsrep_causal_reads", "", "OFF").as(both),
	text("wsrep_certification_rules", "", "strict").as(GlobalOnly),
	toggle("wsrep_certify_nonpk", "", "ON").as(GlobalOnly),
	text("wsrep_cluster_address", "", "").from(ClusterAddress).onSet(nil, setAddress),
	text("wsrep_cluster_name", "", ClusterName).as(GlobalOnly),
	toggle("wsrep_convert_lock_to_trx", MariaDB, "OFF").as(GlobalOnly),
	text("wsrep_data_home_dir", "", "").from(func(n *Node) string { return "/var/lib/mysql-" + n.Name + "/" }),
	text("wsrep_dbug_option", "", "").as(GlobalOnly),
	text("wsrep_debug", "", "NONE").as(GlobalOnly),
	toggle("wsrep_desync", "", "OFF").from(func(n *Node) string { return OnOff(n.desynced) }).onSet(nil, setDesync),
	toggle("wsrep_dirty_reads", "", "OFF").as(both),
	text("wsrep_disk_pages_encrypt", PXC, "OFF"),
	toggle("wsrep_drupal_282555_workaround", MariaDB, "OFF").as(GlobalOnly),
	text("wsrep_forced_binlog_format", "", "NONE").as(GlobalOnly),
	text("wsrep_gcache_encrypt", PXC, "OFF"),
	text("gtid_binlog_pos", MariaDB, "").as(GlobalOnly),
	text("gtid_binlog_state", MariaDB, "").as(GlobalOnly),
	number("gtid_domain_id", MariaDB, "0").as(both),
	text("gtid_executed", PXC, "").as(GlobalOnly),
	text("gtid_mode", PXC, "OFF").as(GlobalOnly),
	text("gtid_purged", PXC, "").as(GlobalOnly),
	text("default_master_connection", MariaDB, "").as(both),
	number("slave_parallel_threads", MariaDB, "0").as(GlobalOnly),
	number("sql_slave_skip_counter", MariaDB, "0").onSet(nil, setSkip),
	number("replica_parallel_workers", PXC, "4").as(GlobalOnly),
	toggle("replica_preserve_commit_order", PXC, "ON").as(GlobalOnly),
	number("binlog_expire_logs_seconds", MariaDB, "0").as(GlobalOnly),
	number("binlog_expire_logs_seconds", PXC, "2592000").as(GlobalOnly),
	number("expire_logs_days", MariaDB, "0").as(GlobalOnly),
	number("wsrep_gtid_domain_id", MariaDB, "0").as(GlobalOnly),
	toggle("wsrep_gtid_mode", MariaDB, "OFF").as(GlobalOnly),
	number("wsrep_ignore_apply_errors", MariaDB, "7").as(GlobalOnly),
	number("wsrep_ignore_apply_errors", PXC, "0").as(GlobalOnly),
	toggle("wsrep_load_data_splitting", "", "OFF").as(GlobalOnly),
	toggle("wsrep_log_conflicts", "", "OFF").as(GlobalOnly),
	number("wsrep_max_ws_rows", "", "0").as(GlobalOnly),
	number("wsrep_max_ws_size", "", "2147483647").as(GlobalOnly),
	number("wsrep_min_log_verbosity", PXC, "3").as(GlobalOnly),
	text("wsrep_mode", "", "").as(GlobalOnly),
	number("wsrep_mysql_replication_bundle", MariaDB, "0").as(GlobalOnly),
	text("wsrep_node_address", "", "").from((*Node).GroupIP).as(GlobalOnly),
	text("wsrep_node_incoming_address", MariaDB, "").from(func(n *Node) string { return n.Address }),
	text("wsrep_node_incoming_address", PXC, "AUTO"),
	text("wsrep_node_name", "", "").from((*Node).wsrepName).as(GlobalOnly),
	text("wsrep_notify_cmd", "", ""),
	toggle("wsrep_on", MariaDB, "ON").as(both),
	toggle("wsrep_on", PXC, "ON").as(SessionOnly),
	text("wsrep_patch_version", MariaDB, "wsrep_26.22"),
	text("wsrep_provider", MariaDB, "/usr/lib/galera/libgalera_smm.so"),
	text("wsrep_provider", PXC, "/usr/lib/galera4/libgalera_smm.so"),
	text("wsrep_provider_options", "", "").from((*Node).providerOptions).onSet(nil, setProviderOptions),
	toggle("wsrep_recover", "", "OFF"),
	text("wsrep_reject_queries", "", "NONE").onSet(oneOf("NONE", "ALL", "ALL_KILL"), setReject),
	toggle("wsrep_restart_slave", "", "OFF").as(GlobalOnly),
	number("wsrep_retry_autocommit", "", "1").as(both),
	toggle("wsrep_slave_fk_checks", "", "ON").as(GlobalOnly),
	toggle("wsrep_slave_uk_checks", "", "OFF").as(GlobalOnly),
	number("wsrep_slave_threads", "", "").from(func(n *Node) string { return strconv.Itoa(n.Appliers()) }).onSet(atLeastOne, setAppliers),
	text("wsrep_sst_allowed_methods", PXC, "xtrabackup-v2,clone"),
	text("wsrep_sst_auth", MariaDB, "").as(GlobalOnly),
	text("wsrep_sst_donor", "", "").as(GlobalOnly),
	toggle("wsrep_sst_donor_rejects_queries", "", "OFF").as(GlobalOnly),
	text("wsrep_sst_method", MariaDB, "mariabackup").as(GlobalOnly),
	text("wsrep_sst_method", PXC, "xtrabackup-v2").as(GlobalOnly),
	text("wsrep_sst_receive_address", "", "AUTO").as(GlobalOnly),
	text("wsrep_start_position", "", NilUUID+":-1"),
	text("wsrep_status_file", MariaDB, ""),
	number("wsrep_sync_wait", "", "0").as(both),
	number("wsrep_trx_fragment_size", "", "0").as(both),
	text("wsrep_trx_fragment_unit", "", "bytes").as(both),
}

// OnOff formats a boolean as ON or OFF.
func OnOff(b bool) string {
	if b {
		return "ON"
	}
	return "OFF"
}

// LeadingNumber converts a string as MySQL does: its numeric prefix, or 0.
func LeadingNumber(s string) float64 {
	s = strings.TrimSpace(s)
	for end := len(s); end > 0; end-- {
		if f, err := strconv.ParseFloat(s[:end], 64); err == nil {
			return f
		}
	}
	return 0
}
