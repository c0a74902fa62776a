package db

import (
	"context"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/symptom"
)

// counters maps status variables to the counters that they add to. Every Com_ variable also adds to CountCommands.
var counters = map[string]model.Counter{
	"Connections":                       model.CountLogins,
	"Aborted_connects":                  model.CountFailedLogins,
	"Aborted_connects_preauth":          model.CountProbes,
	"Connection_errors_max_connections": model.CountFull,
	"Connection_errors_internal":        model.CountUnaccepted,
	"Connection_errors_accept":          model.CountUnaccepted,
	"Connection_errors_tcpwrap":         model.CountUnaccepted,
	"Threads_connected":                 model.CountConnected,
	cutClients:                          model.CountCut,
	"Access_denied_errors":              model.CountDenied,

	"Questions":                   model.CountStatements,
	"Qcache_hits":                 model.CountCommands,
	"Com_insert":                  model.CountWrites,
	"Com_insert_select":           model.CountWrites,
	"Com_replace":                 model.CountWrites,
	"Com_replace_select":          model.CountWrites,
	"Com_update":                  model.CountWrites,
	"Com_update_multi":            model.CountWrites,
	"Com_delete":                  model.CountWrites,
	"Com_delete_multi":            model.CountWrites,
	"Com_load":                    model.CountWrites,
	"Com_begin":                   model.CountAskedBegins,
	"Com_commit":                  model.CountAskedCommits,
	"Com_rollback":                model.CountAskedRollbacks,
	"Com_rollback_to_savepoint":   model.CountAskedRollbacks,
	"Com_xa_rollback":             model.CountAskedRollbacks,
	"Handler_rollback":            model.CountRollbacks,
	"Com_create_temporary_table":  model.CountTemporaries,
	"Innodb_deadlocks":            model.CountDeadlocks,
	"wsrep_local_cert_failures":   model.CountCertFailures,
	"wsrep_local_bf_aborts":       model.CountAborts,
	"wsrep_local_replays":         model.CountReplays,
	"Max_statement_time_exceeded": model.CountExpired,
	"Max_execution_time_exceeded": model.CountExpired,

	"wsrep_local_commits":   model.CountCommits,
	"wsrep_replicated":      model.CountSent,
	"wsrep_last_committed":  model.CountOrdered,
	"Binlog_commits":        model.CountLogged,
	"Handler_write":         model.CountRows,
	"Handler_update":        model.CountRows,
	"Handler_delete":        model.CountRows,
	"Innodb_os_log_written": model.CountRedo,
	"Table_locks_immediate": model.CountTableLocks,
	keyWrites:               model.CountKeyWrites,
}

const (
	cutClients   = "Aborted_clients"
	keyWrites    = "Key_write_requests"
	openPrepared = "Prepared_stmt_count"
	xaStarts     = "Com_xa_start"
	commands     = "Com_"
	selects      = "Com_select"
	writeSets    = "bytes of write-sets" // our own sum of two variables
)

// schemaCommands fail by design in mariadb-upgrade, which Debian runs after an SST, and in migrations that can be
// repeated. Their rollbacks are no lost transactions.
var schemaCommands = []string{"Com_alter_table", "Com_check", "Com_repair"}

// noStatements are the commands that a prepared statement adds to its own, without being counted in Questions.
var noStatements = []string{"Com_stmt_prepare", "Com_stmt_execute", "Com_stmt_close", "Com_stmt_reset"}

// wideStatus takes the place of Status on some ticks, and adds the counters. That costs the server half of what a statement of
// their own would; commands that were never used are left out. It needs no second connection, which a server that
// rejects clients would refuse.
var wideStatus = &Statement{
	Name:     "status with counters",
	Prepared: true,
	Forms: []Form{{
		SQL:     statusOf(wideNames()) + ` OR Variable_name LIKE 'Com\_%' AND Value <> '0'`,
		Columns: Status.Forms[0].Columns,
	}},
	Start: Status.Start,
	Row:   Status.Row,
}

// usualCommands are what applications, pools and monitors send all day, besides those in counters.
var usualCommands = []string{
	"Com_admin_commands", "Com_call_procedure", "Com_change_db", "Com_do", "Com_release_savepoint", "Com_savepoint",
	selects, "Com_set_option", "Com_show_binlog_events", "Com_show_binlog_status", "Com_show_engine_status",
	"Com_show_fields", "Com_show_grants", "Com_show_processlist", "Com_show_slave_status", "Com_show_status",
	"Com_show_variables", "Com_show_warnings", xaStarts, "Com_backup", "Com_lock_instance",
}

// accountCommands may let a login in that was refused. Appliers count them too.
var accountCommands = []string{"Com_alter_user", "Com_create_user", "Com_grant", "Com_rename_user"}

// tableCommands abort the open transactions that use their table. Appliers count them too.
var tableCommands = []string{
	"Com_alter_table", "Com_create_index", "Com_drop_index", "Com_drop_table", "Com_rename_table", "Com_truncate",
}

// AccountChanges returns how many statements on accounts the server had run when the counters were last read.
func (s *Session) AccountChanges() (count int64) {
	for _, name := range accountCommands {
		count += s.counts.totals[name]
	}
	return count
}

// calmStatus is wideStatus with only the usual commands. A server copies a row for each of its 160 commands before it
// looks at the value, which is a third of the cost. Other commands then look like statements that never ran: if they
// are many, that is suspicious, and wideStatus sets it right on the next tick.
var calmStatus = &Statement{
	Name:     "status with the usual counters",
	Prepared: true,
	Forms: []Form{{
		SQL: statusOf(slices.Concat(
			wideNames(), usualCommands, accountCommands, tableCommands, slices.Collect(maps.Keys(counters)))),
		Columns: Status.Forms[0].Columns,
	}},
	Start: Status.Start,
	Row:   Status.Row,
}

func wideNames() []string {
	names := slices.Concat(statusNames(), usageNames, slices.Collect(maps.Keys(counters)), []string{openPrepared})
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return strings.HasPrefix(name, commands) })
}

// The counters are read every countsInterval, and on every tick for eagerFor after connecting or after anything
// suspicious.
const (
	countsInterval = 9800 * time.Millisecond // just under ten ticks
	eagerFor       = 3 * time.Second
	eagerForRetry  = 10 * time.Second // after a large transaction has failed
)

// countsMemory is a session's last reading of the counters.
type countsMemory struct {
	totals  map[string]int64
	last    *model.Counts
	eager   time.Time // until then
	usage   totals    // at the last reading
	attempt symptom.Attempt
	// unusual is true once clients were seen to send more than the usual commands.
	unusual bool
	// inDoubt asks for all commands in the next reading, however slow the refresh is.
	inDoubt bool
}

// AskStatus is AskStatus, and reads the usage in any case if that is among the subjects.
func (s *Session) AskStatus(ctx context.Context, sample *model.Sample, subjects model.Subject) error {
	if err := s.askStatus(ctx, sample, subjects); err != nil {
		return err
	}
	sample.At, sample.Took = time.Now(), s.took
	return s.noteConnections(ctx, &sample.Status)
}

func (s *Session) askStatus(ctx context.Context, sample *model.Sample, subjects model.Subject) error {
	m := &s.counts
	if now := time.Now(); m.last != nil && now.After(m.eager) && now.Sub(m.last.At) < countsInterval {
		sample.Counts = m.last
		if subjects&model.SubjectUsage != 0 {
			return s.askWithUsage(ctx, usageStatus, sample, func(Row) {})
		}
		return s.Ask(ctx, Status, sample, 0)
	}
	totals := make(map[string]int64, len(m.totals))
	status := wideStatus
	if m.last != nil && !m.inDoubt && !m.unusual {
		status = calmStatus
		maps.Copy(totals, m.totals)
	}
	err := s.askWithUsage(ctx, status, sample, func(r Row) {
		name := r.Raw(0)
		if _, counted := counters[name]; counted || name == openPrepared || strings.HasPrefix(name, commands) {
			totals[strings.Clone(name)] = r.Num(1).V
		}
	})
	if err != nil {
		return err
	}
	totals[writeSets] = sample.Status.ReplicatedBytes.V + sample.Status.ReceivedBytes.V
	reads := readsIn(&interval{m.usage, s.usage}, totals[selects]-m.totals[selects])
	sample.Counts = m.next(totals, time.Now())
	sample.Counts.Reads, m.usage = reads, s.usage
	m.pace(sample)
	return nil
}

// pace decides for how long the counters are read on every tick.
func (m *countsMemory) pace(sample *model.Sample) {
	c := sample.Counts
	left := m.eager.Sub(c.At)
	if c.Span == 0 || symptom.Suspicious(sample) {
		left = max(left, eagerFor)
	}
	if m.attempt.Fails(sample, c) {
		left = eagerForRetry
	}
	m.eager, m.inDoubt = c.At.Add(left), left > 0
}

// readsIn returns the cost of some SELECTs. It is empty if the interval has no rates.
func readsIn(i *interval, count int64) model.Reads {
	u := i.usage(&model.Status{})
	if !u.RowsRead.Known {
		return model.Reads{}
	}
	whole := func(rate model.Real) int64 { return int64(math.Round(rate.V * i.span().Seconds())) }
	return model.Reads{
		Selects: max(count, 0), Rows: whole(u.RowsRead),
		Pages: whole(u.PoolMisses), DiskTemporaries: whole(u.DiskTemporaries),
	}
}

// next returns what was counted since the last reading. FLUSH STATUS resets some totals; their span counts as empty.
func (m *countsMemory) next(totals map[string]int64, now time.Time) *model.Counts {
	c := &model.Counts{At: now, Prepared: totals[openPrepared], CutEver: totals[cutClients], WroteMyISAM: totals[keyWrites] > 0}
	for name, counter := range counters {
		c.Ever[counter] += totals[name]
	}
	before, last := m.totals, m.last
	m.totals, m.last = totals, c
	if last == nil {
		return c
	}
	c.Span = now.Sub(last.At)
	growth := func(names ...string) (sum int64) {
		for _, name := range names {
			sum += max(totals[name]-before[name], 0)
		}
		return sum
	}
	c.XAStarts, c.Inserts, c.RowsInserted = growth(xaStarts), growth("Com_insert"), growth("Handler_write")
	c.WriteSetBytes, c.TableChanges = growth(writeSets), growth(tableCommands...)
	c.TableChange = firstVerb(tableCommands, before, totals)
	for name, total := range totals {
		grown := total - before[name]
		counter, counted := counters[name]
		if grown < 0 && counter != model.CountConnected {
			continue
		}
		if counted {
			c.Of[counter] += grown
		}
		if counted && counter == model.CountUnaccepted && grown > 0 {
			c.Unaccepted = name
		}
		if strings.HasPrefix(name, commands) && !slices.Contains(noStatements, name) {
			c.Of[model.CountCommands] += grown
			m.unusual = m.unusual || (grown > 1 && !counted && !slices.Contains(usualCommands, name))
		}
	}
	schemaChanges := growth(schemaCommands...)
	c.Of[model.CountRollbacks] = max(c.Of[model.CountRollbacks]-schemaChanges, 0)
	c.Of[model.CountTemporaries] += schemaChanges // these too write rows that make no write-set
	return c
}

// firstVerb returns the first of some commands that has run between two readings, as in DROP INDEX.
func firstVerb(names []string, before, totals map[string]int64) string {
	for _, name := range names {
		if totals[name] > before[name] {
			return strings.ToUpper(strings.ReplaceAll(strings.TrimPrefix(name, commands), "_", " "))
		}
	}
	return ""
}
