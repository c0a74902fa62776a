package model

import (
	"slices"
	"time"
)

// ClientsByAccount counts the connections of a node's clients. If its process list is cut, they are the server's own
// count.
// whole is false while that is missing or outdated: the counts are then too low, and not in proportion.
func (n *Node) ClientsByAccount() (counts map[string]Clients, whole bool) {
	list := &n.Sample.Processes
	if counts, current := countedByServer(n); current {
		return counts, true
	}
	counts = map[string]Clients{}
	for i := range list.Rows {
		p := &list.Rows[i]
		if p.System() || slices.Contains(list.Own, p.ID) {
			continue
		}
		c := counts[p.User]
		c.Connections++
		if !p.Idle() {
			c.Running++
		}
		counts[p.User] = c
	}
	return counts, list.Complete()
}

func countedByServer(n *Node) (counts map[string]Clients, current bool) {
	const lasts, drift = 30 * time.Second, 10 // the total may be off by a tenth
	summary := n.Sample.Slow.ByAccount
	if n.Sample.Processes.Left == 0 || summary == nil || n.Sample.At.Sub(summary.At) > lasts {
		return nil, false
	}
	counts = map[string]Clients{}
	connected := n.Status().ThreadsConnected.V
	missing := connected
	for who, c := range summary.Clients {
		counts[who.Name] = c
		missing -= c.Connections
	}
	return counts, summary.ClientsCut || max(missing, -missing) <= connected/drift
}

// RefusedLogins returns how many logins a server has refused, as far as its counters tell.
func (s *Sample) RefusedLogins(c *Counts) int64 {
	const tellsProbes = 100405 // the first MariaDB that counts port checks apart from failed logins
	count := c.Of[CountFull]
	if s.Server.Flavour == FlavourMariaDB && s.Server.Release >= tellsProbes {
		count = max(count, c.Of[CountFailedLogins]-c.Of[CountProbes])
	}
	return count + c.Of[CountUnaccepted]
}
