package model

import "time"

// Average is how often something has happened on a server, in how many seconds and among how many statements.
type Average struct {
	Events     float64 `json:"events"`
	Seconds    float64 `json:"seconds"`
	Statements float64 `json:"statements"`
}

// Exceeds reports whether something happens far more often than it usually does.
func (a Average) Exceeds(usual Average) bool {
	const bySecond, byStatement = 5, 3 // the load of a day varies less
	return a.Events*usual.Seconds >= bySecond*usual.Events*a.Seconds ||
		a.Events*usual.Statements >= byStatement*usual.Events*a.Statements
}

// Baseline is how often a node usually has a rule's symptom. Its JSON form is stored.
type Baseline struct {
	Rule  string       `json:"rule"`
	Kind  BaselineKind `json:"kind,omitempty"`
	Node  string       `json:"node"` // ID
	Usual Average      `json:"usual"`
	At    time.Time    `json:"exceeded"` // when it was last noted, or exceeded
}

// BaselineKind says when a baseline was noted.
type BaselineKind string

// The kinds of baselines.
const (
	BaselineFrozen BaselineKind = ""      // when a fault began
	BaselineCalm   BaselineKind = "calm"  // while clients worked, and nothing was wrong
	BaselineHabit  BaselineKind = "habit" // when it last excused the symptom
)

// Expired reports whether a fault has been over for longer than its pauses last, or nobody has looked for a month.
func (b Baseline) Expired(now time.Time) bool {
	if b.Kind == BaselineFrozen {
		return now.Sub(b.At) > time.Hour
	}
	return now.Sub(b.At) > 30*24*time.Hour
}
