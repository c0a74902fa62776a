package table

import (
	"slices"
	"strings"
)

// Cells are the heads and then the rows as text, uncut and with the columns that the screen has no room for: of all
// rows, or of the selected one.
func (t *Table[T]) Cells(all bool) [][]string {
	rows := t.Rows
	if !all {
		rows = slices.DeleteFunc([]*T{t.Current()}, func(r *T) bool { return r == nil })
	}
	out := make([][]string, 1+len(rows))
	for i := range t.Columns {
		c := &t.Columns[i]
		if c.Draw != nil || c.Absent() || t.hidden(i) {
			continue
		}
		out[0] = append(out[0], strings.TrimSpace(c.Title))
		for j, row := range rows {
			out[j+1] = append(out[j+1], strings.TrimSpace(t.text(row, i, len(out[0])-1)))
		}
	}
	return out
}

// text is a cell at a place in its row. As on the screen, a note stands in for values that are no longer true.
func (t *Table[T]) text(row *T, column, place int) string {
	if t.Note != nil && place >= t.Keep {
		switch note, _ := t.Note(row); {
		case note != "" && place == t.Keep:
			return note
		case note != "":
			return ""
		}
	}
	text, _ := t.Columns[column].Cell(row)
	return text
}
