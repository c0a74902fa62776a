package table

// drawn is where in its pane the table was last drawn.
type drawn struct {
	line, width, gap int
	cols             []shownColumn
}

// Click handles a click in pane coordinates. It selects a row, or sorts by a header and describes the new order.
func (t *Table[T]) Click(x, y int) (selected bool, order string) {
	line := y - t.drawn.line - 1
	switch {
	case len(t.Rows) == 0 || x >= t.drawn.width || line < -1 || line >= t.Height:
		return false, ""
	case line == -1:
		return false, t.clickHead(x)
	}
	i, between := t.Top+line, t.blank // filler lines above the row at At
	if t.gone {
		between++
	}
	if i >= t.At {
		if i -= between; i < t.At {
			return false, ""
		}
	}
	t.Pick(i)
	return i < len(t.Rows), ""
}

func (t *Table[T]) clickHead(x int) (order string) {
	at := margin
	for _, c := range t.drawn.cols {
		if col := &t.Columns[c.index]; x >= at && x < at+c.width && col.sorts() {
			return t.SortOn(col.Title)
		}
		at += c.width + t.drawn.gap
	}
	return ""
}
