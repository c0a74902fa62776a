package ddlimpact

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model/ddl"
)

// transaction is what the session has not committed yet.
type transaction struct {
	open       bool // by BEGIN
	size       writeSet
	writes     []*Result
	tables     []*table
	savepoints []string
}

func (m *migration) inTransaction() bool { return m.transaction.open || m.off("autocommit") }

// control follows BEGIN, COMMIT, ROLLBACK and savepoints.
func (m *migration) control(r *Result, s *ddl.Statement) {
	if s.Undoes {
		for _, t := range m.transaction.tables {
			t.spoil(r.Line)
		}
	}
	name := strings.ToLower(s.Savepoint)
	switch at := slices.Index(m.transaction.savepoints, name); {
	case s.Kind == ddl.Begin:
		m.transaction, m.locked = transaction{open: true}, nil
	case s.Kind == ddl.Commit:
		m.transaction = transaction{}
	case s.Verb == ddl.Create && m.inTransaction():
		m.transaction.savepoints = append(m.transaction.savepoints, name)
	case s.Verb == ddl.Create: // it ends with its statement
	case at < 0:
		r.reject("there is no savepoint %s", s.Savepoint)
	case s.Undoes:
		m.transaction.savepoints = m.transaction.savepoints[:at+1]
	default:
		m.transaction.savepoints = m.transaction.savepoints[:at]
	}
}

// lock follows LOCK TABLES and UNLOCK TABLES.
func (m *migration) lock(ctx context.Context, r *Result, s *ddl.Statement) {
	if s.Kind == ddl.LockTables || m.locked != nil {
		m.transaction, m.locked = transaction{}, nil
	}
	if s.Kind == ddl.UnlockTables {
		return
	}
	if m.value("pxc_strict_mode") == "enforcing" || m.value("pxc_strict_mode") == "master" {
		r.reject("pxc_strict_mode forbids LOCK TABLES")
	}
	m.locked = map[ddl.Name]bool{}
	for i, name := range s.Tables {
		if _, twice := m.locked[m.key(name)]; twice {
			r.reject("it names %s twice", name)
		}
		m.existing(ctx, r, name, false)
		m.locked[m.key(name)] = s.Writable[i]
	}
}

var allowedUnderLock = []ddl.Kind{ddl.AlterTable, ddl.TruncateTable, ddl.DropTable, ddl.OptimizeTable, ddl.AnalyzeTable, ddl.Trigger}

// checkDefinesUnderLock knows that Galera sends a definition before the first node looks at its own LOCK TABLES.
func (m *migration) checkDefinesUnderLock(r *Result, s *ddl.Statement) {
	unlocked := func(name ddl.Name) bool { return !m.locked[m.key(name)] }
	switch {
	case m.locked == nil:
	case slices.Contains(allowedUnderLock, s.Kind) && len(s.Tables) > 0 && !slices.ContainsFunc(s.Tables, unlocked):
	case m.galera:
		r.note(Splits, Dangerous, "under LOCK TABLES, the first node may refuse it after the others have got it: unlock first")
	default:
		r.reject("it is under LOCK TABLES")
	}
}

// checkLocked notes a table that a statement cannot use under LOCK TABLES.
func (m *migration) checkLocked(r *Result, t *table, writes bool) {
	if writable, locked := m.locked[t.name]; m.locked != nil && !t.temporary() && (!locked || (writes && !writable)) {
		r.reject("LOCK TABLES does not include %s for this use", t.name)
	}
}

// releaseGone forgets the locks on tables that were dropped or renamed.
func (m *migration) releaseGone() {
	maps.DeleteFunc(m.locked, func(name ddl.Name, _ bool) bool { return m.tables[name].missing() })
}

// onlyTemporary reports whether a definition stays in the session. It notes one that is sent to the other nodes although
// it uses a temporary table: they see the table that this hides, or none.
func (m *migration) onlyTemporary(ctx context.Context, r *Result, s *ddl.Statement) bool {
	temporary := func(name ddl.Name) bool { return m.table(ctx, name).temporary() }
	switch {
	case s.Temporary:
		return true
	case !slices.ContainsFunc(slices.Concat(s.Tables, s.To), temporary):
		return false
	case len(s.Tables) == 1 && slices.Contains([]ddl.Kind{ddl.AlterTable, ddl.TruncateTable, ddl.DropTable}, s.Kind):
		return true
	case s.Kind == ddl.DropTable && m.locked == nil:
		return false
	}
	r.note(Splits, Unknown, "it uses a temporary table, which the other nodes do not have: they may do something else")
	return false
}

// finish notes what the end of the file would undo.
func (m *migration) finish() {
	for _, r := range m.transaction.writes {
		r.note(Uncommitted, Unknown, "the file does not commit it, so it is rolled back unless your tool does: add COMMIT")
	}
}
