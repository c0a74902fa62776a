package serve

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/ui/pager"
)

// Stored is what serve keeps for its next run, as JSON.
type Stored struct {
	Election
	At   time.Time `json:"time,omitzero"`
	Down []string  `json:"down,omitempty"` // the IDs of the nodes that were confirmed down
	// Busy has since when clients write on each node, by its ID.
	Busy      map[string]time.Time `json:"busy,omitempty"`
	Incidents pager.Stored         `json:"incidents,omitzero"`
}

func (s *Server) save(now time.Time) *Stored {
	next := &Stored{Election: s.checker.writer, At: now, Incidents: s.incident.Save()}
	next.Busy = map[string]time.Time{}
	for id, p := range s.checker.pasts {
		if !p.busySince.IsZero() {
			next.Busy[id] = p.busySince
		}
		if p.down {
			next.Down = append(next.Down, id)
		}
	}
	slices.Sort(next.Down)
	return next
}

func (s *Server) resume(left Stored) {
	s.checker.writer, s.checker.pasts = left.Election, map[string]*past{}
	for _, id := range left.Down {
		s.checker.pasts[id] = &past{down: true}
	}
	s.checker.current = time.Since(left.At) <= unseenWriterFor
	for id, since := range left.Busy {
		if s.checker.current {
			s.checker.pasts[id] = &past{busySince: since}
		}
	}
	s.incident.Resume(left.Incidents)
}

// differs reports whether another one would change an answer. The times of the incidents are saved only at the end.
func (s *Stored) differs(other *Stored) bool {
	sameKey := func(a, b pager.Problem) bool { return a.Key == b.Key }
	sameIncidents := slices.EqualFunc(s.Incidents.Firing, other.Incidents.Firing, sameKey)
	return s.Election != other.Election || !slices.Equal(s.Down, other.Down) || !sameIncidents
}
