package ddlimpact

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/ddl/script"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Options say where statements would run.
type Options struct {
	Snapshot *model.Snapshot
	// Open returns a new session, which Judge closes. It may be called for several nodes at once.
	Open     func(context.Context, *model.Node) (*db.Session, error)
	Schema   string // the default database
	Account  string // that would run the statements: USER, USER@HOST or CURRENT_USER; optional
	MaxStall time.Duration
	Private  bool     // hides literals and accounts, except in an advised command
	Target   []string // the arguments by which an advised command of galeratop finds the cluster
}

// migration is the state that the statements so far would leave.
type migration struct {
	Options
	*cluster
	session
	tables     map[ddl.Name]*table
	collations map[string]string // by database; "" for one that does not exist
	doubts     doubts
	programs   map[string][]program // by database
	account    account
	changes    string // the database that the current statement changes

	grammar grammar
	parsed  map[string]bool // the forms that the server has taken
	builtIn map[string]bool
	answers map[string]bool // see exists
}

// Judge judges each statement on the schema that the earlier ones leave. It fails if no server can be read.
func Judge(ctx context.Context, statements []script.Statement, o Options) (*Report, error) {
	c, err := connect(ctx, o)
	if err != nil {
		return nil, err
	}
	defer c.close()
	m := newMigration(c, o)
	m.account, err = c.readAccount(ctx, o.Account)
	if err != nil {
		return nil, err
	}
	return m.judge(ctx, statements)
}

func newMigration(c *cluster, o Options) *migration {
	return &migration{
		Options: o, cluster: c, grammar: c.nodes[0],
		session:  session{defaults: c.nodes[0].server, set: map[string]string{}, changedAt: map[string]int{}},
		programs: map[string][]program{}, parsed: map[string]bool{}, builtIn: map[string]bool{},
		tables: map[ddl.Name]*table{}, collations: map[string]string{}, answers: map[string]bool{},
		doubts: doubts{words: map[string]doubt{}, texts: map[string]string{}},
	}
}

func (m *migration) judge(ctx context.Context, statements []script.Statement) (*Report, error) {
	report := &Report{Version: 1, Cluster: cmp.Or(m.Snapshot.Cluster, m.nodes[0].Name), Galera: m.galera, FreeBytes: m.free}
	report.Statements = []*Result{} // JSON has a list, even for a file of comments
	report.Account = m.Account
	if m.Private && m.account.named {
		report.Account = "?"
	}
	for _, s := range statements {
		report.Statements = append(report.Statements, m.statement(ctx, s))
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	m.finish()
	// Many tools create a table first, and add its key later.
	for _, t := range m.tables {
		if t.definedBy != nil {
			m.checkReplicable(t.definedBy, t)
		}
	}
	for _, r := range report.Statements {
		m.conclude(r)
		report.Verdict = max(report.Verdict, r.Verdict)
	}
	if len(statements) == 1 && m.galera {
		report.Statements[0].adviseRun()
	}
	return report, nil
}

func (m *migration) statement(ctx context.Context, text script.Statement) *Result {
	r := &Result{Line: text.Line, SQL: text.Text, Schema: m.Schema, Statement: model.Printable(sqltext.HideSecrets(text.Text), 400)}
	if m.Private {
		r.Statement = sqltext.MaskLiterals(r.Statement)
	}
	m.once = nil
	s, err := m.parse(text)
	if err != nil {
		r.note(NotUnderstood, Unknown, "%v", err)
		m.doubts.add(r, text.Err != nil)
		return r
	}
	r.Kind, r.Tables, r.Operation = s.Kind, s.Tables, s.Operation()
	if !m.checkSyntax(ctx, r, s) {
		return r
	}
	m.once = s.Settings
	m.doubts.follow(r.SQL, s)
	m.run(ctx, r, s)
	if slices.ContainsFunc(r.Notes, func(n Note) bool { return n.Code == AfterUnknown }) {
		r.Notes = slices.DeleteFunc(r.Notes, func(n Note) bool { return n.Code == Rejected || n.Code == FailsOnData })
	}
	return r
}

func (m *migration) run(ctx context.Context, r *Result, s *ddl.Statement) {
	for _, setting := range s.Settings {
		if s.Kind != ddl.Set {
			m.checkAssignment(ctx, r, setting)
		}
	}
	m.checkPrivileges(ctx, r, s)
	switch s.Kind {
	case ddl.Empty, ddl.Prepare:
		return
	case ddl.Use:
		m.Schema = s.Schema
		if m.collation(ctx, r, s.Schema) == "" {
			m.noDatabase(r, s.Schema)
		}
		return
	case ddl.Set:
		m.evaluates(ctx, r, s)
		m.assign(ctx, r, s.Settings)
		return
	case ddl.Select:
		m.evaluates(ctx, r, s)
	case ddl.LockTables, ddl.UnlockTables:
		m.lock(ctx, r, s)
	case ddl.Begin, ddl.Commit, ddl.Savepoint:
		m.control(r, s)
	case ddl.Insert, ddl.Update, ddl.Delete:
		m.write(ctx, r, s)
	default:
		m.define(ctx, r, s)
	}
	m.checkSettings(ctx, r, s)
}

func (m *migration) parse(text script.Statement) (*ddl.Statement, error) {
	if text.Err != nil {
		return nil, text.Err
	}
	s, err := ddl.Parse(text.Text, m.Schema, m.on(m.defaults))
	switch {
	case err != nil:
		return nil, err
	case s.Kind == ddl.Call:
		return nil, errors.New("its text does not say what it runs")
	case strings.Contains(m.value("sql_mode"), "no_backslash_escapes") && strings.Contains(text.Text, `\'`):
		return nil, errors.New("with NO_BACKSLASH_ESCAPES, it is not clear where it ends")
	}
	return s, nil
}

// define judges a statement that Galera runs in total order, with no commit anywhere until it is done.
func (m *migration) define(ctx context.Context, r *Result, s *ddl.Statement) {
	if s.Kind == ddl.DropDatabase {
		s.Tables = m.tablesOf(ctx, r, s.Schema)
	}
	temporary := m.onlyTemporary(ctx, r, s)
	r.inSession = temporary || s.Query != ""
	var locked []ddl.Name
	for _, name := range s.Tables {
		locked = append(locked, m.related(ctx, r, name)...)
	}
	if !temporary {
		m.checkDefinesUnderLock(r, s)
	}
	if !s.Temporary {
		m.transaction = transaction{}
	}
	m.apply(ctx, r, s)
	m.releaseGone()
	if temporary {
		r.Stall = Range{}
		return
	}
	for _, name := range s.Tables { // again, for the parents of new foreign keys
		locked = append(locked, m.related(ctx, r, name)...)
	}
	m.transaction = transaction{}
	r.Blockers = m.blockers(ctx, locked, m.Private)
	m.checkReplicated(r, true)
}

func (m *migration) apply(ctx context.Context, r *Result, s *ddl.Statement) {
	switch s.Kind {
	case ddl.AlterTable, ddl.OptimizeTable:
		for _, name := range s.Tables {
			m.alter(ctx, r, s, name)
		}
	case ddl.CreateTable:
		m.create(ctx, r, s)
	case ddl.DropTable, ddl.TruncateTable:
		m.drop(ctx, r, s)
	case ddl.DropDatabase:
		m.dropDatabase(ctx, r, s)
	case ddl.RenameTable:
		for i, name := range s.Tables {
			if t := m.existing(ctx, r, name, s.IfExists); t != nil {
				m.rename(ctx, r, t, s.To[i])
			}
		}
	case ddl.CreateDatabase, ddl.AlterDatabase:
		m.database(ctx, r, s)
	case ddl.AnalyzeTable:
		for _, name := range s.Tables {
			m.existing(ctx, r, name, false)
		}
	case ddl.View, ddl.Trigger, ddl.Routine, ddl.Sequence, ddl.Account:
		m.object(ctx, r, s)
	default:
		r.note(NotUnderstood, Unknown, "statements of this kind are not judged")
	}
}

func (m *migration) conclude(r *Result) {
	r.Verdict = max(Worst(r.Notes), Worst(r.Blockers))
	if r.Stall.High > m.MaxStall {
		r.Verdict = max(r.Verdict, Stalls)
	}
	switch {
	case r.Way == InBatches:
	case Worst(r.Notes) >= Unknown:
		r.Way, r.Advice, r.Command = "", "", ""
	case r.Stall.High <= m.MaxStall:
		r.Way, r.Advice = AsItIs, "as it is"
	case r.Way == "":
		r.Way, r.Advice = QuietTime, "at a time when writes can wait"
	}
	if r.Way != "" && Worst(r.Blockers) > Harmless {
		r.Advice = "wait until nothing is in the way; then " + r.Advice
	}
}
