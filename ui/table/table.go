package table

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/ui/draw"
)

// RowKey is what a row is about; the cursor follows it wherever it moves.
type RowKey struct {
	Node   string
	Thread uint64
}

// Column is one column of a table, as data.
type Column[T any] struct {
	Title    string
	About    string // one line in the help
	Min, Max int    // cells; a max of 0 takes what is left
	Share    int    // minimum percent of the screen, besides min
	Right    bool
	// when says whether the column has anything to say of what is shown; nil: always.
	When     func() bool
	Priority int // 0 always stays; the highest is dropped first
	// seldom says that the column is usually blank: when space is short it goes
	// first, as long as no row on the screen has had anything in it.
	Seldom bool
	// cell is the text of a row and its look.
	Cell func(*T) (string, draw.Style)
	// draw replaces cell where text is not enough: sparklines.
	Draw func(l *draw.Line, row *T, width int)
	// compare sorts ascending; rank and word are the same for large tables, whose
	// sort asks once for each row: a number, or a text. None: no sort by this
	// column.
	Compare func(a, b *T) int
	Rank    func(*T) float64
	Word    func(*T) string
	// falling says that it sorts largest first by default.
	Falling bool
}

// Table is a windowed list of rows. It sorts and filters when rows or settings
// change, and formats only the rows on the screen.
type Table[T any] struct {
	Columns []Column[T]
	Key     func(*T) RowKey
	Tie     func(a, b *T) int // orders rows that the sort finds equal, always the same way
	// text is what the filter searches; match, when it is there, decides instead.
	Text  func(*T) string
	Match func(*Filter, *T) bool
	// hide says which rows are never shown, regardless of the filter.
	Hide func(*T) bool
	// note, when it returns text, replaces the cells after the first keep ones.
	Note func(*T) (text string, st draw.Style)
	Keep int
	// faded rows are drawn dim: their values are out of date.
	Faded func(*T) bool
	// frozen columns stay when the others are scrolled; 0: no scrolling.
	Frozen int
	// tight narrows columns to their minimum width before dropping any.
	Tight bool
	// Ordered rows belong together as they came, like those of a tree: the selected one keeps its line of the
	// screen by scrolling, never by leaving its neighbours.
	Ordered bool
	// Look is what somebody chose; it outlives the table.
	Look *Look
	// tags are rows that the user marked and what they were then. A row that
	// changed its identity loses its tag.
	Tags map[RowKey]string
	Sign func(*T) string // identity that a tagged row must keep; nil: no tags

	Sort   string // the column to sort by, unless somebody chose another; "": rows stay as they came
	Filter *Filter

	All      []T
	Rows     []*T // of all, those that pass the filter, in order
	Selected bool
	cursor   RowKey
	At, Top  int
	place[T]
	drawn    drawn
	seen     []int  // columns on the screen
	Height   int    // rows on the screen when it was last drawn
	Widths   []int  // per column, grown to the content since the last resize
	used     []bool // per seldom column, whether it had content since then
	forWidth int
	Foot     *T  // drawn below all rows: their total
	left     int // columns scrolled away behind the frozen ones
	mostLeft int // that still shows something new
	Unseen   int // columns that did not fit when it was last drawn
	keyed    []keyed[T]
}

// keyed is a row with what it is sorted by.
type keyed[T any] struct {
	rank float64
	word string
	row  *T
}

// Set replaces the rows. The selected row stays selected, and on the same line
// of the screen, wherever it went. When it is gone, it stays in sight until the
// cursor moves on: the row in its place was never selected.
func (t *Table[T]) Set(rows []T) {
	t.All = rows
	t.arrange()
	t.follow(true)
}

// Arrange filters and sorts again, after somebody changed how.
func (t *Table[T]) Arrange() {
	t.arrange()
	t.follow(false)
}

func (t *Table[T]) arrange() {
	t.Rows = t.Rows[:0]
	for i := range t.All {
		if row := &t.All[i]; t.passes(row) {
			t.Rows = append(t.Rows, row)
		}
	}
	t.sort()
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
	by := t.by()
	if by < 0 {
		return
	}
	if c := &t.Columns[by]; c.Rank == nil && c.Word == nil {
		if compare := t.compare(); compare != nil {
			slices.SortStableFunc(t.Rows, compare)
		}
		return
	}
	t.sortKeyed(&t.Columns[by])
}

// sortKeyed asks each row once for what it is sorted by.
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
	falling := t.falling(c)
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

// Absent reports whether the column has nothing to say.
func (c *Column[T]) Absent() bool { return c.When != nil && !c.When() }

func (t *Table[T]) compare() func(a, b *T) int {
	c := &t.Columns[t.by()]
	if c.Compare == nil {
		return nil
	}
	sign := 1
	if t.falling(c) {
		sign = -1
	}
	return func(a, b *T) int {
		if d := c.Compare(a, b); d != 0 {
			return sign * d
		}
		return t.Tie(a, b)
	}
}

// Scroll moves the columns behind the frozen ones by some; it says whether it
// could.
func (t *Table[T]) Scroll(by int) bool {
	to := max(0, min(t.left+by, t.mostLeft))
	moved := to != t.left
	t.left = to
	return moved
}

// Tag marks the selected row, or removes its mark.
func (t *Table[T]) Tag() {
	row := t.Current()
	if row == nil || t.Sign == nil {
		return
	}
	if _, there := t.Tags[t.cursor]; there {
		delete(t.Tags, t.cursor)
		return
	}
	if t.Tags == nil {
		t.Tags = make(map[RowKey]string)
	}
	t.Tags[t.cursor] = t.Sign(row)
}

// Tagged reports whether a row is marked.
func (t *Table[T]) Tagged(row *T) bool {
	if len(t.Tags) == 0 {
		return false
	}
	_, there := t.Tags[t.Key(row)]
	return there
}

// Prune drops the tags of rows that are gone or became something else. away
// reports nodes of which nothing is known now: their tags stay.
func (t *Table[T]) Prune(away func(node string) bool) {
	if len(t.Tags) == 0 {
		return
	}
	found := make(map[RowKey]bool, len(t.Tags))
	for i := range t.All {
		key := t.Key(&t.All[i])
		if sign, there := t.Tags[key]; there && sign == t.Sign(&t.All[i]) {
			found[key] = true
		}
	}
	maps.DeleteFunc(t.Tags, func(key RowKey, _ string) bool { return !found[key] && !away(key.Node) })
}
