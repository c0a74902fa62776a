package console

import (
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/variables"
)

// This file has the messages by which a view asks the console's shell for a procedure that it cannot import.

// AddIndex asks for the procedure that adds an advised index.
type AddIndex struct{ Order *alter.Order }

// RestartWith asks for the rolling restart that gives some nodes a setting.
type RestartWith struct {
	Edit  variables.Edit
	Nodes []string // IDs
}

// SavePrefs asks to store the preferences of the lists.
type SavePrefs struct{}
