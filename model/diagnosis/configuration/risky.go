package configuration

import (
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
)

// risky lists dangerous or leftover values. Values that every server has by default are not included.
var risky = append([]setting{
	{
		rule: emptyRule, names: []string{addressName}, level: model.LevelCritical, kind: model.KindExposed, bad: wouldBootstrap,
		label: "gcomm://",
		judge: findNextStart,
		title: "The next restart of {node} may bootstrap a second cluster; its wsrep_cluster_address is {value}",
		why: "An empty address makes a starting node bootstrap a new cluster instead of joining one. It then takes its own writes, " +
			"and the two clusters' data can never be merged again.",
		do: []string{
			holdRestart,
			"Put the full list of members in wsrep_cluster_address in the configuration file of {node}, and check the other hosts for the same mistake.",
			"Correct the file, not the running value: on MariaDB, a node started as a bootstrap remembers that.",
		},
		source: "cubecos#1328; bitnami/charts#1459; seen on MariaDB 10.11 with Galera 26.4",
	},
	{
		rule: "ignores-quorum", names: []string{"pc.ignore_quorum", "pc.ignore_sb"}, level: model.LevelCritical, kind: model.KindExposed, bad: on,
		label: "ignores quorum",
		title: "{node} would go on without quorum: {name} is on",
		why: "When the network between the nodes fails, both sides stay Primary and take writes. " +
			"That is a split brain, with no warning; one side's writes will be lost.",
		do: []string{
			"While all members are in one Primary Component, set {name} to false in wsrep_provider_options on {node}; it takes effect at once.",
			"Remove it from the configuration file too.",
			"If it was set to survive with two nodes, add an arbitrator (garbd) at a third site instead.",
		},
		source: "documentation of pc.ignore_quorum",
	},
	{
		diverges: true,
		rule:     "binlog-format", names: []string{"binlog_format"}, level: model.LevelCritical, kind: model.KindFault, bad: not("ROW"),
		label: "wrong setting",
		title: "{node} writes {value} instead of ROW events: data may diverge between nodes",
		why:   "Galera replicates rows. With any other format, statements may have different results on each node, unnoticed until a node is voted out.",
		do: []string{
			"Set binlog_format to ROW on {node}, globally and in its configuration file.",
			"Have connected clients reconnect: a session keeps the format it started with.",
			"Compare checksums of the tables written in the meantime.",
		},
		source: "documentation of binlog_format",
	},
	{
		rule: "rejects-queries", names: []string{"wsrep_reject_queries"}, level: model.LevelWarning, kind: model.KindFault, bad: not("NONE"),
		label: "rejecting", refuses: true, routes: rule.RoutesAreEvidence,
		title: "{node} refuses all queries: wsrep_reject_queries is {value}",
		why:   "The node is a full member but serves no clients. Load balancers that check only its state still send it connections.",
		do: []string{
			"Ask whether somebody drained it on purpose.",
			"If not, set wsrep_reject_queries to NONE on {node}.",
		},
		action: "undrain",
		source: "documentation of wsrep_reject_queries",
	},
	{
		rule: "maintenance", names: []string{"pxc_maint_mode"}, level: model.LevelNotice, kind: model.KindExposed,
		bad: func(n *model.Node, value string) bool { // PXC sets it by itself in a view that is not Primary
			return not("DISABLED")(n, value) && n.Status().InPrimary()
		},
		label: "maintenance", refuses: true, routes: rule.RoutesAreEvidence,
		title:  "{node} is in maintenance: pxc_maint_mode is {value}",
		why:    "The load balancer sends the node no clients, so the others carry its load.",
		do:     []string{"Ask whether somebody is working on it.", "If not, and it is not shutting down, set pxc_maint_mode to DISABLED on {node}."},
		action: "undrain",
		source: "documentation of pxc_maint_mode",
	},
	{
		rule: "forced-recovery", names: []string{"innodb_force_recovery"}, bad: not("0"),
		level: model.LevelWarning, kind: model.KindExposed, label: "wrong setting",
		title:  "{node} still runs with innodb_force_recovery = {value}",
		why:    "InnoDB ignores damaged pages. With higher values it purges nothing, and then refuses writes.",
		do:     []string{"Take the setting out of the configuration file of {node}. It ends with the next planned restart."},
		source: "documentation of innodb_force_recovery",
	},
	{
		rule: "autoinc-lock", names: []string{"innodb_autoinc_lock_mode"}, level: model.LevelWarning, kind: model.KindForecast, bad: not("2"),
		label: "wrong setting",
		title: "{node} has innodb_autoinc_lock_mode {value} instead of 2: appliers may deadlock",
		why:   "The other modes lock the whole table for inserts with generated keys, so parallel appliers and clients can block each other.",
		do:    []string{"Put innodb_autoinc_lock_mode = 2 in the configuration file of {node}.", "It takes effect at the next planned restart; it cannot be changed at runtime."},

		source: "documentation of innodb_autoinc_lock_mode",
	},
	{
		diverges: true,
		rule:     "storage-engine", names: []string{"default_storage_engine"}, level: model.LevelWarning, kind: model.KindForecast,
		label:  "wrong setting",
		bad:    not("InnoDB"),
		title:  "New tables on {node} default to {value}, which does not replicate reliably",
		why:    "Galera replicates the rows of InnoDB tables. Tables of other engines silently diverge between nodes.",
		do:     []string{"Set default_storage_engine to InnoDB on {node}, globally and in its configuration file.", "Look for tables of other engines made in the meantime. Convert them off-peak: each conversion blocks writes on the whole cluster."},
		source: "documentation of default_storage_engine",
	},
	{
		rule: "read-only", names: []string{"super_read_only", "read_only"}, level: model.LevelNotice, kind: model.KindFault,
		routes: rule.RoutesAreEvidence,
		bad:    func(n *model.Node, value string) bool { return judge.ReadOnly(n) == model.On && !off(n, value) },
		title:  "{node} refuses writes from clients: {name} is {value}",
		why:    "The node applies the group's writes, but its own clients cannot write.",
		do:     []string{"Ask whether this is intended: a read-only node, a test, or a leftover from a failover.", "If not, set {name} to OFF on {node}."},
		source: "documentation of super_read_only",
	},
	{
		rule: "autoinc-control", names: []string{"wsrep_auto_increment_control"}, level: model.LevelNotice, kind: model.KindForecast, bad: off,
		title:  "{node} does not adjust generated keys to the cluster size: wsrep_auto_increment_control is OFF",
		why:    "Unless increment and offset are set by hand on every node, two nodes generate the same key and one of the two transactions fails.",
		do:     []string{"If the increments are not managed by hand, set wsrep_auto_increment_control to ON on {node} and in its configuration file."},
		source: "documentation of wsrep_auto_increment_control",
	},
	{
		rule: "strict-mode", names: []string{"pxc_strict_mode"}, level: model.LevelNotice, kind: model.KindForecast, bad: not("ENFORCING", "MASTER"),
		title:  "{node} allows unsafe replication: pxc_strict_mode is {value}",
		why:    "Tables without a primary key, other engines and LOCK TABLES are allowed, and each can make nodes diverge or stall.",
		do:     []string{"Find out which table or application needs the exception.", "Correct it and set pxc_strict_mode to ENFORCING on {node}."},
		source: "documentation of pxc_strict_mode",
	},
	{
		rule: "sst-password", names: []string{"wsrep_sst_auth"}, level: model.LevelNotice, kind: model.KindForecast,
		judge:  findSSTPasswords,
		title:  "{node} stores the state transfer password in clear text: wsrep_sst_auth is set",
		why:    "Anyone who can read the configuration file gets an account that can copy all data.",
		do:     []string{"Make sure that only the server's user can read the file on {node}.", "Where the SST method allows it, let the account log in over the local socket without a password. Remove the setting once a transfer has worked without it."},
		source: "documentation of wsrep_sst_auth",
	},
	{
		rule: "donor-list", names: []string{"wsrep_sst_donor"}, level: model.LevelNotice, kind: model.KindForecast, bad: func(_ *model.Node, value string) bool { return !strings.HasSuffix(value, ",") },
		title:  "{node} can join only while {value} can serve it: wsrep_sst_donor has no fallback",
		why:    "A donor list without a trailing comma is strict: if none of them is available, the node cannot start.",
		do:     []string{"Add a trailing comma to wsrep_sst_donor on {node}, unless the restriction is intended."},
		source: "documentation of wsrep_sst_donor",
	},
	{
		rule: "log-table", names: []string{"log_output"}, level: model.LevelNotice, kind: model.KindForecast, bad: func(_ *model.Node, value string) bool { return strings.Contains(strings.ToUpper(value), "TABLE") },
		title:  "{node} writes its logs to tables: log_output is {value}",
		why:    "Log tables are not InnoDB, grow without limit, and take a lock for every statement they record.",
		do:     []string{"Set log_output to FILE on {node} and in its configuration file."},
		source: "documentation of log_output",
	},
}, unreplicating...)
