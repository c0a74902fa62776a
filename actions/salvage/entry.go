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
	entry   *entry
	change  *writeset.Change
	table   *Definition
	keys    []key // of both images
	order   int   // on its side
	matches []match
}

// key is a value of a unique key. Values that a collation may take for equal are, as far as case and padding go.
type key struct {
	table *Definition
	index int
	value string
}

// decoder gives rows the definitions of their tables, or else guessed ones.
type decoder struct {
	tables  map[writeset.Name]*Definition
	guesses map[string]*Definition
}

func (s *Reading) newDecoder() decoder { return decoder{s.tables, map[string]*Definition{}} }

func (d decoder) entries(transactions []*writeset.Transaction) []*entry {
	entries := make([]*entry, len(transactions))
	for index, t := range transactions {
		e := &entry{Transaction: t, index: index}
		for i := range t.Changes {
			rows, err := d.rows(&t.Changes[i])
			for _, r := range rows {
				r.entry, r.keys = e, slices.Concat(slices.Compact(append(r.keysOf(r.Before), r.keysOf(r.After)...)))
			}
			e.rows, e.unread = append(e.rows, rows...), cmp.Or(err, e.unread)
		}
		entries[index] = e
	}
	return entries
}

// rows returns them without an entry and keys. They all have the same table.
func (d decoder) rows(c *writeset.Change) ([]*row, error) {
	decoded, err := c.Rows()
	rows := make([]*row, len(decoded))
	var table *Definition
	for i, images := range decoded {
		r := &row{Row: images, change: c}
		if table == nil {
			table = d.define(c.Table, c.Values(r.last()))
		}
		width := len(table.Columns)
		r.table, r.Before, r.After = table, r.Before[:min(len(r.Before), width)], r.After[:min(len(r.After), width)]
		rows[i] = r
	}
	return rows, err
}

func (d decoder) define(t *writeset.Table, values []writeset.Value) *Definition {
	if known := d.tables[t.Name]; known != nil && known.fits(values) {
		return known
	}
	layout := t.String() + "\x00" + string(t.Types)
	if d.guesses[layout] == nil {
		d.guesses[layout] = guess(t.Name, values)
	}
	return d.guesses[layout]
}

func (r *row) at(image writeset.Image, column int) writeset.Value {
	return r.change.Value(image, column)
}

func (r *row) image(before bool) writeset.Image {
	if before {
		return r.Before
	}
	return r.After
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
func (r *row) last() writeset.Image {
	if r.After != nil {
		return r.After
	}
	return r.Before
}

// sets reports whether the change gives a column a new value.
func (r *row) sets(i int) bool {
	return r.After != nil && (r.Before == nil || !r.at(r.After, i).Equal(r.at(r.Before, i)))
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
func (r *row) valueOf(image writeset.Image, columns ...int) (value string, complete bool) {
	parts := make([]string, len(columns))
	for k, i := range columns {
		if image == nil || r.at(image, i).Null || r.at(image, i).Absent {
			return "", false
		}
		parts[k] = fold(r.table.Columns[i].text(r.at(image, i)))
	}
	return strings.Join(parts, "\x00"), true
}

func (r *row) keysOf(image writeset.Image) (keys []key) {
	for index, columns := range r.table.Keys {
		if value, complete := r.valueOf(image, columns...); complete {
			keys = append(keys, key{r.table, index, value})
		}
	}
	return keys
}
