package table

import (
	"slices"
	"strings"
)

// Cells returns the header and either all rows or the selected one as untruncated text, including columns that do not
// fit on screen.
func (t *Table[T]) Cells(all bool) [][]string {
	rows := t.Rows
	if !all {
		rows = slices.DeleteFunc([]*T{t.Current()}, func(r *T) bool { return r == nil })
	}
	out := make([][]string, 1+len(rows))
	for i := range t.Columns {
		c := &t.Columns[i]
		isText := c.Draw == nil || (c.Cell != nil && c.Max == 0) // the widest column may draw its text in colours
		if !isText || c.Absent() || t.hidden(i) {
			continue
		}
		out[0] = append(out[0], strings.TrimSpace(c.Title))
		for j, row := range rows {
			out[j+1] = append(out[j+1], strings.TrimSpace(t.text(row, i, len(out[0])-1)))
		}
	}
	return out
}

// text returns one cell. As on screen, a Note replaces stale values.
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
