package collector

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/roster"
)

// The members may be saved while one is listed at its new address, and has not answered there yet.
func TestAMemberThatMovedIsNoNamesakeOfItsOldAddress(t *testing.T) {
	now := time.Now()
	old := roster.Node{Name: "db2", Address: "10.0.0.2:3306", Member: now.Add(-10 * time.Second)}
	known := roster.Clusters{{Name: "shop", Histories: []string{"a"}, Seen: old.Member, Nodes: []roster.Node{old}}}
	remembered := &node{address: old.Address, lead: true}
	remembered.restore(&old)
	listed := &node{address: "10.0.0.7:3306", name: "db2", member: now}

	a := &assembler{c: &Collector{}}
	seen := roster.Cluster{Name: "shop", Histories: []string{"a"}, Seen: now}
	for _, n := range []*node{remembered, listed} {
		entry, _ := a.rosterEntry(n, now)
		seen.Nodes = append(seen.Nodes, entry)
	}
	known.Merge(seen)
	if entry := known[0].Node(old.Address); !entry.Moved("db2") {
		t.Errorf("the old address would be reported as down for good: %+v", entry)
	}
}
