// Package top is the result of galeratop top: statements by their total time, from snapshots or slow logs.
package top

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/topsql"
)

// Ranking is the statements of a period, the costliest first.
type Ranking struct {
	Version    int          `json:"version"`
	From       time.Time    `json:"from,omitzero"`
	To         time.Time    `json:"to,omitzero"`
	Seconds    float64      `json:"total_seconds"`
	Distinct   int          `json:"distinct"`
	AtLeast    bool         `json:"distinct_at_least,omitempty"` // rows sum several statements, or are sampled
	Statements []*Statement `json:"statements"`
	Before     *Period      `json:"before,omitempty"` // what it is compared with
	Notes      []string     `json:"notes,omitempty"`
	limit      uint         // at which the list ends; 0 if it is whole
	mayMiss    bool         // a statement can have run without being listed
	allCalls   float64      // of a comparison
	watched    float64      // the seconds of the period that the figures cover
}

// Period is a span of time. An end that is zero is open.
type Period struct {
	From time.Time `json:"from,omitzero"`
	To   time.Time `json:"to,omitzero"`
}

// Statement is all calls with one normal form.
type Statement struct {
	Text     string `json:"statement"`
	Cut      bool   `json:"cut,omitempty"`      // it may be several that begin alike
	Numbered bool   `json:"numbered,omitempty"` // it sums several tables, whose numbers are N in Text
	Figures
	Nodes     map[string]float64 `json:"seconds_by_node"`
	Schema    string             `json:"schema,omitempty"` // of the example
	Example   string             `json:"example,omitempty"`
	ExampleAt time.Time          `json:"example_at,omitzero"`
	Change    Change             `json:"change,omitempty"`
	Before    *Figures           `json:"before,omitempty"`
	Accounts  []string           `json:"accounts,omitempty"` // that a change comes from, as far as is known
	key       string             // Text with N for the numbers of tables, even if it has only one
	sightings float64            // the calls that samples caught; 0 if it is counted
}

// Figures are sums over the period. Times are in seconds.
type Figures struct {
	Seconds  float64    `json:"total_seconds"`
	Share    float64    `json:"share"`
	Margin   float64    `json:"share_margin"` // two standard errors; 0 if it is counted
	Calls    model.Num  `json:"calls"`
	Rate     model.Real `json:"calls_per_second"`
	AtLeast  bool       `json:"at_least,omitempty"` // calls and rows are lower bounds
	Mean     model.Real `json:"mean_seconds"`
	P95      model.Real `json:"p95_seconds"`
	Max      model.Real `json:"max_seconds"`
	Examined model.Num  `json:"rows_examined"`
	Sent     model.Num  `json:"rows_sent"`
	Changed  model.Num  `json:"rows_changed"`
	Failed   model.Num  `json:"errors,omitzero"` // calls that failed, where performance_schema counts them
}

// Change is how a statement differs from the period before.
type Change = topsql.Change

// The changes.
const (
	New     = topsql.Appeared
	Slower  = topsql.Slower
	Busier  = topsql.Busier
	Gone    = topsql.Gone
	Faster  = topsql.Faster
	Quieter = topsql.Quieter
)

const otherStatements = "(other statements)"

func isOthers(s *Statement) bool { return s.Text == otherStatements }

func rank(statements []*Statement, p Period, notes []string) *Ranking {
	r := &Ranking{Version: 1, From: p.From, To: p.To, Statements: statements, Notes: notes}
	r.watched = p.seconds()
	slices.SortFunc(statements, func(a, b *Statement) int {
		othersLast := lists.FalseFirst(isOthers(a), isOthers(b))
		return cmp.Or(othersLast, cmp.Compare(b.Seconds, a.Seconds), cmp.Compare(a.Text, b.Text))
	})
	for _, s := range statements {
		r.Seconds += s.Seconds
		if !isOthers(s) {
			r.Distinct++
		}
	}
	for _, s := range statements {
		s.Cut = sqltext.IsCut(s.Text)
		if s.Cut || isOthers(s) || s.Margin > 0 {
			r.AtLeast = true
		}
		if r.Seconds > 0 {
			s.Share = s.Seconds / r.Seconds
		}
	}
	return r
}

func (p Period) seconds() float64 { return max(p.To.Sub(p.From).Seconds(), 1) }

// Include widens the period, unless from is unknown.
func (p *Period) Include(from, to time.Time) {
	if from.IsZero() {
		return
	}
	if p.From.IsZero() || from.Before(p.From) {
		p.From = from
	}
	if to.After(p.To) {
		p.To = to
	}
}

// Within returns the part of the period that is within another.
func (p Period) Within(other Period) Period {
	if other.From.After(p.From) {
		p.From = other.From
	}
	if !other.To.IsZero() && other.To.Before(p.To) {
		p.To = other.To
	}
	return p
}

// Overlaps reports whether any of the time between from and to is in the period.
func (p Period) Overlaps(from, to time.Time) bool {
	return !to.Before(p.From) && (p.To.IsZero() || !from.After(p.To))
}

// Limit keeps the first statements, and the sum of those that have no row. 0 keeps all.
func (r *Ranking) Limit(most uint) {
	var listed uint
	r.Statements = slices.DeleteFunc(r.Statements, func(s *Statement) bool {
		if !isOthers(s) {
			listed++
		}
		return most > 0 && listed > most && !isOthers(s)
	})
	if listed > most {
		r.limit = most
	}
}

// Redact removes values and account names.
func (r *Ranking) Redact() {
	for _, s := range r.Statements {
		s.Text, s.Example, s.Accounts = privacy.Form(s.Text), "", nil
	}
}
