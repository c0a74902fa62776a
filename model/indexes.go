package model

import "time"

// Indexes lists the indexes of a server's InnoDB tables, by schema.table. Tables beyond the row limit are missing.
type Indexes struct {
	Reading
	Of map[string]TableIndexes
}

// TableIndexes are those that a table's definition names.
type TableIndexes struct {
	Names  []string
	Unique bool // one of them is the primary key, or unique
}

// IndexChange is an index that is being added or dropped node by node, as this machine's journal has it.
type IndexChange struct {
	Table    string // schema.table
	Title    string
	LastStep string
	At       time.Time // of that step
	Running  bool      // a console is at work on it
}

// OwnDesync is a desync that this machine's journal has, and whose end it has not.
type OwnDesync struct {
	Node, Address string // name and address at that time
	User, Host    string // who did it, and from where
	For           string // the index change or the action
	At            time.Time
}
