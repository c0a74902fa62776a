package table

import "slices"

// Prefs holds the user's sort order and column choices. It is saved to disk, so columns are identified by title.
type Look struct {
	Sort    string          `json:"sort,omitempty"` // "": the table's default
	Reverse bool            `json:"reverse,omitempty"`
	Columns map[string]bool `json:"columns,omitempty"` // true: shown whatever the width; false: hidden
}

// Head describes a column for the column menu.
type Head struct {
	Title, About  string
	Sorts, Sorted bool
	Falling       bool // only meaningful if Sorted
	Shown, Hidden bool // neither: the screen has no room for it
	Fixed         bool // identifies the row; cannot be hidden
}

// Heads returns the titled columns that currently apply.
func (t *Table[T]) Heads() []Head {
	by := t.by()
	out := make([]Head, 0, len(t.Columns))
	for i := range t.Columns {
		c := &t.Columns[i]
		if c.Title == "" || c.Title == " " || c.Absent() {
			continue
		}
		h := Head{Title: c.Title, About: c.About, Sorts: c.sorts(), Sorted: i == by, Falling: t.falling(c), Fixed: t.fixed(i), Hidden: t.hidden(i)}
		h.Shown = slices.Contains(t.seen, i)
		out = append(out, h)
	}
	return out
}

// fixed reports whether a column identifies the row. Users must see those to act safely.
func (t *Table[T]) fixed(i int) bool { return i < max(t.Frozen, t.Keep, 1) }

func (t *Table[T]) hidden(i int) bool {
	on, chosen := t.look().Columns[t.Columns[i].Title]
	return chosen && !on && !t.fixed(i)
}

// pinned reports whether the user asked for a column; others make room for it.
func (t *Table[T]) pinned(i int) bool { return t.look().Columns[t.Columns[i].Title] }

// prefs never returns nil.
func (t *Table[T]) look() *Look {
	if t.Look == nil {
		t.Look = &Look{}
	}
	return t.Look
}

// sortColumn returns the index of the sort column, or -1.
func (t *Table[T]) by() int {
	for _, title := range []string{t.look().Sort, t.Sort} {
		for i := range t.Columns {
			if t.Columns[i].Title == title && t.Columns[i].sorts() {
				return i
			}
		}
	}
	return -1
}

func (t *Table[T]) falling(c *Column[T]) bool { return c.Falling != t.look().Reverse }

// SortOn sorts by a column, or reverses the order if it is already the sort column.
func (t *Table[T]) SortOn(title string) string {
	if by := t.by(); by >= 0 && t.Columns[by].Title == title {
		return t.Reverse()
	}
	t.look().Sort, t.look().Reverse = title, false
	t.Arrange()
	return t.sorting()
}

// Reverse reverses the order.
func (t *Table[T]) Reverse() string {
	if t.by() < 0 {
		return "this list has a fixed order"
	}
	t.look().Reverse = !t.look().Reverse
	t.Arrange()
	return t.sorting()
}

func (t *Table[T]) sorting() string {
	c := &t.Columns[t.by()]
	order := "smallest first"
	if t.falling(c) {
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
		if t.look().Columns == nil {
			t.look().Columns = make(map[string]bool)
		}
		t.look().Columns[title] = !slices.Contains(t.seen, i)
		if t.hidden(i) {
			t.seen = slices.DeleteFunc(t.seen, func(n int) bool { return n == i })
		} else {
			t.seen = append(t.seen, i)
		}
	}
}

// Reset restores the default order and columns.
func (t *Table[T]) Reset() {
	*t.look() = Look{}
	t.Arrange()
}
