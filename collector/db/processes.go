package db

import (
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// QueryLimit bounds the text of a statement in the process list, in bytes.
const QueryLimit = 1024

var processColumns = []string{
	"ID", "QUERY_ID", "USER", "HOST", "DB", "COMMAND", "TIME_MS", "STATE", "INFO", "PROGRESS",
	"EXAMINED_ROWS", "MEMORY_USED", "SENT_ROWS",
}

// processOrder sorts active clients first, then system threads, then idle connections; each by time, descending.
const processOrder = ` WHERE ID <> CONNECTION_ID()
 ORDER BY ` + processRank + `WHEN USER = 'system user' OR COMMAND IN ('Daemon', 'Binlog Dump', 'Binlog Dump GTID') THEN 1
 WHEN COMMAND = 'Sleep' THEN 2 ELSE 0 END, `

// processRank begins the expression whose value orders the list.
const processRank = "CASE "

// Processes is the second round trip of a tick. It does not count all threads with a window function, which would cost
// the server a third more.
var Processes = &Statement{
	Name:  "processes",
	Grant: "PROCESS",
	Forms: []Form{
		{Flavours: []model.Flavour{model.FlavourMariaDB}, Since: 110300, SQL: mariadbProcesses("SENT_ROWS"), Columns: processColumns},
		{Flavours: []model.Flavour{model.FlavourMariaDB}, SQL: mariadbProcesses("NULL AS SENT_ROWS"), Columns: processColumns},
		{ // Percona's servers count milliseconds and rows. Before 8.0.35 this table lacks the appliers (PXC-4179).
			Flavours: []model.Flavour{model.FlavourPXC}, Since: 80035, PerfS: true,
			SQL:     processesOf("performance_schema.processlist", perconaFigures, "TIME_MS"),
			Columns: processColumns,
		},
		{ // performance_schema.processlist takes no global mutex (8.0.22)
			Flavours: []model.Flavour{model.FlavourMySQL, model.FlavourPlain}, Since: 80022, PerfS: true,
			SQL:     processesOf("performance_schema.processlist", plainFigures, "TIME"),
			Columns: processColumns,
		},
		{
			Flavours: []model.Flavour{model.FlavourPXC}, Since: 50710,
			SQL:     processesOf("information_schema.PROCESSLIST", perconaFigures, "TIME_MS"),
			Columns: processColumns,
		},
		{
			SQL:     processesOf("information_schema.PROCESSLIST", plainFigures, "TIME"),
			Columns: processColumns,
		},
	},
	Start: startProcesses,
	Row:   func(s *model.Sample, r Row) { readProcess(s, r, QueryLimit) },

	misleads: listsLinkAsClient,
}

// listsLinkAsClient finds threads of replication under the account that started them, which is how performance_schema
// lists them unless that was root (seen on 8.0.33 and 8.4.2). They would pass for clients that wait forever.
func listsLinkAsClient(form *Form, s *model.Sample) bool {
	return form.PerfS && slices.ContainsFunc(s.Processes.Rows, func(p model.Process) bool {
		return p.User != model.SystemUser && (strings.HasSuffix(p.State, "to send event") ||
			strings.HasSuffix(p.State, "from Coordinator") || strings.Contains(p.State, "has read all relay log"))
	})
}

// SHOW PROCESSLIST truncates statements at showTextLimit. At least ShowRows rows are kept, since they are transferred
// anyway.
const (
	showTextLimit = 100
	ShowRows      = 100
)

// ShowLimit returns the number of connections up to which ShowProcesses is preferred. It has no LIMIT and sends about
// 45 bytes per thread, while Processes takes several times the server CPU because it builds the full list first. Large
// clusters have low row limits and so favour fewer bytes.
func ShowLimit(rows int) int { return max(ShowRows, rows*5/2) }

const showList = "SHOW PROCESSLIST"

// MySQL lacks the last, and old_mode can drop it.
var shownColumns = []string{"Id", "User", "Host", "db", "Command", "Time", "State", "Info", "Progress"}

// ShowProcesses is the process list used while threads are not on screen. It takes a tenth of the server time of
// information_schema, which writes an on-disk temporary table each time because statements may be long.
var ShowProcesses = &Statement{
	Name:  "glance",
	Grant: "PROCESS",
	Forms: []Form{
		{Flavours: []model.Flavour{model.FlavourMariaDB}, SQL: showList, Columns: shownColumns, ByName: true, Needed: 8},
		{Until: 80000, SQL: showList, Columns: shownColumns, ByName: true, Needed: 8}, // MySQL 5.7
	},
	Start: func(s *model.Sample) {
		startProcesses(s)
		s.Processes.Glance = true
	},
	Row: func(s *model.Sample, r Row) {
		p := shownProcess(r, QueryLimit)
		if len(r.Raw(7)) >= showTextLimit {
			p.Query, p.Cut = p.Query+"…", true
		}
		if progress := r.Real(8); progress.V > 0 {
			p.Progress = progress
		}
		addProcess(s, p)
	},
}

func shownProcess(r Row, textLimit int) model.Process {
	query, cut := r.statement(7, textLimit)
	return model.Process{
		ID:      thread(r, 0),
		User:    r.Word(1, 128),
		Host:    r.Text(2, 256),
		DB:      r.Word(3, 64),
		Command: r.Word(4, 32),
		Time:    max(r.Duration(5, time.Second), 0),
		State:   r.Word(6, 128),
		Query:   query,
		Cut:     cut,
	}
}

// commitVerbs begin the statements that do nothing for long but commit.
var commitVerbs = []string{"COMMIT", "BEGIN", "START TRANSACTION", "SET AUTOCOMMIT"}

// addProcess gives an explicit commit the state of an automatic one. MariaDB leaves it in the first state of every
// statement, before 10.7 even while it waits for the group.
func addProcess(s *model.Sample, p model.Process) {
	if p.State == "starting" && s.Server.Flavour == model.FlavourMariaDB && threads.Begins(p.Query, commitVerbs) {
		p.State = "Commit"
	}
	s.Processes.Rows = append(s.Processes.Rows, p)
}

// steady takes from the last list what MariaDB misreports for an instant. A thread that another reader has locked is
// Busy, without a statement. And whenever one leaves the queue for a table, the others seem to wait for isolation.
func steady(rows, last []model.Process) {
	flickers := map[uint64]*model.Process{}
	for i := range rows {
		if p := &rows[i]; p.Command == "Busy" || (p.State == threads.Isolated && p.Active() && !threads.RunsDDL(p)) {
			flickers[p.ID] = p
		}
	}
	for i := 0; i < len(last) && len(flickers) > 0; i++ {
		was, p := &last[i], flickers[last[i].ID]
		if p == nil || p.Time < max(was.Time, time.Second) {
			continue
		}
		if p.Command == "Busy" || threads.WaitsForLock(was) {
			p.DB, p.Command, p.State, p.Query, p.Cut = was.DB, was.Command, was.State, was.Query, was.Cut
		}
	}
}

func startProcesses(s *model.Sample) {
	s.Processes = model.Processes{Rows: s.Processes.Rows[:0], OwnOnly: !s.Server.CanSeeAll}
	if s.Processes.OwnOnly {
		s.Processes.Grant = "PROCESS"
	}
}

// mariadbProcesses builds MariaDB's query; SENT_ROWS exists from 11.3.
func mariadbProcesses(sent string) string {
	return `SELECT ID, QUERY_ID, USER, HOST, DB, COMMAND, TIME_MS, STATE, LEFT(INFO, 1024) AS INFO,
 IF(MAX_STAGE > 0, (STAGE - 1 + PROGRESS / 100) / MAX_STAGE * 100, NULL) AS PROGRESS, EXAMINED_ROWS, MEMORY_USED, ` + sent + `
 FROM information_schema.PROCESSLIST` + processOrder + "TIME_MS DESC LIMIT %d"
}

// Column expressions for time, rows examined and rows sent.
var (
	perconaFigures = [3]string{"TIME_MS", "ROWS_EXAMINED AS EXAMINED_ROWS", "ROWS_SENT AS SENT_ROWS"}
	plainFigures   = [3]string{"TIME * 1000 AS TIME_MS", "NULL AS EXAMINED_ROWS", "NULL AS SENT_ROWS"}
)

// processesOf builds the query for MySQL and its derivatives.
func processesOf(table string, figures [3]string, order string) string {
	return `SELECT ID, NULL AS QUERY_ID, USER, HOST, DB, COMMAND, ` + figures[0] + `, STATE,
 LEFT(INFO, 1024) AS INFO, NULL AS PROGRESS, ` + figures[1] + `, NULL AS MEMORY_USED, ` + figures[2] + `
 FROM ` + table + processOrder + order + " DESC LIMIT %d"
}

// withTextLimit returns a process list statement that reads so many characters of each statement.
func withTextLimit(list *Statement, limit int) *Statement {
	st := narrowed(list, "LEFT(INFO, 1024)", "LEFT(INFO, "+strconv.Itoa(limit)+")")
	st.Row = func(s *model.Sample, r Row) { readProcess(s, r, limit) }
	return st
}

func readProcess(s *model.Sample, r Row, textLimit int) {
	query, cut := r.statement(8, textLimit)
	addProcess(s, model.Process{
		ID:       thread(r, 0),
		QueryID:  r.Num(1),
		User:     r.Word(2, 128),
		Host:     r.Text(3, 256),
		DB:       r.Word(4, 64),
		Command:  r.Word(5, 32),
		Time:     max(r.Duration(6, time.Millisecond), 0),
		State:    r.Word(7, 128),
		Query:    query,
		Cut:      cut,
		Progress: r.Real(9),
		Examined: r.Num(10),
		Memory:   r.Num(11),
		Sent:     r.Num(12),
	})
}

// OwnThreads tracks this process's connections by server UUID, so that they are not killed by mistake. Nothing on the
// server identifies them.
type OwnThreads struct {
	mutex sync.Mutex
	Of    map[string][]uint64
	sent  map[string]*atomic.Int64 // statements of all these threads
}

// Own holds the threads of all open sessions.
var Own = OwnThreads{Of: make(map[string][]uint64), sent: make(map[string]*atomic.Int64)}

// Add registers a thread.
func (o *OwnThreads) Add(server string, thread uint64) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.Of[server] = append(o.Of[server], thread)
}

// Remove forgets a thread that has ended.
func (o *OwnThreads) Remove(server string, thread uint64) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	kept := o.Of[server]
	if i := slices.Index(kept, thread); i >= 0 {
		kept = slices.Delete(kept, i, i+1)
	}
	if o.Of[server] = kept; len(kept) == 0 {
		delete(o.Of, server)
	}
}

// counter returns what the registered threads of a server count their statements with.
func (o *OwnThreads) counter(server string) *atomic.Int64 {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	if o.sent[server] == nil {
		o.sent[server] = new(atomic.Int64)
	}
	return o.sent[server]
}

// List returns the registered threads on a server.
func (o *OwnThreads) List(server string) []uint64 {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	return slices.Clone(o.Of[server])
}
