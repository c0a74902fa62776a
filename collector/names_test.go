package collector

import (
	"crypto/x509"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/model"
)

func TestANodeIsDialledByTheNameInItsCertificateOnlyIfThatIsItsOwn(t *testing.T) {
	const ip, name = "10.0.0.2:3306", "db2.shop:3306"
	for what, c := range map[string]struct {
		certified  string
		resolves   []string
		remembered bool // and listed by no server
		want       string
	}{
		"its name":                 {"db2.shop", []string{"10.0.0.2"}, false, name},
		"with IPv6 too":            {"db2.shop", []string{"fd00::2", "10.0.0.2"}, false, name},
		"from an earlier run":      {"db2.shop", []string{"10.0.0.2"}, true, name},
		"another member's":         {"db2.shop", []string{"10.0.0.3"}, false, ip},
		"a name for several":       {"db2.shop", []string{"10.0.0.2", "10.0.0.3"}, false, ip},
		"a name that is not found": {"db2.shop", nil, false, ip},
		"a name that nobody lists": {"web.shop", []string{"10.0.0.2"}, false, ip},
	} {
		a := idleAssembler(t)
		if c.remembered {
			a.own = roster.Cluster{TracksAccepted: true, Nodes: []roster.Node{{Address: ip, Aliases: []string{name}, Accepted: time.Now()}}}
			a.clusters = roster.Clusters{a.own}
		} else {
			a.nodes = []*node{answering("10.0.0.1:3306", 3306, nil)}
			a.nodes[0].sample.Server.Peers = "gcomm://10.0.0.1,db2.shop"
		}
		a.hosts[c.certified] = nameLookup{addresses: c.resolves, at: time.Now()}
		n := a.add(ip)
		certificate := &x509.Certificate{DNSNames: []string{c.certified}}
		a.handleResult(result{poller: n.poller, failure: &model.Failure{Kind: model.FailTLS}, misnamed: certificate})
		if n.address != c.want || !n.hasAddress(ip) {
			t.Errorf("%s: at %s, also %v", what, n.address, n.aliases)
		}
	}
}

func TestNamesThatCannotBeLookedUpAreNoNodesWhileMembersAccountForThem(t *testing.T) {
	for members, want := range map[int]int{3: 3, 2: 5} {
		a := idleAssembler(t)
		for _, host := range []string{"db1.shop", "db2.shop", "db3.shop"} {
			a.hosts[host] = nameLookup{at: time.Now(), unanswered: true}
		}
		for _, address := range []string{"10.0.0.1:3306", "10.0.0.2:3306", "10.0.0.3:3306"}[:members] {
			n := answering(address, 3306, map[string]string{"wsrep_cluster_address": "gcomm://db1.shop,db2.shop,db3.shop"})
			n.member = time.Now()
			a.nodes = append(a.nodes, n)
		}
		a.followLeads(time.Now())
		s := a.snapshot(time.Now())
		told := slices.ContainsFunc(s.NotSeen, func(u model.Unseen) bool { return u.ID == "peer-names" })
		if len(s.Nodes) != want || told != (want == members) {
			t.Errorf("%d members: nodes at %v, not seen: %v", members, addressesOf(a, false), s.NotSeen)
		}
	}
}
