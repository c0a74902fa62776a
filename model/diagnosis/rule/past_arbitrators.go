package rule

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/settings"
)

// Arbitration tracks the number of arbitrators over time. Its JSON form is stored.
type Arbitration struct {
	Most    int           `json:"most"` // highest stable count
	Now     int           `json:"now"`  // members without an address in the last Primary view, capped at Most
	view    int64         // conf_id of the last view with Most arbitrators
	Seen    time.Time     `json:"seen"` // when that view was last seen
	rounds  int           // consecutive snapshots with more than Most
	Stalled time.Duration `json:"stalled_ns"`
	Lost    bool          `json:"lost"` // commits stalled for about evs.suspect_timeout before the first one left
}

// arbitratorMissedFor is how long one that has left is reported, as long as a member is.
const arbitratorMissedFor = 30 * 24 * time.Hour

// arbitratorRounds is how many snapshots confirm a new arbitrator: a joining server briefly has no address either.
const arbitratorRounds = 3

// update records the arbitrators, ignoring counts that a joiner makes uncertain.
func (a *Arbitration) update(p *Past, s *model.Snapshot) {
	c := s.SolePrimary()
	if c == nil || !c.Size.Known || len(c.Members) == 0 {
		return
	}
	if c.Arbitrators > a.Most {
		if a.rounds++; a.rounds < arbitratorRounds {
			return
		}
		a.Most = c.Arbitrators
	}
	a.rounds = 0
	if !a.Seen.IsZero() && s.At.Sub(a.Seen) > arbitratorMissedFor {
		a.Most = a.Now
	}
	if known := len(s.ArbitratorHosts); known > a.Most {
		a.Most, a.Seen = known, time.Time{}
	}
	before := a.Now
	a.Now = min(a.Most, max(0, int(c.Size.V)-len(c.Members)))
	switch {
	case a.Now == a.Most:
		a.view, a.Seen, a.Lost = c.ConfID.Or(-1), s.At, false
	case before == a.Most:
		a.Stalled, a.Lost = p.standstill(s, c, a.view)
	}
}

// standstill returns how long commits had stalled on all nodes when a view ended, and whether that suggests a member
// timed out.
func (p *Past) standstill(s *model.Snapshot, c *model.Component, view int64) (stood time.Duration, lost bool) {
	for i, id := range c.Nodes {
		n := s.Node(id)
		still := p.Node(id).standstill(view)
		if i == 0 || still < stood {
			stood = still
		}
		// Samples are a second apart, so up to a second of the stall may be missed.
		lost = (i == 0 || lost) && still >= suspectTimeout(n)*4/5
	}
	return stood, lost
}

// standstill returns the longest stall near the end of a view. It must follow steady commits, since an idle cluster
// proves nothing. In-flight writes are delivered when the lost member is evicted, just before the view changes.
func (p *NodePast) standstill(view int64) (longest time.Duration) {
	const flowing, near = 3, 3 * time.Second
	var points []galera.QueuePoint
	for _, q := range p.Queue {
		if q.View == view {
			points = append(points, q)
		}
	}
	stopped, moves := 0, 0 // index of the last advance, and the number of consecutive advances
	for i := 1; i < len(points); i++ {
		switch {
		case points[i].Applied > points[i-1].Applied:
			if stopped != i-1 {
				moves = 0
			}
			stopped = i
			moves++
		case moves >= flowing && points[len(points)-1].At.Sub(points[i].At) <= near:
			longest = max(longest, points[i].At.Sub(points[stopped].At))
		}
	}
	return longest
}

// suspectTimeout returns evs.suspect_timeout, 5 s by default.
func suspectTimeout(n *model.Node) time.Duration {
	value, _ := n.ProviderOption("evs.suspect_timeout")
	if d, ok := settings.ParsePeriod(value); ok && d > 0 {
		return d
	}
	return 5 * time.Second
}
