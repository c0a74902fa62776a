package ddlimpact

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// scanBudget limits the time of all queries that read rows. The session limits each to ten seconds.
const scanBudget = time.Minute

var (
	errTooSlow = errors.New("reading the rows takes too long")
	errNoQuery = errors.New("galeratop has no safe query for it")
)

func (c *cluster) scan(ctx context.Context, sql string) (int64, error) {
	if c.scanned > scanBudget {
		return 0, errTooSlow
	}
	begin := time.Now()
	value, err := read(ctx, c.nodes[0], number, sql)
	c.scanned += time.Since(begin)
	if err != nil && db.KindOf(err) == model.FailTimeout {
		return 0, errTooSlow
	}
	return value, err
}

var riskWords = map[ddl.RiskKind]string{
	ddl.Duplicates:  "rows are equal in the unique index",
	ddl.Nulls:       "rows have NULL in",
	ddl.Narrowing:   "values do not fit the new type of",
	ddl.Orphans:     "rows have no parent for the foreign key",
	ddl.FailedCheck: "rows break the check",
}

var alterIgnore = lazy.Regexp(`(?i)\balter (online )?ignore table\b`)

// checkRows looks for a row on which the change would fail.
func (m *migration) checkRows(ctx context.Context, r *Result, t *table, c *ddl.Change) {
	if t.empty() {
		return
	}
	if alterIgnore().MatchString(r.SQL) {
		r.note(NotChecked, Unknown, "ALTER IGNORE deletes the rows that do not fit, and these were not counted")
	}
	for _, risk := range c.Risks {
		switch found, err := m.violated(ctx, t, c.After, risk); {
		case err != nil:
			r.note(NotChecked, Unknown, "not checked whether %s %s: %v", riskWords[risk.Kind], risk.Name, err)
		case found && risk.To != nil:
			r.note(FailsOnData, Dangerous, "some %s %s: it fails, or changes them if sql_mode is not strict", riskWords[risk.Kind], risk.Name)
		case found:
			r.note(FailsOnData, Dangerous, "some %s %s: it fails", riskWords[risk.Kind], risk.Name)
		}
	}
}

func (m *migration) violated(ctx context.Context, t *table, after *ddl.Table, risk ddl.Risk) (bool, error) {
	if risk.Kind == ddl.Nulls && t.filled != "" && strings.EqualFold(risk.Columns[0], t.filled) {
		return false, m.withoutTriggers(ctx, t) // one could put the NULLs back
	}
	allNull := func(name string) bool { return t.added[strings.ToLower(name)] }
	if risk.Kind != ddl.FailedCheck && slices.ContainsFunc(risk.Columns, allNull) {
		return risk.Kind == ddl.Nulls, nil
	}
	if t.rows == nil {
		return false, nil
	}
	check := checkOf(risk.Check, t.now.Table, after)
	rows, err := t.readable(slices.Concat(risk.Columns, check.columns)...)
	if err != nil {
		return false, err
	}
	var condition string
	switch risk.Kind {
	case ddl.Nulls:
		condition = quote.Name(risk.Columns[0]) + " IS NULL"
	case ddl.Duplicates:
		condition, err = duplicates(t.now.Table, after, risk)
	case ddl.Narrowing:
		condition, err = misfits(t.now.Column(risk.Columns[0]), risk.To)
	case ddl.Orphans:
		condition, err = orphans(m.table(ctx, risk.Foreign.Parent), risk)
	default:
		condition, err = "NOT "+check.sql, check.err
	}
	if err != nil {
		return false, err
	}
	return m.exists(ctx, "SELECT 1 FROM "+rows+" AS t WHERE "+condition+" LIMIT 1")
}

// exists asks each query once: every write that leaves a key alone gives the same one for that key.
func (m *migration) exists(ctx context.Context, sql string) (bool, error) {
	if found, asked := m.answers[sql]; asked {
		return found, nil
	}
	rows, err := m.scan(ctx, sql)
	if err == nil {
		m.answers[sql] = rows > 0
	}
	return rows > 0, err
}

var rejoin = strings.NewReplacer("> =", ">=", "< =", "<=", "< >", "<>", "! =", "!=", " (", "(")

// checkOf returns a CHECK as a query on the old columns, if they hold the same values afterwards.
func checkOf(check ddl.Expression, before, after *ddl.Table) term {
	spaced := slices.ContainsFunc(check, func(word string) bool { return strings.Contains(word, " ") })
	t := termOf(ddl.Value{Text: rejoin.Replace(check.String())})
	changes := func(name string) bool {
		a, b := before.Column(name), after.Column(name)
		return a == nil || b == nil || (a.Collation == "") != (b.Collation == "") || (a.Collation == "" && a.Type != b.Type)
	}
	if check == nil || spaced || t.err != nil || slices.ContainsFunc(t.columns, changes) {
		return term{err: errNoQuery}
	}
	return t
}

func notNull(columns []string) string {
	terms := make([]string, len(columns))
	for i, name := range columns {
		terms[i] = quote.Name(name) + " IS NOT NULL"
	}
	return strings.Join(terms, " AND ")
}

func converted(value, charset string) string {
	return "CONVERT(" + value + " USING " + quote.Name(charset) + ")"
}

func duplicates(before, after *ddl.Table, risk ddl.Risk) (string, error) {
	keys := make([]string, len(risk.Columns))
	for i, p := range risk.Index.Parts {
		from, to := before.Column(risk.Columns[i]), after.Column(p.Column)
		keys[i] = quote.Name(from.Name)
		switch {
		case to.Collation != "" && to.Collation != from.Collation:
			keys[i] = converted(keys[i], to.Charset) + " COLLATE " + quote.Name(to.Collation)
		case to.Collation == "" && (to.Type != from.Type || to.Scale < from.Scale) && (!integer(from) || !integer(to)):
			return "", errNoQuery
		}
		if p.Prefix > 0 {
			keys[i] = fmt.Sprintf("LEFT(%s, %d)", keys[i], p.Prefix)
		}
	}
	return notNull(risk.Columns) + " GROUP BY " + strings.Join(keys, ", ") + " HAVING COUNT(*) > 1", nil
}

func orphans(parent *table, risk ddl.Risk) (string, error) {
	if parent.err == nil && parent.rows == nil {
		return notNull(risk.Columns), nil
	}
	rows, err := parent.readable(risk.Foreign.Referred...)
	if err != nil {
		return "", err
	}
	if len(risk.Foreign.Referred) != len(risk.Columns) {
		return "", errNoQuery
	}
	terms := make([]string, len(risk.Columns))
	for i, name := range risk.Columns {
		terms[i] = "p." + quote.Name(risk.Foreign.Referred[i]) + " = t." + quote.Name(name)
	}
	return fmt.Sprintf("%s AND NOT EXISTS (SELECT 1 FROM %s AS p WHERE %s)",
		notNull(risk.Columns), rows, strings.Join(terms, " AND ")), nil
}

func integer(c *ddl.Column) bool {
	return slices.Contains([]string{"tinyint", "smallint", "mediumint", "int", "bigint"}, c.Type)
}

// misfits returns the condition for values that a column's new type cannot hold.
func misfits(from, to *ddl.Column) (string, error) {
	value := quote.Name(from.Name)
	numeric := integer(from) || slices.Contains([]string{"decimal", "float", "double"}, from.Type)
	switch {
	case numeric && integer(to) && to.Unsigned:
		return fmt.Sprintf("%s NOT BETWEEN 0 AND %d", value, uint64(math.MaxUint64)>>(64-8*to.Bytes())), nil
	case numeric && integer(to):
		most := int64(math.MaxInt64) >> (64 - 8*to.Bytes())
		return fmt.Sprintf("%s NOT BETWEEN %d AND %d", value, -most-1, most), nil
	case numeric && to.Type == "decimal":
		return fmt.Sprintf("ABS(ROUND(%s, %d)) >= 1e%d OR (%t AND %[1]s < 0)", value, to.Scale, to.Length-to.Scale, to.Unsigned), nil
	case to.Type == "timestamp" && (from.Type == "datetime" || from.Type == "date"):
		return value + " NOT BETWEEN '1970-01-02' AND '2038-01-18' AND " + value + " > 0", nil
	case to.Type == "enum" && from.Charset != "":
		values := make([]string, len(to.Values))
		for i, v := range to.Values {
			values[i] = converted(quote.Hex(v), to.Charset)
		}
		return converted(value, to.Charset) + " COLLATE " + quote.Name(to.Collation) + " NOT IN (" + strings.Join(values, ", ") + ")", nil
	}
	return misfitStrings(from, to)
}

var blobBits = map[string]int{
	"tinytext": 8, "text": 16, "mediumtext": 24, "longtext": 32, "tinyblob": 8, "blob": 16, "mediumblob": 24, "longblob": 32,
}

func misfitStrings(from, to *ddl.Column) (string, error) {
	value, lost := quote.Name(from.Name), ""
	if to.Charset != "" && to.Charset != from.Charset {
		value = converted(value, to.Charset)
		back := value
		if from.Charset != "" {
			back = converted(value, from.Charset)
		}
		lost = fmt.Sprintf(" OR NOT (CAST(%s AS BINARY) <=> CAST(%s AS BINARY))", back, quote.Name(from.Name))
	}
	switch {
	case to.Type == "char" || to.Type == "varchar":
		return fmt.Sprintf("CHAR_LENGTH(%s) > %d%s", value, to.Length, lost), nil
	case to.Type == "binary" || to.Type == "varbinary":
		return fmt.Sprintf("OCTET_LENGTH(%s) > %d", value, to.Length), nil
	case blobBits[to.Type] > 0:
		return fmt.Sprintf("OCTET_LENGTH(%s) >= %d%s", value, int64(1)<<blobBits[to.Type], lost), nil
	}
	return "", errNoQuery
}
