package collector

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestSeveralServersOfOneHostHaveNamesOfTheirOwn(t *testing.T) {
	server := func(address, name, own string) *model.Node {
		n := &model.Node{Name: name, Address: address, Sample: &model.Sample{Server: model.Server{NodeName: own}}}
		if own != "" {
			n.Sample.Status.ClusterStatus = model.Primary
		}
		return n
	}
	nodes := []*model.Node{server("10.0.0.1:3306", "db1", ""), server("10.0.0.1:3307", "db1", ""), server("10.0.0.2:3306", "db2", ""), server("10.0.0.3:3306", "twin", "twin"), server("10.0.0.4:3306", "twin", "twin")}
	disambiguateNames(nodes)
	for i, want := range []string{"10.0.0.1", "10.0.0.1:3307", "db2", "twin", "twin"} {
		if nodes[i].Name != want {
			t.Errorf("%s is called %s", nodes[i].Address, nodes[i].Name)
		}
	}
}

func TestAServerThatHasStartedSinceIsNoSignOfABalancer(t *testing.T) {
	before := &model.Sample{At: time.Unix(1000, 0)}
	for uptime, want := range map[int64]bool{20: true, 5000: false} {
		now := &model.Sample{At: time.Unix(1060, 0), Status: model.Status{Uptime: model.N(uptime)}}
		if isReplacement(before, now) != want {
			t.Errorf("up for %d s", uptime)
		}
	}
}

// An IST replays the views that the joiner has missed, so it lists members that have left since.
func TestAJoinersViewDoesNotDateAMembership(t *testing.T) {
	left, now := time.Unix(1000, 0), time.Unix(2000, 0)
	for state, want := range map[model.State]time.Time{model.StateJoining: left, model.StateSynced: now} {
		stopped := &node{address: "db3:3306", member: left, sample: &model.Sample{}}
		status := model.Status{LocalState: model.N(int64(state)), IncomingAddrs: "db3:3306"}
		joiner := &node{address: "db1:3306", sample: &model.Sample{At: now, Status: status}}
		a := &assembler{nodes: nodes{joiner, stopped}, known: map[string]*node{}}
		a.discover(joiner)
		if !stopped.member.Equal(want) {
			t.Errorf("listed by a node that is %s, it was a member at %v; want %v", state, stopped.member, want)
		}
	}
}
