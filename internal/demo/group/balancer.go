package group

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Balancing says how clients reach the nodes. The zero value is directly.
type Balancing struct {
	Balancers int // each has the same pools, and its share of the clients
	// OneWriter gives them a pool "writes", in which all nodes but db1 are backups, and a pool "reads". Otherwise their one
	// pool "galera" spreads all clients over all nodes.
	OneWriter bool
	// Pooled clients keep their connections until those are cut. Others reconnect between transactions, and so leave a
	// node that gets no new clients.
	Pooled bool
	// AllowDonors is clustercheck's available_when_donor: donors and desynced nodes pass the check.
	AllowDonors bool
}

// Balancer is a simulated HAProxy.
type Balancer struct {
	Name, IP string
	Pools    []*Pool
	Mute     bool // its socket does not answer; clients are served as before
	ports    int  // source ports used
}

// Pool is a backend of HAProxy.
type Pool struct {
	Name     string
	Reads    bool // its clients do not write
	Servers  []*Server
	balancer *Balancer
	clients  int // on each server that gets any
}

// Order is what a person has told a balancer about a server, in HAProxy's words.
type Order string

// The orders.
const (
	OrderReady Order = "ready"
	OrderDrain Order = "drain"
	OrderMaint Order = "maint"
)

// Check is the result of a health check.
type Check int

// The results.
const (
	CheckPassed     Check = iota
	CheckNotSynced        // clustercheck answers 503
	CheckHangs            // it waits for the server
	CheckUnanswered       // the host is gone
)

// The checks run as with "inter 1s rise 2 fall 2". Like HAProxy, a server counts its health from 0 to Rise+Fall-1, and is
// up from Rise on.
const (
	checkEvery = time.Second
	Rise       = 2
	Fall       = 2
	FullHealth = Rise + Fall - 1
)

// Server is a node in a pool.
type Server struct {
	Pool    *Pool
	Node    *Node
	Backup  bool
	Order   Order
	Check   Check
	Health  int
	Changed time.Duration // when it last went up or down, or got an order
	Clients int
}

func (e *Engine) startBalancers() {
	share := func(parts, of int) int { return (e.Threads*parts + of*e.Balancers - 1) / (of * e.Balancers) }
	for i := range e.Balancers {
		b := &Balancer{Name: fmt.Sprintf("lb%d", i+1), IP: fmt.Sprintf("10.4.0.%d", i+2)}
		b.Pools = []*Pool{{Name: "galera", balancer: b, clients: share(1, 1)}}
		if e.OneWriter {
			b.Pools = []*Pool{{Name: "writes", balancer: b, clients: share(1, 1)}, {Name: "reads", Reads: true, balancer: b, clients: share(2, 3)}}
		}
		e.Proxies = append(e.Proxies, b)
	}
}

// enlist adds a node to all pools, with the result of its first check.
func (e *Engine) enlist(n *Node) {
	for _, b := range e.Proxies {
		for _, p := range b.Pools {
			s := &Server{Pool: p, Node: n, Order: OrderReady, Check: n.clustercheck(), Changed: n.Started}
			s.Backup = e.OneWriter && !p.Reads && len(p.Servers) > 0
			if s.Check == CheckPassed {
				s.Health = FullHealth
			}
			p.Servers, n.servers = append(p.Servers, s), append(n.servers, s)
		}
	}
}

// clustercheck passes a Synced node. It is blind to a split brain, to rejected queries and to queues.
func (n *Node) clustercheck() Check {
	available := n.State == model.StateSynced || (n.State == model.StateDonor && n.Engine.AllowDonors)
	switch {
	case n.SQLUnreachable:
		return CheckUnanswered
	case n.Hung:
		return CheckHangs
	case !n.Listening() || !n.Primary() || !available:
		return CheckNotSynced
	}
	return CheckPassed
}

// Up reports whether the checks have passed.
func (s *Server) Up() bool { return s.Health >= Rise }

func (s *Server) usable() bool { return s.Up() && s.Order == OrderReady }

// receives reports whether it gets new clients. Of the backups only the first does, and only if no other server can.
func (s *Server) receives() bool {
	if !s.Backup || !s.usable() {
		return s.usable()
	}
	return s.Pool.Servers[slices.IndexFunc(s.Pool.Servers, (*Server).usable)] == s // backups come last
}

func (s *Server) check() {
	if s.Order == OrderMaint {
		return
	}
	was := s.Up()
	s.Check = s.Node.clustercheck()
	switch passed := s.Check == CheckPassed; {
	case passed && s.Health+1 >= Rise:
		s.Health = FullHealth
	case passed:
		s.Health++
	case s.Health > Rise:
		s.Health--
	default:
		s.Health = 0
	}
	if s.Up() != was {
		s.Changed = s.Node.Engine.Now
	}
	if was && !s.Up() { // on-marked-down shutdown-sessions
		s.Cut()
	}
}

// Obey takes an order. A server that leaves maintenance is up until its next check, however its node is.
func (s *Server) Obey(o Order) {
	if s.Order == o {
		return
	}
	if s.Order == OrderMaint {
		s.Health = Rise
	}
	s.Order, s.Changed = o, s.Node.Engine.Now
}

// Threads returns the clients that are connected through it.
func (s *Server) Threads() []*Thread {
	return slices.DeleteFunc(slices.Clone(s.Node.Threads.Clients), func(t *Thread) bool { return t.via != s })
}

// Cut closes the connections of its clients.
func (s *Server) Cut() {
	for _, t := range s.Threads() {
		t.via, s.Clients = nil, s.Clients-1
		t.Kill(false) // the server may take longer to end the thread
	}
}

// Reload forgets all orders.
func (b *Balancer) Reload() {
	for _, p := range b.Pools {
		for _, s := range p.Servers {
			s.Obey(OrderReady)
		}
	}
}

// Reconnect makes the clients that a balancer would now send elsewhere leave the node.
func (n *Node) Reconnect() {
	for _, s := range n.servers {
		if !s.receives() {
			s.Cut()
		}
	}
}

// route makes a new thread a client of a server, which sees only the balancer's address.
func (s *Server) route(t *Thread) {
	const firstPort, ports = 32768, 28000
	b := s.Pool.balancer
	b.ports++
	s.Clients++
	t.via, t.Behind, t.Host = s, t.Host, fmt.Sprintf("%s:%d", b.IP, firstPort+b.ports*2%ports)
}

// reads reports whether the thread came through a pool for reading.
func (t *Thread) reads() bool { return t.via != nil && t.via.Pool.Reads }

// displaced reports whether the client will take its next transaction to another node.
func (t *Thread) displaced() bool { return t.via != nil && !t.Node.Engine.Pooled && !t.via.receives() }

// demand counts the clients that run the workload.
type demand struct{ all, writing int }

// balance runs the checks that are due, and counts who works where.
func (e *Engine) balance() {
	e.demand, e.writers = demand{}, 0
	for _, n := range e.Nodes {
		if e.Now%checkEvery == 0 {
			for _, s := range n.servers {
				s.check()
			}
		}
		if d := n.Threads.demand; n.Serving() {
			e.demand.all, e.demand.writing = e.demand.all+d.all, e.demand.writing+d.writing
			e.writers += min(d.writing, 1)
		}
	}
}

// collide reports whether write-sets can conflict: that takes writes on two nodes.
func (e *Engine) collide() bool { return e.Balancers == 0 || e.writers > 1 }

// wanted reports whether any client uses the node, or is sent to it.
func (n *Node) wanted() bool {
	return n.Engine.Balancers == 0 || len(n.Threads.Clients) > 0 || slices.ContainsFunc(n.servers, (*Server).receives)
}
