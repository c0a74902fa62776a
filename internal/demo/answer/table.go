package answer

import (
	"maps"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
)

// table is what statements read from.
type table struct {
	columns []column
	rows    func(*Session) []any
	fixed   bool                  // the rows that match a WHERE never change, so they can be cached
	order   func(row any) float64 // ascending sort key, matching the collector's ORDER BY; nil: unsorted
}

// column is a table column, or an expression that statements alias to this name.
type column struct {
	name string
	get  func(s *Session, row any) value
}

// column returns the named column, or nil.
func (t *table) column(name string) *column {
	for i := range t.columns {
		if strings.EqualFold(t.columns[i].name, name) {
			return &t.columns[i]
		}
	}
	return nil
}

// of returns a column of a table whose rows have type T.
func of[T any](name string, get func(T) value) column {
	return column{name, func(_ *Session, row any) value { return get(row.(T)) }}
}

func constant(name string, v value) column {
	return column{name, func(*Session, any) value { return v }}
}

// texts returns columns for rows that are plain strings; each shows that string.
func texts(names ...string) []column {
	out := make([]column, len(names))
	for i, name := range names {
		out[i] = of(name, textValue)
	}
	return out
}

func list[T any](rows ...T) []any {
	out := make([]any, len(rows))
	for i, row := range rows {
		out[i] = row
	}
	return out
}

func noRows(*Session) []any { return nil }

const lockInstrument = "wait/lock/metadata/sql/mdl"

// unlistedColumns are those of the tables that are read only where a server does not list its metadata locks.
var unlistedColumns = texts("PROCESSLIST_ID", "PROCESSLIST_USER", "PROCESSLIST_COMMAND", "OBJECT_SCHEMA", "OBJECT_NAME",
	"EXTERNAL_LOCK", "EVENT_NAME", "COUNT_STAR")

// tables is keyed by the table name without its schema, or by the SHOW statement, in lower case.
var tables map[string]*table

func init() {
	tables = map[string]*table{
		"":                      {columns: dualColumns, rows: func(*Session) []any { return list("") }},
		"show processlist":      {columns: shownProcesses(100), rows: threadRows},
		"show full processlist": {columns: shownProcesses(1 << 30), rows: threadRows},
		"processlist":           {columns: processColumns, rows: threadRows, order: byLoad},
		clientsOnly:             {columns: processColumns, rows: clientRows, order: byLoad},
		"threads":               {columns: threadColumns, rows: threadRows},

		"innodb_trx":                          {columns: transactionColumns, rows: openTransactions, order: byAge},
		"events_transactions_current":         {columns: transactionColumns, rows: openTransactions},
		"events_statements_history":           {columns: historyColumns, rows: historyRows},
		"events_statements_summary_by_digest": {columns: digestColumns, rows: digestRows, order: byWeight},
		"session_connect_attrs":               {columns: attributeColumns, rows: attributeRows},

		"innodb_locks":       {columns: rowLockColumns, rows: lockRows(rowLocks), order: waitersLast},
		"data_locks":         {columns: rowLockColumns, rows: lockRows(rowLocks)},
		"data_lock_waits":    {columns: rowLockColumns, rows: lockRows(waitingRowLocks)},
		"metadata_lock_info": {columns: pluginColumns, rows: lockRows(func(n *group.Node) []group.Lock { return n.Threads.MetadataLocks(false) }), order: longestFirst},
		"metadata_locks":     {columns: metadataColumns, rows: lockRows(func(n *group.Node) []group.Lock { return n.Threads.MetadataLocks(true) }), order: waitersLast},
		"table_handles":      {columns: unlistedColumns, rows: noRows},
		"setup_instruments":  {columns: instrumentColumns, rows: func(*Session) []any { return list(lockInstrument) }},

		"events_statements_summary_by_thread_by_event_name": {columns: unlistedColumns, rows: noRows},
		"events_statements_summary_global_by_event_name":    {columns: verbColumns, rows: oneRow},
		"events_errors_summary_global_by_error":             {columns: errorColumns, rows: oneRow},
		"host_cache":                                        {columns: hostColumns, rows: oneRow},
		"table_lock_waits_summary_by_table":                 {columns: tableLockColumns, rows: oneRow},
		"plugins":                                           {columns: texts("PLUGIN_NAME", "PLUGIN_STATUS"), rows: noRows},
		"user_statistics":                                   {columns: texts("USER", "DENIED_CONNECTIONS"), rows: noRows},
		"innodb_cmp": {
			columns: []column{constant("page_size", intValue(1024))}, rows: oneRow,
		},
		"innodb_metrics":                      {columns: namedMetricColumns, rows: metricRows},
		"file_summary_by_event_name":          {columns: fileWaitColumns, rows: oneRow},
		"memory_summary_global_by_event_name": {columns: memoryColumns, rows: oneRow},

		"show engine innodb status": {columns: engineColumns, rows: oneRow},

		"show status":           {columns: statusColumns, rows: statusTableRows, fixed: true},
		"show variables":        {columns: variableColumns, rows: variableTableRows, fixed: true},
		"system_variables":      {columns: settingColumns, rows: variableTableRows},
		"persisted_variables":   {columns: settingColumns, rows: noRows},
		"variables_info":        {columns: settingColumns, rows: variableTableRows},
		"wsrep_cluster_members": {columns: memberColumns, rows: func(s *Session) []any { return list(s.Node.Members...) }},
		"disks":                 {columns: diskColumns, rows: func(s *Session) []any { return disks(s.Node) }},

		"show all slaves status": {columns: linkColumns(strings.NewReplacer("Source", "Master", "Replica", "Slave")), rows: links},
		"show slave status":      {columns: linkColumns(strings.NewReplacer("Source", "Master", "Replica", "Slave")), rows: links},
		"show replica status":    {columns: linkColumns(strings.NewReplacer()), rows: links},
		"show slave hosts":       {columns: replicaColumns, rows: func(s *Session) []any { return list(s.Node.Threads.Dumps...) }},
		"show replicas":          {columns: replicaColumns, rows: func(s *Session) []any { return list(s.Node.Threads.Dumps...) }},
		"show binary logs":       {columns: texts("Log_name"), rows: func(*Session) []any { return list("binlog.000001") }},
		"show master status":     {columns: logStatusColumns, rows: logStatusRows},
		"show binary log status": {columns: logStatusColumns, rows: logStatusRows},
		"show binlog events":     {columns: texts("Log_name", "Event_type", "Info"), rows: noRows}, // log_bin is OFF on MariaDB
		"replication_applier_status_by_worker": {
			columns: texts("CHANNEL_NAME", "WORKER_ID", "LAST_ERROR_NUMBER", "LAST_ERROR_MESSAGE", "APPLYING_TRANSACTION", "applied", "applying",
				"APPLYING_TRANSACTION_RETRIES_COUNT", "COUNT_TRANSACTIONS_RETRIES", "PROCESSLIST_STATE", "COUNT_STAR", "spent"), rows: noRows,
		},

		"show open tables": {columns: openTableColumns, rows: relationRows, fixed: true},
		"show grants":      {columns: texts("Grants"), rows: grantRows},
		"show warnings": {
			columns: append([]column{constant("Level", textValue("Note")), constant("Code", intValue(1003))}, texts("Message")...),
			rows:    func(s *Session) []any { return list(s.note) },
		},
	}
	maps.Copy(tables, catalogTables())
	maps.Copy(tables, summaryTables())
	maps.Copy(tables, dictionaryTables())
}

var logStatusColumns = append(texts("File"), constant("Binlog_Do_DB", textValue("")), constant("Binlog_Ignore_DB", textValue("")))

func logStatusRows(s *Session) []any {
	if s.Node.Engine.Profile.Variable("log_bin").Value(s.Node) != "ON" {
		return nil
	}
	return list("binlog.000001")
}

// dualColumns lists what a SELECT without FROM supports.
var dualColumns = []column{
	{"CONNECTION_ID()", func(s *Session, _ any) value { return intValue(s.ID) }},
	{"UNIX_TIMESTAMP()", func(s *Session, _ any) value {
		return intValue(s.Node.Engine.WallMicro(s.Node.Engine.Clock().UnixMicro()) / 1e6)
	}},
	constant("galeratop_january", intValue(0)), constant("galeratop_july", intValue(0)), // minutes from UTC
	{"CLOCK", func(s *Session, _ any) value { return unix(s.Node, s.Node.Engine.Clock()) }},
}

// unix converts a simulated time to a wall-clock Unix timestamp.
func unix(n *group.Node, t time.Time) value {
	return fixedValue(float64(n.Engine.WallMicro(t.UnixMicro()))/1e6, 6)
}

// ago returns the seconds since a simulated time.
func ago(n *group.Node, t time.Duration) value {
	return intValue(int64((n.Engine.Now - t) / time.Second))
}

// membersTable is rewritten with every Primary view.
const membersTable = "wsrep_cluster_members"

var memberColumns = []column{
	of("node_uuid", func(m group.MemberRow) value { return textValue(m.UUID) }),
	of("node_name", func(m group.MemberRow) value { return textValue(m.Name) }),
	of("node_incoming_address", func(m group.MemberRow) value { return textValue(m.Address) }),
}

// fileSystem is a file system of a node's host, in kilobytes.
type fileSystem struct {
	path        string
	total, free int
}

var diskColumns = []column{
	of("Path", func(d fileSystem) value { return textValue(d.path) }),
	of("Total", func(d fileSystem) value { return intValue(d.total) }),
	of("Used", func(d fileSystem) value { return intValue(d.total - d.free) }),
	of("Available", func(d fileSystem) value { return intValue(d.free) }),
}

// disks returns the root and the data file system.
func disks(n *group.Node) []any {
	return list(fileSystem{"/", 40 << 20, 31 << 20}, fileSystem{"/var/lib/mysql-" + n.Name, 500 << 20, 180 << 20})
}

// catalogTables describe schemas and accounts.
func catalogTables() map[string]*table {
	return map[string]*table{
		"schemata": {
			columns: append(texts("SCHEMA_NAME"), constant("DEFAULT_COLLATION_NAME", textValue("utf8mb4_general_ci"))),
			rows:    schemaRows, fixed: true,
		},
		"tables": {columns: relationColumns, rows: relationRows, fixed: true},
		"columns": {
			columns: fieldColumns,
			rows:    each(func(r *relation) []field { return r.fields }), fixed: true,
		},
		"statistics": {
			columns: indexColumns,
			rows:    each(func(r *relation) []indexPart { return r.keys }),
		},
		"key_column_usage": {
			columns: foreignKeyColumns,
			rows:    each(func(r *relation) []foreignKey { return r.foreignKeys }),
		},
		"referential_constraints": {
			columns: foreignKeyColumns,
			rows:    each(func(r *relation) []foreignKey { return r.foreignKeys }),
		},
		"show create table": {columns: createColumns, rows: relationRows},
		"table_io_waits_summary_by_index_usage": {
			columns: indexColumns,
			rows:    each(func(r *relation) []indexPart { return r.keys }),
		},
		"routines": {
			columns: texts("ROUTINE_SCHEMA", "ROUTINE_NAME", "DEFINER", "SECURITY_TYPE", "KIND", "BODY"),
			rows:    noRows,
		},
		"views": {
			columns: texts("TABLE_SCHEMA", "TABLE_NAME", "DEFINER", "SECURITY_TYPE", "BODY"),
			rows:    noRows,
		},
		"triggers": {columns: texts("EVENT_OBJECT_SCHEMA", "TRIGGER_NAME", "DEFINER", "BODY"), rows: noRows},
		"events": {
			columns: texts("EVENT_SCHEMA", "EVENT_NAME", "DEFINER", "RUNS", "BODY", "STATUS", "EVENT_TYPE"), rows: noRows,
		},
		"user": {columns: accountColumns, rows: accountRows},
		"user_privileges": {
			columns: texts("PRIVILEGE_TYPE", "GRANTEE"),
			rows:    func(*Session) []any { return list("SELECT", "SHOW VIEW", "TRIGGER", "EVENT") },
		},
	}
}
