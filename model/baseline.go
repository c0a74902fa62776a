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

// Baseline is how often a node had a rule's symptom before a fault. Its JSON form is stored.
type Baseline struct {
	Rule     string    `json:"rule"`
	Node     string    `json:"node"` // ID
	Usual    Average   `json:"usual"`
	Exceeded time.Time `json:"exceeded"` // when it last was
}

// Expired reports whether the fault has been over for longer than its pauses last.
func (b Baseline) Expired(now time.Time) bool { return now.Sub(b.Exceeded) > time.Hour }
