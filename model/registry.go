package model

import "slices"

// Registry lists the replicas registered with a source.
type Registry struct {
	Reading
	Rows []Registered `json:"rows"`
}

// Registered is a replica as it registered with its source. It is untrusted: any replication account can claim
// anything.
type Registered struct {
	ServerID Num    `json:"server_id"`
	Host     string `json:"host,omitempty"` // report_host, rarely set
	Port     Num    `json:"port"`
}

// Address returns the client address that the replica claims.
func (r *Registered) Address() string { return hostPort(r.Host, r.Port) }

// RegisteredOnly reports whether the node has never answered and is known only from a source's list of replicas.
func (n *Node) RegisteredOnly() bool { return n.Sample == nil && n.FedBy != "" && n.Member.IsZero() }

// Matches reports whether the server has this entry's server_id and report_host.
func (r *Registered) Matches(server *Server, variables *Variables) bool {
	return variables != nil && r.ServerID.Known && ParseNum(variables.Values["server_id"]) == r.ServerID && (server.ReportHost == r.Host || server.ReportHost == "")
}

// Unwatched returns how many replicas of the node are not monitored. It prefers the registry, because other binary log
// readers do not register.
func (s *Snapshot) Unwatched(n *Node) int {
	if !n.Up() || n.Sample.Dumps() == 0 {
		return 0
	}
	r, known := n.Sample.Slow.Registry, 0
	if r == nil || r.Error != "" {
		for _, o := range s.Replicas(n) {
			if o.Up() {
				known++ // even if stopped: an idle source keeps the connection
			}
		}
		return max(n.Sample.Dumps()-known, 0)
	}
	for i := range r.Rows {
		row := &r.Rows[i]
		if slices.ContainsFunc(s.Nodes, func(o *Node) bool {
			return o.Sample != nil && (row.Host != "" && o.HasAddress(row.Address()) || row.Matches(&o.Sample.Server, o.Sample.Slow.Variables))
		}) {
			known++
		}
	}
	return len(r.Rows) - known
}

// UnseenReplicas returns the RegisteredOnly replicas of the node.
func (s *Snapshot) UnseenReplicas(n *Node) []*Node {
	var out []*Node
	for _, o := range s.Nodes {
		if o.RegisteredOnly() && o.FedBy == n.ID {
			out = append(out, o)
		}
	}
	return out
}
