package collector

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// withContainers returns an assembler for three containers, of which only some run and so have an address.
func withContainers(t *testing.T, running map[string]string) *assembler {
	t.Helper()
	a := idleAssembler(t)
	a.c.options.Announced = func() map[string]string { return running }
	for _, address := range []string{"db1:3306", "db2:3306", "db3:3306"} {
		n := a.add(address)
		n.expected, n.link = true, model.LinkDown
	}
	return a
}

func TestAStoppedContainerThatIsStillListedIsNoFurtherNode(t *testing.T) {
	const listed = "10.0.0.1:3306,10.0.0.2:3306,10.0.0.3:3306"
	owners := func(a *assembler, address string) (out []string) {
		for _, n := range a.nodes {
			if n.hasAddress(address) {
				out = append(out, n.address)
			}
		}
		return out
	}

	one := withContainers(t, map[string]string{"10.0.0.2:3306": "db2:3306", "10.0.0.3:3306": "db3:3306"})
	answer(one, "db3:3306", "third", "10.0.0.3:3306", listed)
	if got := owners(one, "10.0.0.1:3306"); len(one.nodes) != 3 || !slices.Equal(got, []string{"db1:3306"}) {
		t.Errorf("one is stopped: %d nodes, and its address is that of %v", len(one.nodes), got)
	}
	if one.addMember("10.0.0.9:3306"); len(one.nodes) != 4 {
		t.Error("a member beside the containers is hidden")
	}

	two := withContainers(t, map[string]string{"10.0.0.3:3306": "db3:3306"})
	answer(two, "db3:3306", "third", "10.0.0.3:3306", listed)
	if got := owners(two, "10.0.0.2:3306"); len(two.nodes) != 3 || len(got) > 0 {
		t.Errorf("two are stopped: %d nodes, and an address was guessed for %v", len(two.nodes), got)
	}
	two.nodes[2].slow.Members = &model.Members{Rows: []model.Member{{Name: "db2", Address: "10.0.0.2:3306"}}}
	two.discoverFormer(two.nodes[2])
	if got := owners(two, "10.0.0.2:3306"); !slices.Equal(got, []string{"db2:3306"}) {
		t.Errorf("the group names it db2, but it is taken for %v", got)
	}
}

func TestAMembersStaleTableDoesNotRenewWhoHasLeft(t *testing.T) {
	a := idleAssembler(t)
	left, stays := a.add("10.0.0.2:3306"), a.add("10.0.0.1:3306")
	answer(a, stays.address, "first", stays.address, stays.address)
	stays.sample.Status.ClusterStatus = "Primary"
	then := time.Now().Add(-time.Hour)
	left.member = then
	stays.slow.Members = &model.Members{Reading: model.Reading{At: time.Now()}, Rows: []model.Member{{Address: left.address}}}
	a.discoverFormer(stays)
	if !left.member.Equal(then) {
		t.Errorf("a member at %v", left.member)
	}
}
