package table

// CurrentOrFirst returns the selected row or, while nothing is selected, the first. It is the usual Default.
func (t *Table[T]) CurrentOrFirst() *T {
	switch {
	case t.Selected:
		return t.Current()
	case t.lost || len(t.Rows) == 0:
		return nil
	}
	return t.Rows[0]
}

// byDefault returns the row that is selected without having been picked, or nil.
func (t *Table[T]) byDefault() *T {
	if t.Selected || t.lost || t.Default == nil {
		return nil
	}
	return t.Default()
}

// Spare returns how many of height lines the header and the rows leave free. It changes in steps, so that what is drawn
// below the table seldom moves as rows come and go.
func (t *Table[T]) Spare(height int) int {
	const step = 3
	return max(0, height-1-(len(t.Rows)+step)/step*step)
}
