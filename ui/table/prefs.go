package table

import "slices"

// Prefs holds the user's sort order and column choices. It is saved to disk, so columns are identified by title.
type Prefs struct {
	Sort    string          `json:"sort,omitempty"` // "": the table's default
	Reverse bool            `json:"reverse,omitempty"`
	Columns map[string]bool `json:"columns,omitempty"` // true: shown whatever the width; false: hidden
}

// Head describes a column for the column menu.
type Head struct {
	Title, About  string
	Sorts, Sorted bool
	Descending    bool // only meaningful if Sorted
	Shown, Hidden bool // neither: the screen has no room for it
	Fixed         bool // identifies the row; cannot be hidden
}

// Heads returns the titled columns that currently apply.
func (t *Table[T]) Heads() []Head {
	by := t.sortColumn()
	out := make([]Head, 0, len(t.Columns))
	for i := range t.Columns {
		c := &t.Columns[i]
		if c.Title == "" || c.Title == " " || c.Absent() {
			continue
		}
		h := Head{Title: c.Title, About: c.About, Sorts: c.sorts(), Sorted: i == by, Descending: t.descending(c), Fixed: t.fixed(i), Hidden: t.hidden(i)}
		h.Shown = t.shown(i)
		out = append(out, h)
	}
	return out
}

// shown reports whether a column is on the screen. A list that was never drawn, being empty, has lacked no room yet.
func (t *Table[T]) shown(i int) bool {
	if t.drawn.width == 0 {
		return !t.hidden(i)
	}
	return slices.Contains(t.seen, i)
}

// fixed reports whether a column identifies the row. Users must see those to act safely.
func (t *Table[T]) fixed(i int) bool { return i < max(t.Frozen, t.Keep, 1) }

func (t *Table[T]) hidden(i int) bool {
	on, chosen := t.prefs().Columns[t.Columns[i].Title]
	return chosen && !on && !t.fixed(i)
}

// pinned reports whether the user asked for a column; others make room for it.
func (t *Table[T]) pinned(i int) bool { return t.prefs().Columns[t.Columns[i].Title] }

// prefs never returns nil.
func (t *Table[T]) prefs() *Prefs {
	if t.Prefs == nil {
		t.Prefs = &Prefs{}
	}
	return t.Prefs
}

// sortColumn returns the index of the sort column, or -1.
func (t *Table[T]) sortColumn() int {
	for _, title := range []string{t.prefs().Sort, t.Sort} {
		for i := range t.Columns {
			if t.Columns[i].Title == title && t.Columns[i].sorts() {
				return i
			}
		}
	}
	return -1
}

func (t *Table[T]) descending(c *Column[T]) bool { return c.Descending != t.prefs().Reverse }

// SortOn sorts by a column, or reverses the order if it is already the sort column.
func (t *Table[T]) SortOn(title string) string {
	if by := t.sortColumn(); by >= 0 && t.Columns[by].Title == title {
		return t.Reverse()
	}
	t.prefs().Sort, t.prefs().Reverse = title, false
	t.Arrange()
	return t.describeSort()
}

// Reverse reverses the order.
func (t *Table[T]) Reverse() string {
	if t.sortColumn() < 0 {
		return "this list has a fixed order"
	}
	t.prefs().Reverse = !t.prefs().Reverse
	t.Arrange()
	return t.describeSort()
}

func (t *Table[T]) describeSort() string {
	c := &t.Columns[t.sortColumn()]
	order := "smallest first"
	if t.descending(c) {
		order = "largest first"
	}
	return "sorted by " + c.Title + ", " + order
}

// Toggle hides a visible column, or shows an invisible one at the expense of others.
func (t *Table[T]) Toggle(title string) {
	for i := range t.Columns {
		if t.Columns[i].Title != title || t.fixed(i) {
			continue
		}
		if t.prefs().Columns == nil {
			t.prefs().Columns = make(map[string]bool)
		}
		t.prefs().Columns[title] = !t.shown(i)
		if t.hidden(i) {
			t.seen = slices.DeleteFunc(t.seen, func(n int) bool { return n == i })
		} else {
			t.seen = append(t.seen, i)
		}
	}
}

// Reset restores the default order and columns.
func (t *Table[T]) Reset() {
	*t.prefs() = Prefs{}
	t.Arrange()
}
