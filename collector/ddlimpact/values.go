package ddlimpact

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model/ddl"
)

var plainNumber = lazy.Regexp(`^\([-\d. ]+\)$`)

// smallTable is the most rows with which writes are followed and tried.
const smallTable = 50_000

// writtenColumns returns the columns that a write names, or all for an INSERT that names none.
func writtenColumns(r *Result, s *ddl.Statement, t *table) (columns []*ddl.Column, ok bool) {
	for _, name := range s.Columns {
		c := t.now.Column(name)
		switch {
		case s.Joined || (c == nil && t.now.Versioned): // it may be of another table, or the hidden row_start
			return nil, false
		case c == nil:
			r.reject("%s has no column %s", t.name, name)
			return nil, false
		case s.Kind == ddl.Insert && slices.Contains(columns, c):
			r.reject("it names the column %s twice", name)
		}
		columns = append(columns, c)
	}
	for i, c := range t.now.Columns {
		if s.Kind == ddl.Insert && s.Columns == nil && !c.Invisible && (s.Values == nil || s.Values[0] != nil) {
			columns = append(columns, &t.now.Columns[i])
		}
	}
	return columns, true
}

// checkValues notes what the definition alone refuses.
func (m *migration) checkValues(r *Result, s *ddl.Statement, t *table, columns []*ddl.Column) {
	strict := m.strict() && !s.Says("ignore")
	for i := range t.now.Columns {
		if c := &t.now.Columns[i]; strict && s.Kind == ddl.Insert && c.Required() && !slices.Contains(columns, c) {
			r.reject("it gives no value for %s, which is NOT NULL and has no DEFAULT", c.Name)
		}
	}
	for _, row := range s.Values {
		if len(row) != len(columns) {
			r.reject("a row has %d values for %d columns", len(row), len(columns))
			return
		}
		for i, v := range row {
			// Without strict mode, only an INSERT of one row refuses NULL.
			if strict || (v.Kind == ddl.Null && s.Kind == ddl.Insert && len(s.Values) == 1 && !s.Says("ignore")) {
				checkValue(r, columns[i], v)
			}
		}
	}
}

func checkValue(r *Result, c *ddl.Column, v ddl.Value) {
	switch {
	case v.Kind == ddl.Null && !c.Nullable && !fillsItself(c), v.Kind == ddl.Default && c.Required():
		r.reject("%s cannot be NULL", c.Name)
	case c.Generated != nil && v.Kind != ddl.Default && v.Kind != ddl.Null:
		r.reject("%s is generated, and takes no value", c.Name)
	case c.Refuses(v):
		r.reject("a value does not fit the type of %s", c.Name)
	}
}

// fillsItself reports whether the server may put a value of its own in place of NULL.
func fillsItself(c *ddl.Column) bool {
	return c.AutoIncrement || c.Generated != nil || (c.Type == "timestamp" && !c.Nullable)
}

// checkNames notes a column that a statement on one table reads, and that the table lacks.
func checkNames(r *Result, s *ddl.Statement, t *table) {
	if t.err != nil || t.now.Versioned || s.Joined {
		return
	}
	names := conditionOf(s).columns
	for _, v := range slices.Concat(s.Values...) {
		if v.Kind == ddl.Calculated {
			names = append(names, termOf(v).columns...)
		}
	}
	for _, name := range names {
		if t.now.Column(name) == nil {
			r.reject("%s has no column %s", t.name, name)
		}
	}
}

var errSomeRows = errors.New("it is not known which rows a LIMIT leaves out")

func conditionOf(s *ddl.Statement) (condition term) {
	if s.Where != "" {
		condition = termOf(ddl.Value{Text: s.Where})
	}
	if s.Limited {
		condition.err = errSomeRows
	}
	return condition
}

// rowChange is what a write does to the content of a table.
type rowChange struct {
	before, after *content
	written       *content // only the rows that it adds or updates, with their new values
}

// changeOf returns false if the content that a write would leave is not known.
func (m *migration) changeOf(ctx context.Context, s *ddl.Statement, t *table, columns []*ddl.Column) (rowChange, bool) {
	condition, c := conditionOf(s), rowChange{before: t.rows}
	switch {
	case s.Merges || s.Joined:
		return c, false
	case s.Kind == ddl.Delete:
		c.after = t.rows.then(nil, term{sql: "0"}.where(condition, term{sql: "1"}))
		return c, true
	case s.Kind == ddl.Update:
		c.after = t.rows.then(updated(t, columns, s.Values[0], condition), term{})
		c.written = t.rows.then(updated(t, columns, s.Values[0], term{}), condition)
		return c, true
	case t.now.Rows+int64(len(s.Values)) > smallTable || len(s.Values) > mostSteps:
		return c, false
	case s.Query == "":
		rows := make([]*content, len(s.Values))
		for i, values := range s.Values {
			rows[i] = &content{set: newRow(t, columns, values)}
		}
		c.after, c.written = t.rows.and(rows...), c.written.and(rows...)
		return c, true
	case s.Source == nil:
		return c, false
	}
	from := m.table(ctx, s.Source.Tables[0])
	if from.err != nil || from.now.Rows > smallTable {
		return c, false
	}
	values := selected(s.Source, from)
	plain := !slices.ContainsFunc(values, func(v ddl.Value) bool { return termOf(v).err != nil }) // COUNT(*) gives one row
	c.written = from.rows.then(newRow(t, columns, values), conditionOf(s.Source))
	c.after = t.rows.and(c.written)
	return c, plain && len(values) == len(columns)
}

// selected returns the values that a query on one table gives.
func selected(query *ddl.Statement, from *table) (values []ddl.Value) {
	if query.Values != nil {
		return query.Values[0]
	}
	for _, c := range from.now.Columns {
		if !c.Invisible {
			values = append(values, ddl.Value{Text: columnTerm(c.Name).sql})
		}
	}
	return values
}

func newRow(t *table, columns []*ddl.Column, values []ddl.Value) map[string]term {
	set := map[string]term{}
	for i := range t.now.Columns {
		c := &t.now.Columns[i]
		value := defaultOf(c)
		if at := slices.Index(columns, c); at >= 0 && at < len(values) && values[at].Kind != ddl.Default {
			v := values[at]
			if !fillsItself(c) || (v.Kind != ddl.Null && v.Text != "0") {
				value = termOf(v)
			}
		}
		set[strings.ToLower(c.Name)] = value.in(c)
	}
	return set
}

func updated(t *table, columns []*ddl.Column, values []ddl.Value, condition term) map[string]term {
	set := map[string]term{}
	for i, c := range columns {
		value := termOf(values[i])
		// An assignment sees what the earlier ones have set.
		if slices.ContainsFunc(distinct(value.columns), func(name string) bool { return set[name].sql != "" }) {
			value.err = errNoQuery
		}
		set[strings.ToLower(c.Name)] = value.in(c).where(condition, columnTerm(c.Name))
	}
	for _, c := range t.now.Columns {
		if c.OnUpdate || c.Generated != nil {
			set[strings.ToLower(c.Name)] = term{err: errNoQuery}
		}
	}
	return set
}

// tryWrite looks for a constraint that the rows of a small table meet before a write, and not after it. It reports whether
// it could look at all of them.
func (m *migration) tryWrite(ctx context.Context, r *Result, t *table, change rowChange, columns []*ddl.Column) bool {
	const mostTried = 200 // a check of a key reads all that came before the write
	if t.rows.err != nil || t.rows.size > mostTried || t.now.Rows > smallTable {
		return false
	}
	checked := func(c *ddl.Column) bool { return c.Check != nil }
	after, complete := t.rows, t.now.Checks == nil && !slices.ContainsFunc(columns, checked)
	defer func() { t.rows = after }()
	for _, c := range m.constraints(ctx, r, t, columns) {
		t.rows = after
		if c.To != nil { // it concerns single values, so the earlier writes need not be read again
			t.rows = change.written
		}
		if c.table.now.Rows > smallTable {
			complete = false
			continue
		}
		found, err := m.violated(ctx, c.table, c.table.now.Table, c.Risk)
		complete = complete && (err == nil || c.isNumbered(t, columns) || errors.Is(err, errNoQuery))
		if !found {
			continue
		}
		t.rows = change.before
		if found, _ := m.violated(ctx, c.table, c.table.now.Table, c.Risk); found {
			continue
		}
		if c.To != nil && !m.strict() { // the server changes the values
			t.spoil(r.Line)
			after = t.rows
			return false
		}
		r.note(FailsOnData, Dangerous, "afterwards, some %s %s: it fails", riskWords[c.Kind], c.Name)
	}
	return complete
}

type constraint struct {
	ddl.Risk
	table *table
}

// isNumbered reports whether the constraint is a key of one column that a write leaves to the server.
func (c *constraint) isNumbered(t *table, written []*ddl.Column) bool {
	return c.Kind == ddl.Duplicates && len(c.Columns) == 1 && !slices.Contains(written, t.now.Column(c.Columns[0]))
}

func (m *migration) constraints(ctx context.Context, r *Result, t *table, columns []*ddl.Column) (all []constraint) {
	for _, c := range columns {
		all = append(all, constraint{ddl.Risk{Kind: ddl.Narrowing, Name: c.Name, Columns: []string{c.Name}, To: c}, t})
		if !c.Nullable && !fillsItself(c) {
			all = append(all, constraint{ddl.Risk{Kind: ddl.Nulls, Name: c.Name, Columns: []string{c.Name}, To: c}, t})
		}
	}
	for _, x := range t.now.Indexes {
		if x.Kind == ddl.Primary || x.Kind == ddl.Unique {
			all = append(all, constraint{ddl.Risk{Kind: ddl.Duplicates, Name: x.Name, Columns: x.Columns(), Index: &x}, t})
		}
	}
	for _, k := range slices.Concat(t.now.Foreign, m.children(ctx, r, t)) {
		if child := m.table(ctx, k.Child); child.err == nil && !m.off("foreign_key_checks") {
			all = append(all, constraint{ddl.Risk{Kind: ddl.Orphans, Name: k.Name, Columns: k.Columns, Foreign: &k}, child})
		}
	}
	return all
}
