package console

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/table"
)

// Pane is one screen of the console: a plain struct that draws the env it was
// made with. It does no I/O and starts nothing.
type Pane interface {
	// demand is the slow data that the pane shows.
	Demand() model.Subject
	// keys is what the pane does on top of the shell's own keys.
	Keys() []Action
	// refresh takes over a new snapshot or changed settings.
	Refresh()
	// View draws the pane in exactly height lines of exactly width cells.
	View(width, height int) []string
	// setFilter narrows the pane's main list and says how much is left of it.
	SetFilter(*table.Filter) (shown, all int)
	Filtered() *table.Filter
	// Columns are those of the list that the cursor is in, or the main one, and what it is of.
	Columns() (of string, list Columned)
	// Click takes a click at one of its cells. If that sorts a list, it says how.
	Click(x, y int) (order string)
	// back undoes one step inside of the pane; false when there is none.
	Back() bool
}

// Columned is a list whose columns can be chosen and sorted by.
type Columned interface {
	Heads() []table.Head
	// SortOn sorts by a column, or reverses the order; both say what the order is now.
	SortOn(title string) string
	Reverse() string
	Toggle(title string) // shows or hides a column
	Reset()
	Cells(all bool) [][]string
	Extent() (rows, height int)
}
