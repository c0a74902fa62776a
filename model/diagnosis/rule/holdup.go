package rule

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// This file remembers short stalls of writers, each of which is over before a rule about the present has confirmed
// it, and the heavy statements that ran meanwhile.

// HoldupWork is a heavy statement, as it was last seen.
type HoldupWork struct {
	Node   string // ID
	Thread model.Process
	At     time.Time
}

// Holdup is a time in which a writer waited.
type Holdup struct {
	Node     string // ID
	From, To time.Time
	Work     HoldupWork
}

const (
	kept = time.Minute
	// Afterwards is how long heavy work may still hold writers up: the other nodes apply it after its client is done.
	Afterwards = 4 * time.Second
)

// Holdups has the stalls of the last minute that came with heavy work, oldest first.
type Holdups struct {
	Work   HoldupWork
	Stalls []Holdup
}

// Forget drops what is old.
func (m *Holdups) Forget(now time.Time) {
	m.Stalls = slices.DeleteFunc(m.Stalls, func(s Holdup) bool { return now.Sub(s.To) > kept })
}

// Waited notes that a writer has waited from one time to another.
func (m *Holdups) Waited(node string, from, to time.Time) {
	const rounding = 300 * time.Millisecond
	if last := len(m.Stalls) - 1; last >= 0 && m.Stalls[last].To.Sub(from) > rounding {
		m.Stalls[last].To = to
		return
	}
	// Work that began well into the stall is another of its victims.
	began := m.Work.At.Add(-m.Work.Thread.Time)
	if to.Sub(m.Work.At) < Afterwards && began.Sub(from) < Afterwards {
		m.Stalls = append(m.Stalls, Holdup{node, from, to, m.Work})
	}
}
