package alter

import (
	"context"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/indexadvice"
	"github.com/galeratop/galeratop/model/topsql"
)

// Adviser plans a statement.
type Adviser interface {
	Advise(context.Context, indexadvice.Question) (*indexadvice.Advice, error)
}

// What a new index has done for its statement. They are the codes of the last move.
const (
	CodeCheap    = "statement-cheap"
	CodeIgnored  = "index-ignored"
	CodeNotCheap = "statement-not-cheap"
	CodeUnproven = "statement-not-measured" // there is no evidence either way
)

// Proof is what is seen of a statement after the change.
type Proof struct {
	Timing *Timing             // nil if it was not seen
	Plan   *indexadvice.Advice // nil if the statement's own plan could not be read
}

// Explain reads the plan of a statement that was timed, or returns nil. The adviser may be nil.
func Explain(ctx context.Context, by Adviser, s *model.Snapshot, t *Timing) *indexadvice.Advice {
	n := s.Node(t.Node)
	if by == nil || t.Example.Query == "" || n == nil || !n.Up() {
		return nil
	}
	a, err := by.Advise(ctx, indexadvice.Question{Node: n, Process: t.Example, Awaits: true})
	if err != nil || a.Read == 0 || a.OfSelect {
		return nil
	}
	return a
}

// After returns the timing, with the plan's rows where the servers count none.
func (p Proof) After() *Timing {
	if p.Plan == nil || (p.Timing != nil && p.Timing.Rows.V > p.Plan.Read) {
		return p.Timing
	}
	after := Timing{}
	if p.Timing != nil {
		after = *p.Timing
	}
	after.Rows = model.N(p.Plan.Read)
	return &after
}

// PassesOver reports whether the index would serve the statement, and the server does not choose it.
func (p Proof) PassesOver(index string) bool {
	unused := func(r indexadvice.Reason) bool { return r.Code == indexadvice.Unused && r.Index == index }
	return p.Plan != nil && slices.ContainsFunc(p.Plan.Reasons, unused)
}

// Judge returns one of the codes. Rows count before time, which kills and other load change too.
func (p Proof) Judge(o *Order) string {
	const gain, fewRows = 3, 1000
	before, after := o.Before, p.After()
	uses := func(s indexadvice.Step) bool { return s.Index == o.Index.Name }
	switch {
	case after != nil && before.Rows.Known && after.Rows.Known && after.Rows.V*gain <= before.Rows.V:
		return CodeCheap
	case p.Plan != nil && len(p.Plan.Cures) == 0 && !slices.ContainsFunc(p.Plan.Steps, uses):
		return CodeIgnored
	case after == nil:
		return CodeCheap
	case before.Rows.Known && after.Rows.Known:
		return CodeNotCheap
	}
	readsFew := p.Plan != nil && p.Plan.Read <= fewRows && slices.ContainsFunc(p.Plan.Steps, uses)
	return judgeTime(before, after, readsFew)
}

// judgeTime decides where rows are not counted. readsFew says that the plan reads few rows through the index.
func judgeTime(before, after *Timing, readsFew bool) string {
	change := topsql.Compare(before.usage(), after.usage())
	switch {
	case change == topsql.Faster || change == topsql.TooFast:
		return CodeCheap
	case before.Sampled || after.Sampled:
		// Samples cannot show that a call is as slow as it was, since faster calls may come more often.
		if readsFew || change == topsql.Quieter {
			return CodeCheap
		}
	case change == topsql.Same || change.Worse():
		return CodeNotCheap
	}
	return CodeUnproven
}
