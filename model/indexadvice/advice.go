package indexadvice

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Question asks for advice on the statement of a thread, or on a text in Process.Query.
type Question struct {
	Node    *model.Node
	Others  []*model.Node // to compare with; Node may be among them
	Process model.Process
	Typed   bool // by our own user, so that it needs no account of its own
	// RunsCode lets Node run the statement's functions while it plans. The other nodes never do.
	RunsCode bool
	Awaits   bool // wait some seconds for another call, if this one has ended and its text cannot be planned
	// Keeps only reads the plans of a running call, for the time when a query rule lets no call run any more.
	Keeps bool
	// Recalls falls back on those plans if no call runs.
	Recalls bool
}

// Advice is the answer. Only Statement holds literals.
type Advice struct {
	Node      string       `json:"node"`
	Steps     []Step       `json:"steps,omitempty"` // worst first
	Sorts     bool         `json:"sorts"`
	Read      int64        `json:"rows_read"`
	ReadAfter int64        `json:"rows_read_after,omitempty"` // with all cures
	Cures     []Cure       `json:"cures,omitempty"`
	Reasons   []Reason     `json:"reasons,omitempty"` // why there is none
	Tables    []*Table     `json:"tables,omitempty"`
	Nodes     []Comparison `json:"nodes,omitempty"`
	Withheld  []string     `json:"withheld,omitempty"`       // parts that may run code, and were replaced
	Typical   bool         `json:"typical_values,omitempty"` // it was planned with values of our choice
	// OfSelect is set if a SELECT was planned in place of an UPDATE or DELETE. Grant is what the account lacks for that.
	OfSelect    bool               `json:"of_select,omitempty"`
	Grant       string             `json:"missing_grant,omitempty"`
	Forced      *Forced            `json:"hint,omitempty"`    // that the cure or the unused index needs
	Guessed     bool               `json:"guessed,omitempty"` // the cures rest on a guess of what some conditions keep
	Schema      string             `json:"-"`
	Statement   string             `json:"-"`
	Explanation *model.Explanation `json:"-"` // the server's table, or why there is no plan
}

// Step is the estimated work on one table.
type Step struct {
	Table  string `json:"table"`
	Access string `json:"access"` // EXPLAIN's type
	Index  string `json:"index,omitempty"`
	Whole  bool   `json:"whole"` // all rows are read, each time
	Times  int64  `json:"times"`
	Read   int64  `json:"rows_read"`           // in total
	Kept   int64  `json:"rows_kept,omitempty"` // 0 if unknown
}

// Code names a reason.
type Code string

// Why no index is advised.
const (
	Function     Code = "function"
	Conversion   Code = "conversion"
	Wildcard     Code = "leading-wildcard"
	Collation    Code = "collation"
	Alternatives Code = "or"
	Offset       Code = "large-offset"
	Stale        Code = "stale-statistics"
	Unused       Code = "unused-index"
	Hint         Code = "index-hint"
	HiddenIndex  Code = "hidden-index"
	OtherNodes   Code = "index-on-other-nodes"
	FewRows      Code = "few-rows"
	OnlySelect   Code = "only-select-planned"
	Contradicted Code = "counters-differ"
	Subquery     Code = "subquery-in-write"
	VectorSearch Code = "vector-search"
	Unread       Code = "unread"
	NoAdvice     Code = "no-advice"
)

// Reason is why no index is advised.
type Reason struct {
	Code   Code     `json:"code"`
	Table  string   `json:"table,omitempty"`
	Column string   `json:"column,omitempty"`
	Index  string   `json:"index,omitempty"`
	Nodes  []string `json:"nodes,omitempty"`
	Error  string   `json:"error,omitempty"` // for Unread
}

// fewRows is the number of rows read below which an index is not worth its cost.
const fewRows = 500

// Analysis is a plan whose conditions have been read. Sample the columns that it wants, then call Advise.
type Analysis struct {
	plan       *Plan
	text       tokens
	schema     string
	tables     []*Table
	now        time.Time
	fixedOrder bool
	hinted     bool
	obstacles  map[*step][]Reason
	work       map[*step]work
}

// Analyse takes over a plan. tables are all that the statement names, or nil: a view can hide any alias.
func Analyse(p *Plan, statement, schema string, tables []*Table, now time.Time) *Analysis {
	a := &Analysis{plan: p, text: tokenize(statement), schema: schema, tables: tables, now: now, obstacles: map[*step][]Reason{}}
	a.fixedOrder = a.text.has("straight_join")
	a.hinted = a.text.hasIndexHint() || hintInComment.MatchString(statement)
	selects := a.text.selects()
	for _, b := range p.blocks {
		a.identify(b, selects)
	}
	for _, b := range p.blocks {
		for _, s := range b.steps {
			a.readFilters(b, s)
		}
	}
	for _, b := range p.blocks {
		a.readOrders(b)
		a.link(b)
	}
	return a
}

func (a *Analysis) obstacle(code Code, b *block, ref columnRef) {
	s, c := b.resolve(ref)
	if s != nil && !slices.ContainsFunc(a.obstacles[s], func(r Reason) bool { return r.Code == code }) {
		a.obstacles[s] = append(a.obstacles[s], Reason{Code: code, Table: s.table.Name.Table, Column: c.Name})
	}
}

// Wanted returns the columns of a table that its sample needs.
func (a *Analysis) Wanted(t *Table) (columns []string) {
	for _, s := range a.plan.steps() {
		if s.table != t {
			continue
		}
		columns = append(columns, columnsOf(slices.Concat(s.filters, s.offered))...)
		if s == s.block.sorted {
			columns = append(columns, s.block.sortBy[0].Column)
		}
		for i := 0; s == s.block.grouped && i < len(s.block.groupedBy); i++ {
			columns = append(columns, s.block.groupedBy[i].Column)
		}
	}
	slices.Sort(columns)
	return slices.Compact(columns)
}

// Advise concludes. unread is why a table or its sample is missing; the plan is then only described.
func (a *Analysis) Advise(peers []Peer, unread error) *Advice {
	for _, s := range a.plan.steps() {
		s.measure(s.filters)
		s.measure(s.offered)
		s.opaque = s.opaque || (unread != nil && len(s.conditions) > 0)
	}
	a.plan.sizeDerived()
	a.work = a.plan.current()
	out := &Advice{Tables: a.tables, Sorts: a.plan.blocks[0].sorts, Nodes: a.compareAll(peers)}
	for _, s := range a.plan.steps() {
		described := a.describe(s)
		out.Steps, out.Read = append(out.Steps, described), out.Read+described.Read
	}
	slices.SortStableFunc(out.Steps, func(x, y Step) int { return cmp.Compare(y.Read, x.Read) })
	switch {
	case unread != nil:
		out.Reasons = append(a.obstaclesOf(float64(out.Read)), Reason{Code: Unread, Error: unread.Error()})
	case slices.ContainsFunc(a.plan.steps(), func(s *step) bool { return s.table == nil && !s.derived }):
		out.Reasons = []Reason{{Code: NoAdvice}}
	case out.Read < fewRows:
		out.Reasons = []Reason{{Code: FewRows}}
	case a.hinted:
		out.Reasons = []Reason{{Code: Hint}}
	default:
		a.prescribe(out, peers)
	}
	return out
}

func (a *Analysis) describe(s *step) Step {
	w := a.work[s]
	out := Step{Table: s.alias, Access: s.access, Index: s.key, Times: count(w.times), Read: count(w.read)}
	out.Whole = s.access == "ALL" && w.read >= s.rows
	if s.table != nil {
		out.Table, out.Whole = s.table.Name.Table, s.scans() && w.read >= s.table.size()
		if !s.opaque && len(s.filters) > 0 {
			out.Kept = count(w.kept)
		}
	}
	return out
}

func count(rows float64) int64 { return int64(max(math.Round(rows), 1)) }

func (a *Analysis) prescribe(out *Advice, peers []Peer) {
	read, possible := float64(out.Read), a.estimate(nil)
	out.Cures = a.cures(min(read/gain, possible/2)) // a server that passes over a fair index may take a better one
	if len(out.Cures) == 1 && a.estimate(out.Cures) > max(read/gain/gain, negligible) {
		out.Cures[0] = a.covered(out.Cures[0])
	}
	for i := range out.Cures {
		if r, exists := a.existing(&out.Cures[i], peers); exists {
			out.Cures, out.Reasons = nil, []Reason{r}
			return
		}
	}
	if len(out.Cures) > 0 {
		out.ReadAfter, out.Forced = count(a.estimate(out.Cures)), a.forced(out.Cures[0].Change.Index.Name)
		out.Guessed = slices.ContainsFunc(a.plan.blocks, (*block).guesses) &&
			slices.ContainsFunc(out.Cures, func(c Cure) bool { return slices.Contains(c.Roles, Sort) })
		return
	}
	out.Reasons = a.obstaclesOf(read)
	if len(out.Reasons) == 0 {
		out.Reasons = staleAmong(a.tables)
	}
	if len(out.Reasons) == 0 {
		out.Reasons = a.unusedVectors()
	}
	if len(out.Reasons) == 0 {
		out.Reasons = []Reason{a.unused(read / gain)}
	}
	if r := out.Reasons[0]; r.Code == Unused {
		out.Forced = a.forced(r.Index)
	}
}

// Doubt withdraws the claim that a statement is or gets cheap, if its plan is another's or a call read far more.
func (a *Advice) Doubt(examined model.Num) {
	switch {
	case a.OfSelect && len(a.Cures) > 0 && comparesWithSubquery(a.Statement):
		a.Cures, a.ReadAfter, a.Forced, a.Guessed, a.Reasons = nil, 0, nil, false, []Reason{{Code: OnlySelect}}
	case len(a.Reasons) == 0 || a.Reasons[0].Code != FewRows:
	case examined.V >= max(a.Read*gain, fewRows):
		a.Read, a.Steps, a.Reasons = examined.V, nil, staleAmong(a.Tables)
		if a.Reasons == nil {
			a.Reasons = []Reason{{Code: Contradicted}}
		}
	case a.OfSelect:
		a.Reasons = []Reason{{Code: OnlySelect}}
	}
}

// unused names an index that the server does not choose, although the rows read reach the goal only with it.
func (a *Analysis) unused(goal float64) Reason {
	for _, s := range a.plan.steps() {
		for i := 0; s.table != nil && i < len(s.table.Definition.Indexes) && a.estimate(nil) <= goal; i++ {
			x := &s.table.Definition.Indexes[i]
			hidden := x.Hidden
			x.Hidden = true
			needed := a.estimate(nil) > goal
			x.Hidden = hidden
			if needed && x.Name != s.key {
				return Reason{Code: Unused, Table: s.table.Name.Table, Index: x.Name}
			}
		}
	}
	return Reason{Code: NoAdvice}
}

// obstaclesOf returns what hinders the steps that do a real part of the work.
func (a *Analysis) obstaclesOf(read float64) (all []Reason) {
	for _, s := range a.plan.steps() {
		if s.table == nil || a.work[s].read < max(read/gain, fewRows) {
			continue
		}
		all = append(all, a.obstacles[s]...)
		if s.table.hasStaleStatistics() {
			all = append(all, Reason{Code: Stale, Table: s.table.Name.Table})
		}
	}
	if s := a.testedAgainstSubquery(); s != nil {
		all = append(all, Reason{Code: Subquery, Table: s.alias})
	}
	if a.plan.blocks[0].offset >= max(read/gain, fewRows) {
		all = append(all, Reason{Code: Offset})
	}
	return all
}
