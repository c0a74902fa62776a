package verify

import (
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
)

// key is a position in an index: one column.exact value per column.
type key []string

func (k key) id() string { return strings.Join(k, "\x00") }

// span is the key range (after, upTo], or a part of it; nil means unbounded.
type span struct {
	after, upTo key
	buckets     buckets
}

// from returns the FROM clause, forcing the chosen index.
func (t *table) from() string {
	if t.key == nil {
		return " FROM " + t.name.quoted()
	}
	return " FROM " + t.name.quoted() + " FORCE INDEX (" + quote.Name(t.key.name) + ")"
}

// within returns the WHERE clause for a span on server i.
func (t *table) within(i int, s span) string {
	conditions := []string{"1=1"}
	if s.after != nil {
		conditions = append(conditions, t.beyond(i, s.after, 0, ">", ">"))
	}
	if s.upTo != nil {
		last := t.beyond(i, s.upTo, 0, "<", "<=")
		if first := t.key.columns[0]; s.after == nil && t.nullable(first) {
			last = "(" + last + " OR " + quote.Name(first) + " IS NULL)"
		}
		conditions = append(conditions, last)
	}
	if b := s.buckets; b.of > 0 {
		conditions = append(conditions, t.bucket(b.of)+" IN ("+strings.Join(b.numbers, ",")+")")
	}
	return " WHERE " + strings.Join(conditions, " AND ")
}

// beyond expands a tuple comparison column by column, since servers do not use a range scan for row constructors. last
// is the operator for the final column, sign for the others.
func (t *table) beyond(i int, k key, column int, sign, last string) string {
	c := t.defs[i].column(t.key.columns[column])
	name, value := quote.Name(c.name), c.literal(k[column])
	if column == len(k)-1 {
		return name + last + value
	}
	return "(" + name + sign + value + " OR (" + name + "=" + value + " AND " + t.beyond(i, k, column+1, sign, last) + "))"
}

// at returns the FROM and WHERE clauses for individual rows on server i.
func (t *table) at(i int, keys []key) string {
	rows := make([]string, len(keys))
	for j, k := range keys {
		cells := make([]string, len(k))
		for n, value := range k {
			c := t.defs[i].column(t.identity[n])
			cells[n] = quote.Name(c.name) + "=" + c.literal(value)
		}
		rows[j] = "(" + strings.Join(cells, " AND ") + ")"
	}
	from := " FROM " + t.name.quoted()
	if t.splitByIdentity() {
		from = t.from()
	}
	return from + " WHERE " + strings.Join(rows, " OR ")
}

// keys returns the select list for a key.
func (t *table) keys(columns []string) string {
	out := make([]string, len(columns))
	for i, name := range columns {
		out[i] = t.defs[0].column(name).exact()
	}
	return strings.Join(out, ",")
}

// order returns the ORDER BY list of the index.
func (t *table) order() string {
	out := make([]string, len(t.key.columns))
	for i, name := range t.key.columns {
		out[i] = quote.Name(name)
	}
	return strings.Join(out, ",")
}

// maxStride is the most that an integer key may grow from row to row, on average, for guessEnd. Members leave gaps:
// auto_increment_increment is the size of the cluster.
const maxStride = 8

// guessEnd returns a key about size rows beyond a span that had so many rows, or nil if a server must be asked, which reads
// the rows once more. It only guesses dense, unique integers: the next range then has at most maxStride times too many.
func (t *table) guessEnd(s span, rows, size int64) key {
	integer := strings.HasSuffix(t.defs[0].column(t.key.columns[0]).kind, "int")
	if !integer || !t.key.unique || len(s.after) != 1 || len(s.upTo) != 1 || rows == 0 {
		return nil
	}
	from, errFrom := strconv.ParseInt(s.after[0], 10, 62) // leaves room to add and subtract
	to, errTo := strconv.ParseInt(s.upTo[0], 10, 62)
	if errFrom != nil || errTo != nil || to <= from || to-from > maxStride*rows {
		return nil
	}
	return key{strconv.FormatInt(to+max(size*(to-from)/rows, 1), 10)}
}

// rangeEnd returns the key that ends the first rows rows of a span on server i, or nil if the span has no more than
// that.
func (r *run) rangeEnd(ctx context.Context, t *table, i int, s span, rows int64) (k key, err error) {
	valued := ""
	if first := t.key.columns[0]; t.nullable(first) {
		valued = " AND " + quote.Name(first) + " IS NOT NULL"
	}
	sql := "SELECT " + t.keys(t.key.columns) + t.from() + t.within(i, s) + valued +
		" ORDER BY " + t.order() + " LIMIT 2 OFFSET " + strconv.FormatInt(max(rows-1, 0), 10)
	found, begin := 0, time.Now()
	err = r.each(ctx, t.servers, func(ctx context.Context, j int, server *server) error {
		if j != i {
			return nil
		}
		found = 0
		return r.query(ctx, server, sql, len(t.key.columns), func(row db.Row) {
			if found++; found == 1 {
				k = keyOf(row, len(t.key.columns))
			}
		})
	})
	r.throttle.worked(time.Since(begin))
	if found < 2 || err != nil {
		return nil, err
	}
	return k, nil
}
