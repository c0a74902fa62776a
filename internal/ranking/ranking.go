// Package ranking is the result of galeratop top: statements by their total time, from snapshots or slow logs.
package ranking

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/privacy"
	"github.com/galeratop/galeratop/sqltext"
)

// Ranking is the statements of a period, the costliest first.
type Ranking struct {
	Version    int          `json:"version"`
	From       time.Time    `json:"from,omitzero"`
	To         time.Time    `json:"to,omitzero"`
	Seconds    float64      `json:"total_seconds"`
	Distinct   int          `json:"distinct"`
	Statements []*Statement `json:"statements"`
	Before     *Period      `json:"before,omitempty"` // what it is compared with
	Notes      []string     `json:"notes,omitempty"`
}

// Period is a span of time. An end that is zero is open.
type Period struct {
	From time.Time `json:"from,omitzero"`
	To   time.Time `json:"to,omitzero"`
}

// Statement is all calls with one normal form.
type Statement struct {
	Text string `json:"statement"`
	Cut  bool   `json:"cut,omitempty"` // it may be several that begin alike
	Figures
	Nodes     map[string]float64 `json:"seconds_by_node"`
	Schema    string             `json:"schema,omitempty"` // of the example
	Example   string             `json:"example,omitempty"`
	ExampleAt time.Time          `json:"example_at,omitzero"`
	Change    Change             `json:"change,omitempty"`
	Before    *Figures           `json:"before,omitempty"`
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
}

// Change is how a statement differs from the period before.
type Change string

// The changes.
const (
	New    Change = "new"
	Slower Change = "slower" // each call
	Busier Change = "busier" // all calls together
)

const otherStatements = "(other statements)"

func rank(statements []*Statement, p Period, notes []string) *Ranking {
	r := &Ranking{Version: 1, From: p.From, To: p.To, Distinct: len(statements), Statements: statements, Notes: notes}
	slices.SortFunc(statements, func(a, b *Statement) int {
		return cmp.Or(cmp.Compare(b.Seconds, a.Seconds), cmp.Compare(a.Text, b.Text))
	})
	for _, s := range statements {
		r.Seconds += s.Seconds
	}
	for _, s := range statements {
		s.Cut = sqltext.IsCut(s.Text)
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

// Overlaps reports whether any of the time between from and to is in the period.
func (p Period) Overlaps(from, to time.Time) bool {
	return !to.Before(p.From) && (p.To.IsZero() || !from.After(p.To))
}

// Compare marks what has changed since an earlier period, and lists that first.
func (r *Ranking) Compare(before *Ranking) {
	const ratio = 1.5
	r.Before = &Period{before.From, before.To}
	longer := Period{r.From, r.To}.seconds() / r.Before.seconds()
	earlier := make(map[string]*Figures, len(before.Statements))
	for _, s := range before.Statements {
		earlier[s.Text] = &s.Figures
	}
	var changed, same []*Statement
	for _, s := range r.Statements {
		s.Before = earlier[s.Text]
		atLeast := s.Seconds - s.Margin*r.Seconds
		switch was := s.Before; {
		case atLeast < r.Seconds/100: // it does not matter, or may be chance
		case was == nil:
			s.Change = New
		case was.Mean.Known && s.Mean.V > ratio*was.Mean.V:
			s.Change = Slower
		case atLeast > ratio*longer*(was.Seconds+was.Margin*before.Seconds):
			s.Change = Busier
		}
		if s.Change == "" {
			same = append(same, s)
		} else {
			changed = append(changed, s)
		}
	}
	copy(r.Statements, slices.Concat(changed, same))
}

// Redact removes values and account names.
func (r *Ranking) Redact() {
	for _, s := range r.Statements {
		s.Text, s.Example = privacy.Form(s.Text), ""
	}
}
