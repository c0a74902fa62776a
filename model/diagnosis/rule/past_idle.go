package rule

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

const (
	// IdleWatch is how long idle connections are watched before any is judged. One sample cannot tell a leak from a
	// slow pool, which shows itself by using a connection again.
	IdleWatch = 10 * time.Second
	// longIdle needs no watching, so that a check can report an old leak.
	longIdle = 10 * time.Minute
)

// Idleness remembers after how long a pause clients have used their connections again.
type Idleness struct {
	places map[string]*idlePlace // by the ID of a node, or the name of a balancer
}

// idlePlace has the connections of one node or ProxySQL, by their IDs.
type idlePlace struct {
	at     time.Time
	open   map[uint64]model.Connection
	total  int
	pauses map[uint64]pause
	// firstLimit is the max_connections that a node was first seen with.
	firstLimit int64
}

// pause is the longest idleness of a connection that has ended in its use.
type pause struct {
	model.Connection
	ended time.Time
}

// UnusedAfter returns the idleness from which a connection of an account and a client host is unused. It alone decides
// that, for nodes and balancers. An empty host stands for all. watched is how long the node or pool has been full.
func (m *Idleness) UnusedAfter(user, host string, watched time.Duration) time.Duration {
	after := model.LeastIdle
	if watched < IdleWatch {
		after = longIdle
	}
	for _, place := range m.places {
		for _, p := range place.pauses {
			if p.User == user && p.Host == cmp.Or(host, p.Host) {
				after = max(after, 2*p.Idle.Round(time.Second))
			}
		}
	}
	return after
}

// WasRaised reports whether a node's max_connections is higher than it was at first.
func (m *Idleness) WasRaised(n *model.Node) bool {
	place := m.places[n.ID]
	return place != nil && judge.MaxConnections(n) > place.firstLimit
}

// Connections returns the clients among a node's listed threads, with their true hosts as far as those are known.
func Connections(n *model.Node) []model.Connection {
	list := &n.Sample.Processes
	all := make([]model.Connection, 0, len(list.Rows))
	for i := range list.Rows {
		p := &list.Rows[i]
		if p.System() || slices.Contains(list.Own, p.ID) {
			continue
		}
		origin := n.Found.Origins[p.Host]
		c := model.Connection{ID: p.ID, User: p.User, Host: cmp.Or(origin.Host, model.WithoutPort(p.Host))}
		c.InUse = !p.Idle() || origin.InUse
		if p.Idle() {
			c.Idle = p.Time
		}
		all = append(all, c)
	}
	return all
}

func (m *Idleness) update(s *model.Snapshot) {
	for _, n := range s.Nodes {
		if !n.Up() || n.Sample.Processes.Error != "" {
			continue
		}
		if place := m.place(n.ID); n.Sample.At.After(place.at) {
			place.firstLimit = cmp.Or(place.firstLimit, judge.MaxConnections(n))
			place.update(n.Sample.At, Connections(n), n.Sample.Processes.Left)
		}
	}
	for i := range s.Balancers {
		b := &s.Balancers[i]
		var all []model.Connection
		for _, q := range b.Found.Queues {
			all = append(all, q.Connections...)
		}
		if place := m.place(b.Name); b.Up() && len(all) > 0 {
			place.update(b.Asked, all, 0)
		}
	}
	isOld := func(_ uint64, p pause) bool { return s.At.Sub(p.ended) > max(longIdle, 2*p.Idle) }
	for _, place := range m.places {
		maps.DeleteFunc(place.pauses, isOld)
	}
}

func (m *Idleness) place(name string) *idlePlace {
	if m.places == nil {
		m.places = map[string]*idlePlace{}
	}
	if m.places[name] == nil {
		m.places[name] = &idlePlace{open: map[uint64]model.Connection{}, pauses: map[uint64]pause{}}
	}
	return m.places[name]
}

// update takes a list that has left out some connections, which are those that were idle for the shortest time.
func (p *idlePlace) update(at time.Time, listed []model.Connection, left int) {
	p.at = at
	shortest := time.Duration(-1)
	for _, c := range listed {
		if was, known := p.open[c.ID]; known && c.Idle < was.Idle {
			p.notePause(was)
		}
		if old, known := p.pauses[c.ID]; known && old.User == c.User { // a balancer names the true host only later
			old.Host = c.Host
			p.pauses[c.ID] = old
		}
		if c.Idle > 0 && (shortest < 0 || c.Idle < shortest) {
			shortest = c.Idle
		}
		delete(p.open, c.ID)
	}
	// A connection that is used drops out of a cut list. So does one that is closed, but then the total falls.
	total := len(listed) + left
	if left > 0 && shortest > 0 {
		maps.DeleteFunc(p.open, func(_ uint64, was model.Connection) bool { return was.Idle < shortest-IdleWatch })
		if 2*(p.total-total) < len(p.open) {
			for _, was := range p.open {
				p.notePause(was)
			}
		}
	}
	p.total = total
	clear(p.open)
	for _, c := range listed {
		if 2*c.Idle > model.LeastIdle { // a shorter pause changes nothing
			p.open[c.ID] = c
		}
	}
}

func (p *idlePlace) notePause(c model.Connection) {
	if c.Idle >= p.pauses[c.ID].Idle {
		p.pauses[c.ID] = pause{c, p.at}
	}
}
