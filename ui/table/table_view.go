package table

import (
	"slices"

	"github.com/galeratop/galeratop/ui/draw"
)

type shownColumn struct {
	index, width int
}

// measuredRows is how many rows are sampled for column widths.
const measuredRows = 200

// essential is the Priority up to which a column is kept at the cost of a third of another column's Share.
const essential = 3

// sparseStays is for how many updates a Sparse column stays after its last value, so that it does not flicker.
const sparseStays = 10

// Append renders the table in exactly height lines and appends them to above.
func (t *Table[T]) Append(above []string, k draw.Kit, width, height int) []string {
	if t.drawn = (drawn{}); height <= 0 {
		return above
	}
	gap := 1
	if width >= 110 || t.Spaced {
		gap = 2
	}
	if t.Height = height - 1; t.Foot != nil && t.Height > 1 {
		t.Height--
	}
	t.Clamp()
	cols := t.layout(width, gap)
	t.drawn, t.seen = drawn{len(above), width, gap, cols}, t.seen[:0]
	for _, c := range cols {
		t.seen = append(t.seen, c.index)
	}
	lines := make([]string, 0, height)
	lines = append(lines, t.head(k, cols, width, gap))
	lines = append(lines, t.visible(k, cols, width, gap)...)
	if t.Foot != nil && t.Height < height-1 {
		lines = append(lines, t.total(k, cols, width, gap))
	}
	if t.Remark != "" && len(lines) < height {
		lines = append(lines, k.Line(width).To(1).Put(k.St.Dim, t.Remark).String())
	}
	for len(lines) < height {
		lines = append(lines, k.Line(width).String())
	}
	return append(above, lines...)
}

func (t *Table[T]) head(k draw.Kit, cols []shownColumn, width, gap int) string {
	l, by := k.Line(width).To(margin), t.sortColumn()
	for i, c := range cols {
		if i > 0 {
			l.To(l.At + gap)
		}
		col := &t.Columns[c.index]
		title, st := col.Title, k.St.Title
		if c.index == by && col.sorts() {
			arrow := k.G.Ascending
			if t.descending(col) {
				arrow = k.G.Descending
			}
			if draw.Cells(title) < c.width {
				title += arrow
			}
			st = k.St.Accent
		}
		l.Field(st, title, c.width, col.Right)
	}
	return l.String()
}

func (t *Table[T]) row(k draw.Kit, cols []shownColumn, i, width, gap int) string {
	l := k.Line(width)
	if t.Rows[i] == t.Current() {
		l.Over = k.St.Selection
	}
	return t.cells(k, l, cols, t.Rows[i], gap)
}

// total renders the totals row in the header style.
func (t *Table[T]) total(k draw.Kit, cols []shownColumn, width, gap int) string {
	l := k.Line(width)
	l.Over = k.St.Title
	return t.cells(k, l, cols, t.Foot, gap)
}

func (t *Table[T]) cells(k draw.Kit, l *draw.Line, cols []shownColumn, row *T, gap int) string {
	if t.Identity != nil && t.Tagged(row) {
		l.Fill(k.St.Accent, TagMark, margin)
	}
	l.To(margin)
	faded := t.Faded != nil && t.Faded(row)
	for n, c := range cols {
		before := min(n, 1) * gap
		if n == t.Keep && t.Note != nil {
			if text, st := t.Note(row); text != "" {
				l.Fill("", " ", before).Put(st, text)
				break
			}
		}
		col := &t.Columns[c.index]
		if col.Draw != nil {
			col.Draw(l.Fill("", " ", before), row, c.width)
			continue
		}
		text, st := col.Cell(row)
		if faded && n >= t.Keep {
			st = k.St.Dim
		}
		if st == k.St.Dim {
			// Style the padding too, so that a run of dim numbers needs one colour change on the wire instead of one
			// each.
			l.Fill(st, " ", before)
			before = 0
			if col.Right {
				l.Fill(st, " ", c.width-draw.Cells(text)).Put(st, text)
				continue
			}
		}
		l.Fill("", " ", before).Field(st, text, c.width, col.Right)
	}
	return l.String()
}

// layout picks the columns that fit and their widths. Columns grow to their widest text and never shrink, to avoid
// jitter.
func (t *Table[T]) layout(width, gap int) []shownColumn {
	if t.forWidth != width || len(t.Widths) != len(t.Columns) {
		t.forWidth, t.Widths, t.usedTill = width, make([]int, len(t.Columns)), make([]int, len(t.Columns))
	}
	t.measure()
	width -= margin
	cols := make([]shownColumn, 0, len(t.Columns))
	for i := range t.Columns {
		if !t.hidden(i) && !t.Columns[i].Absent() && !t.empty(i) {
			cols = append(cols, shownColumn{i, t.wanted(i, width)})
		}
	}
	if t.Frozen > 0 {
		if cols = t.window(cols, width, gap); t.left > 0 {
			return cols
		}
	}
	every := len(cols)
	defer func() { t.Unseen = every - len(cols) }()
	cols = t.narrow(cols, width, gap)
	t.stretch(cols, width-total(cols, gap))
	return cols
}

// narrow drops and shrinks columns until they fit.
func (t *Table[T]) narrow(cols []shownColumn, width, gap int) []shownColumn {
	for len(cols) > 1 && total(cols, gap) > width {
		last := t.leastImportant(cols)
		if last < 0 || t.Columns[cols[last].index].Priority <= essential {
			for i := range cols {
				cols[i].width = t.wanted(cols[i].index, width*2/3)
			}
			if total(cols, gap) <= width {
				break
			}
		}
		if last >= 0 && (!t.Tight || t.minWidth(cols, gap) > width) {
			cols = append(cols[:last], cols[last+1:]...)
			continue
		}
		t.shrink(cols, total(cols, gap)-width)
		break
	}
	return cols
}

// wanted returns the width of a column, given the width that its Share is taken of.
func (t *Table[T]) wanted(column, width int) int {
	c := &t.Columns[column]
	return max(c.Min, t.Widths[column], c.Share*width/100)
}

// window leaves out the columns that are scrolled away and those that do not
// fit after them; the last takes what is left.
func (t *Table[T]) window(cols []shownColumn, width, gap int) []shownColumn {
	// Scrolling further shows nothing new once all remaining columns fit.
	t.maxLeft = 0
	if total(cols, gap) > width {
		frozen := total(cols[:t.Frozen], gap)
		for t.maxLeft < len(cols)-t.Frozen-1 && frozen+gap+total(cols[t.Frozen+t.maxLeft:], gap) > width {
			t.maxLeft++
		}
	}
	if t.left = min(t.left, t.maxLeft); t.left == 0 {
		return cols
	}
	cols = slices.Delete(cols, t.Frozen, t.Frozen+t.left)
	for len(cols) > t.Frozen+1 && total(cols, gap) > width {
		cols = cols[:len(cols)-1]
	}
	t.shrink(cols, total(cols, gap)-width)
	t.stretch(cols, width-total(cols, gap))
	t.Unseen = -len(cols)
	for i := range t.Columns {
		if !t.Columns[i].Absent() && !t.empty(i) {
			t.Unseen++
		}
	}
	return cols
}

// TagMark precedes a tagged row.
const TagMark = "*"

// margin is the left margin of every pane. It has room for TagMark.
const margin = 1

// sampled returns the rows to measure: only the visible ones for tables that may have thousands.
func (t *Table[T]) sampled() []*T {
	if t.Frozen > 0 {
		return t.Rows[min(t.Top, len(t.Rows)):min(t.Top+t.Height, len(t.Rows))]
	}
	return t.Rows[:min(len(t.Rows), measuredRows)]
}

func (t *Table[T]) measure() {
	rows := t.sampled()
	for i := range t.Columns {
		c := &t.Columns[i]
		filled := func(r *T) bool { text, _ := c.Cell(r); return text != "" && text != draw.Unknown }
		if c.Sparse && slices.ContainsFunc(rows, filled) {
			t.usedTill[i] = t.updates + sparseStays
		}
		if c.Draw != nil || c.Max == 0 || c.Max == c.Min {
			continue
		}
		for n := range rows {
			text, _ := c.Cell(rows[n])
			t.Widths[i] = min(c.Max, max(t.Widths[i], draw.Cells(text)))
		}
	}
}

// empty reports whether a column has nothing to show, and the user has not asked for it.
func (t *Table[T]) empty(i int) bool {
	return t.Columns[i].Sparse && t.updates >= t.usedTill[i] && !t.pinned(i)
}

func (t *Table[T]) leastImportant(cols []shownColumn) int {
	drop, worst := -1, 0
	for i, c := range cols {
		if p := t.Columns[c.index].Priority; p > 0 && p >= worst && !t.pinned(c.index) {
			drop, worst = i, p
		}
	}
	return drop
}

// minWidth returns the total width with every column at its minimum.
func (t *Table[T]) minWidth(cols []shownColumn, gap int) int {
	sum := gap * (len(cols) - 1)
	for _, c := range cols {
		sum += t.Columns[c.index].Min
	}
	return sum
}

// shrink narrows the widest columns, preferring those above their minimum.
func (t *Table[T]) shrink(cols []shownColumn, excess int) {
	for ; excess > 0; excess-- {
		widest, over := 0, false
		for i := range cols {
			can := t.Columns[cols[i].index].Min < cols[i].width
			if can && !over || can == over && cols[i].width > cols[widest].width {
				widest, over = i, can
			}
		}
		if cols[widest].width <= 1 {
			return
		}
		cols[widest].width--
	}
}

// stretch gives spare width to the unlimited column, or else to the graphical ones.
func (t *Table[T]) stretch(cols []shownColumn, spare int) {
	if spare <= 0 {
		return
	}
	drawn := 0
	for i := range cols {
		c := &t.Columns[cols[i].index]
		if c.Max == 0 {
			cols[i].width += spare
			return
		}
		if c.Draw != nil {
			drawn++
		}
	}
	for i := range cols {
		if c := &t.Columns[cols[i].index]; c.Draw != nil {
			cols[i].width += min(spare/drawn, c.Max-cols[i].width)
		}
	}
}

func total(cols []shownColumn, gap int) int {
	sum := gap * (len(cols) - 1)
	for _, c := range cols {
		sum += c.width
	}
	return sum
}
