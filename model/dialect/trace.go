package dialect

import (
	"cmp"
	"path"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// This file knows how MariaDB's plugin sql_errlog is switched on and off, and where it writes.

// The statements that switch the plugin on and off. Each list is for one session, and changes only that node.
var (
	TraceOn  = []string{local, brief, "INSTALL SONAME 'sql_errlog'", "SET GLOBAL sql_error_log_rate = 1"}
	TraceOff = []string{local, brief, "SET GLOBAL sql_error_log_rate = 0", "UNINSTALL SONAME 'sql_errlog'"}
)

const (
	local = "SET SESSION wsrep_on = OFF"
	// The first limit ends a wait for a backup's lock, the second one for a global read lock or for Table.
	brief = "SET SESSION lock_wait_timeout = 3, max_statement_time = 3"

	// TraceAction is the ID of the trace.
	TraceAction = "trace"

	// Table has the installed plugins.
	Table = "mysql.plugin"
	// Privileges are those that the account needs on Table.
	Privileges = "INSERT, DELETE"

	// TraceBlind is a flaw of the server: a connection that sends a statement while the plugin is being unloaded gets no
	// audit plugin any more. Measured on MariaDB 10.11.
	TraceBlind = "a connection that was open at the end of an earlier trace is not logged until it reconnects"

	defaultName = "sql_errors.log"
)

// TraceActive reports whether a node writes the file.
func TraceActive(n *model.Node) bool { return model.ParseNum(n.Setting("sql_error_log_rate")).V > 0 }

// TracePath returns where a node writes the file, or would.
func TracePath(n *model.Node) string {
	name, _ := n.Running("sql_error_log_filename")
	if path.IsAbs(name) {
		return name
	}
	dir, _ := n.Running("datadir")
	return path.Join(dir, cmp.Or(name, defaultName))
}

// TraceByHand returns how to trace without access to the hosts, with a line for each statement. It ends by uninstalling
// the plugin, so it is only for nodes that are known not to have it.
func TraceByHand(nodes ...*model.Node) string {
	names := make([]string, len(nodes))
	for i, n := range nodes {
		names[i] = n.Name
	}
	lines := func(statements []string) string { return "  " + strings.Join(statements, ";\n  ") + ";\n" }
	return "run this in one session on " + humanize.Or(names) + ":\n" + lines(TraceOn) +
		"and some seconds later:\n" + lines(TraceOff) +
		"Then read and remove the file. On " + names[0] + " it is " + model.Printable(TracePath(nodes[0]), 300)
}
