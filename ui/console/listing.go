package console

import (
	"fmt"

	"github.com/galeratop/galeratop/ui/table"
)

// Listing is a pane's main list. Panes embed it for cursor, filter and column handling, and override methods as needed.
type Listing[T any] struct {
	List *table.Table[T]
	Of   string // what it lists
}

// Move moves the cursor by some rows.
func (p *Listing[T]) Move(by int) { p.List.Move(by) }

// Page moves the cursor by a screen.
func (p *Listing[T]) Page(by int) { p.List.Move(by * max(1, p.List.Height-1)) }

// End moves the cursor to the first or the last row.
func (p *Listing[T]) End(last bool) {
	if last {
		p.List.Pick(len(p.List.Rows) - 1)
		return
	}
	p.List.Pick(0)
}

// Click selects a row, or sorts by a column.
func (p *Listing[T]) Click(x, y int) (order string) {
	_, order = p.List.Click(x, y)
	return order
}

// SetFilter applies a filter and returns the matching and total row counts.
func (p *Listing[T]) SetFilter(f *table.Filter) (shown, all int) {
	p.List.Filter = f
	p.List.Arrange()
	return len(p.List.Rows), len(p.List.All)
}

// Filtered returns the active filter, or nil.
func (p *Listing[T]) Filtered() *table.Filter { return p.List.Filter }

// Back clears the selection and reports whether there was one.
func (p *Listing[T]) Back() bool { return p.List.Leave() }

// Columns returns the list and its name.
func (p *Listing[T]) Columns() (of string, list ColumnList) { return p.Of, p.List }

// Describe explains the columns.
func (p *Listing[T]) Describe() [][2]string { return p.List.Describe() }

// WhyNoRow returns a reason for Action.Unless if no row is selected, otherwise "".
func (p *Listing[T]) WhyNoRow() string {
	switch {
	case len(p.List.Rows) == 0:
		return "the list is empty"
	case p.List.Current() == nil:
		return "no row selected"
	}
	return ""
}

// Count describes how many rows match the filter. Without a filter it returns all.
func (p *Listing[T]) Count(e *Env, all string) string {
	if f := p.List.Filter; f != nil {
		return fmt.Sprintf("%d of %d match /%s/", len(p.List.Rows), len(p.List.All), e.FilterText(f))
	}
	return all
}
