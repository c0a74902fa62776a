package table

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/ui/draw"
)

// place keeps the selected row on its screen line while the list changes.
type place[T any] struct {
	held  bool // new rows must not move it
	blank int  // padding above it when there are too few rows
	last  T    // its last known value
	gone  bool // it has ended, but is still drawn before the row at At
	lost  bool // it no longer passes the filter; Default must not put another row under the user's next key

	missed int // updates since it has ended
}

// mostMissed is for how many updates a row that has ended is drawn. Later it would pass for a part of the next trouble.
const mostMissed = 10

// follow finds the selected row again. If stay is set, the row keeps its screen line, even when it is gone.
func (t *Table[T]) follow(stay bool) {
	line := t.At - t.Top + t.blank
	at := slices.IndexFunc(t.Rows, func(r *T) bool { return t.Selected && t.Key(r) == t.cursor })
	switch {
	case at >= 0:
		t.At, t.last, t.gone, t.missed = at, *t.Rows[at], false, 0
		if t.held, t.blank = stay, 0; stay {
			t.holdLine(line)
			return
		}
	case t.Selected && stay && !t.contains(t.cursor) && t.missed < mostMissed:
		t.missed++
		t.held, t.gone, t.At = true, true, min(t.At, len(t.Rows))
		t.scrollToLine(line)
		return
	default:
		lost := stay && (t.Selected || t.lost)
		t.drop()
		t.lost = lost
	}
	t.Clamp()
}

// contains reports whether a row exists, even if hidden.
func (t *Table[T]) contains(key RowKey) bool {
	for i := range t.All {
		if t.Key(&t.All[i]) == key {
			return true
		}
	}
	return false
}

// holdLine puts the selected row back on its line, out of order if necessary: the row the user is about to act on must
// not move.
func (t *Table[T]) holdLine(line int) {
	top := max(0, min(t.Top, len(t.Rows)-max(t.Height, 1)))
	if to := min(top+line, len(t.Rows)-1); !t.Ordered && to >= 0 && to != t.At {
		row := t.Rows[t.At]
		t.Rows = slices.Insert(slices.Delete(t.Rows, t.At, t.At+1), to, row)
		t.At = to
	}
	t.scrollToLine(line)
}

// scrollToLine puts the selected row on the given line, padding above if there are too few rows.
func (t *Table[T]) scrollToLine(line int) {
	if t.Height > 0 {
		line = min(line, t.Height-1)
	}
	line = max(line, 0)
	t.Top = max(0, t.At-line)
	t.blank = line - (t.At - t.Top)
}

// Clamp keeps the cursor inside the list, and on the screen.
func (t *Table[T]) Clamp() {
	if t.held {
		t.scrollToLine(t.At - t.Top + t.blank)
		return
	}
	row := t.byDefault()
	if row != nil {
		t.At = slices.Index(t.Rows, row)
	}
	t.At = max(0, min(t.At, len(t.Rows)-1))
	t.Top = max(0, min(t.Top, len(t.Rows)-max(t.Height, 1)))
	if (t.Selected || row != nil) && t.Height > 0 {
		t.Top = max(min(t.Top, t.At), t.At-t.Height+1)
	}
}

// Move moves the cursor; if there is none, it only appears. It reports whether the target was within the list.
func (t *Table[T]) Move(by int) bool {
	if len(t.Rows) == 0 {
		t.drop()
		return false
	}
	target := t.At + by
	switch {
	case t.byDefault() != nil:
		target = slices.Index(t.Rows, t.byDefault()) + by
	case !t.Selected:
		target = max(t.At, 0)
	case t.gone && by > 0:
		target-- // the next row took its place
	}
	moved := target >= 0 && target < len(t.Rows)
	t.Pick(max(0, min(target, len(t.Rows)-1)))
	return moved
}

// Pick selects a row by index.
func (t *Table[T]) Pick(i int) {
	if i < 0 || i >= len(t.Rows) {
		return
	}
	t.place = place[T]{last: *t.Rows[i]}
	t.Selected, t.At, t.cursor = true, i, t.Key(t.Rows[i])
	t.Clamp()
}

// Find selects a row by key and reports whether it was found.
func (t *Table[T]) Find(key RowKey) bool {
	for i := range t.Rows {
		if t.Key(t.Rows[i]) == key {
			t.Pick(i)
			return true
		}
	}
	return false
}

// IsSelected reports whether row is the selected one.
func (t *Table[T]) IsSelected(row *T) bool { return t.Selected && t.Key(row) == t.cursor }

// Current returns the selected row, or nil.
func (t *Table[T]) Current() *T {
	if !t.Selected {
		return t.byDefault()
	}
	if t.gone || t.At >= len(t.Rows) {
		return nil
	}
	return t.Rows[t.At]
}

// Extent returns the number of rows and how many fit on screen.
func (t *Table[T]) Extent() (rows, height int) { return len(t.Rows), t.Height }

// Window describes the visible range, or returns "" if all rows fit.
func (t *Table[T]) Window() string {
	if len(t.Rows) <= t.Height || t.Height <= 0 {
		return ""
	}
	return fmt.Sprintf("%d to %d of %d", t.Top+1, min(t.Top+t.Height, len(t.Rows)), len(t.Rows))
}

// HasSelection reports whether a row is selected.
func (t *Table[T]) HasSelection() bool { return t.Current() != nil }

// drop clears the selection but keeps the position.
func (t *Table[T]) drop() { t.Selected, t.place = false, place[T]{} }

// Unselect clears the selection and scrolls to the top.
func (t *Table[T]) Unselect() {
	t.drop()
	t.At, t.Top = 0, 0
}

// Leave calls Unselect and reports whether a row was selected.
func (t *Table[T]) Leave() bool {
	was := t.Selected
	t.Unselect()
	return was
}

// visible renders the rows on screen.
func (t *Table[T]) visible(k draw.Kit, cols []shownColumn, width, gap int) []string {
	lines := make([]string, 0, t.Height+2)
	for i := t.Top; i <= len(t.Rows) && len(lines) < t.Height; i++ {
		if i == t.At {
			for range t.blank {
				lines = append(lines, k.Line(width).String())
			}
			if t.gone {
				lines = append(lines, t.ended(k, cols, width, gap))
			}
		}
		if i < len(t.Rows) {
			lines = append(lines, t.row(k, cols, i, width, gap))
		}
	}
	return lines[:min(len(lines), t.Height)]
}

// ended renders a selected row that no longer exists.
func (t *Table[T]) ended(k draw.Kit, cols []shownColumn, width, gap int) string {
	const word = " ended "
	l := k.Line(width - len(word))
	l.Over = k.St.Dim
	return t.cells(k, l, cols, &t.last, gap) + k.Line(len(word)).Put(k.St.Selection, word).String()
}
