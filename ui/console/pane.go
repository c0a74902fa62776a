package console

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/table"
)

// Pane is one screen of the console. It renders the Env it was created with, does no I/O and starts no goroutines.
type Pane interface {
	// Demand returns the slow-polled data that the pane shows.
	Demand() model.Subject
	// Keys returns the pane's own key bindings.
	Keys() []Action
	// Refresh updates the pane after a new snapshot or a settings change.
	Refresh()
	// View draws the pane in exactly height lines of exactly width cells.
	View(width, height int) []string
	// SetFilter filters the main list and returns the matching and total row counts.
	SetFilter(*table.Filter) (shown, all int)
	Filtered() *table.Filter
	// Columns returns the focused list, or else the main one, and its name.
	Columns() (of string, list ColumnList)
	// Click handles a click in the pane. If that sorts a list, it describes the new order.
	Click(x, y int) (order string)
	// Back goes back one step within the pane and reports whether it could.
	Back() bool
}

// ColumnList is a list whose columns can be toggled and sorted.
type ColumnList interface {
	Heads() []table.Head
	// SortOn and Reverse return a description of the new order.
	SortOn(title string) string
	Reverse() string
	Toggle(title string) // shows or hides a column
	Reset()
	Cells(all bool) [][]string
	Extent() (rows, height int)
}

// LooksBack is a pane that needs the days of the history, whatever the graphs show.
type LooksBack interface{ LookBack() }
