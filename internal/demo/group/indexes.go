package group

import (
	"slices"
	"strings"
)

// IndexEdit is a change to the indexes that a node's table had at the start.
type IndexEdit struct {
	Table   string // schema.table
	Name    string // of an index or a foreign key
	Columns string // separated by commas; "" drops it
	Hidden  string // " IGNORED", " INVISIBLE" or ""
}

// EditIndex adds or drops an index on this node. Whoever mends a bad deployment takes over from the script.
func (n *Node) EditIndex(edit IndexEdit) {
	n.IndexEdits = append(n.IndexEdits, edit)
	if n.deployed() {
		n.Engine.ScriptResumes = forever
	}
}

// hasAdded reports whether an index that starts with the column was added, and is still there.
func (n *Node) hasAdded(table, column string) bool {
	for i, edit := range n.IndexEdits {
		dropped := slices.Contains(n.IndexEdits[i:], IndexEdit{Table: table, Name: edit.Name})
		usable := !dropped && edit.Hidden == ""
		if edit.Table == table && strings.HasPrefix(edit.Columns+",", column+",") && usable {
			return true
		}
	}
	return false
}
