package configuration

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

const compareNodes = "Compare the nodes with galeratop verify. Until they agree, an SST can lose rows."

// unreplicating lists the settings that keep changes from reaching all nodes alike.
var unreplicating = []setting{
	{
		rule: "binlog-filter", names: []string{"binlog_do_db"}, bad: isSet,
		label: "not replicated",
		level: model.LevelWarning, kind: model.KindExposed, diverges: true,
		title: "Writes on {node} to other schemas than {value} reach no other node: {name} is set",
		why:   whyLogFilter, do: dropLogFilter, source: seenOnMariaDB,
	},
	{
		rule: "binlog-ignores", names: []string{"binlog_ignore_db"}, bad: namesUserSchema,
		label: "not replicated",
		level: model.LevelWarning, kind: model.KindExposed, diverges: true,
		title: "Writes on {node} to {value} reach no other node: {name} is set",
		why:   whyLogFilter, do: dropLogFilter, source: seenOnMariaDB,
	},
	{
		rule: "apply-filter", names: []string{"replicate_rewrite_db", "replicate_do_db", "replicate_ignore_db"}, bad: namesUserSchema,
		label: "wrong setting",
		level: model.LevelWarning, kind: model.KindExposed, diverges: true,
		title: "{node} may not apply all changes of the others: {name} is {value}",
		why: "From an option file, this filter also applies to Galera: the node skips schema changes, " +
			"or puts rows into another schema, and stays Synced.",
		do: dropApplyFilter, source: seenOnMariaDB,
	},
	{
		rule:  "table-filter",
		names: []string{"replicate_do_table", "replicate_ignore_table", "replicate_wild_do_table", "replicate_wild_ignore_table"},
		bad:   isSet, level: model.LevelNotice, kind: model.KindForecast, diverges: true,
		title: "{node} may skip changes to some tables: {name} is {value}",
		why:   "Whether this filter also applies to Galera depends on the release. If it does, the node stays Synced with other rows.",
		do:    dropApplyFilter, source: "documentation of replication filters; no effect was seen on MariaDB 10.11",
	},
	{
		rule: "forced-format", names: []string{"wsrep_forced_binlog_format"}, bad: not("NONE", "ROW"),
		label: "wrong setting",
		level: model.LevelWarning, kind: model.KindExposed, diverges: true,
		title: "{node} sends statements instead of rows: {name} is {value}",
		why:   "A statement with UUID() or LIMIT can give other rows on each node.",
		do:    []string{"Set {name} to NONE on {node}, globally and in its option file.", compareNodes}, source: seenOnMariaDB,
	},
	{
		rule: "local-ddl", names: []string{"wsrep_osu_method"}, bad: not("TOI", "NBO"),
		label: "wrong setting",
		level: model.LevelWarning, kind: model.KindExposed, diverges: true,
		title: "Schema changes on {node} reach no other node: {name} is {value}",
		why:   "It holds for every new session there. The first row that does not fit the other nodes' table gets a node expelled.",
		do: []string{
			"Set {name} to TOI on {node}, globally and in its option file. Use RSU only in the session that needs it.",
			"Compare the nodes' tables with galeratop report.",
		},
		source: "documentation of wsrep_OSU_method",
	},
	{
		rule: "forced-engine", names: []string{"enforce_storage_engine"}, bad: not("InnoDB"),
		label: "wrong setting",
		level: model.LevelWarning, kind: model.KindForecast, diverges: true,
		title:  "New tables on {node} do not replicate reliably: {name} is {value}",
		why:    "Galera replicates the rows of InnoDB tables.",
		do:     []string{"Set {name} to InnoDB on {node}, globally and in its option file.", compareNodes},
		source: "documentation of enforce_storage_engine",
	},
}

const (
	seenOnMariaDB = "seen on MariaDB 10.11"
	whyLogFilter  = "Galera sends only what the filter lets into the binary log, even if log_bin is off. " +
		"The nodes stay Synced while their rows differ."
)

var (
	dropLogFilter = []string{
		"Take {name} out of the option files of {node}; that takes effect at its next start. Filter on the replicas instead.",
		compareNodes,
	}
	dropApplyFilter = []string{
		"Take {name} out of the option files of {node}. For an asynchronous link, set it for that connection only.",
		compareNodes,
	}
)

func isSet(*model.Node, string) bool { return true }

// namesUserSchema reports whether a list has more than the server's own schemas that hold no rows.
func namesUserSchema(_ *model.Node, list string) bool {
	return slices.ContainsFunc(strings.Split(list, ","), func(schema string) bool {
		return !slices.Contains([]string{"information_schema", "performance_schema", "sys"}, schema)
	})
}

// Diverging returns the findings about those of a node's options that can make the data of the nodes differ.
func Diverging(node string, options map[string]string) (out []model.Finding) {
	n := &model.Node{ID: node, Name: node}
	for i := range risky {
		if !risky[i].diverges {
			continue
		}
		for _, name := range risky[i].names {
			out = append(out, Dangers(n, name, options[name])...)
		}
	}
	return out
}
