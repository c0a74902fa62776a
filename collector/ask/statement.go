package ask

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Statement is a declarative query, with a form for each kind of server. Each subject has its own file.
type Statement struct {
	Name     string        // for messages and tests
	Subject  model.Subject // 0 if run on every tick or connection
	Grant    string        // the privilege to suggest if access is denied
	Absent   string        // the message if the table does not exist
	Forms    []Form        // the first that supports the server is used
	Prepared bool          // runs unchanged on every tick, so it is prepared
	// Dirty retries with wsrep_dirty_reads, for results that are useful on a non-Primary node.
	Dirty bool
	// Start and Row parse the result into the sample. Start is optional unless there is a Subject or Parts.
	Start func(*model.Sample)
	Row   func(*model.Sample, Row)
	// Parts run in order and make up one reading. A part with Refused may fail without failing the rest; Unless skips a
	// part that earlier ones made unnecessary. Then runs follow-up queries, and Done comes last.
	Parts   []*Statement
	Refused func(*model.Sample, error)
	Unless  func(*model.Sample) bool
	Then    func(*Session, context.Context, *model.Sample) error
	Done    func(*model.Sample)
}

// Form is a statement's SQL for certain flavours and releases.
type Form struct {
	Flavours []model.Flavour // empty: all
	Since    model.Release   // the first release that understands it; 0: all
	Until    model.Release   // the first release that no longer does; 0: none
	PerfS    bool            // needs performance_schema to be on
	SQL      string          // %d stands for the row limit, if any
	Columns  []string        // the result columns, in order
	// ByName selects Columns by name from a wider result that varies between releases.
	ByName bool
	// Needed is, with ByName, the number of leading columns that are required (0: all). The rest are NULL if missing.
	Needed int
}

// Form returns the first form that supports the server, if any.
func (s *Statement) Form(server *model.Server) (form *Form, ok bool) {
	for i := range s.Forms {
		if s.Forms[i].Supports(server) {
			return &s.Forms[i], true
		}
	}
	return nil, false
}

// Supports reports whether the form works on a server.
func (f *Form) Supports(server *model.Server) bool {
	if server.Release < f.Since || (f.Until > 0 && server.Release >= f.Until) || (f.PerfS && server.PerfSchema != model.On) {
		return false
	}
	return len(f.Flavours) == 0 || slices.Contains(f.Flavours, server.Flavour)
}

// columnIndexes maps the form's columns to the result's. It returns nil if no mapping is needed.
func (f *Form) columnIndexes(got []string) ([]int, error) {
	if !f.ByName {
		if len(got) != len(f.Columns) {
			return nil, fmt.Errorf("the answer has %d columns (%v), not %d", len(got), got, len(f.Columns))
		}
		return nil, nil
	}
	places := make([]int, len(f.Columns))
	for i, name := range f.Columns {
		if places[i] = slices.Index(got, name); places[i] < 0 && (f.Needed == 0 || i < f.Needed) {
			return nil, fmt.Errorf("the answer has no column %s (%v)", name, got)
		}
	}
	return places, nil
}

// Bounded returns the SQL with the row limit filled in. In process lists the given threads sort first, so that the
// limit does not cut them.
func (f *Form) Bounded(rows int, first ...uint64) string {
	sql := f.SQL
	if len(first) > 0 {
		sql = strings.Replace(sql, processRank, processRank+"WHEN ID IN "+idList(first)+" THEN -1 ", 1)
	}
	if strings.Contains(sql, "%d") {
		return fmt.Sprintf(sql, rows)
	}
	return sql
}

// MySQLFamily are the flavours that descend from MySQL.
var MySQLFamily = []model.Flavour{model.FlavourPXC, model.FlavourMySQL, model.FlavourPlain}

// Statements lists all statements that the collector issues, for tests that compare servers.
func Statements() []*Statement {
	return append([]*Statement{identity, self, access, Status, Processes, ShowProcesses}, slowStatements...)
}

// slowStatements are asked on their own cadence or on demand.
var slowStatements = slices.Concat([]*Statement{Variables, values, origins, sources, Members, View, Transactions, Digests, Clock, fileSystems, Files, beatTables}, Locks.Parts, Replication.Parts, BinaryLogs.Parts, Registry.Parts)

// inList formats names as the list of an IN clause.
func inList(names []string) string {
	return "('" + strings.Join(names, "','") + "')"
}
