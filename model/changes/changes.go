// Package changes compares the time before a moment with the time after it, and ranks what changed by its cost.
// Across does so for snapshots, Between for the history, and Dearer finds the moments by itself.
package changes

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/topsql"
)

// Past yields the snapshots after one time and up to another, oldest first. The caller may change their samples.
type Past func(after, until time.Time) iter.Seq[*model.Snapshot]

// Kind is what has changed.
type Kind uint8

// The kinds.
const (
	Statement Kind = iota
	Account
	Rate
	Setting
	Schema
)

// Steps is the number of points that a graph has for each period.
const Steps = 8

// Row is one change.
type Row struct {
	Kind Kind
	// Name is a statement's normal form, an account or a setting. It is empty for a schema change that was only counted.
	Name string
	// Nodes are names. A rate that is the sum of all has none, and so has a schema change whose sender is unknown.
	Nodes []string
	// Accounts are those that a statement which got worse comes from, as far as is known.
	Accounts []string
	// Verb is the kind of a schema change that was only counted, such as DROP INDEX.
	Verb string

	Change        topsql.Change
	Before, After topsql.Usage
	Graph         []model.Real // Steps points before the moment, and as many after it
	Statement     *topsql.Row
	Metric        metrics.Metric
	// Suspect is true for a statement that is not proved to cost more, but best explains why more rows are read.
	Suspect bool

	// Was and Is are the values of a setting.
	Was, Is string
	// A setting or the schema changed between From and To. For a statement, they are when the history first shows it.
	From, To time.Time
}

// Cost returns how many more threads are busy than before. It is 0 for what has no time of its own.
func (r *Row) Cost() float64 { return r.After.Load() - r.Before.Load() }

// Report is what changed across a moment.
type Report struct {
	Rows []Row
	// Unsure are statements that seem to cost more, but were seen too seldom to tell.
	Unsure        []Row
	Before, After time.Duration // the time that statements were watched
	Counted       bool          // the servers counted the statements; otherwise they were sampled
	// Unexplained is true if more rows are read, and no statement is even suspected yet.
	Unexplained bool
	// Reach says what the history covers, if it lacks one of the periods.
	Reach string
	// Incidents are those of the history. The console has its own events for what it remembers.
	Incidents []model.Event
}

// Across compares the time from a moment until another with as long a time before it, and with a minute at least.
// oldest is where the past begins. recent has the last snapshots up to until whose threads were sampled many times a
// second, if there are any.
func Across(past Past, oldest, moment, until time.Time, recent []*model.Snapshot) *Report {
	start := moment.Add(-max(until.Sub(moment), time.Minute))
	if start.Before(oldest) {
		start = oldest.Add(-time.Nanosecond)
	}
	earlier, later := remember(past, start, moment), remember(past, moment, until)
	counted := earlier.countable() && later.countable()
	before, after := earlier.period(past, counted), later.period(past, counted)
	r := compare(before, after)
	if hasUnexplainedReads(r.Rows) {
		r.addSuspect(before, after, recent)
	}
	slices.SortFunc(r.Rows, byCost)
	r.addEdits(editsIn(past(start, until)), moment)
	return r
}

func compare(before, after *period) *Report {
	seconds := func(p *period) time.Duration { return time.Duration(p.seconds * float64(time.Second)) }
	r := &Report{Before: seconds(before), After: seconds(after), Counted: before.counted && after.counted}
	for _, row := range slices.Concat(statements(before, after), accounts(before, after), rates(before, after)) {
		switch {
		case row.Change.Certain():
			r.Rows = append(r.Rows, row)
		case row.isUnsure():
			r.Unsure = append(r.Unsure, row)
		}
	}
	slices.SortFunc(r.Unsure, byCost)
	return r
}

func editsIn(snapshots iter.Seq[*model.Snapshot]) []longterm.Edit {
	var editor longterm.Editor
	for s := range snapshots {
		editor.Add(s)
	}
	return editor.Reports
}

// Edits returns the changes of settings and schemas that snapshots show, the newest first.
func Edits(snapshots iter.Seq[*model.Snapshot]) []Row { return RowsOf(editsIn(snapshots)) }

// RowsOf returns each change that is reported once, the newest first.
func RowsOf(reports []longterm.Edit) (rows []Row) {
	for _, e := range longterm.Settled(reports) {
		row := Row{Kind: Schema, Name: e.Statement, Verb: e.Verb, Nodes: e.Nodes, From: e.From, To: e.To}
		if e.Setting != "" {
			row.Kind, row.Name, row.Was, row.Is = Setting, e.Setting, e.Was, e.Is
		}
		rows = append(rows, row)
	}
	return rows
}

// addEdits lists those that were made after a moment.
func (r *Report) addEdits(reports []longterm.Edit, moment time.Time) {
	edits := slices.DeleteFunc(RowsOf(reports), func(e Row) bool { return !e.To.After(moment) })
	r.Rows = slices.Insert(r.Rows, placeOfEdits(r.Rows), edits...)
}

// isUnsure reports whether a statement seems to cost more, although that may be chance.
func (r *Row) isUnsure() bool {
	const leastCalls = 5
	return r.Kind == Statement && r.Change == topsql.TooFew && r.Before.Calls == 0 && r.After.Calls >= leastCalls
}

// Worse reports whether the change costs time, or is suspected to.
func (r *Row) Worse() bool { return r.Change.Worse() || r.Suspect }

// byCost puts what fails first, and then what got worse.
func byCost(a, b Row) int {
	return cmp.Or(
		lists.FalseFirst(b.Change == topsql.Failing, a.Change == topsql.Failing),
		lists.FalseFirst(b.Worse(), a.Worse()), cmp.Compare(math.Abs(b.Cost()), math.Abs(a.Cost())),
		cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Metric, b.Metric),
		slices.Compare(a.Nodes, b.Nodes),
	)
}

// placeOfEdits returns where settings and schema changes stand, which have no cost of their own: behind the two
// costliest rows, and behind all that keep a whole thread busy.
func placeOfEdits(rows []Row) int {
	for place := range rows {
		cost := rows[place].Cost()
		if rows[place].Change == topsql.Failing {
			continue
		}
		if cost <= 0 || (place >= 2 && cost < 1) {
			return place
		}
	}
	return len(rows)
}

// Rename replaces the names of accounts.
func Rename(rows []Row, name func(string) string) {
	for i := range rows {
		r := &rows[i]
		if r.Kind == Account {
			r.Name = name(r.Name)
		}
		var accounts []string
		for _, account := range r.Accounts {
			accounts = lists.AppendNew(accounts, name(account))
		}
		r.Accounts = accounts
	}
}
