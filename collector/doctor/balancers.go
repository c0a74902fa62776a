package doctor

import (
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Balancers checks the load balancers of a snapshot.
func Balancers(s *model.Snapshot) []Node {
	all := make([]Node, len(s.Balancers))
	for i := range s.Balancers {
		b := &s.Balancers[i]
		all[i] = Node{Name: b.Name, Address: model.Printable(b.Address, 256), Checks: balancerChecks(b)}
	}
	return all
}

func balancerChecks(b *model.Balancer) []Check {
	if !b.Up() {
		reason := "no answer yet"
		if b.Failure != nil {
			reason = b.Failure.Reason
		}
		return []Check{{
			ID: "balancer-read", Status: Unknown, Text: b.Kind.Name() + ": " + reason, Without: []string{"where it sends clients"},
			Fix: Fix{Advice: "see docs/balancers.md"},
		}}
	}
	var pools []string
	for _, pool := range b.Pools() {
		pools = append(pools, pool[0].Pool+" for "+string(pool[0].Role))
	}
	read := Check{ID: "balancer-read", Status: OK, Text: b.Kind.Name() + " has " + strings.Join(pools, ", ")}
	if b.ReadOnly != "" {
		return []Check{read, {ID: "balancer-act", Status: Optional, Text: b.ReadOnly, Without: []string{"taking a node out there"}}}
	}
	return []Check{read, {ID: "balancer-act", Status: OK, Text: "no known restriction on changes; none was tried"}}
}
