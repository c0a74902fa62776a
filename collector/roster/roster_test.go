package roster

import (
	"errors"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

var noon = time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)

func shop(at time.Time, history string, nodes ...string) Cluster {
	c := Cluster{Name: "shop", Histories: []string{history}, Seen: at}
	for _, n := range nodes {
		c.Nodes = append(c.Nodes, Node{Name: n, Address: n + ":3306", Member: at})
	}
	return c
}

func TestTwoClustersOfOneNameStayApart(t *testing.T) {
	var c Clusters
	c.Merge(shop(noon, "a", "db1", "db2"))
	c.Merge(shop(noon, "b", "db8", "db9"))
	if len(c) != 2 || c.Find("shop", "b", nil).Node("db9:3306") == nil || c.Find("shop", "b", nil).Node("db1:3306") != nil {
		t.Errorf("%+v", c)
	}
	// A member that was bootstrapped with no data has a new history.
	if got := c.Find("shop", "new", []string{"db2:3306"}); got == nil || got.Node("db1:3306") == nil {
		t.Errorf("a new history is taken for a new cluster: %+v", got)
	}
	if c.Find("bank", "a", []string{"db1:3306"}) != nil || c.Find("shop", "new", []string{"db5:3306"}) != nil {
		t.Error("a stranger is taken for a member")
	}
}

func TestAnUnchangedClusterNeedsNoUpdate(t *testing.T) {
	var c Clusters
	c.Merge(shop(noon, "a", "db1", "db2"))
	for name, want := range map[string]struct {
		seen Cluster
		news bool
	}{
		"the same a minute later":  {shop(noon.Add(time.Minute), "a", "db1", "db2"), false},
		"the same two hours later": {shop(noon.Add(2*time.Hour), "a", "db1", "db2"), true},
		"one more":                 {shop(noon, "a", "db1", "db2", "db3"), true},
		"a new history":            {shop(noon, "b", "db1", "db2"), true},
		"another cluster":          {shop(noon, "b", "db8"), true},
		"one that left since": {Cluster{
			Name: "shop", Histories: []string{"a"}, Seen: noon.Add(20 * time.Minute), Nodes: []Node{{Name: "db1", Address: "db1:3306", Member: noon.Add(19 * time.Minute)}},
		}, true},
	} {
		if got := c.NeedsUpdate(&want.seen); got != want.news {
			t.Errorf("%s: news %v", name, got)
		}
	}
}

func TestAForgottenNodeCountsAgainOnceItIsAMember(t *testing.T) {
	file := File{Path: filepath.Join(t.TempDir(), "state", "members.json")}
	update := func(change func(*Clusters)) Clusters {
		t.Helper()
		c, err := file.Update(func(c *Clusters) bool { change(c); return true })
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	update(func(c *Clusters) { c.Merge(shop(noon, "a", "db1", "db2", "db3")) })
	c := update(func(c *Clusters) {
		if gone, in, err := c.Forget("db3", "", noon.Add(time.Hour)); err != nil || len(gone) != 1 || !slices.Equal(in, []string{"shop"}) {
			t.Errorf("%v of %v, %v", gone, in, err)
		}
	})
	if !c[0].Node("db3:3306").Gone() || c[0].Node("db2:3306").Gone() {
		t.Errorf("%+v", c)
	}
	back := shop(noon.Add(2*time.Hour), "a", "db3")
	if !c.NeedsUpdate(&back) {
		t.Error("its return is no news")
	}
	c.Merge(back)
	if c[0].Node("db3:3306").Gone() {
		t.Error("a member is taken for gone")
	}
}

func TestANameInSeveralClustersNeedsTheCluster(t *testing.T) {
	var c Clusters
	c.Merge(shop(noon, "a", "db1"))
	bank := shop(noon, "b", "db1")
	bank.Name = "bank"
	c.Merge(bank)
	if _, in, err := c.Forget("db1", "", noon); !errors.Is(err, ErrAmbiguous) || len(in) != 2 {
		t.Errorf("in %v: %v", in, err)
	}
	if _, _, err := c.Forget("db1", "bank", noon); err != nil {
		t.Error(err)
	}
	if _, _, err := c.Forget("db7", "", noon); !errors.Is(err, ErrUnknown) {
		t.Error(err)
	}
}

func TestTheListStaysSmall(t *testing.T) {
	var c Clusters
	for i := range keptClusters + 20 {
		c.Merge(shop(noon.Add(time.Duration(i)*time.Second), strconv.Itoa(i), "db"+strconv.Itoa(i)))
	}
	many := Cluster{Name: "shop", Histories: []string{"x"}, Seen: noon.Add(time.Hour)}
	for i := range keptNodes + 20 {
		many.Nodes = append(many.Nodes, Node{Address: "n" + strconv.Itoa(i) + ":3306"})
	}
	c.Merge(many)
	if len(c) != keptClusters || len(c[0].Nodes) != keptNodes {
		t.Errorf("%d clusters, %d nodes", len(c), len(c[0].Nodes))
	}
	c.Merge(shop(noon.Add(keptFor+24*time.Hour), "y", "db500"))
	if len(c) != 1 {
		t.Errorf("%d clusters after half a year", len(c))
	}
}

func TestAMemberThatMovedLeavesItsOldAddressBehind(t *testing.T) {
	at := func(c *Clusters, when time.Time, addresses ...string) {
		seen := Cluster{Name: "shop", Histories: []string{"a"}, Seen: when}
		for _, a := range addresses {
			name, address, _ := strings.Cut(a, "@")
			seen.Nodes = append(seen.Nodes, Node{Name: name, Address: address + ":3306", Member: when})
		}
		c.Merge(seen)
	}
	var c Clusters
	at(&c, noon, "db1@10.0.0.1", "db2@10.0.0.2")
	at(&c, noon.Add(time.Hour), "db1@10.0.0.1", "db2@10.0.0.7")
	if len(c[0].Nodes) != 2 || c[0].Node("10.0.0.2:3306") != nil {
		t.Errorf("%+v", c[0].Nodes)
	}
	// A shared name identifies no member.
	c = nil
	at(&c, noon, "localhost@10.0.0.1", "localhost@10.0.0.2")
	at(&c, noon.Add(time.Hour), "localhost@10.0.0.1")
	if len(c[0].Nodes) != 2 {
		t.Errorf("%+v", c[0].Nodes)
	}
}

// Old files do not record acceptance; every member in them had been connected to.
func TestMembersInOldFilesStayAccepted(t *testing.T) {
	old := Clusters{shop(noon, "a", "db1", "db2")}
	if c := &old[0]; !c.Accepts(c.Node("db2:3306")) {
		t.Error("db2 has to be accepted anew")
	}
	old.Merge(shop(noon.Add(time.Hour), "a", "db1", "db2", "intruder"))
	c := &old[0]
	if !c.Accepts(c.Node("db2:3306")) || c.Accepts(c.Node("intruder:3306")) {
		t.Errorf("%+v", c.Nodes)
	}
	if _, _, err := old.Accept("intruder", "", noon); err != nil || !c.Accepts(c.Node("intruder:3306")) {
		t.Errorf("a person's word: %v", err)
	}
}

func TestNodesThatWereStoredAsOneAreSeparated(t *testing.T) {
	cluster := func(nodes ...Node) Cluster { return Cluster{Name: "shop", Histories: []string{"h"}, Nodes: nodes} }
	all := Clusters{cluster(Node{Address: "10.0.0.2:3306", Aliases: []string{"db2:3306", "db3:3306"}})}
	all.Merge(cluster(Node{Address: "db2:3306"}, Node{Address: "db3:3306"}))
	if len(all[0].Nodes) != 2 || all[0].Node("db2:3306") == all[0].Node("db3:3306") {
		t.Errorf("%+v", all[0].Nodes)
	}
}
