package galera

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// meshOf returns one Primary Component of servers a, b, c, ... and perhaps an arbitrator.
func meshOf(servers, arbitrators int, cut ...[2]int) *model.Snapshot {
	names := strings.Split("abcdefg"[:servers], "")
	s := &model.Snapshot{}
	for _, name := range names {
		s.Nodes = append(s.Nodes, modeltest.Synced(name, append(slices.Clone(names), make([]string, arbitrators)...)...))
	}
	modeltest.Connect(s.Nodes, servers+arbitrators, cut...)
	return s
}

// unusualLinks completes the snapshot, and lists the links that are not direct.
func unusualLinks(s *model.Snapshot) string {
	Complete(s)
	var out []string
	for _, l := range s.PeerLinks {
		if l.State != model.PeerDirect {
			out = append(out, fmt.Sprint(s.MemberNames(l.Ends[:]...), " ", l.State, s.MemberNames(l.Via...)))
		}
	}
	return strings.Join(out, ", ")
}

// behindNAT hides every peer behind the same gateway.
func behindNAT(s *model.Snapshot) *model.Snapshot {
	for _, n := range s.Nodes {
		for i := range n.Host.Sockets.Sockets {
			socket := &n.Host.Sockets.Sockets[i]
			socket.Remote = netip.AddrPortFrom(netip.MustParseAddr("172.17.0.1"), socket.Remote.Port())
		}
	}
	return s
}

func TestLinksFollowFromSockets(t *testing.T) {
	unread := meshOf(4, 0, [2]int{0, 1})
	unread.Nodes[2].Host, unread.Nodes[3].Host = nil, nil
	outdated := meshOf(3, 0, [2]int{0, 2})
	for _, n := range outdated.Nodes {
		n.Host.Sockets.View.ID--
	}
	foreign, beside := meshOf(3, 0, [2]int{0, 2}), meshOf(2, 1, [2]int{0, 2}, [2]int{1, 2})
	first := foreign.Nodes[0].Host.Sockets
	first.Sockets = append(first.Sockets, first.Sockets[0])
	first.Sockets[len(first.Sockets)-1].Remote = netip.MustParseAddrPort("192.0.2.1:4567")
	logged := meshOf(3, 0)
	for _, n := range logged.Nodes {
		n.Host = nil
	}
	modeltest.With(logged.Nodes[2], "wsrep_node_address", "10.9.0.3")
	logged.Nodes[0].Unreached = map[string]string{"tcp://10.9.0.3:4567": "timed out"}
	for name, c := range map[string]struct {
		s    *model.Snapshot
		want string
	}{
		"sound":             {meshOf(3, 1), ""},
		"one link":          {meshOf(3, 0, [2]int{0, 2}), "[a c] relayed[b]"},
		"garbd relays":      {meshOf(2, 1, [2]int{0, 1}), "[a b] relayed[garbd]"},
		"beside garbd":      {meshOf(3, 1, [2]int{0, 2}), "[a c] relayed[b garbd]"},
		"to garbd":          {meshOf(2, 1, [2]int{1, 2}), "[b garbd] relayed[a]"},
		"a foreign socket":  {foreign, "[a c] relayed[b]"},
		"garbd on a node":   {beside, "[a garbd] unknown[], [b garbd] unknown[]"},
		"sound behind NAT":  {behindNAT(meshOf(4, 1)), ""},
		"one behind NAT":    {behindNAT(meshOf(4, 0, [2]int{1, 3})), "[b d] relayed[a c]"},
		"two hosts unread":  {unread, "[a b] relayed[c d], [c d] unknown[]"},
		"of an older view":  {outdated, "[a b] unknown[], [a c] unknown[], [b c] unknown[]"},
		"only an error log": {logged, "[a b] unknown[], [a c] relayed[b], [b c] unknown[]"},
	} {
		if got := unusualLinks(c.s); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
	if !outdated.LinksPending {
		t.Error("sockets of an older view are not waited for")
	}
}

func TestQuorumAllowsForRelays(t *testing.T) {
	ring := [][2]int{{0, 2}, {0, 3}, {1, 3}, {1, 4}, {2, 4}}
	for name, c := range map[string]struct {
		s       *model.Snapshot
		crashes int
		relays  string
	}{
		"sound":           {meshOf(5, 0), 2, ""},
		"chain of three":  {meshOf(3, 0, [2]int{0, 2}), 0, "b"},
		"two may relay":   {meshOf(4, 0, [2]int{0, 2}), 1, ""},
		"one hangs on d":  {meshOf(5, 0, [2]int{0, 4}, [2]int{1, 4}, [2]int{2, 4}), 1, "d"},
		"ring of five":    {meshOf(5, 0, ring...), 0, "abcde"},
		"garbd through a": {meshOf(2, 1, [2]int{1, 2}), 0, "a"},
	} {
		Complete(c.s)
		q, names := c.s.Components[0].Quorum, []string{}
		for _, n := range c.s.Nodes {
			if q.RelaysFor(n.ID) != nil {
				names = append(names, n.Name)
			}
		}
		if relays := strings.Join(names, ""); q.Crashes != c.crashes || relays != c.relays {
			t.Errorf("%s: survives %d crashes and depends on %q, want %d and %q", name, q.Crashes, relays, c.crashes, c.relays)
		}
	}
}

// regrouped returns nodes in the order of their UUIDs, which have met again on some sides without quorum.
func regrouped(sides []int) (s *model.Snapshot, cut [][2]int) {
	s = &model.Snapshot{}
	for i, side := range sides {
		var view []string
		n := modeltest.NonPrimary(string(rune('a' + i)))
		for j, other := range sides {
			switch {
			case j == i:
				n.Sample.Status.LocalIndex, view = model.N(int64(len(view))), append(view, n.Address)
			case other == side:
				view = append(view, "unspecified")
			case j > i:
				cut = append(cut, [2]int{i, j})
			}
		}
		status := &n.Sample.Status
		status.GcommUUID, status.IncomingAddrs = "uuid-"+n.Name, strings.Join(view, ",")
		status.ClusterSize = model.N(int64(len(view)))
		s.Nodes = append(s.Nodes, n)
	}
	return s, cut
}

func TestViewsWithoutQuorumAreToldOrDoubted(t *testing.T) {
	if s, _ := regrouped([]int{0, 0, 1}); shape(Components(s.Nodes)) != "-a,b -c" {
		t.Errorf("two that have met: %s", shape(Components(s.Nodes)))
	}
	r := rand.New(rand.NewPCG(9, 8))
	for range 500 {
		sides := make([]int, 2+r.IntN(6))
		for i := range sides {
			sides[i] = r.IntN(3)
		}
		s, cut := regrouped(sides)
		withHosts := r.IntN(2) == 0
		if withHosts {
			modeltest.Connect(s.Nodes, len(sides), cut...)
		}
		Complete(s)
		for i, a := range s.Nodes {
			c := s.ComponentOf(a.ID)
			for j, b := range s.Nodes {
				doubted := slices.Contains(c.MayInclude, b.ID) && !withHosts
				if slices.Contains(c.Nodes, b.ID) != (sides[i] == sides[j]) && !doubted {
					t.Fatalf("sides %v, hosts %v: %s", sides, withHosts, shape(s.Components))
				}
			}
		}
	}
}
