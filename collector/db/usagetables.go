package db

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/model"
)

// UsageTables reads what the status lacks of a server's usage; CompleteUsage puts the two together. MariaDB has in its
// status all that trends need, so it is only asked on demand.
var UsageTables = &Statement{
	Name: "usage", Subject: model.SubjectUsage,
	Cadence: Cadence{
		Hidden: usageTablesInterval, Visible: volatileInterval, Expensive: true,
		When: func(s *model.Sample) bool { return s.Server.Flavour != model.FlavourMariaDB },
	},
	Start: func(s *model.Sample) { s.Slow.Usage = &model.Usage{} },
	Then:  (*Session).readUsageTables,
}

const usageTablesInterval = 20 * time.Second

// usageParts each return one row of totals, which are known by the names of their columns. All are optional.
var usageParts = []*Statement{
	totalsPart("file waits", Form{
		PerfS: true, Columns: []string{"waited", "synced", "syncs"},
		SQL: `SELECT SUM(SUM_TIMER_WAIT) AS waited, SUM(SUM_TIMER_MISC) AS synced, SUM(COUNT_MISC) AS syncs
 FROM performance_schema.file_summary_by_event_name WHERE EVENT_NAME IN ` + inList(dataFiles),
	}),
	totalsPart("history length", Form{
		Flavours: MySQLFamily, Columns: []string{"history"},
		SQL: "SELECT COUNT AS history FROM information_schema.INNODB_METRICS WHERE NAME = 'trx_rseg_history_len' AND STATUS = 'enabled'",
	}),
	totalsPart("memory", Form{
		Flavours: MySQLFamily, Since: 80000, PerfS: true, Columns: []string{"memory"},
		SQL: "SELECT SUM(CURRENT_NUMBER_OF_BYTES_USED) AS memory FROM performance_schema.memory_summary_global_by_event_name",
	}),
	totalsPart("processor time", Form{
		Flavours: MySQLFamily, Since: 80028, PerfS: true, Columns: []string{"cpu"},
		SQL: "SELECT SUM(SUM_CPU_TIME) AS cpu FROM performance_schema.events_statements_summary_global_by_event_name",
	}),
}

// dataFiles are the instruments of the files that a commit or a missing page waits for.
var dataFiles = []string{
	"wait/io/file/innodb/innodb_data_file", "wait/io/file/innodb/innodb_log_file", "wait/io/file/innodb/innodb_dblwr_file",
	"wait/io/file/sql/binlog",
}

func totalsPart(name string, form Form) *Statement {
	return &Statement{Name: name, Forms: []Form{form}, Row: func(*model.Sample, Row) {}}
}

// picosecond is the unit of performance_schema's timers, in seconds.
const picosecond = 1e-12

func (s *Session) readUsageTables(ctx context.Context, sample *model.Sample) error {
	now := totals{at: time.Now()}
	for _, part := range usageParts {
		if now.at.Sub(s.tallies.refused[part]) < askAgainAfter {
			continue
		}
		st := *part
		st.Row = func(_ *model.Sample, r Row) {
			for i, name := range part.Forms[0].Columns {
				now.set(name, r.Real(i))
			}
		}
		switch err := s.Ask(ctx, &st, sample, 0); {
		case Broken(err):
			return err
		case err != nil && !IsServerError(err, errNotReady):
			s.tallies.refuse(part, now.at)
		}
	}
	i := interval{s.usageTables, now}
	s.usageTables, sample.Slow.Usage = now, i.tableUsage()
	return nil
}

func (i *interval) tableUsage() *model.Usage {
	u := &model.Usage{Span: i.span(), History: i.now.whole("history")}
	u.Memory = wholeOf(ifCounted(i.now.get("memory")).Rounded(memoryDigits))
	u.CPU = ifCounted(model.R(i.rate("cpu").V * picosecond)).Rounded(rateDigits)
	if waited := i.rate("waited"); waited.Known && i.now.of["waited"] > 0 { // else the instruments are not timed
		u.IOWait = model.R(waited.V * picosecond).Rounded(rateDigits)
	}
	u.SyncLatency = ifCounted(model.R(i.rate("synced").V / i.rate("syncs").V * picosecond * 1000)).Rounded(rateDigits)
	return u
}

// CompleteUsage returns the usage that came with a status, with what it lacks taken from a recent reading of UsageTables.
// Either may be nil.
func CompleteUsage(status, tables *model.Usage) *model.Usage {
	if status == nil || tables == nil || status.At.Sub(tables.At) > usageTablesInterval+countsInterval {
		return status
	}
	u := *status
	u.IOWait, u.SyncLatency = tables.IOWait, tables.SyncLatency
	if !u.History.Known {
		u.History = tables.History
	}
	if !u.Memory.Known {
		u.Memory = tables.Memory
	}
	if !u.CPU.Known {
		u.CPU = tables.CPU
	}
	return &u
}
