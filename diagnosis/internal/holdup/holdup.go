// Package holdup remembers short stalls of writers, each of which is over before a rule about the present has confirmed
// it, and the heavy statements that ran meanwhile.
package holdup

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Work is a heavy statement, as it was last seen.
type Work struct {
	Node   string // ID
	Thread model.Process
	At     time.Time
}

// Stall is a time in which a writer waited.
type Stall struct {
	Node     string // ID
	From, To time.Time
	Work     Work
}

const (
	kept = time.Minute
	// Afterwards is how long heavy work may still hold writers up: the other nodes apply it after its client is done.
	Afterwards = 4 * time.Second
)

// Memory has the stalls of the last minute that came with heavy work, oldest first.
type Memory struct {
	Work   Work
	Stalls []Stall
}

// Forget drops what is old.
func (m *Memory) Forget(now time.Time) {
	m.Stalls = slices.DeleteFunc(m.Stalls, func(s Stall) bool { return now.Sub(s.To) > kept })
}

// Waited notes that a writer has waited from one time to another.
func (m *Memory) Waited(node string, from, to time.Time) {
	const rounding = 300 * time.Millisecond
	if last := len(m.Stalls) - 1; last >= 0 && m.Stalls[last].To.Sub(from) > rounding {
		m.Stalls[last].To = to
		return
	}
	// Work that began well into the stall is another of its victims.
	began := m.Work.At.Add(-m.Work.Thread.Time)
	if to.Sub(m.Work.At) < Afterwards && began.Sub(from) < Afterwards {
		m.Stalls = append(m.Stalls, Stall{node, from, to, m.Work})
	}
}
