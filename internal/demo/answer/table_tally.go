package answer

import "github.com/galeratop/galeratop/internal/demo/group"

// counted returns a column of a table with one row, which shows a counter of the node.
func counted(name string, get func(*group.Counters) int64) column {
	return column{name, func(s *Session, _ any) value { return intValue(get(&s.Node.Count)) }}
}

func oneRow(*Session) []any { return list("") }

func refusedLogins(c *group.Counters) int64 { return c.Refused }

var verbColumns = []column{
	constant("EVENT_NAME", textValue("statement/sql/select")),
	counted("COUNT_STAR", func(c *group.Counters) int64 { return c.Questions }),
	counted("SUM_ERRORS", func(c *group.Counters) int64 { return c.Failed }),
	cpuColumn,
}

var errorColumns = []column{constant("ERROR_NAME", textValue("ER_ACCESS_DENIED_ERROR")), counted("SUM_ERROR_RAISED", refusedLogins)}

var hostColumns = append([]column{
	constant("IP", textValue("10.4.1.77")), constant("LAST_ERROR_SEEN", textValue("2026-02-03 09:41:07")),
	counted("COUNT_AUTHENTICATION_ERRORS", refusedLogins),
}, noErrors(
	"HOST_BLOCKED", "HOST_ACL", "SSL", "MAX_USER_CONNECTIONS", "MAX_USER_CONNECTIONS_PER_HOUR", "DEFAULT_DATABASE", "INIT_CONNECT",
)...)

func noErrors(kinds ...string) []column {
	out := make([]column, len(kinds))
	for i, kind := range kinds {
		out[i] = constant("COUNT_"+kind+"_ERRORS", intValue(0))
	}
	return out
}

func localWrites(c *group.Counters) int64 { return c.Local }

var tableLockColumns = []column{
	constant("OBJECT_SCHEMA", textValue("inventory")), constant("OBJECT_NAME", textValue(group.LocalTable)),
	constant("COUNT_WRITE_EXTERNAL", intValue(1)),
	counted("COUNT_WRITE", localWrites), counted("writes", localWrites),
}

var engineColumns = []column{
	constant("Type", textValue("InnoDB")), constant("Name", textValue("")),
	{"Status", func(s *Session, _ any) value { return textValue(s.Node.InnoDBStatus()) }},
}

// namedMetricColumns has a row for each of metricRows. Statements tell their counts apart by the alias.
var namedMetricColumns = append([]column{
	of("NAME", textValue), counted("deadlocks", func(c *group.Counters) int64 { return c.Deadlocks }),
}, metricColumns...)

func metricRows(*Session) []any { return list("trx_rseg_history_len", "lock_deadlocks") }
