package model

import (
	"slices"
	"time"
)

// BalancerKind is the program that a load balancer runs. The values are also those of kind in config.toml.
type BalancerKind string

// The kinds of balancer.
const (
	BalancerHAProxy  BalancerKind = "haproxy"
	BalancerProxySQL BalancerKind = "proxysql"
	BalancerMaxScale BalancerKind = "maxscale"
)

// Name returns the program as its makers write it.
func (k BalancerKind) Name() string {
	switch k {
	case BalancerHAProxy:
		return "HAProxy"
	case BalancerProxySQL:
		return "ProxySQL"
	case BalancerMaxScale:
		return "MaxScale"
	}
	return string(k)
}

// Balancer is one load balancer in a snapshot.
type Balancer struct {
	Name    string       `json:"name"` // unique in its cluster
	Kind    BalancerKind `json:"kind"`
	Address string       `json:"address"` // of its administration, without credentials
	Link    Link         `json:"link"`
	Failure *Failure     `json:"failure,omitempty"`
	// Asked is when the reading began that Backends come from; zero if it never answered.
	Asked time.Time `json:"asked,omitzero"`
	// ReadOnly says why galeratop cannot change it; "" if it can, or if only a try would tell.
	ReadOnly string `json:"read_only,omitempty"`
	// Backends are the servers of the pools that lead to this cluster, pool by pool, as last read.
	Backends []Backend `json:"backends,omitempty"`
	// Found is for the diagnosis, whose findings carry what matters of it.
	Found AtBalancer `json:"-"`
}

// Up reports whether Backends are current.
func (b *Balancer) Up() bool { return b.Link == LinkUp }

// Of returns the backends that stand for a node, one for each pool that has it.
func (b *Balancer) Of(node string) []Backend {
	var found []Backend
	for _, backend := range b.Backends {
		if backend.Node == node {
			found = append(found, backend)
		}
	}
	return found
}

// Pools returns the backends grouped by pool.
func (b *Balancer) Pools() [][]Backend {
	var pools [][]Backend
	first := 0
	for i := range b.Backends {
		if last := i == len(b.Backends)-1; last || b.Backends[i+1].Pool != b.Backends[i].Pool {
			pools = append(pools, b.Backends[first:i+1])
			first = i + 1
		}
	}
	return pools
}

// Receivers returns the IDs of the nodes that get new clients of a role.
func (b *Balancer) Receivers(role PoolRole) []string {
	var nodes []string
	for _, backend := range b.Backends {
		if backend.Role == role && backend.State == BackendActive && backend.Node != "" && !slices.Contains(nodes, backend.Node) {
			nodes = append(nodes, backend.Node)
		}
	}
	return nodes
}

// Backend is one server in one pool of a balancer.
type Backend struct {
	// Pool is HAProxy's backend, ProxySQL's hostgroup or MaxScale's service.
	Pool    string       `json:"pool"`
	Role    PoolRole     `json:"role"`
	Name    string       `json:"name"`              // the balancer's name for the server
	Address string       `json:"address,omitempty"` // host:port as the balancer has it; "" if it does not tell
	Node    string       `json:"node,omitempty"`    // ID; "" if it is no known node
	State   BackendState `json:"state"`
	// Why is the balancer's own account of a state that is out, such as the result of its last check.
	Why string `json:"why,omitempty"`
	// Automatic is true if an agent or a monitor drains it, not a person.
	Automatic bool      `json:"automatic,omitempty"`
	Since     time.Time `json:"since,omitzero"` // of the state, to a few seconds; zero if unknown
	// Backup is true if the pool prefers other servers, and returns to them when they are healthy again.
	Backup bool        `json:"backup,omitempty"`
	Check  HealthCheck `json:"check,omitempty"`
	// Sticky is true if the pool keeps sending its clients here, whichever other server is healthy.
	Sticky     bool `json:"sticky,omitempty"`
	Weightless bool `json:"weightless,omitempty"` // its weight is 0, and not by galeratop's drain
	Master     bool `json:"master,omitempty"`     // MaxScale's monitor has given it that role, in which it cannot be drained
	// AsksServe is true if its check is galeratop serve, and Spare if that fails it only because another node is the writer.
	AsksServe bool `json:"asks_serve,omitempty"`
	Spare     bool `json:"spare,omitempty"`
	// Reserve is true if its pool is a last resort, which gets no clients now. None of its servers is active.
	Reserve bool `json:"reserve,omitempty"`
	// Preference orders the servers that stand by, lowest first; 0 if their order in the pool does, or that is unknown.
	Preference int `json:"preference,omitempty"`
	// ReadsUntilWriter is true if it leaves this pool for reads when it becomes the writer.
	ReadsUntilWriter bool `json:"reads_until_writer,omitempty"`
	// KeepsMaster is true if the sessions of its pool cannot write once another server is MaxScale's Master.
	KeepsMaster bool `json:"keeps_master,omitempty"`
	// Shared is true if the balancer has peers, which take over a change to it and save that.
	Shared bool `json:"shared,omitempty"`
	// Connections are those that clients hold to it through this pool. Idle ones that a balancer keeps for reuse do not count.
	Connections Num `json:"connections,omitzero"`
}

// NotTheWriter is the reason with which galeratop serve fails a healthy node in the check for the writer. It ends Backend.Why.
const NotTheWriter = "not the writer"

// PoolRole is what the clients of a pool come for.
type PoolRole string

// The roles. A pool that is not known to be for reading is for writes.
const (
	PoolWrites PoolRole = "writes"
	PoolReads  PoolRole = "reads"
)

// BackendState is what a balancer does with a server.
type BackendState string

// The states. Connections that are open may remain in any of them.
const (
	BackendActive      BackendState = "active"      // gets new clients
	BackendStandby     BackendState = "standby"     // passes its check, and would get them if others failed
	BackendDraining    BackendState = "draining"    // taken out gently, or left without weight
	BackendMaintenance BackendState = "maintenance" // taken out by an order
	BackendDown        BackendState = "down"        // fails its check
)

// In reports whether the balancer is willing to use the server.
func (s BackendState) In() bool { return s == BackendActive || s == BackendStandby }

// Held reports whether the server stays out however healthy it is.
func (s BackendState) Held() bool { return s == BackendDraining || s == BackendMaintenance }

// HealthCheck is how much a balancer knows of a server's health; "" if that is unknown.
type HealthCheck string

// The kinds of check.
const (
	CheckNothing HealthCheck = "none"
	CheckPort    HealthCheck = "port"    // it opens a connection
	CheckLogin   HealthCheck = "login"   // it speaks to the server, but does not ask for Galera's state
	CheckScript  HealthCheck = "script"  // it asks clustercheck, an agent or another program
	CheckMonitor HealthCheck = "monitor" // it reads Galera's state itself
)
