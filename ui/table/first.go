package table

// CurrentOrFirst returns the selected row or, while nothing is selected, the first. It is for showing, not for acting on.
func (t *Table[T]) CurrentOrFirst() *T {
	if t.Selected || len(t.Rows) == 0 {
		return t.Current()
	}
	return t.Rows[0]
}

// Spare returns how many of height lines the header and the rows leave free. It changes in steps, so that what is drawn
// below the table seldom moves as rows come and go.
func (t *Table[T]) Spare(height int) int {
	const step = 3
	return max(0, height-1-(len(t.Rows)+step)/step*step)
}
