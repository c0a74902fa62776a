package table

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/ui/draw"
)

// RowKey identifies a row, so that the cursor can follow it.
type RowKey struct {
	Node   string
	Thread uint64
}

// Column defines a table column.
type Column[T any] struct {
	Title    string
	About    string // one line in the help
	Min, Max int    // in cells; a Max of 0 takes the remaining width
	Share    int    // minimum width as a percentage of the screen
	Right    bool
	// When reports whether the column applies to the current data; nil: always.
	When     func() bool
	Priority int // 0 always stays; the highest is dropped first
	// Sparse marks a column that is often blank or unknown. It is left out, unless it has shown a value lately.
	Sparse bool
	// Cell returns a row's text and style.
	Cell func(*T) (string, draw.Style)
	// Draw replaces Cell for graphics such as sparklines.
	Draw func(l *draw.Line, row *T, width int)
	// Compare sorts ascending. Rank and Word are alternatives for large tables: they return a sort key and are called
	// once per row. With none of them, the column is not sortable.
	Compare func(a, b *T) int
	Rank    func(*T) float64
	Word    func(*T) string
	// Descending sorts largest first by default.
	Descending bool
}

// Table is a windowed list of rows. It sorts and filters when rows or settings
// change, and formats only the rows on the screen.
type Table[T any] struct {
	Columns []Column[T]
	Key     func(*T) RowKey
	Tie     func(a, b *T) int // deterministic tie-breaker
	// Text returns what the filter searches. Match, if set, decides instead.
	Text  func(*T) string
	Match func(*Filter, *T) bool
	// Hide reports whether a row is hidden regardless of the filter.
	Hide func(*T) bool
	// Foldable ranks the rows that are listed only while FoldTo leaves room; 0 is a row that always is.
	Foldable func(*T) int
	// Parent, if set, makes the list a tree. A row whose parent is not listed is a root.
	Parent func(*T) RowKey
	// Note, if it returns text, replaces all but the first Keep cells.
	Note func(*T) (text string, st draw.Style)
	Keep int
	// Faded reports whether a row is stale and should be dimmed.
	Faded func(*T) bool
	// Frozen is how many columns stay put in horizontal scrolling; 0 disables scrolling.
	Frozen int
	// Spaced keeps two cells between the columns on narrow screens too.
	Spaced bool
	// Tight narrows columns to their minimum width before dropping any.
	Tight bool
	// Ordered is for rows whose order matters, as in a tree: the selected row keeps its screen line by scrolling, never
	// by reordering.
	Ordered bool
	// Default, if set, returns the row that is selected until the user picks one. Unlike a picked row, it is not held on
	// its line, so the list stays in order.
	Default func() *T
	// Prefs holds the user's choices and outlives the table.
	Prefs *Prefs
	// Tags maps tagged rows to their Identity when tagged. A row loses its tag if that changes.
	Tags     map[RowKey]string
	Identity func(*T) string // nil disables tagging

	Sort   string // default sort column; "": input order
	Filter *Filter
	Remark string // follows the last row, if there is room

	All      []T
	Rows     []*T // All, filtered and sorted
	Folded   []*T // those that Foldable has taken out of Rows
	room     int
	lasts    map[RowKey][]bool // see Ancestry
	Selected bool
	cursor   RowKey
	At, Top  int
	place[T]
	drawn    drawn
	seen     []int // columns on the screen
	Height   int   // rows on the screen when it was last drawn
	Widths   []int // per column, grown to the content since the last resize
	usedTill []int // per Sparse column, the value of updates up to which it stays
	updates  int   // calls of Set
	forWidth int
	Foot     *T  // totals row
	left     int // columns scrolled away behind the frozen ones
	maxLeft  int // the largest useful value of left
	Unseen   int // columns that did not fit when it was last drawn
	keyed    []keyed[T]
}

// keyed is a row with its sort key.
type keyed[T any] struct {
	rank float64
	word string
	row  *T
}

// Set replaces the rows. The selected row stays selected and on the same screen line. If it is gone, it remains visible
// until the cursor moves, so that another row is never selected by accident.
func (t *Table[T]) Set(rows []T) {
	t.All = rows
	t.updates++
	t.arrange()
	t.follow(true)
}

// Arrange reapplies the filter and the sort order after they change.
func (t *Table[T]) Arrange() {
	t.arrange()
	t.follow(false)
}

func (t *Table[T]) arrange() {
	clear(t.Rows[:cap(t.Rows)]) // each row left behind the end of a shorter list would keep an old snapshot alive
	t.Rows = t.Rows[:0]
	for i := range t.All {
		if row := &t.All[i]; t.passes(row) {
			t.Rows = append(t.Rows, row)
		}
	}
	t.sort()
	t.fold()
	t.nest()
}

func (t *Table[T]) passes(row *T) bool {
	switch {
	case t.Hide != nil && t.Hide(row):
		return false
	case t.Filter == nil:
		return true
	case t.Match != nil:
		return t.Match(t.Filter, row)
	}
	return t.Filter.pass(t.Text(row))
}

func (t *Table[T]) sort() {
	by := t.sortColumn()
	if by < 0 {
		return
	}
	if c := &t.Columns[by]; c.Rank == nil && c.Word == nil {
		slices.SortStableFunc(t.Rows, t.compare(c))
		return
	}
	t.sortKeyed(&t.Columns[by])
}

// sortKeyed computes each row's sort key only once.
func (t *Table[T]) sortKeyed(c *Column[T]) {
	t.keyed = slices.Grow(t.keyed[:0], len(t.Rows))
	for _, row := range t.Rows {
		k := keyed[T]{row: row}
		if c.Rank != nil {
			k.rank = c.Rank(row)
		} else {
			k.word = c.Word(row)
		}
		t.keyed = append(t.keyed, k)
	}
	falling := t.descending(c)
	slices.SortFunc(t.keyed, func(a, b keyed[T]) int {
		d := cmp.Compare(a.rank, b.rank)
		if d == 0 {
			d = strings.Compare(a.word, b.word)
		}
		switch {
		case d == 0:
			return t.Tie(a.row, b.row)
		case falling:
			return -d
		}
		return d
	})
	for i := range t.keyed {
		t.Rows[i] = t.keyed[i].row
	}
	clear(t.keyed) // it would keep an old snapshot alive
}

func (c *Column[T]) sorts() bool {
	return (c.Compare != nil || c.Rank != nil || c.Word != nil) && !c.Absent()
}

// Describe explains the columns.
func (t *Table[T]) Describe() (out [][2]string) {
	for i := range t.Columns {
		if c := &t.Columns[i]; c.About != "" && !c.Absent() {
			out = append(out, [2]string{c.Title, c.About})
		}
	}
	return out
}

// Absent reports whether the column does not apply to the current data.
func (c *Column[T]) Absent() bool { return c.When != nil && !c.When() }

func (t *Table[T]) compare(c *Column[T]) func(a, b *T) int {
	sign := 1
	if t.descending(c) {
		sign = -1
	}
	return func(a, b *T) int {
		if d := c.Compare(a, b); d != 0 {
			return sign * d
		}
		return t.Tie(a, b)
	}
}

// Scroll scrolls the unfrozen columns and reports whether they moved.
func (t *Table[T]) Scroll(by int) bool {
	to := max(0, min(t.left+by, t.maxLeft))
	moved := to != t.left
	t.left = to
	return moved
}

// Tag toggles the tag of the selected row.
func (t *Table[T]) Tag() {
	row := t.Current()
	if row == nil || t.Identity == nil {
		return
	}
	key := t.Key(row)
	if _, there := t.Tags[key]; there {
		delete(t.Tags, key)
		return
	}
	if t.Tags == nil {
		t.Tags = make(map[RowKey]string)
	}
	t.Tags[key] = t.Identity(row)
}

// Tagged reports whether a row is marked.
func (t *Table[T]) Tagged(row *T) bool {
	if len(t.Tags) == 0 {
		return false
	}
	_, there := t.Tags[t.Key(row)]
	return there
}

// Prune drops the tags of rows that are gone or changed identity. Tags are kept on nodes for which away reports that
// there is no current data.
func (t *Table[T]) Prune(away func(node string) bool) {
	if len(t.Tags) == 0 {
		return
	}
	found := make(map[RowKey]bool, len(t.Tags))
	for i := range t.All {
		key := t.Key(&t.All[i])
		if sign, there := t.Tags[key]; there && sign == t.Identity(&t.All[i]) {
			found[key] = true
		}
	}
	maps.DeleteFunc(t.Tags, func(key RowKey, _ string) bool { return !found[key] && !away(key.Node) })
}
