package ddlimpact

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model/ddl"
)

// content is the rows that a table would hold by now, as a query on what the server has. So a change can be checked
// against rows that the file writes first, although nothing is written. A content never changes.
type content struct {
	stored string     // the table that it reads, or else
	parts  []*content // all of these; with neither, it is one row
	set    map[string]term
	keep   term // a condition
	size   int
	err    error
}

// term is an expression that calls no code of the file's author.
type term struct {
	sql     string
	columns []string
	err     error // why it is not known
}

// mostSteps limits the rows and changes that are followed.
const mostSteps = 2000

func termOf(v ddl.Value) term {
	switch v.Kind {
	case ddl.String:
		return term{sql: quote.Literal(v.Text)}
	case ddl.Default:
		return term{err: errNotPlain}
	}
	sql, columns, err := plainCondition(v.Text)
	return term{"(" + sql + ")", columns, err}
}

func columnTerm(name string) term { return term{sql: quote.Name(name), columns: []string{name}} }

func defaultOf(c *ddl.Column) term {
	switch v, constant := c.Constant(); {
	case constant:
		return termOf(v)
	case slices.Equal(c.Default, ddl.Expression{"current_timestamp"}):
		return term{sql: "NOW()"}
	case c.Required() && integer(c):
		return term{sql: "0"}
	case c.Required() && c.Collation != "":
		return term{sql: "''"}
	}
	return term{err: fmt.Errorf("the server computes the values of %s", c.Name)}
}

// in returns the value as a column would compare it. It cuts nothing off, so that a check still finds what does not fit.
func (t term) in(c *ddl.Column) term {
	switch {
	case c.Type == "set" || c.Type == "bit" || (c.Type == "enum" && plainNumber().MatchString(t.sql)):
		t.err = errNoQuery
	case c.Collation != "":
		t.sql = converted(t.sql, c.Charset) + " COLLATE " + quote.Name(c.Collation)
	case integer(c) || c.Type == "decimal":
		t.sql = fmt.Sprintf("CAST(%s AS DECIMAL(65, %d))", t.sql, c.Scale)
	case c.Type == "date":
		t.sql = "CAST(" + t.sql + " AS DATE)"
	case c.Type == "datetime" || c.Type == "timestamp":
		t.sql = fmt.Sprintf("CAST(%s AS DATETIME(%d))", t.sql, c.Length)
	case strings.HasSuffix(c.Type, "binary") || strings.HasSuffix(c.Type, "blob"):
		t.sql = "CAST(" + t.sql + " AS BINARY)"
	}
	return t
}

// where returns the value for the rows that meet a condition, and the other for the rest.
func (t term) where(condition, other term) term {
	if condition.sql == "" && condition.err == nil {
		return t
	}
	return term{
		fmt.Sprintf("IF(%s, %s, %s)", condition.sql, t.sql, other.sql),
		slices.Concat(condition.columns, t.columns, other.columns), cmp.Or(condition.err, t.err, other.err),
	}
}

// repeats reports whether the term reads a column more than once.
func (t term) repeats(column string) bool {
	same := func(name string) bool { return strings.EqualFold(name, column) }
	first := slices.IndexFunc(t.columns, same)
	return slices.ContainsFunc(t.columns[first+1:], same)
}

// then returns the rows that meet a condition, with some of their values replaced. Keys are in lower case.
func (c *content) then(set map[string]term, keep term) *content {
	if c == nil || c.err != nil || (len(set) == 0 && keep.sql == "" && keep.err == nil) {
		return c
	}
	return bounded(&content{parts: []*content{c}, set: set, keep: keep, size: c.size + 1})
}

// and adds rows. No content has none.
func (c *content) and(more ...*content) *content {
	all := &content{}
	switch {
	case c == nil:
	case c.stored == "" && c.parts != nil && c.set == nil && c.keep.sql == "" && c.keep.err == nil: // the server limits nesting
		all.parts, all.size = slices.Clone(c.parts), c.size
	default:
		more = append([]*content{c}, more...)
	}
	for _, part := range more {
		if part != nil {
			all.parts, all.size, all.err = append(all.parts, part), all.size+part.size+1, cmp.Or(all.err, part.err)
		}
	}
	if all.parts == nil {
		return nil
	}
	return bounded(all)
}

func bounded(c *content) *content {
	if c.size > mostSteps {
		c.err = errors.New("the file writes too many rows to follow them")
	}
	if c.err != nil {
		return &content{err: c.err}
	}
	return c
}

// source returns what can follow FROM to read these columns.
func (c *content) source(columns []string) (string, error) {
	if c.stored != "" || c.err != nil {
		return c.stored, c.err
	}
	var query strings.Builder
	err := c.query(&query, columns, 1, 1)
	return "(" + query.String() + ")", err
}

// mostNested is the depth of subqueries past which servers refuse a query.
const mostNested = 63

// mostCopies limits how often a server repeats an expression when it merges subqueries. Each k = k + 1 doubles that.
const mostCopies = 256

var errTooOften = errors.New("the file changes these values too often to follow them")

// query writes a SELECT of some columns. It leaves out the steps that do not affect them.
func (c *content) query(out *strings.Builder, columns []string, depth, copies int) error {
	if depth > mostNested {
		return errTooOften
	}
	columns = distinct(columns)
	for c.leavesAlone(columns) {
		c = c.parts[0]
	}
	needed, err := slices.Clone(c.keep.columns), cmp.Or(c.err, c.keep.err)
	doubles := false
	out.WriteString("SELECT 1")
	for _, name := range columns {
		t, replaced := c.set[name]
		if !replaced {
			t = columnTerm(name)
		}
		out.WriteString(", " + t.sql + " AS " + quote.Name(name))
		needed, err = append(needed, t.columns...), cmp.Or(err, t.err)
		doubles = doubles || t.repeats(name)
	}
	if err != nil {
		return err
	}
	before, after := " FROM (", ") AS t"
	if doubles {
		copies *= 2
	}
	if copies > mostCopies && len(c.parts) == 1 {
		after, copies = " LIMIT 18446744073709551615) AS t", 1 // a subquery with a limit is not merged
	}
	if c.parts == nil {
		after = " FROM " + cmp.Or(c.stored, "DUAL")
	}
	for _, part := range c.parts {
		out.WriteString(before)
		if err := part.query(out, needed, depth+1, copies); err != nil {
			return err
		}
		before = " UNION ALL "
	}
	out.WriteString(after + " WHERE " + cmp.Or(c.keep.sql, "1"))
	return nil
}

// leavesAlone reports whether the last step keeps all rows, and their values in these columns.
func (c *content) leavesAlone(columns []string) bool {
	if len(c.parts) != 1 || c.keep.sql != "" || c.keep.err != nil {
		return false
	}
	return !slices.ContainsFunc(columns, func(name string) bool { _, replaced := c.set[name]; return replaced })
}

func distinct(columns []string) []string {
	lower := make([]string, len(columns))
	for i, name := range columns {
		lower[i] = strings.ToLower(name)
	}
	slices.Sort(lower)
	return slices.Compact(lower)
}

// readable returns what can follow FROM to read the values that these columns would have by now.
func (t *table) readable(columns ...string) (string, error) {
	switch {
	case t.err != nil:
		return "", t.err
	case slices.ContainsFunc(columns, func(name string) bool { return t.now.Column(name) == nil }):
		return "", errors.New("a column is new or computed")
	case t.rows == nil:
		return "", errors.New("its rows are not known")
	}
	return t.rows.source(columns)
}

// spoil forgets what is known about the rows.
func (t *table) spoil(line int) {
	t.written()
	t.rows = &content{err: fmt.Errorf("line %d changes the rows of %s first", line, t.name)}
}

// altered returns the rows after a change of the definition.
func (t *table) altered(c *ddl.Change) *content {
	set := map[string]term{}
	for i := range c.After.Columns {
		now := &c.After.Columns[i]
		value := defaultOf(now)
		at := slices.IndexFunc(t.now.Columns, func(old ddl.Column) bool { return c.Names[strings.ToLower(old.Name)] == now.Name })
		if at >= 0 && now.AutoIncrement == t.now.Columns[at].AutoIncrement {
			old := t.now.Columns[at]
			if old.Name == now.Name && old.Type == now.Type && old.Collation == now.Collation && old.Scale == now.Scale {
				continue
			}
			value = columnTerm(old.Name)
		}
		set[strings.ToLower(now.Name)] = value.in(now)
	}
	return t.rows.then(set, term{})
}
