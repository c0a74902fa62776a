package answer

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
)

func threads(n *group.Node) []*group.Thread {
	return slices.Concat(n.Threads.System, n.Threads.Clients, n.Threads.Sessions, n.Threads.Dumps)
}

func threadRows(s *Session) []any { return list(threads(s.Node)...) }

// clientsOnly is the process list without the appliers and the rollbacker.
const clientsOnly = "processlist of clients"

func clientRows(s *Session) []any {
	return list(slices.DeleteFunc(threads(s.Node), func(t *group.Thread) bool { return t.System })...)
}

// processColumns covers the process lists of both flavours.
var processColumns = []column{
	of("ID", func(t *group.Thread) value { return intValue(t.ID) }),
	of("QUERY_ID", func(t *group.Thread) value { return intValue(t.Query) }),
	of("USER", func(t *group.Thread) value { return textValue(t.User) }),
	of("HOST", func(t *group.Thread) value { return textValue(t.Host) }),
	of("DB", func(t *group.Thread) value { return textOrNull(t.Schema) }),
	of("COMMAND", func(t *group.Thread) value { return textValue(t.Command()) }),
	of("TIME_MS", func(t *group.Thread) value {
		if t.Node.Engine.Profile.Flavour == group.MariaDB {
			return fixedValue(t.Seconds()*1000, 3)
		}
		return intValue(int64(t.Seconds() * 1000))
	}),
	of("STATE", func(t *group.Thread) value { return textValue(t.StateNow()) }),
	of("INFO", func(t *group.Thread) value { return textOrNull(t.Text) }),
	constant("PROGRESS", null),
	constant("EXAMINED_ROWS", intValue(0)), // as documented for SELECT
	of("MEMORY_USED", func(t *group.Thread) value { return intValue(t.Memory) }),
	of("ROWS_EXAMINED", func(t *group.Thread) value { return intValue(t.Examined()) }),
	of("ROWS_SENT", func(t *group.Thread) value { return intValue(t.Sent()) }),
	constant("TID", intValue(0)), // the simulated hosts do not account by thread
	constant("pooled", intValue(0)),
}

// rank separates classes of rows in a sort key; it exceeds any other term.
const rank = 1e9

// byLoad sorts active clients first and sleeping ones last, each by descending time.
func byLoad(row any) float64 {
	t := row.(*group.Thread)
	switch {
	case t.System || t.Role == group.RoleDump:
		return rank - t.Seconds()
	case t.Command() == "Sleep":
		return 2*rank - t.Seconds()
	}
	return -t.Seconds()
}

// shownProcesses returns the columns of SHOW PROCESSLIST, which truncates statements.
func shownProcesses(longest int) []column {
	return []column{
		of("Id", func(t *group.Thread) value { return intValue(t.ID) }),
		of("User", func(t *group.Thread) value { return textValue(t.User) }),
		of("Host", func(t *group.Thread) value { return textValue(t.Host) }),
		of("db", func(t *group.Thread) value { return textOrNull(t.Schema) }),
		of("Command", func(t *group.Thread) value { return textValue(t.Command()) }),
		of("Time", func(t *group.Thread) value { return intValue(int64(t.Seconds())) }),
		of("State", func(t *group.Thread) value { return textValue(t.StateNow()) }),
		of("Info", func(t *group.Thread) value { return textOrNull(clip(t.Text, longest)) }),
		constant("Progress", fixedValue(0, 3)),
	}
}

func clip(s string, n int) string {
	for i := range s {
		if n <= 0 {
			return s[:i]
		}
		n--
	}
	return s
}

// perfThread returns the THREAD_ID in performance_schema.
func perfThread(t *group.Thread) uint64 { return t.ID + 31 }

// trxEvent returns the EVENT_ID of the thread's transaction.
func trxEvent(t *group.Thread) int64 { return int64(t.ID)*40 - 1 }

var threadColumns = []column{
	of("THREAD_ID", func(t *group.Thread) value { return intValue(perfThread(t)) }),
	of("PROCESSLIST_ID", func(t *group.Thread) value { return intValue(t.ID) }),
	constant("THREAD_OS_ID", intValue(0)),
	constant("pooled", intValue(0)),
}

// trx returns the InnoDB transaction ID.
func trx(t *group.Thread) uint64 { return 900_000_000 + t.ID*7 }

var transactionColumns = []column{
	of("trx_id", func(t *group.Thread) value { return intValue(trx(t)) }),
	of("trx_mysql_thread_id", func(t *group.Thread) value { return intValue(t.ID) }),
	of("trx_state", func(t *group.Thread) value {
		if t.WaitsForRow() {
			return textValue("LOCK WAIT")
		}
		return textValue("RUNNING")
	}),
	of("age", func(t *group.Thread) value { return ago(t.Node, t.Opened) }),
	of("waiting", func(t *group.Thread) value {
		if t.WaitsForRow() {
			return ago(t.Node, t.Since)
		}
		return null
	}),
	of("trx_requested_lock_id", func(t *group.Thread) value { return textOrNull(requestedLockID(t)) }),
	constant("trx_operation_state", null),
	constant("locks_tables", intValue(0)),
	constant("lone_select", intValue(0)),
	constant("trx_tables_in_use", intValue(1)),
	constant("trx_tables_locked", intValue(1)),
	of("trx_rows_locked", func(t *group.Thread) value { return intValue(t.Locked) }),
	of("trx_rows_modified", func(t *group.Thread) value { return intValue(t.Modified) }),
	constant("trx_isolation_level", textValue("REPEATABLE READ")),
	constant("trx_is_read_only", intValue(0)),
	// From performance_schema.
	of("THREAD_ID", func(t *group.Thread) value { return intValue(perfThread(t)) }),
	of("EVENT_ID", func(t *group.Thread) value { return intValue(trxEvent(t)) }),
	constant("STATE", textValue("ACTIVE")),
}

func byAge(row any) float64 { return row.(*group.Thread).Opened.Seconds() }

func openTransactions(s *Session) []any {
	var out []any
	for _, t := range s.Node.Threads.Clients {
		if t.Opened != group.NoTransaction {
			out = append(out, t)
		}
	}
	return out
}

// attribute is a connection attribute.
type attribute struct {
	t           *group.Thread
	name, value string
}

// programs holds the connection attributes of each user.
var programs = map[string][]attribute{
	"shop_app":   {{name: "_client_name", value: "mysqlnd"}, {name: "program_name", value: "php-fpm: pool shop"}},
	"shop_admin": {{name: "_client_name", value: "libmariadb"}, {name: "program_name", value: "shop-admin"}},
	"report":     {{name: "_client_name", value: "MariaDB Connector/J"}, {name: "program_name", value: "nightly-report"}},
	"backup":     {{name: "_client_name", value: "libmariadb"}, {name: "program_name", value: "mariadb-dump"}},
}

var attributeColumns = []column{
	of("PROCESSLIST_ID", func(a attribute) value { return intValue(a.t.ID) }),
	of("ATTR_NAME", func(a attribute) value { return textValue(a.name) }),
	of("ATTR_VALUE", func(a attribute) value { return textValue(a.value) }),
}

func attributeRows(s *Session) []any {
	var out []any
	for _, t := range s.Node.Threads.Clients {
		for _, a := range append(slices.Clone(programs[t.User]), attribute{name: "_pid", value: intValue(2000 + t.ID%911).s}) {
			a.t = t
			out = append(out, a)
		}
	}
	return out
}

// historyRow is a row of events_statements_history.
type historyRow struct {
	t     *group.Thread
	event int64
	tmpl  *group.Template
	text  string
	inTrx bool
}

// HistorySize is the number of statements per thread in events_statements_history.
const HistorySize = 5

var historyColumns = []column{
	of("THREAD_ID", func(h historyRow) value { return intValue(perfThread(h.t)) }),
	constant("ERRORS", intValue(0)),
	constant("counts", intValue(0)),
	constant("MYSQL_ERRNO", intValue(0)),
	constant("MESSAGE_TEXT", textValue("")),
	constant("PROCESSLIST_USER", textValue("")),
	constant("PROCESSLIST_HOST", textValue("")),
	of("EVENT_ID", func(h historyRow) value { return intValue(h.event) }),
	of("SQL_TEXT", func(h historyRow) value { return textValue(h.text) }),
	of("TIMER_WAIT", func(h historyRow) value { return picoseconds(time.Duration(h.tmpl.Took * float64(time.Millisecond))) }),
	of("ROWS_AFFECTED", func(h historyRow) value { return intValue(h.tmpl.Affected) }),
	of("ROWS_EXAMINED", func(h historyRow) value { return intValue(h.tmpl.Examined) }),
	constant("MYSQL_ERRNO", intValue(0)),
	of("NESTING_EVENT_ID", func(h historyRow) value { return value{intValue(trxEvent(h.t)).s, h.inTrx} }),
	of("NESTING_EVENT_TYPE", func(h historyRow) value { return value{"TRANSACTION", h.inTrx} }),
}

// historyRows returns each thread's statements, newest first.
func historyRows(s *Session) []any {
	var out []any
	for _, t := range s.Node.Threads.Clients {
		c := group.ClientOf(t.User)
		for k := HistorySize - 1; k >= 0 && len(c.Templates) > 0; k-- {
			n := int(t.Query) + int(t.ID)*7 + k*3
			tmpl := &group.Templates[c.Templates[n%len(c.Templates)]]
			out = append(out, historyRow{
				t: t, event: int64(t.ID)*40 + int64(k), tmpl: tmpl, text: tmpl.Variants[n%len(tmpl.Variants)],
				inTrx: t.Opened != group.NoTransaction && k >= HistorySize-2,
			})
		}
	}
	return out
}

// digest is a statement template with its statistics on one node.
type digest struct {
	*group.Template
	*group.DigestRow
	n *group.Node
}

// picoseconds converts to the unit of performance_schema's timers.
func picoseconds(d time.Duration) value { return intValue(int64(d) * 1000) }

var digestColumns = []column{
	of("DIGEST", func(d digest) value { return textValue(d.ID) }),
	of("SCHEMA_NAME", func(d digest) value { return textValue(d.Schema) }),
	of("DIGEST_TEXT", func(d digest) value { return textValue(d.Digest) }),
	of("COUNT_STAR", func(d digest) value { return intValue(d.Calls) }),
	constant("SUM_ERRORS", intValue(0)),
	of("SUM_TIMER_WAIT", func(d digest) value { return picoseconds(d.Total) }),
	of("MAX_TIMER_WAIT", func(d digest) value { return picoseconds(d.Longest) }),
	of("SUM_ROWS_EXAMINED", func(d digest) value { return intValue(d.DigestRow.Examined) }),
	of("SUM_ROWS_SENT", func(d digest) value { return intValue(d.Sent) }),
	of("SUM_NO_INDEX_USED", func(d digest) value {
		if d.Template.Examined < 100_000 {
			return intValue(0)
		}
		return intValue(d.Calls)
	}),
	constant("SUM_CREATED_TMP_DISK_TABLES", intValue(0)),
	constant("SUM_ERRORS", intValue(0)),
	of("SUM_ROWS_AFFECTED", func(d digest) value { return intValue(d.DigestRow.Affected) }),
	of("AGE", func(d digest) value { return ago(d.n, d.First) }),
	of("QUANTILE_95", func(d digest) value { return picoseconds(d.Total / time.Duration(d.Calls) * 3) }), // of an exponential distribution
	of("QUERY_SAMPLE_TEXT", func(d digest) value { return textValue(d.Sample) }),
}

func digestRows(s *Session) []any {
	var out []any
	for i := range s.Node.Load.Digests {
		if d := &s.Node.Load.Digests[i]; d.Calls > 0 {
			out = append(out, digest{&group.Templates[i], d, s.Node})
		}
	}
	return out
}

// byWeight sorts digests seen in the last minute first, by average load, and the rest by total time.
func byWeight(row any) float64 {
	d := row.(digest)
	if now := d.n.Engine.Now; now-d.Last < time.Minute {
		return -d.Total.Seconds() / float64((now-d.First)/time.Second+10)
	}
	return rank - d.Total.Seconds()
}
