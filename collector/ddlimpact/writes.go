package ddlimpact

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/sqltext"
)

// writeSet is the size of what a transaction replicates.
type writeSet struct{ rows, bytes int64 }

func (w writeSet) with(rows, width int64) writeSet {
	return writeSet{w.rows + rows, w.bytes + rows*width}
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
	m.evaluates(ctx, r, s)
	if r.Kind != ddl.CreateTable {
		m.checkLocked(r, t, true)
	}
	e := m.extentOf(ctx, r, s, t)
	if !t.temporary() {
		m.checkReplicated(r, false)
		if m.galera && !m.off("wsrep_on") {
			m.checkWriteSet(ctx, r, &e)
		}
	}
	if m.inTransaction() {
		m.transaction.tables = append(m.transaction.tables, t)
		if !t.temporary() {
			m.transaction.writes = append(m.transaction.writes, r)
		}
	}
	m.follow(ctx, r, s, t)
	if e.rows == 0 {
		return
	}
	adds := s.Kind == ddl.Insert
	if t.now.Engine != innoDB || (!adds && t.stored != nil) {
		m.checkReplicable(r, t)
	}
	if adds && e.bound != nil && e.rows > 100_000 {
		t.unsized = fmt.Errorf("line %d adds rows that were not counted", r.Line)
	} else if adds {
		t.now.Rows += e.rows
		t.now.DataBytes += e.rows * e.width
	}
}

// follow checks the values of a write, and works out the rows that it leaves.
func (m *migration) follow(ctx context.Context, r *Result, s *ddl.Statement, t *table) {
	columns, known := writtenColumns(r, s, t)
	checkNames(r, s, t)
	if known && (s.Query == "" || r.Kind == ddl.Insert) {
		m.checkValues(r, s, t, columns)
	}
	if s.Source != nil && known {
		if from := m.table(ctx, s.Source.Tables[0]); from.err == nil && len(selected(s.Source, from)) != len(columns) {
			r.reject("its query does not give %s", humanize.Count(len(columns), "column"))
		}
	}
	var change rowChange
	if known {
		change, known = m.changeOf(ctx, s, t, columns)
		t.rows = change.after
	}
	if fired := m.sideEffects(ctx, r, s, t); fired || !known {
		t.spoil(r.Line)
	}
	t.written()
	t.filled = s.Fills
	if Worst(r.Notes) == Harmless && t.rows != nil && !m.tryWrite(ctx, r, t, change, columns) && !s.Says("ignore") {
		r.note(Untried, Harmless, "if a row breaks a constraint, the server refuses the write as a whole")
	}
}

// sideEffects follows a write into other tables, and reports whether it fires a trigger.
func (m *migration) sideEffects(ctx context.Context, r *Result, s *ddl.Statement, t *table) (fired bool) {
	if s.Joined {
		for _, other := range m.named(ctx, r.SQL) {
			other.spoil(r.Line)
			if other != t && other.err == nil && !other.temporary() && (other.now.Engine != innoDB || m.withoutTriggers(ctx, other) != nil) {
				r.note(NotChecked, Unknown, "it may write to %s, which has triggers or is not InnoDB", other.name)
			}
		}
	}
	if s.Kind != ddl.Insert || s.Merges {
		m.cascade(ctx, r, t, map[*table]bool{})
	}
	triggers, err := m.triggers(ctx, t)
	if err != nil {
		r.note(NotRead, Unknown, "the triggers of %s: %v", t.name, err)
	}
	for _, trigger := range triggers {
		if slices.Contains(trigger.Fires, s.Kind) || s.Merges {
			m.fire(ctx, r, t, trigger)
			fired = true
		}
	}
	return fired
}

func (m *migration) cascade(ctx context.Context, r *Result, t *table, seen map[*table]bool) {
	for _, k := range m.children(ctx, r, t) {
		if child := m.table(ctx, k.Child); k.OnDelete+k.OnUpdate != "" && !seen[child] {
			seen[child] = true
			child.spoil(r.Line)
			m.cascade(ctx, r, child, seen)
		}
	}
}

// fire knows a trigger that only sets values, or adds one row to a table without triggers.
func (m *migration) fire(ctx context.Context, r *Result, t *table, trigger program) {
	known := m.plainCode(ctx, r, trigger.Body)
	for _, name := range sqltext.Tables(trigger.Body) {
		other := m.table(ctx, ddl.Name{Schema: cmp.Or(name.Schema, t.name.Schema), Table: name.Name})
		known = known && other != t && other.err == nil && other.now.Engine == innoDB && m.withoutTriggers(ctx, other) == nil
		m.checkLocked(r, other, true)
		other.spoil(r.Line)
		other.now.Rows++
	}
	checkRowColumns(r, program{trigger.Program, t})
	if !known {
		r.note(RunsCode, Unknown, "it fires the trigger %s, which is not judged", trigger.Name)
	}
}

func (t *table) written() {
	t.filled = ""
	for name := range t.added {
		t.added[name] = false
	}
}

var selectWord = lazy.Regexp(`(?i)\bselect\b`)

func (m *migration) extentOf(ctx context.Context, r *Result, s *ddl.Statement, t *table) extent {
	switch {
	case s.Kind == ddl.Insert && s.Query == "":
		return extent{rows: int64(len(s.Values)), width: int64(len(r.SQL) / len(s.Values))}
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
	if s.Source != nil {
		return m.use(ctx, r, s.Source.Tables[0]).matching(s.Source)
	}
	selects := selectWord().FindAllString(s.Query, -1)
	e := extent{rows: int64(len(selects)), width: rowWidth(t.now.Table), bound: errSeveralTables}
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
	if s.Limited {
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
	from, err := e.source.readable(columns...)
	if err != nil {
		return err
	}
	rows, err := m.scan(ctx, "SELECT COUNT(*) FROM "+from+" AS t WHERE "+condition)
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
	if e.bound == nil && e.where != "" && matters(m.transaction.size.with(e.rows, width)) {
		e.bound = m.count(ctx, e)
	}
	w := m.transaction.size.with(e.rows, width)
	if e.bound != nil && matters(w) {
		r.note(NotChecked, Unknown, "it may write too many rows for one write-set, and they were not counted: %v", e.bound)
		return
	}
	r.Stall = w.stall()
	r.Basis = fmt.Sprintf("the other nodes apply up to %s in one write-set of about %s", rowCount(w.rows), humanize.Bytes(w.bytes))
	if err := m.exceeded(w); err != nil {
		r.note(WriteSetLimit, Dangerous, "%v: the transaction would be rolled back", err)
	}
	if matters(w) {
		r.Way, r.Advice = InBatches, "in small batches by primary key, each in a transaction of its own"
	}
	if m.inTransaction() {
		m.transaction.size = w
	}
}

func (m *migration) streams() bool { return cmp.Or(m.value("wsrep_trx_fragment_size"), "0") != "0" }

func (m *migration) exceeded(w writeSet) error {
	if most := m.least("wsrep_max_ws_rows"); most > 0 && w.rows > most {
		return fmt.Errorf("about %s exceed wsrep_max_ws_rows = %d", rowCount(w.rows), most)
	}
	if most := m.least("wsrep_max_ws_size"); most > 0 && w.bytes > most && !m.streams() {
		return fmt.Errorf("about %s exceed wsrep_max_ws_size = %s", humanize.Bytes(w.bytes), humanize.Bytes(most))
	}
	return nil
}
