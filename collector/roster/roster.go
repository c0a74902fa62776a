package roster

import (
	"cmp"
	"errors"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/statefile"
)

// File stores the roster; the zero value stores nothing.
type File = statefile.File[Clusters]

// Plain is the cluster name used for a replication topology without Galera.
const Plain = "asynchronous replication"

// Clusters lists the clusters monitored from this machine, most recent first.
type Clusters []Cluster

// Cluster is a remembered cluster. Two with the same name are distinct if they share no history and no member.
type Cluster struct {
	Name      string    `json:"name"`      // wsrep_cluster_name
	Histories []string  `json:"histories"` // wsrep_cluster_state_uuid, at least one, the newest first
	Seen      time.Time `json:"seen"`
	Nodes     []Node    `json:"nodes"`
	// Arbitrators are the group addresses at which a garbd was seen.
	Arbitrators []string `json:"arbitrators,omitempty"`
	// TracksAccepted is false in old files that lack Node.Accepted, written when every member was connected to.
	TracksAccepted bool `json:"asked,omitempty"`
}

// Accepts reports whether a node of the cluster may be sent an account's password.
func (c *Cluster) Accepts(n *Node) bool {
	return !n.Gone() && (!n.Accepted.IsZero() || !c.TracksAccepted && !n.Member.IsZero())
}

// Node is a server of a cluster, or an address listed as one.
type Node struct {
	Name    string `json:"name,omitempty"`
	Address string `json:"address"`         // client host:port, as the group lists it
	Group   string `json:"group,omitempty"` // host:port for group communication
	// NameShared is set if several members had this name at once, so that it identifies none.
	NameShared bool `json:"namesakes,omitempty"`
	// Segment is its gmcast.segment when it last answered; nil if that is unknown.
	Segment *int64 `json:"segment,omitempty"`
	// Aliases are other client addresses that reached it.
	Aliases []string `json:"aliases,omitempty"`
	// Member is when the node was last seen in a Primary Component; zero if it only appears in a server's options.
	Member time.Time `json:"member,omitzero"`
	// Replica is when a source last listed the node as its replica; zero: never.
	Replica time.Time `json:"replica,omitzero"`
	// Accepted is when it was last sent a password, or the user allowed that; zero: never.
	Accepted time.Time `json:"accepted,omitzero"`
	// Forgotten is when the user declared the node gone. It applies until the node is a member again.
	Forgotten time.Time `json:"forgotten,omitzero"`
}

// Retention limits. The least recently seen entries are dropped first.
const (
	keptClusters  = 100
	keptNodes     = 200
	keptFor       = 180 * 24 * time.Hour
	keptHistories = 8
	keptAliases   = 5
)

// Gone reports whether the user declared the node gone and it has not been a member since.
func (n *Node) Gone() bool { return n.Forgotten.After(n.Member) }

// Has reports whether clients reach the node at an address.
func (n *Node) Has(address string) bool {
	return n.Address == address || slices.Contains(n.Aliases, address)
}

// Matches reports whether name is the node's name or one of its addresses, with or without the port.
func (n *Node) Matches(name string) bool {
	return slices.ContainsFunc(append([]string{n.Name, n.Address, n.Group}, n.Aliases...), func(own string) bool {
		host, _, err := net.SplitHostPort(own)
		return own != "" && strings.EqualFold(own, name) || err == nil && strings.EqualFold(host, strings.Trim(name, "[]"))
	})
}

// Find returns the cluster of that name that has the history or one of the addresses, or nil.
func (c Clusters) Find(name, history string, addresses []string) *Cluster {
	for i := range c {
		if c[i].Name == name && slices.Contains(c[i].Histories, history) {
			return &c[i]
		}
	}
	for i := range c {
		if c[i].Name == name && slices.ContainsFunc(c[i].Nodes, func(n Node) bool { return slices.ContainsFunc(addresses, n.Has) }) {
			return &c[i]
		}
	}
	return nil
}

// WithAddress returns the clusters that have a node at one of the addresses.
func (c Clusters) WithAddress(addresses []string) []*Cluster {
	var out []*Cluster
	for i := range c {
		if slices.ContainsFunc(c[i].Nodes, func(n Node) bool { return !n.Gone() && slices.ContainsFunc(addresses, n.Has) }) {
			out = append(out, &c[i])
		}
	}
	return out
}

// Node returns the node at an address, or nil.
func (c *Cluster) Node(address string) *Node {
	if i := slices.IndexFunc(c.Nodes, func(n Node) bool { return n.Address == address }); i >= 0 {
		return &c.Nodes[i]
	}
	if i := slices.IndexFunc(c.Nodes, func(n Node) bool { return n.Has(address) }); i >= 0 {
		return &c.Nodes[i]
	}
	return nil
}

// Accepted reports whether an address was accepted on this machine, by a person or because
// it was trusted when it answered.
func (c Clusters) Accepted(address string) bool {
	return slices.ContainsFunc(c, func(one Cluster) bool {
		n := one.Node(address)
		return n != nil && one.Accepts(n)
	})
}

// Merge records an observation of a cluster, keeping newer timestamps from other consoles.
func (c *Clusters) Merge(seen Cluster) {
	known := c.Find(seen.Name, seen.Histories[0], seen.addresses())
	if known == nil {
		*c = append(*c, Cluster{Name: seen.Name, TracksAccepted: true})
		known = &(*c)[len(*c)-1]
	}
	for i := range known.Nodes {
		if n := &known.Nodes[i]; known.Accepts(n) {
			n.Accepted = later(n.Accepted, n.Member)
		}
	}
	known.TracksAccepted = true
	known.Seen = later(known.Seen, seen.Seen)
	for _, h := range seen.Histories {
		if !slices.Contains(known.Histories, h) {
			known.Histories = append([]string{h}, known.Histories...)
		}
	}
	known.Histories = known.Histories[:min(len(known.Histories), keptHistories)]
	known.Arbitrators = seen.Arbitrators
	known.separate(&seen)
	for i := range seen.Nodes {
		known.mergeNode(&seen.Nodes[i])
	}
	known.dropOldAddresses(&seen)
	c.prune(seen.Seen)
}

// Adopt takes in the roster of another state directory. What this one has seen later stays.
func (c *Clusters) Adopt(other Clusters) {
	for _, theirs := range other.DropInvalid() {
		if len(theirs.Histories) == 0 {
			continue
		}
		ours := c.Find(theirs.Name, theirs.Histories[0], theirs.addresses())
		if ours == nil {
			*c = append(*c, theirs)
			continue
		}
		for _, n := range theirs.Nodes {
			if theirs.Accepts(&n) {
				n.Accepted = later(n.Accepted, n.Member)
			}
			if own := ours.Node(n.Address); own != nil {
				own.Member, own.Accepted = later(own.Member, n.Member), later(own.Accepted, n.Accepted)
				own.Forgotten = later(own.Forgotten, n.Forgotten)
			} else if theirs.Seen.After(ours.Seen) || n.Gone() || n.Member.IsZero() {
				ours.Nodes = append(ours.Nodes, n) // an older member would be missed again, at an address that it has left
			}
		}
	}
}

// separate takes from each entry the aliases that now belong to another node.
func (c *Cluster) separate(seen *Cluster) {
	for i := range c.Nodes {
		n := &c.Nodes[i]
		own := seen.Node(n.Address)
		n.Aliases = slices.DeleteFunc(n.Aliases, func(alias string) bool {
			holder := seen.Node(alias)
			own = cmp.Or(own, holder)
			return holder != nil && holder != own
		})
	}
}

// dropOldAddresses removes the old entries of members that came back at another address.
func (c *Cluster) dropOldAddresses(seen *Cluster) {
	for i := range seen.Nodes {
		at := &seen.Nodes[i]
		if at.Name == "" || !seen.isCurrentMember(at) {
			continue
		}
		namesakes := slices.ContainsFunc(seen.Nodes, func(n Node) bool { return n.Name == at.Name && n.Address != at.Address && seen.isCurrentMember(&n) })
		for j := range c.Nodes { // those that are down too
			n := &c.Nodes[j]
			n.NameShared = n.NameShared || namesakes && n.Name == at.Name
		}
		c.Nodes = slices.DeleteFunc(c.Nodes, func(n Node) bool {
			return !namesakes && !n.Has(at.Address) && n.Moved(at.Name) && !seen.isCurrentMember(&n)
		})
	}
}

// isCurrentMember reports whether a node was a member at c.Seen.
func (c *Cluster) isCurrentMember(n *Node) bool {
	return !n.Member.IsZero() && c.Seen.Sub(n.Member) < departedPrecision
}

// Moved reports whether a member with a name, at another address, is this node.
func (n *Node) Moved(name string) bool { return n.Name != "" && n.Name == name && !n.NameShared }

func (c *Cluster) mergeNode(seen *Node) {
	n := c.Node(seen.Address)
	if n == nil {
		c.Nodes = append(c.Nodes, *seen)
		return
	}
	n.Name, n.Group = cmp.Or(seen.Name, n.Name), cmp.Or(seen.Group, n.Group)
	n.Segment = cmp.Or(seen.Segment, n.Segment)
	n.Member, n.Accepted, n.Replica = later(n.Member, seen.Member), later(n.Accepted, seen.Accepted), later(n.Replica, seen.Replica)
	for _, a := range seen.Aliases {
		if !n.Has(a) && len(n.Aliases) < keptAliases {
			n.Aliases = append(n.Aliases, a)
		}
	}
}

// Precision of Node.Member: coarse for current members, to avoid needless writes, and fine for departed ones, where the
// time matters.
const (
	memberPrecision   = time.Hour
	departedPrecision = 30 * time.Second
)

// NeedsUpdate reports whether an observation differs enough to be saved.
func (c Clusters) NeedsUpdate(seen *Cluster) bool {
	known := c.Find(seen.Name, seen.Histories[0], seen.addresses())
	if known == nil || !slices.Contains(known.Histories, seen.Histories[0]) {
		return true
	}
	return !slices.Equal(known.Arbitrators, seen.Arbitrators) || slices.ContainsFunc(seen.Nodes, func(n Node) bool {
		k, exact := known.Node(n.Address), departedPrecision
		if seen.Seen.Sub(n.Member) < departedPrecision {
			exact = memberPrecision
		}
		return k == nil || k.lacks(&n) || k.Accepted.IsZero() && !n.Accepted.IsZero() ||
			n.Member.Sub(k.Member) > exact || n.Replica.Sub(k.Replica) > memberPrecision || k.Forgotten.After(k.Member) && n.Member.After(k.Forgotten)
	})
}

// lacks reports whether a node was seen with another name, group address or segment, or a new alias that fits.
func (n *Node) lacks(seen *Node) bool {
	if cmp.Or(seen.Name, n.Name) != n.Name || cmp.Or(seen.Group, n.Group) != n.Group {
		return true
	}
	if seen.Segment != nil && (n.Segment == nil || *n.Segment != *seen.Segment) {
		return true
	}
	return len(n.Aliases) < keptAliases && slices.ContainsFunc(seen.Aliases, func(a string) bool { return !n.Has(a) })
}

func (c *Cluster) addresses() []string {
	out := make([]string, len(c.Nodes))
	for i := range c.Nodes {
		out[i] = c.Nodes[i].Address
	}
	return out
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// DropInvalid removes entries from old versions that mistook AUTO for an address.
func (c Clusters) DropInvalid() Clusters {
	for i := range c {
		c[i].Nodes = slices.DeleteFunc(c[i].Nodes, func(n Node) bool { return strings.HasPrefix(n.Address, "AUTO:") })
	}
	return c
}

// prune keeps the file small.
func (c *Clusters) prune(now time.Time) {
	*c = c.DropInvalid()
	*c = slices.DeleteFunc(*c, func(one Cluster) bool { return now.Sub(one.Seen) > keptFor })
	slices.SortStableFunc(*c, func(a, b Cluster) int { return b.Seen.Compare(a.Seen) })
	*c = (*c)[:min(len(*c), keptClusters)]
	for i := range *c {
		nodes := (*c)[i].Nodes
		slices.SortStableFunc(nodes, func(a, b Node) int { return later(b.Member, b.Forgotten).Compare(later(a.Member, a.Forgotten)) })
		(*c)[i].Nodes = nodes[:min(len(nodes), keptNodes)]
	}
}

// Errors returned by Forget and Accept.
var (
	ErrUnknown   = errors.New("no cluster watched from here has such a node")
	ErrAmbiguous = errors.New("more than one cluster has such a node")
	// ErrSharedName comes with the nodes that have the name, none of which is changed.
	ErrSharedName = errors.New("several nodes have this name")
)

// Forget marks a node as gone in the named cluster or, if cluster is "", in the only one that has it. It returns the
// matching nodes and the names of their clusters.
func (c Clusters) Forget(node, cluster string, now time.Time) (forgotten []Node, in []string, err error) {
	return c.mark(node, cluster, false, func(n *Node) { n.Forgotten = now })
}

// Accept allows a node to be sent the password. It finds the node as Forget does, but refuses a name that stands for
// several that are not accepted.
func (c Clusters) Accept(node, cluster string, now time.Time) (accepted []Node, in []string, err error) {
	return c.mark(node, cluster, true, func(n *Node) { n.Accepted, n.Forgotten = now, time.Time{} })
}

func (c Clusters) mark(node, cluster string, one bool, does func(*Node)) (marked []Node, in []string, err error) {
	var found []*Node
	for i := range c {
		before := len(found)
		for j := range c[i].Nodes {
			if n := &c[i].Nodes[j]; n.Matches(node) && (cluster == "" || c[i].Name == cluster) {
				found = append(found, n)
			}
		}
		if len(found) > before {
			in = append(in, c[i].Name)
		}
	}
	switch {
	case len(found) == 0:
		return nil, nil, ErrUnknown
	case len(in) > 1 && cluster == "":
		return nil, in, ErrAmbiguous
	}
	if i := slices.IndexFunc(found, func(n *Node) bool { return n.Address == node }); one && i >= 0 {
		found = found[i : i+1] // a member can give itself any name, even another's address
	}
	if open := c.unaccepted(found); one && len(open) > 1 {
		return open, in, ErrSharedName
	}
	if namesakes := withName(found, node); len(namesakes) > 1 {
		return namesakes, in, ErrSharedName
	}
	for _, n := range found {
		does(n)
		marked = append(marked, *n)
	}
	return marked, in, nil
}

func (c Clusters) unaccepted(nodes []*Node) (out []Node) {
	for _, n := range nodes {
		if !c.Accepted(n.Address) {
			out = append(out, *n)
		}
	}
	return out
}

func withName(nodes []*Node, name string) (out []Node) {
	for _, n := range nodes {
		if strings.EqualFold(n.Name, name) {
			out = append(out, *n)
		}
	}
	return out
}
