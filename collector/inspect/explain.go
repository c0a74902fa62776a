package inspect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/indexadvice"
	"github.com/galeratop/galeratop/model/scrub"
	"github.com/galeratop/galeratop/model/sqltext"
)

// planLimit bounds a plan in JSON, in bytes.
const planLimit = 256 << 10

// Server-side timeouts. A thread that waits for a row lock does not answer SHOW EXPLAIN until it gets the lock.
const (
	liveTimeout = 1500 * time.Millisecond
	textTimeout = 3 * time.Second
)

// Server error codes for EXPLAIN.
const (
	errNotExplainable = 1933 // MariaDB: no query plan yet, or none any more
	errNotSupported   = 3012 // MySQL: not supported for this kind of statement
	errReadOnlyTrx    = 1792
	errTimeExceeded   = 1969
	errNoThread       = 1094
	errAccessDenied   = 1045
	errViewDenied     = 1345
	errSyntax         = 1064

	errTimeExceededMySQL = 3024
)

// Explain returns the plan of p's statement without running it; ANALYZE is never used. It prefers the running
// statement's plan. Failing that, it explains the text through ExplainDriver, unless planning could run code.
// If the statement has ended, p.Query is used and must be complete.
func (i *Inspector) Explain(ctx context.Context, address string, server *model.Server, p model.Process, json bool) (*model.Explanation, error) {
	x, err := i.explain(ctx, address, server, p, planOptions{json: json})
	if err != nil {
		return nil, err
	}
	return x.Out, nil
}

type planOptions struct {
	json     bool
	advising bool // a write that the account may not plan is replaced by the SELECT that finds its rows
	typed    bool // by our own user, so the connecting account may plan it if there is no other
	awaits   bool // another call of the statement, if its text cannot be planned
	recalls  bool // a kept plan, if no other call comes
	runsCode bool // our user allows that
}

func (i *Inspector) explain(ctx context.Context, address string, server *model.Server, p model.Process, o planOptions) (*Explainer, error) {
	out := &model.Explanation{}
	pastedStart := strings.HasSuffix(p.Query, "…") // text that was copied from a screen has lost its field
	x := &Explainer{planOptions: o, Out: out, db: p.DB, Text: p.Query, cut: p.Cut || pastedStart}
	begin := time.Now()
	err := i.Session(pool.Urgent(ctx, true), address, server, func(ctx context.Context, s *db.Session) error {
		x.s = s
		if o.typed {
			return i.explainText(ctx, x, address, false)
		}
		var seen model.Inspection
		raw, err := i.identify(ctx, s, address, &p, &seen)
		if err != nil {
			return err
		}
		// The next call of the same statement needs the same index.
		repeated := o.advising && seen.Process.DB == p.DB && x.calls()(raw)
		ended := seen.Gone != "" || (seen.Changed && !repeated) || seen.Process.Idle()
		if !ended {
			x.db, x.Text, x.cut = seen.Process.DB, raw, seen.Text.Cut
			if done, err := x.live(ctx, &seen.Process); done || err != nil {
				return err
			}
		}
		return i.explainText(ctx, x, address, ended)
	})
	if err != nil {
		return nil, err
	}
	out.At = time.Now()
	out.Took = out.At.Sub(begin)
	return x, nil
}

// Explainer is one request for a plan.
type Explainer struct {
	planOptions
	movedOn     bool
	s           *db.Session
	rawJSON     string // with secrets, so never shown
	Out         *model.Explanation
	db, Text    string
	cut         bool     // Text is only the start of the statement
	liveFailure string   // why the running statement's plan was unavailable
	writes      bool     // a write is planned as itself, which a read-only transaction would refuse
	ofSelect    bool     // the plan is that of a SELECT in place of a write
	lacked      string   // the grant that the write needs
	messages    []string // unfamiliar server errors
	withheld    []string // the parts of Text that may run code
	rest        string   // Text with stand-ins for them, if it could be planned once its placeholders have values
}

// liveForms read the plan of a running statement.
var liveForms = []struct {
	form  db.Form
	json  bool
	noted bool // a note repeats the statement that was explained
}{
	{db.Form{Flavours: []model.Flavour{mariadbOnly}, SQL: "SHOW EXPLAIN FOR %d"}, false, true},
	{db.Form{Flavours: []model.Flavour{mariadbOnly}, Since: 100900, SQL: "SHOW EXPLAIN FORMAT=JSON FOR %d"}, true, true},
	{db.Form{Flavours: db.MySQLFamily, Since: 50700, SQL: "EXPLAIN FORMAT=TRADITIONAL FOR CONNECTION %d"}, false, false},
	{db.Form{Flavours: db.MySQLFamily, Since: 50700, SQL: "EXPLAIN FORMAT=JSON FOR CONNECTION %d"}, true, false},
}

// live reads the running statement's plan; done means that Out has the plan or a final refusal.
func (x *Explainer) live(ctx context.Context, p *model.Process) (done bool, err error) {
	if x.advising && x.json && x.s.Server.Flavour != mariadbOnly { // MySQL leaves the conditions out of another thread's plan
		return false, nil
	}
	for k := range liveForms {
		f := &liveForms[k]
		if f.json != x.json || !f.form.Supports(&x.s.Server) {
			continue
		}
		if err := x.setTimeout(ctx, liveTimeout); err != nil {
			return false, err
		}
		err := x.readPlan(ctx, fmt.Sprintf(f.form.SQL, p.ID))
		if err != nil {
			x.liveFailure = x.explainLiveFailure(err)
			x.Out.Columns, x.Out.Rows, x.Out.JSON = nil, nil, ""
			if db.Broken(err) {
				return false, err
			}
			return false, nil
		}
		x.Out.Live, x.Out.Source = true, "of the running statement"
		return true, x.verify(ctx, p, f.noted)
	}
	return false, nil
}

// verify checks that the plan is for the intended statement, using the server's note or rereading the thread.
func (x *Explainer) verify(ctx context.Context, p *model.Process, noted bool) error {
	explained := ""
	look := "SHOW WARNINGS"
	column := 2
	if !noted {
		column = 8
		for k := range ThreadForms {
			if f := &ThreadForms[k]; f.Supports(&x.s.Server) {
				look = fmt.Sprintf(f.SQL, p.ID)
				break
			}
		}
	}
	err := x.s.Each(ctx, look, 0, func(r db.Row) {
		if !noted || r.Raw(1) == "1003" {
			explained = strings.Clone(r.Raw(column))
		}
	})
	if err != nil {
		return err
	}
	repeated := x.advising && x.calls()(explained)
	if explained == "" || (!repeated && !sameStatement(explained, x.Text)) {
		x.movedOn = true
		x.Refuse("the thread moved on to another statement while its plan was being read; try again")
		return nil
	}
	x.Out.Statement = sqltext.HideSecrets(model.PrintableLines(x.Text, TextLimit))
	return nil
}

// sameStatement compares two texts of one statement, either of which may be truncated.
func sameStatement(a, b string) bool {
	a, b = model.Printable(strings.TrimSpace(a), 0), model.Printable(strings.TrimSpace(b), 0)
	n := min(len(a), len(b), listedText-8)
	return n > 0 && a[:n] == b[:n]
}

// explainText checks the text and the EXPLAIN account, then explains the text with that account.
func (i *Inspector) explainText(ctx context.Context, x *Explainer, address string, ended bool) error {
	if x.awaits && (i.ExplainDriver == nil || x.cut) {
		if x.recalls && i.recallPlan(x) {
			return nil
		}
		if done, err := x.await(ctx); done || err != nil {
			return err
		}
	}
	why := unexplainable(x.Text)
	if x.cut {
		why = onlyTheStart
	}
	if why == "" && i.ExplainDriver == nil {
		if x.typed {
			return x.fromText(ctx, ended)
		}
		why = "a plan from the text needs a separate account: set explain in config.toml, or run galeratop explain -e SQL"
	}
	if why != "" {
		x.Refuse(x.withLiveFailure(why))
		return nil
	}
	return i.explainAsAccount(ctx, x, address, ended)
}

// explainAsAccount connects with the EXPLAIN account, which may have no privileges beyond the data.
func (i *Inspector) explainAsAccount(ctx context.Context, x *Explainer, address string, ended bool) error {
	cfg, err := i.ExplainDriver(address)
	if err != nil {
		return err
	}
	s, err := db.Open(ctx, cfg)
	if err != nil {
		x.Refuse(x.withLiveFailure("the explain account can't connect: " + db.Failure(address, err, time.Now()).Text))
		return nil
	}
	defer s.Close()
	if s.Server.UUID != x.s.Server.UUID {
		return errors.New(address + ": a different server now answers here; a load balancer?")
	}
	x.s = s
	switch more, err := excessGrant(ctx, s); {
	case err != nil:
		return err
	case more != "":
		x.Refuse(x.withLiveFailure("the explain account has privileges beyond data access: " + more))
		return nil
	}
	return x.fromText(ctx, ended)
}

// fromText plans the statement itself where that locks nothing, and otherwise a SELECT of the same rows.
func (x *Explainer) fromText(ctx context.Context, ended bool) error {
	source := "from the statement's text"
	if ended {
		source = "of a finished statement"
	}
	text, ok := indexadvice.Unambiguous(x.Text)
	search := indexadvice.AsSelect(text)
	if !ok || search == text {
		return x.plan(ctx, x.Text, source)
	}
	table, hasSubquery := indexadvice.SoleTable(text, x.db)
	if table.Table != "" && !hasSubquery && !x.runsCode && isInnoDB(ctx, x.s, table) {
		x.writes = true
		if err := x.plan(ctx, x.Text, source); err != nil || x.Out.Grant == "" || !x.advising {
			return err
		}
	}
	if table.Table != "" && hasSubquery && !joinsSubqueries(&x.s.Server) {
		search = strings.Replace(search, "SELECT", "SELECT STRAIGHT_JOIN", 1) // which turns semi-joins off
	}
	x.writes, x.ofSelect, x.lacked, x.messages = false, indexadvice.IsWrite(text), x.Out.Grant, nil
	return x.plan(ctx, search, "of a SELECT that finds the same rows")
}

// joinsSubqueries reports whether a server can turn the subquery of a write to one table into a join, as for a SELECT.
func joinsSubqueries(s *model.Server) bool {
	return s.Release >= 110100 || (s.Flavour != mariadbOnly && s.Release >= 80021)
}

func (x *Explainer) plan(ctx context.Context, text, source string) error {
	*x.Out = model.Explanation{Statement: sqltext.HideSecrets(model.PrintableLines(x.Text, TextLimit)), Source: source}
	if err := x.setTimeout(ctx, textTimeout); err != nil {
		return err
	}
	text, why, err := x.admit(ctx, text)
	switch {
	case db.Broken(err):
		return err
	case err != nil:
		why = x.explainFailure(err)
	}
	if why != "" {
		x.Refuse(x.withLiveFailure(why))
		return nil
	}
	return x.send(ctx, text)
}

// send plans a text that was admitted.
func (x *Explainer) send(ctx context.Context, text string) error {
	explain := "EXPLAIN "
	switch {
	case x.json:
		explain = "EXPLAIN FORMAT=JSON "
	case x.s.Server.Flavour != mariadbOnly:
		explain = "EXPLAIN FORMAT=TRADITIONAL " // newer releases default to a tree
	}
	begin := "START TRANSACTION READ ONLY"
	if x.writes {
		begin = "START TRANSACTION"
	}
	// Under SERIALIZABLE, even a plain SELECT locks the rows that are read while it is planned.
	before := []string{db.AsClients, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ", begin}
	if x.db != "" {
		before = append(before, "USE "+quote.Name(x.db))
	}
	var err error
	for _, sql := range before {
		if err = x.s.Exec(ctx, sql); err != nil {
			break
		}
	}
	if err == nil && x.writes {
		err = x.denial(ctx, explain+text)
	}
	if err == nil {
		err = x.readPlan(ctx, explain+text)
	}
	if db.Broken(err) {
		return err
	}
	switch {
	case db.IsServerError(err, errTimeExceeded, errTimeExceededMySQL):
		x.Refuse(x.withLiveFailure("planning took too long: the server reads a subquery meanwhile, or a table is locked"))
	case err != nil:
		x.Refuse(x.withLiveFailure(x.explainFailure(err)))
		x.Out.Grant = missingGrant(err, x.db)
	}
	return cmp.Or(x.s.Exec(ctx, "ROLLBACK"), x.s.Exec(ctx, db.AsOurs))
}

// denial returns the error for a privilege that a statement lacks. Sent as it is, the statement would count as a
// client's write that has failed.
func (x *Explainer) denial(ctx context.Context, sql string) error {
	err := x.s.Exec(ctx, "SET @galeratop = "+quote.Literal(sql))
	if err == nil {
		err = x.s.Try(ctx, "PREPARE galeratop FROM @galeratop")
	}
	if db.Broken(err) || missingGrant(err, x.db) != "" {
		return err
	}
	return nil
}

func (x *Explainer) readPlan(ctx context.Context, sql string) error {
	x.Out.Columns, x.Out.Rows = nil, nil
	if x.json && x.advising && x.s.Server.Flavour != mariadbOnly {
		// The second format, the default in MySQL 9, is a tree of operations with the conditions in prose.
		if err := x.s.Exec(ctx, "SET SESSION explain_json_format_version = 1"); err != nil && !db.UnknownVariable(err) {
			return err
		}
	}
	names, err := x.s.EachNamed(ctx, sql, 0, func(r db.Row) {
		if x.json {
			x.rawJSON = model.PrintableLines(strings.Clone(r.Raw(0)), planLimit)
			x.Out.JSON = RedactPlan(x.rawJSON)
			return
		}
		cells := make([]string, len(r))
		for i := range r {
			cells[i] = sqltext.HideSecrets(r.Text(i, 1024))
		}
		x.Out.Rows = append(x.Out.Rows, cells)
	})
	if !x.json {
		x.Out.Columns = make([]string, len(names))
		for i, name := range names {
			x.Out.Columns[i] = model.Printable(name, 64)
		}
	}
	return err
}

// planText matches a JSON string.
var planText = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// RedactPlan removes secrets from a JSON plan, which repeats the statement's conditions. Some servers do not escape
// quotes, so the rest of the line after a secret is dropped too.
func RedactPlan(plan string) string {
	lines := strings.Split(plan, "\n")
	for i, line := range lines {
		for _, at := range planText.FindAllStringIndex(line, -1) {
			text := line[at[0]+1 : at[1]-1]
			if hidden := sqltext.HideSecrets(text); hidden != text {
				lines[i] = line[:at[0]+1] + hidden + `"`
				break
			}
		}
	}
	return strings.Join(lines, "\n")
}

func (x *Explainer) setTimeout(ctx context.Context, d time.Duration) error {
	if err := x.s.Exec(ctx, db.TimeLimit(&x.s.Server, d)); err != nil && !db.UnknownVariable(err) {
		return err
	}
	return nil
}

// Refuse replaces the result with the reason why there is no plan.
func (x *Explainer) Refuse(why string) {
	*x.Out = model.Explanation{Refused: why, ServerMessages: x.messages, Statement: sqltext.HideSecrets(model.PrintableLines(x.Text, TextLimit))}
}

// withLiveFailure prefixes why with liveFailure, if any.
func (x *Explainer) withLiveFailure(why string) string {
	if x.liveFailure == "" {
		return why
	}
	return x.liveFailure + "; as for its text: " + why
}

// explainLiveFailure names the privilege that is missing, which MySQL's error does not. Despite its manual, PROCESS is
// not enough there, nor is SUPER (seen on 5.7, 8.0 and 8.4).
func (x *Explainer) explainLiveFailure(err error) string {
	if x.s.Server.Flavour != mariadbOnly && db.IsServerError(err, errAccessDenied) {
		return "MySQL shows the plan of another account's running statement only with ALL PRIVILEGES ON *.*"
	}
	return x.explainFailure(err)
}

// explainFailure describes an EXPLAIN error. For an unfamiliar one, it keeps the server's message for Refuse.
func (x *Explainer) explainFailure(err error) string {
	switch {
	case db.IsServerError(err, errNotExplainable, errNotSupported):
		return "the server had no plan for the thread"
	case db.IsServerError(err, errTimeExceeded, errTimeExceededMySQL):
		return "the thread did not return its plan in time: it is waiting for a lock, or hangs"
	case db.IsServerError(err, errReadOnlyTrx):
		return wouldLock
	case db.IsServerError(err, errSyntax) && x.ofSelect && !x.typed: // the write has no SELECT that we can spell
		return wouldLock
	case db.IsServerError(err, errNoThread):
		return "the thread has ended"
	case db.IsServerError(err, 1047):
		return "the node refuses it: not in a Primary Component, or not ready"
	case db.IsServerError(err, 1046) && x.typed:
		return "the statement needs a default database: name it with -D"
	case db.IsServerError(err, 1046):
		return "the statement needs a default database, and the thread has none"
	case db.IsServerError(err, errSyntax) && !x.typed:
		return "the server cannot parse its text: a prepared statement parameter, or a statement type without a plan"
	}
	x.messages = append(x.messages, scrub.Message(message(err), x.Text, 300))
	return "EXPLAIN failed"
}

var deniedTable = regexp.MustCompile("(?i)^([A-Z, ]+) command denied to user .* for table `?([^`' ]+)`?(\\.`?([^`' ]+)`?)?")

// missingGrant returns the privilege that EXPLAIN lacked, or "". It needs the same ones as the statement itself.
func missingGrant(err error, schema string) string {
	if !db.IsServerError(err, append([]uint16{errViewDenied}, db.Denied...)...) {
		return ""
	}
	m := deniedTable.FindStringSubmatch(message(err))
	switch {
	case m != nil && m[4] != "":
		return model.Printable(fmt.Sprintf("%s ON %s.%s", strings.ToUpper(m[1]), m[2], m[4]), 200)
	case m != nil && schema != "":
		return model.Printable(fmt.Sprintf("%s ON %s.%s", strings.ToUpper(m[1]), schema, strings.Trim(m[2], "'")), 200)
	case schema != "":
		return model.Printable("SELECT ON "+schema+".*", 200)
	}
	return "SELECT on the tables of the statement"
}

func message(err error) string {
	if text := mysqlMessage(err); text != "" {
		return text
	}
	return err.Error()
}
