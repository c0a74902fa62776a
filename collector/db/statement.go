package db

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// Statement is a declarative query, with a form for each kind of server. Each subject has its own file.
type Statement struct {
	Name     string        // for messages and tests
	Subject  model.Subject // 0 if run on every tick or connection
	Cadence  Cadence       // of a statement with a Subject
	Grant    string        // the privilege to suggest if access is denied
	Absent   string        // the message if the table does not exist
	Forms    []Form        // the first that supports the server is used
	Prepared bool          // runs unchanged on every tick, so it is prepared
	// Dirty retries with wsrep_dirty_reads, for results that are useful on a non-Primary node. Such a node of PXC
	// 5.7 refuses even a SELECT without tables.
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
	// misleads reports whether a form's answer is wrong on this server. The session then uses the next form.
	misleads func(*Form, *model.Sample) bool
	// instead reads a cheaper source if the statement, or one of its parts, would cost the server too much now.
	instead func(*Session, context.Context, *model.Sample) error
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
	all := []*Statement{identity, self, access, Status, wideStatus, Processes, ShowProcesses, beatTables, otherEngines}
	all = slices.Concat(all, tallyParts, tallyDetails, usageParts, OSThreads.Parts)
	all = append(all, tableWrites, usageStatus, calmStatus)
	for _, st := range Slow {
		if len(st.Forms) > 0 {
			all = append(all, st)
		}
		all = append(all, st.Parts...)
	}
	return all
}

// inList formats names as the list of an IN clause. A server sorts it at each execution, which costs less if it is sorted.
func inList(names []string) string {
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	for i, name := range names {
		names[i] = quote.Literal(name)
	}
	return "(" + strings.Join(names, ",") + ")"
}

// AskAll issues a statement, or all its parts.
func (s *Session) AskAll(ctx context.Context, st *Statement, sample *model.Sample, rows int) error {
	if sample.At.After(s.load.At) && sample.Status.ThreadsRunning.Known {
		s.load = cost.LoadOf(&sample.Status, sample.At)
	}
	ask := s.askParts
	if len(st.Forms) > 0 {
		ask = s.askWhole
	}
	err := ask(ctx, st, sample, rows)
	if st.instead != nil && errors.Is(err, cost.ErrRefused) {
		err = st.instead(s, ctx, sample)
	}
	if err == nil && st.Then != nil {
		err = st.Then(s, ctx, sample)
	}
	if err == nil && st.Done != nil {
		st.Done(sample)
	}
	return err
}

func (s *Session) askWhole(ctx context.Context, st *Statement, sample *model.Sample, rows int) error {
	err := s.Ask(ctx, st, sample, rows)
	if st.Dirty && IsServerError(err, errNotReady) {
		return s.askDirty(ctx, st, sample, rows)
	}
	return err
}

func (s *Session) askParts(ctx context.Context, st *Statement, sample *model.Sample, rows int) (tooCostly error) {
	st.Start(sample)
	for _, part := range st.Parts {
		if part.Unless != nil && part.Unless(sample) {
			continue
		}
		switch err := s.askWhole(ctx, part, sample, rows); {
		case err == nil:
		case Broken(err):
			return err
		case st.instead != nil && errors.Is(err, cost.ErrRefused):
			tooCostly = err
		case part.Refused != nil:
			part.Refused(sample, err)
		case !errors.Is(err, ErrNoForm):
			return err
		}
	}
	return tooCostly
}

// errNotReady is ER_UNKNOWN_COM_ERROR: "WSREP has not yet prepared node for
// application use".
const errNotReady = 1047

// askDirty runs one statement with wsrep_dirty_reads on.
func (s *Session) askDirty(ctx context.Context, st *Statement, sample *model.Sample, rows int) error {
	if err := s.Exec(ctx, DirtyReads); err != nil {
		return err
	}
	asked := s.Ask(ctx, st, sample, rows)
	if Broken(asked) {
		return asked
	}
	return errors.Join(asked, s.Exec(ctx, NoDirtyReads))
}
