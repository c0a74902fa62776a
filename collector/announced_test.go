package collector

import (
	"context"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/model"
)

// idleAssembler returns an assembler whose pollers never run: the test answers for them.
func idleAssembler(t *testing.T, seeds ...string) *assembler {
	t.Helper()
	a := newAssembler(t.Context(), New(Options{Roster: roster.File{Path: filepath.Join(t.TempDir(), "members.json")}}))
	a.spawn = func(func(context.Context)) context.CancelFunc { return func() {} }
	a.rosterLoaded = true
	for _, address := range seeds {
		a.add(address).seed = true
	}
	return a
}

// answer delivers a sample of a server that announces own, in a group that lists members.
func answer(a *assembler, address, server, own, members string) {
	s := answering(address, 3306, nil).sample
	s.Server.UUID, s.Server.NodeName, s.Server.Incoming = server, server, own
	s.Server.Peers, s.Status.IncomingAddrs = "gcomm://10.0.0.1,10.0.0.2", members
	a.handleResult(result{poller: a.nodes.byAddress(address).poller, sample: s})
}

func addressesOf(a *assembler, polled bool) []string {
	var out []string
	for _, n := range a.nodes {
		if !polled || n.poller != nil {
			out = append(out, n.address)
		}
	}
	slices.Sort(out)
	return out
}

// saved returns the roster as the next run finds it.
func saved(a *assembler) (c roster.Clusters) {
	a.discovering = false
	a.saveRoster(time.Now())
	c.Merge(<-a.rosterWorker.updates)
	return c
}

func TestANodeIsKeptAtTheAddressThatWorks(t *testing.T) {
	const db1, db2, nat, vip = "10.0.0.1:3306", "10.0.0.2:3306", "192.0.2.7:3306", "192.0.2.9:3306"
	// Earlier releases stored the announced address as accepted.
	earlier := roster.Clusters{{Name: "shop", Histories: []string{"u1"}, TracksAccepted: true, Nodes: []roster.Node{
		{Address: nat, Aliases: []string{db2}, Member: time.Now(), Accepted: time.Now()},
	}}}
	for name, c := range map[string]struct {
		first, second string // what the two nodes announce
		remembered    roster.Clusters
	}{
		"NAT":                       {db1, nat, nil},
		"another port of its host":  {db1, "10.0.0.2:13306", nil},
		"one virtual IP for all":    {vip, vip, nil},
		"a file of an earlier kind": {db1, nat, earlier},
	} {
		t.Run(name, func(t *testing.T) {
			want, members, remembered := []string{db1, db2}, c.first+","+c.second, c.remembered
			for _, run := range []string{"cold", "warm"} {
				a := idleAssembler(t, db1, db2)
				a.clusters = remembered
				answer(a, db1, "db1", c.first, members)
				if got := addressesOf(a, true); !slices.Equal(got, want) {
					t.Errorf("%s: logs in at %v", run, got)
				}
				answer(a, db2, "db2", c.second, members)
				if got := addressesOf(a, false); !slices.Equal(got, want) {
					t.Errorf("%s: nodes at %v", run, got)
				}
				remembered = saved(a)
				if c.remembered == nil && (remembered.Accepted(c.second) || !remembered.Accepted(db1) || !remembered.Accepted(db2)) {
					t.Errorf("%s: remembers %+v", run, remembered)
				}
			}
		})
	}
}

func TestAnAnnouncedAddressOfALocalServerIsNotAcceptedWithIt(t *testing.T) {
	const socket, nat = "/run/mysqld/mysqld.sock", "192.0.2.7:3306"
	a := idleAssembler(t, socket)
	answer(a, socket, "db1", nat, nat)
	if c := saved(a); c.Accepted(nat) || c.Accepted(socket) || c[0].Node(nat) == nil {
		t.Errorf("%+v", c)
	}
}

func TestANodeThatLeavesItsBalancerDuringAPollIsPolledAgain(t *testing.T) {
	const balancer, db1, db2 = "192.0.2.9:3306", "10.0.0.1:3306", "10.0.0.2:3306"
	a := idleAssembler(t, balancer, db2)
	answer(a, balancer, "db1", db1, db1+","+db2)
	answer(a, db2, "db2", db2, db1+","+db2)
	n := a.nodes[0]
	n.requestPoll(time.Now(), 1)
	a.handleSlowResult(slowResult{id: n.id, subject: model.SubjectVariables, elsewhere: true})
	if n.address != db1 || len(n.poller.wake) != 1 {
		t.Errorf("at %s with %d polls requested", n.address, len(n.poller.wake))
	}
}

func TestANodeKeepsItsConfiguredNameWhicheverAddressAnswersFirst(t *testing.T) {
	const db1, db2, name = "10.0.0.1:3306", "10.0.0.2:3306", "db2.shop:3306"
	for _, order := range [][]string{{name}, {db2, name}} {
		a := idleAssembler(t, db1, name)
		a.hosts["db2.shop"] = nameLookup{at: time.Now()} // only its answer can tell which member it is
		a.handleResult(result{poller: a.nodes[1].poller, failure: &model.Failure{Kind: model.FailRefused}})
		answer(a, db1, "db1", db1, db1+","+db2)
		for _, address := range order {
			answer(a, address, "db2", db2, db1+","+db2)
		}
		answer(a, db1, "db1", db1, db1+","+db2)
		s := a.snapshot(time.Now())
		if n := s.Node(name); len(s.Nodes) != 2 || n == nil || !n.Up() || n.Address != name {
			t.Errorf("%v: nodes at %v", order, addressesOf(a, false))
		}
	}
}

func TestASeedThatIsDownIsNotListedAgainByItsIPAddress(t *testing.T) {
	const db1, db2, listed = "10.0.0.1:3306", "db2.shop:3306", "10.0.0.2:3306"
	for name, c := range map[string]struct{ resolves, want []string }{
		"its own name":       {[]string{"10.0.0.2"}, []string{db1, db2}},
		"a name for several": {[]string{"10.0.0.2", "10.0.0.3"}, []string{db1, listed, db2}},
		"another host":       {[]string{"10.0.0.3"}, []string{db1, listed, db2}},
	} {
		a := idleAssembler(t, db1, db2)
		a.hosts["db2.shop"] = nameLookup{addresses: c.resolves, at: time.Now()}
		answer(a, db1, "db1", db1, db1+","+listed)
		a.admit(time.Now().Add(announceWait))
		if got := addressesOf(a, false); !slices.Equal(got, c.want) {
			t.Errorf("%s: nodes at %v", name, got)
		}
	}
}
