package pager

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model/privacy"
)

// Stored is what a watcher keeps for the next one, as JSON.
type Stored struct {
	Firing []Problem `json:"firing"`
	Unsent []Message `json:"unsent"`
	// Stops has the nodes in a planned stop, by their IDs, with the time for which each has been away.
	Stops map[string]time.Duration `json:"stops_ns,omitempty"`
	// Stopped has when each of those took its leave.
	Stopped map[string]time.Time `json:"stopped,omitempty"`
	// Pending are the problems that have not lasted long enough yet.
	Pending []Pending `json:"pending,omitempty"`
	// Clocks has the times of the problems that fire, by their keys.
	Clocks map[string]Clocks `json:"clocks,omitempty"`
}

// Pending is a problem that does not fire yet.
type Pending struct {
	Problem Problem `json:"problem"`
	Spells  []spell `json:"spells"`
	Clocks  Clocks  `json:"clocks"`
	Present bool    `json:"present"` // in the last snapshot
}

// Save returns what the next tracker needs. It has no messages.
func (t *Tracker) Save() Stored {
	left := Stored{Firing: t.Firing(), Clocks: map[string]Clocks{}}
	left.Stops, left.Stopped = map[string]time.Duration{}, map[string]time.Time{}
	for id, m := range t.stops {
		if (m.planned || !m.stopped.IsZero()) && m.back == 0 {
			left.Stops[id], left.Stopped[id] = m.away, m.stopped
		}
	}
	for _, p := range t.problems {
		if p.firing {
			left.Clocks[p.Key] = p.Clocks
		} else {
			left.Pending = append(left.Pending, Pending{p.Problem, slices.Clone(p.spells), p.Clocks, p.present || p.resumed})
		}
	}
	return left
}

// Resume takes over what an earlier tracker has left.
func (t *Tracker) Resume(left Stored) {
	for _, p := range left.Firing {
		clocks, known := left.Clocks[p.Key]
		if !known {
			clocks.LastCritical = p.Last
		}
		t.problems = append(t.problems, &tracked{Problem: p, firing: true, resumed: true, Clocks: clocks})
	}
	for _, p := range left.Pending {
		t.problems = append(t.problems, &tracked{
			Problem: p.Problem, spells: slices.Clone(p.Spells), Clocks: p.Clocks, resumed: p.Present,
		})
	}
	t.stops = plannedStops{}
	for id, away := range left.Stops {
		t.stops[id] = &member{planned: true, resumed: true, away: away, stopped: left.Stopped[id]}
	}
}

// Mask takes the values of statements out of its findings, in place.
func (s *Stored) Mask(values *privacy.Redactor) {
	mask := func(p *Problem) { p.Finding, p.Latest = values.Finding(&p.Finding), values.Finding(&p.Latest) }
	for i := range s.Firing {
		mask(&s.Firing[i])
	}
	for i := range s.Pending {
		mask(&s.Pending[i].Problem)
	}
	for i := range s.Unsent {
		m := &s.Unsent[i]
		m.Problem.Finding, m.Headline = values.Finding(&m.Problem.Finding), values.Sentence(m.Headline)
	}
}
