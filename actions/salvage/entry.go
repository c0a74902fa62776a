package salvage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/galeratop/galeratop/collector/writeset"
)

// entry is one transaction, decoded.
type entry struct {
	*writeset.Transaction
	index  int // on its side
	rows   []*row
	unread error // why some rows are missing
	run    *run
}

// row is one change of a row.
type row struct {
	writeset.Row
	entry    *entry
	change   *writeset.Change
	table    *Definition
	keys     []key // of both images
	order    int   // on its side
	mentions []mention
}

// key is a value of a unique key. Values that a collation may take for equal are, as far as case and padding go.
type key struct {
	table *Definition
	index int
	value string
}

func decode(transactions []*writeset.Transaction, tables map[writeset.Name]*Definition) []*entry {
	entries, guesses := make([]*entry, len(transactions)), map[string]*Definition{}
	for index, t := range transactions {
		e := &entry{Transaction: t, index: index}
		for i := range t.Changes {
			c := &t.Changes[i]
			rows, err := c.Rows()
			if err != nil {
				e.unread = err
			}
			for _, decoded := range rows {
				r := &row{Row: decoded, entry: e, change: c}
				d := tables[c.Table.Name]
				if d == nil || !d.fits(r.last()) {
					layout := c.Table.String() + "\x00" + string(c.Table.Types)
					if guesses[layout] == nil {
						guesses[layout] = guess(c.Table.Name, r.last())
					}
					d = guesses[layout]
				}
				r.define(d)
				e.rows = append(e.rows, r)
			}
		}
		entries[index] = e
	}
	return entries
}

func (r *row) define(d *Definition) {
	r.table = d
	r.Before, r.After = r.Before[:min(len(r.Before), len(d.Columns))], r.After[:min(len(r.After), len(d.Columns))]
	r.keys = slices.Compact(slices.Concat(r.keysOf(r.Before), r.keysOf(r.After)))
}

// ledgerID is the same for a transaction, whichever node or file it was read from.
func (e *entry) ledgerID() string {
	parts := append(make([][]byte, 0, 1+len(e.Changes)), fmt.Append(nil, cmp.Or(e.Stated, e.At.Unix())))
	for _, c := range e.Changes {
		parts = append(parts, c.Data)
	}
	return fmt.Sprintf("'%d-%.8x'", e.Seqno, writeset.Checksum(parts...))
}

// last returns the row as it was last.
func (r *row) last() []writeset.Value {
	if r.After != nil {
		return r.After
	}
	return r.Before
}

// sets reports whether the change gives a column a new value.
func (r *row) sets(i int) bool {
	return r.After != nil && (r.Before == nil || !r.After[i].Equal(r.Before[i]))
}

// removes reports whether the change takes a column's value away.
func (r *row) removes(i int) bool { return r.Before != nil && (r.After == nil || r.sets(i)) }

// fold returns a value for a comparison with other columns.
func fold(text string) string {
	if !utf8.ValidString(text) {
		return text
	}
	return strings.ToLower(strings.TrimRight(text, " "))
}

// valueOf joins the values of some columns. It is not complete if one is NULL or missing.
func (r *row) valueOf(image []writeset.Value, columns ...int) (value string, complete bool) {
	parts := make([]string, len(columns))
	for k, i := range columns {
		if image == nil || image[i].Null || image[i].Absent {
			return "", false
		}
		parts[k] = fold(r.table.Columns[i].text(image[i]))
	}
	return strings.Join(parts, "\x00"), true
}

func (r *row) keysOf(image []writeset.Value) (keys []key) {
	for index, columns := range r.table.Keys {
		if value, complete := r.valueOf(image, columns...); complete {
			keys = append(keys, key{r.table, index, value})
		}
	}
	return keys
}
