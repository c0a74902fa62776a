// Package source schedules all that is read beside the samples. A source is declared once, as an Of. When it is read,
// how long a verdict waits for it, and what is reported while it is missing all follow from that.
package source

import (
	"context"
	"errors"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/model"
)

// Source is an *Of.
type Source interface {
	// Describe returns its ID and What.
	Describe() (id, what string)
	schedule() schedule
}

// Of declares a source of a T. Except for Read, its functions run on the collector's goroutine and must not wait.
type Of[T any] struct {
	ID   string // in JSON, in metrics, and in the Reads of rules
	What string // what is not seen without it; "" if no verdict depends on it

	ForCluster bool             // one reading stands for all nodes, and Job.Node is nil
	Applies    func(Job) bool   // nil: always
	Key        func(Job) string // if it changes, what was read is forgotten
	// Symptom, if set, is asked after the diagnosis. The source is read, and remembered, only while it holds.
	Symptom func(Job) bool

	Grant string      // to name if the server denies the read
	Grows cost.Growth // a source whose cost grows is not read while the server has a pile-up

	// Every is the usual interval. A reading is repeated sooner after a failure or a reconnect, and while a finding
	// rests on it. Due replaces all of that.
	Every time.Duration
	Due   func(Job, *T) bool

	Timeout time.Duration
	Wait    time.Duration // of a one-shot command for the first reading; after that, it names the gap
	Decides bool          // there is no verdict before the first reading has ended

	// Read changes a shallow copy of the last value, which is kept even with an error. See Cut and Denied.
	Read func(context.Context, Job, *T) error
	// State takes the place of Read for data that arrives by itself.
	State func(Job) error
	Took  func(Job, T) // optional: called as soon as Read has returned
	Put   func(Job, T) // optional: adds the last value, or the zero value, to each snapshot
}

// Describe implements Source.
func (o *Of[T]) Describe() (id, what string) { return o.ID, o.What }

// Job is a source on one node at one time.
type Job struct {
	*model.Snapshot
	Node     *model.Node
	Began    time.Time // of the last read; zero before the first
	Failures int       // in a row
}

// Age returns the time since the last read began. Before the first, it exceeds any interval.
func (j Job) Age() time.Duration { return j.At.Sub(j.Began) }

// Answers is an Applies for all kinds of servers.
func Answers(j Job) bool { return j.Node.Up() }

// gapError is an error that knows its state.
type gapError model.SourceReading

func (e *gapError) Error() string { return e.Why }

// The errors that are no failures.
var (
	ErrNotApplicable       = errors.New("not applicable")
	ErrPending       error = &gapError{State: model.Pending, Why: "no answer yet"}
	ErrNoHost              = NoHost("no host access")
)

// NoHost is Denied for a read that host access would allow.
func NoHost(why string) error { return &gapError{State: model.Denied, Why: why, NoHost: true} }

// Cut is the error of a read that has got only a part.
func Cut(why string) error { return &gapError{State: model.Cut, Why: why} }

// Denied is the error of a read that waiting will not help. The grant may be "".
func Denied(why, grant string) error { return &gapError{State: model.Denied, Why: why, Grant: grant} }

// Lacks is Denied for a privilege.
func Lacks(grant string) error { return Denied("the account lacks "+grant, grant) }

// IsGap reports whether an error is one of this package's, and so says nothing against a connection.
func IsGap(err error) bool {
	_, is := errors.AsType[*gapError](err)
	return is
}

// readingOf returns a Reading without a state for a source that does not apply.
func (o *Of[T]) readingOf(err error) model.SourceReading {
	switch {
	case err == nil:
		return model.SourceReading{Source: o.ID, State: model.Complete}
	case errors.Is(err, ErrNotApplicable):
		return model.SourceReading{}
	case o.Grant != "" && db.IsServerError(err, db.Denied...):
		err = Lacks(o.Grant)
	}
	if gap, ok := errors.AsType[*gapError](err); ok {
		return model.SourceReading{Source: o.ID, State: gap.State, Why: gap.Why, Grant: gap.Grant, NoHost: gap.NoHost}
	}
	return model.SourceReading{Source: o.ID, State: model.Failed, Why: model.Printable(err.Error(), 300)}
}
