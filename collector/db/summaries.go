package db

import (
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// maxSummary bounds the rows of each part of a summary.
const maxSummary = 500

// The summaries are read only while Top queries is grouped their way. That by account also completes a process list
// that is cut.
var (
	ByAccount = summary("account", model.SubjectByAccount, statementsBy("account", "USER"),
		clientStatistics("USER", "USER_STATISTICS"), clientsBy("account", "USER"))
	ByHost = summary("host", model.SubjectByHost, statementsBy("host", "HOST"),
		clientStatistics("CLIENT", "CLIENT_STATISTICS"), clientsBy("host", "LEFT(HOST, CHAR_LENGTH(HOST) - LOCATE(':', REVERSE(HOST)))"))
	BySchema = summary("schema", model.SubjectBySchema, accessBy("schema", "NULL"),
		tableStatistics("schema", "NULL"), clientsBy("schema", "DB"))
	ByTable = summary("table", model.SubjectByTable, accessBy("table", "OBJECT_NAME"), tableStatistics("table", "TABLE_NAME"), nil)
)

// summary reads performance_schema, or else userstat, and then the connections.
func summary(by string, subject model.Subject, perfSchema, userstat Form, clients []Form) *Statement {
	st := &Statement{
		Name: "work by " + by, Subject: subject,
		Cadence: Cadence{Visible: 2800 * time.Millisecond, Rows: maxSummary, Expensive: true},
		Start:   func(s *model.Sample) { *s.Slow.Summary(subject) = &model.Summary{} },
		Parts:   []*Statement{workPart(by, subject, model.SummaryPerfSchema, perfSchema), workPart(by, subject, model.SummaryUserstat, userstat)},
	}
	if subject == model.SubjectByAccount {
		st.Cadence.Hidden, st.Cadence.When = 20*time.Second, func(s *model.Sample) bool { return s.Processes.Left > 0 }
	}
	if clients != nil {
		st.Parts = append(st.Parts, clientsPart(by, subject, clients))
	}
	return st
}

func summaryOf(s *model.Sample, subject model.Subject) *model.Summary {
	at := s.Slow.Summary(subject)
	if *at == nil {
		*at = &model.Summary{}
	}
	return *at
}

func workPart(by string, subject model.Subject, source model.SummarySource, form Form) *Statement {
	return &Statement{
		Name: string(source) + " by " + by, Forms: []Form{form},
		Unless: func(s *model.Sample) bool { return summaryOf(s, subject).Source != "" },
		Refused: func(s *model.Sample, err error) {
			out := summaryOf(s, subject)
			out.Source, out.Work, out.Cut = "", nil, false
			if source == model.SummaryPerfSchema && IsServerError(err, Denied...) {
				out.Grant = Digests.Grant
			}
		},
		Row: func(s *model.Sample, r Row) {
			out := summaryOf(s, subject)
			if out.Work == nil {
				out.Source, out.Work = source, make(map[model.Who]model.Work)
			}
			var work model.Work
			for i := range work {
				work[i] = r.Real(2 + i)
			}
			out.Work[model.Who{Name: r.Word(0, 256), Table: r.Word(1, 256)}] = work
			out.Cut = len(out.Work) >= maxSummary
		},
	}
}

func clientsPart(by string, subject model.Subject, forms []Form) *Statement {
	return &Statement{
		Name: "connections by " + by, Forms: forms,
		Refused: func(s *model.Sample, _ error) { summaryOf(s, subject).Clients = nil },
		Start:   func(s *model.Sample) { summaryOf(s, subject).Clients = make(map[model.Who]model.Clients) },
		Row: func(s *model.Sample, r Row) {
			out := summaryOf(s, subject)
			out.Clients[model.Who{Name: r.Word(0, 256)}] = model.Clients{Connections: r.Num(1).V, Running: r.Num(2).V, Elapsed: r.Real(3).V}
			out.ClientsCut = len(out.Clients) >= maxSummary
		},
	}
}

// workForm selects the names, and then the figures in the order of model.Work.
func workForm(name string, expressions [8]string, rest string) Form {
	columns := []string{name, "of_table", "seconds", "calls", "rows_in", "rows_out", "rows_altered", "engine_seconds"}
	list := make([]string, len(columns))
	for i, column := range columns {
		list[i] = expressions[i] + " AS " + column
	}
	return Form{Columns: columns, SQL: "SELECT " + strings.Join(list, ", ") + " FROM " + rest + " DESC LIMIT %d"}
}

// exact keeps names apart that differ only in case.
func exact(name string) string { return "CAST(" + name + " AS BINARY)" }

// statementsBy takes from the steps of stored programs only their rows: their time is in that of the caller. A replica's
// request for the binary log is no work, and lasts for days.
func statementsBy(by, column string) Form {
	outer := func(of string) string { return "SUM(IF(LEFT(EVENT_NAME, 13) = 'statement/sp/', 0, " + of + "))" }
	form := workForm("by_"+by, [8]string{
		exact(column), "NULL", outer("SUM_TIMER_WAIT") + " / 1e12", outer("COUNT_STAR"),
		"SUM(SUM_ROWS_EXAMINED)", "SUM(SUM_ROWS_SENT)", outer("SUM_ROWS_AFFECTED"), "NULL",
	}, "performance_schema.events_statements_summary_by_"+strings.ToLower(column)+"_by_event_name WHERE COUNT_STAR <> 0 AND "+
		column+" IS NOT NULL AND LOCATE('Binlog Dump', EVENT_NAME) = 0 GROUP BY by_"+by+" ORDER BY seconds")
	form.PerfS = true
	return form
}

func accessBy(by, table string) Form {
	form := workForm("by_"+by, [8]string{
		exact("OBJECT_SCHEMA"), exact(table), "NULL", "NULL", "SUM(COUNT_READ)", "NULL", "SUM(COUNT_WRITE)", "SUM(SUM_TIMER_WAIT) / 1e12",
	}, "performance_schema.table_io_waits_summary_by_table WHERE COUNT_STAR <> 0 GROUP BY by_"+by+", of_table ORDER BY engine_seconds")
	form.PerfS = true
	return form
}

// whileCounting leaves out the rows that stay behind when userstat is turned off.
const whileCounting = " WHERE @@userstat"

func clientStatistics(column, table string) Form {
	form := workForm("who", [8]string{
		column, "NULL", "BUSY_TIME", "SELECT_COMMANDS + UPDATE_COMMANDS + OTHER_COMMANDS",
		"ROWS_READ", "ROWS_SENT", "ROWS_INSERTED + ROWS_UPDATED + ROWS_DELETED", "NULL",
	}, "information_schema."+table+whileCounting+" ORDER BY seconds")
	form.Flavours = []model.Flavour{model.FlavourMariaDB} // Percona's columns differ
	return form
}

func tableStatistics(by, table string) Form {
	form := workForm("by_"+by, [8]string{
		exact("TABLE_SCHEMA"), exact(table), "NULL", "NULL", "SUM(ROWS_READ)", "NULL", "SUM(ROWS_CHANGED)", "NULL",
	}, "information_schema.TABLE_STATISTICS"+whileCounting+" GROUP BY by_"+by+", of_table ORDER BY rows_in")
	form.Flavours = []model.Flavour{model.FlavourMariaDB, model.FlavourPXC}
	return form
}

// clientsBy counts on the server what Process.Idle and Process.Active would count in a list without a limit.
func clientsBy(by, name string) []Form {
	columns := []string{"by_" + by, "connections", "running", "elapsed"}
	sql := func(table, seconds string) string {
		return "SELECT " + exact(name) + " AS by_" + by + ", COUNT(*) AS connections, SUM(COMMAND <> 'Sleep') AS running," +
			" SUM(IF(COMMAND = 'Sleep', 0, " + seconds + ")) AS elapsed FROM " + table +
			" WHERE ID <> CONNECTION_ID() AND USER NOT IN ('system user', 'event_scheduler') AND HOST <> ''" +
			" AND COMMAND NOT IN ('Daemon', 'Binlog Dump', 'Binlog Dump GTID') GROUP BY by_" + by + " ORDER BY connections DESC LIMIT %d"
	}
	return []Form{
		{Flavours: []model.Flavour{model.FlavourMariaDB}, SQL: sql("information_schema.PROCESSLIST", "TIME_MS / 1000"), Columns: columns},
		{Flavours: MySQLFamily, Since: 80022, PerfS: true, SQL: sql("performance_schema.processlist", "TIME"), Columns: columns},
		{SQL: sql("information_schema.PROCESSLIST", "TIME"), Columns: columns},
	}
}
