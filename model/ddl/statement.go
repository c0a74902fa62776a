package ddl

import (
	"maps"
	"slices"
)

// Kind is the type of a statement.
type Kind string

// The kinds of statements.
const (
	Empty          Kind = "empty"       // only comments, or code for other releases
	AlterTable     Kind = "alter-table" // CREATE INDEX and DROP INDEX too
	CreateTable    Kind = "create-table"
	DropTable      Kind = "drop-table"
	RenameTable    Kind = "rename-table"
	TruncateTable  Kind = "truncate-table"
	OptimizeTable  Kind = "optimize-table"
	AnalyzeTable   Kind = "analyze-table"
	CreateDatabase Kind = "create-database"
	AlterDatabase  Kind = "alter-database"
	DropDatabase   Kind = "drop-database"
	View           Kind = "view" // CREATE, ALTER or DROP, as for the next four
	Trigger        Kind = "trigger"
	Routine        Kind = "routine" // a procedure, function or event
	Sequence       Kind = "sequence"
	Account        Kind = "account" // GRANT, REVOKE and FLUSH PRIVILEGES too
	Use            Kind = "use"
	Set            Kind = "set"
	LockTables     Kind = "lock-tables"
	UnlockTables   Kind = "unlock-tables"
	Begin          Kind = "begin"
	Commit         Kind = "commit" // ROLLBACK too
	Savepoint      Kind = "savepoint"
	Insert         Kind = "insert" // REPLACE too
	Update         Kind = "update"
	Delete         Kind = "delete"
	Select         Kind = "select"  // SHOW too
	Prepare        Kind = "prepare" // DEALLOCATE too
	Call           Kind = "call"    // EXECUTE and DO too: the text does not say what they do
)

// Verb is the first word of a definition.
type Verb string

// The verbs.
const (
	Create Verb = "create"
	Alter  Verb = "alter"
	Drop   Verb = "drop"
)

// Statement is one statement of a migration.
type Statement struct {
	Words
	Skipped bool // the grammar has passed over parts of it, such as expressions and bodies of routines

	Kind      Kind
	Verb      Verb
	Object    *Object   // View to Account; nil for a GRANT and the like
	Tables    []Name    // what it changes or locks; of a new trigger, its table; of a join, the first table
	To        []Name    // RenameTable: the new name of each of Tables
	Schema    string    // Use, and the kinds for databases
	Collation string    // CreateDatabase and AlterDatabase, if they name it or a character set
	Settings  []Setting // Set; for other kinds, those of SET STATEMENT ... FOR

	IfExists  bool // or IF NOT EXISTS
	Replace   bool // CREATE OR REPLACE, and REPLACE
	Temporary bool
	Like      *Name      // CreateTable
	Query     string     // CreateTable, Insert and View: the SELECT that gives the rows
	Source    *Statement // that query, if it reads one table row by row; it has no Columns for *
	Joined    bool       // Update and Delete: they read several tables, so Where is no condition on the first
	Alias     string     // of the first table, which Where may use
	Where     string     // as written, without comments; "" for all rows. It may call any function.
	Limit     int        // if Limited
	Limited   bool

	Columns []string  // Insert and Update: those that it names to write them
	Values  [][]Value // the rows that an Insert lists; an Update has one
	Merges  bool      // a row that does not fit is skipped or merged: IGNORE, REPLACE, ON DUPLICATE KEY
	Fills   string    // Update: the column in which it replaces every NULL, as frameworks do before NOT NULL

	Writable  []bool // LockTables: for each of Tables
	Undoes    bool   // ROLLBACK
	Savepoint string

	clauses *clauses
}

// Setting is an assignment of a SET.
type Setting struct {
	Name     string // in lower case; that of a user variable begins with @
	Value    string // unquoted if Constant, else as written: @old, @@sql_mode, DEFAULT
	Constant bool
	Global   bool
}

// Parse reads one statement. Its error is a *SyntaxError.
func Parse(text, defaultSchema string, server Server) (*Statement, error) {
	p := newParser(text, defaultSchema, server)
	s := &Statement{Kind: Empty, Words: p.words()}
	if p.acceptMariaDB("set statement") {
		s.Settings = list(p, p.setting)
		p.expect("for")
	}
	if !p.done() {
		p.statement(s)
	}
	p.require(p.done() && (s.clauses == nil || s.clauses.size() <= maxClauses))
	if p.err != nil {
		return nil, p.err
	}
	s.Calls, s.Skipped = p.calls, p.skipped
	return s, nil
}

// Options names the table options that a definition sets, in lower case.
func (s *Statement) Options() []string {
	if s.clauses == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(s.clauses.options))
}

// OnlyAddsIndexes reports whether an ALTER does nothing else.
func (s *Statement) OnlyAddsIndexes() bool {
	return s.clauses.count == len(s.clauses.indexes) && s.clauses.columns == nil
}

// Operation returns the keywords of an ALTER's clause that concerns the whole table, such as "drop partition".
func (s *Statement) Operation() string {
	if s.clauses == nil {
		return ""
	}
	return s.clauses.operation
}

func (s *Statement) session(server Server) Server {
	for _, setting := range s.Settings {
		server = server.With(setting.Name, setting.Value)
	}
	return server
}
