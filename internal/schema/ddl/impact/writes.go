package impact

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/internal/schema/ddl"
	"github.com/galeratop/galeratop/internal/server/quote"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/sqltext"
)

// writeSet is the size of what a transaction replicates.
type writeSet struct {
	rows, bytes int64
	open        bool // by BEGIN
}

func (w writeSet) with(rows, width int64) writeSet {
	return writeSet{w.rows + rows, w.bytes + rows*width, w.open}
}

// stall is how long the other nodes take to apply it. They commit nothing later until then.
func (w writeSet) stall() Range { return around(applying.of(w.rows, w.bytes)) }

// extent is how many rows a statement writes.
type extent struct {
	rows, width int64
	bound       error // if set, rows is only the most that it can be, for this reason
	// If counting can tell more:
	source *table
	where  string
}

// countless stands for a number of rows without a known bound.
const countless = 1 << 36

var errSeveralTables = errors.New("galeratop does not run joins and queries of a file")

func (m *migration) write(ctx context.Context, r *Result, s *ddl.Statement) {
	t := m.existing(ctx, r, s.Tables[0], false)
	if t == nil {
		return
	}
	checkColumns(r, s, t)
	e := m.extentOf(ctx, r, s, t)
	if !t.temporary() {
		m.checkReplicated(r, false)
		if m.galera && !m.off("wsrep_on") {
			m.checkWriteSet(ctx, r, &e)
		}
	}
	if e.rows == 0 {
		return
	}
	adds := s.Kind != ddl.Update && s.Kind != ddl.Delete
	if t.now.Engine != innoDB || (!adds && t.stored != nil) {
		m.checkReplicable(r, t)
	}
	t.written(r.Line)
	t.filled = s.Fills
	if s.Joined {
		for _, other := range m.named(ctx, r.SQL) {
			other.written(r.Line)
		}
	}
	if adds && e.bound != nil && e.rows > 100_000 {
		t.unsized = fmt.Errorf("line %d adds rows that were not counted", r.Line)
	} else if adds {
		t.now.Rows += e.rows
		t.now.DataBytes += e.rows * e.width
	}
}

func checkColumns(r *Result, s *ddl.Statement, t *table) {
	if s.Joined || t.now.Versioned { // a column may be of another table, or the hidden row_start
		return
	}
	for _, name := range s.Columns {
		if t.now.Column(name) == nil {
			r.reject("%s has no column %s", t.name, name)
		}
	}
}

func (t *table) written(line int) {
	t.writtenAt, t.filled = line, ""
	for name := range t.added {
		t.added[name] = false
	}
}

func (m *migration) named(ctx context.Context, sql string) []*table {
	var tables []*table
	for _, t := range sqltext.Tables(sql) {
		if !strings.EqualFold(t.Name, "dual") {
			tables = append(tables, m.table(ctx, ddl.Name{Schema: cmp.Or(t.Schema, m.Schema), Table: t.Name}))
		}
	}
	return tables
}

var (
	columnsFrom = regexp.MustCompile(`(?i)^select [^()]+? (from .*)$`)
	regrouping  = regexp.MustCompile(`(?i)\b(distinct|group by|union|having)\b`)
	selectWord  = regexp.MustCompile(`(?i)\bselect\b`)
)

func (m *migration) extentOf(ctx context.Context, r *Result, s *ddl.Statement, t *table) extent {
	switch {
	case s.Rows > 0:
		return extent{rows: int64(s.Rows), width: int64(len(r.SQL) / s.Rows)}
	case s.Joined:
		e := extent{bound: errSeveralTables}
		for _, other := range m.named(ctx, r.SQL) {
			all := other.all()
			e.rows, e.width = e.rows+all.rows, max(e.width, all.width)
		}
		e.rows = max(e.rows, t.all().rows)
		return e
	case s.Query == "":
		return t.matching(s)
	}
	// A query on one table gives as many rows as a DELETE with the same ending would remove.
	if parts := columnsFrom.FindStringSubmatch(s.Query); parts != nil && !regrouping.MatchString(s.Query) {
		same, err := ddl.Parse("DELETE "+parts[1], m.Schema, m.on(m.defaults))
		if err == nil && !same.Joined && !strings.EqualFold(same.Tables[0].Table, "dual") {
			return m.use(ctx, r, same.Tables[0]).matching(same)
		}
	}
	e := extent{rows: int64(len(selectWord.FindAllString(s.Query, -1))), width: rowWidth(t.now.Table), bound: errSeveralTables}
	for _, source := range m.named(ctx, s.Query) {
		all := m.use(ctx, r, source.name).all()
		e.rows, e.width = int64(min(float64(e.rows)*float64(max(all.rows, 1)), countless)), max(e.width, all.width)
	}
	return e
}

func (t *table) all() extent {
	if err := cmp.Or(t.err, t.unsized); err != nil {
		return extent{rows: countless, bound: fmt.Errorf("%s: %w", t.name, err)}
	}
	return extent{rows: t.now.Rows, width: t.now.DataBytes / max(t.now.Rows, 1), source: t}
}

func (t *table) matching(s *ddl.Statement) extent {
	e := t.all()
	e.where = s.Where
	if s.Limit > 0 {
		e.rows = min(e.rows, int64(s.Limit))
	}
	return e
}

// count narrows an extent to the rows that meet its condition.
func (m *migration) count(ctx context.Context, e *extent) error {
	condition, columns, err := plainCondition(e.where)
	if err != nil {
		return err
	}
	if len(columns) == 1 && e.source.added[strings.ToLower(columns[0])] && strings.EqualFold(condition, quote.Name(columns[0])+" IS NULL") {
		return nil // it fills a new column
	}
	if err := e.source.readable(columns...); err != nil {
		return err
	}
	rows, err := m.scan(ctx, "SELECT COUNT(*) FROM "+e.source.stored.Name.SQL()+" WHERE "+condition)
	if err == nil {
		e.rows = min(e.rows, rows)
	}
	return err
}

func (m *migration) checkWriteSet(ctx context.Context, r *Result, e *extent) {
	width := e.width
	if r.Kind == ddl.Update { // the row before and after
		width *= 2
	}
	matters := func(w writeSet) bool { return m.exceeded(w) != nil || w.stall().High > m.MaxStall }
	if e.bound == nil && e.where != "" && matters(m.pending.with(e.rows, width)) {
		e.bound = m.count(ctx, e)
	}
	w := m.pending.with(e.rows, width)
	if e.bound != nil && matters(w) {
		r.note(NotChecked, Unknown, "it may write too many rows for one write-set, and they were not counted: %v", e.bound)
		return
	}
	r.Stall = w.stall()
	r.Basis = fmt.Sprintf("the other nodes apply up to %s in one write-set of about %s", rowCount(w.rows), phrase.Bytes(w.bytes))
	if err := m.exceeded(w); err != nil {
		r.note(WriteSetLimit, Dangerous, "%v: the transaction would be rolled back", err)
	}
	if matters(w) {
		r.Way, r.Advice = InBatches, "in small batches by primary key, each in a transaction of its own"
	}
	if w.open || m.off("autocommit") {
		m.pending = w
	}
}

func (m *migration) exceeded(w writeSet) error {
	if most := m.least("wsrep_max_ws_rows"); most > 0 && w.rows > most {
		return fmt.Errorf("about %s exceed wsrep_max_ws_rows = %d", rowCount(w.rows), most)
	}
	streaming := cmp.Or(m.value("wsrep_trx_fragment_size"), "0") != "0"
	if most := m.least("wsrep_max_ws_size"); most > 0 && w.bytes > most && !streaming {
		return fmt.Errorf("about %s exceed wsrep_max_ws_size = %s", phrase.Bytes(w.bytes), phrase.Bytes(most))
	}
	return nil
}
