package salvage

import (
	"cmp"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/galeratop/galeratop/collector/writeset"
)

// entry is one transaction, decoded.
type entry struct {
	*writeset.Transaction
	side  *side
	index int // on its side
	rows  []*row
	run   *run
}

// row is one change of a row. A side can have millions, so their lists stand together in those of the side.
type row struct {
	entry         *entry
	change        *writeset.Change
	table         *Definition
	order         int     // on its side
	Before, After image   // An insert has none before, and a delete none after.
	matches       stretch // in side.matches
}

// image is a row before or after its change.
type image struct {
	end  int32   // of its columns in side.offsets
	keys stretch // in side.keys
}

// none stands for the image that a change does not have.
var none image

// stretch is a part of a list. It takes a third of the memory of a slice.
type stretch struct{ from, to int32 }

// small halves the memory of a number. A side with two billion of anything would not fit in any case.
func small(n int) int32 { return int32(n) } //nolint:gosec // see above

func (r *row) at(in image, column int) writeset.Value {
	first := int(in.end) - len(r.table.Columns)
	return r.change.ValueAt(r.entry.side.offsets.At(first+column), column)
}

// columnsOf returns nothing for an image that the change does not have.
func (r *row) columnsOf(in image) []*Column {
	if in == none {
		return nil
	}
	return r.table.Columns
}

func (r *row) image(before bool) image {
	if before {
		return r.Before
	}
	return r.After
}

// keys returns those of both images.
func (r *row) keys() []key {
	return r.entry.side.keys[cmp.Or(r.Before, r.After).keys.from:r.last().keys.to]
}

func (r *row) keysOf(in image) []key { return r.entry.side.keys[in.keys.from:in.keys.to] }

// ledgerID is the same for a transaction, whichever node or file it was read from.
func (e *entry) ledgerID() string {
	parts := append(make([][]byte, 0, 1+len(e.Changes)), fmt.Append(nil, cmp.Or(e.Stated, e.At.Unix())))
	for _, c := range e.Changes {
		parts = append(parts, c.Data)
	}
	return fmt.Sprintf("'%d-%.8x'", e.Seqno, writeset.Checksum(parts...))
}

// last returns the row as it was last.
func (r *row) last() image { return cmp.Or(r.After, r.Before) }

// sets reports whether the change gives a column a new value.
func (r *row) sets(i int) bool {
	return r.After != none && (r.Before == none || !r.at(r.After, i).Equal(r.at(r.Before, i)))
}

// removes reports whether the change takes a column's value away.
func (r *row) removes(i int) bool { return r.Before != none && (r.After == none || r.sets(i)) }

// fold returns a value for a comparison with other columns.
func fold(text string) string {
	if !utf8.ValidString(text) {
		return text
	}
	return strings.ToLower(strings.TrimRight(text, " "))
}

// valueOf joins the values of some columns. It is not complete if one is NULL or missing.
func (r *row) valueOf(in image, columns ...int) (value string, complete bool) {
	if in == none {
		return "", false
	}
	const usual = 4 // so many stay on the stack
	parts := make([]string, 0, usual)
	for _, i := range columns {
		v := r.at(in, i)
		if v.Null || v.Absent {
			return "", false
		}
		parts = append(parts, fold(r.table.Columns[i].text(v)))
	}
	return strings.Join(parts, "\x00"), true
}
