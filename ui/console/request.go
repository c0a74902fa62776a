package console

import "github.com/galeratop/galeratop/actions/alter"

// This file has the messages by which a view asks the console's shell for a procedure that it cannot import.

// AddIndex asks for the procedure that adds an advised index.
type AddIndex struct{ Order *alter.Order }

// SavePrefs asks to store the preferences of the lists.
type SavePrefs struct{}
