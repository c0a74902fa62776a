package roster

import (
	"errors"
	"testing"
	"time"
)

func namesakes(c Cluster) Cluster {
	for i := range c.Nodes {
		c.Nodes[i].Name = "galera"
	}
	return c
}

func TestASharedNameForgetsAndAcceptsNobody(t *testing.T) {
	var c Clusters
	c.Merge(namesakes(shop(noon, "a", "db1", "db2")))
	_, _, forgetting := c.Forget("galera", "", noon.Add(time.Hour))
	nodes, _, accepting := c.Accept("GALERA", "", noon)
	if !errors.Is(forgetting, ErrSharedName) || !errors.Is(accepting, ErrSharedName) || len(nodes) != 2 {
		t.Errorf("%v, %v, %v", forgetting, accepting, nodes)
	}
	if n := c[0].Node("db1:3306"); n.Gone() || !n.Accepted.IsZero() {
		t.Errorf("%+v", n)
	}
	if gone, _, err := c.Forget("db2", "", noon.Add(time.Hour)); err != nil || len(gone) != 1 {
		t.Errorf("by address: %v, %v", gone, err)
	}
}

func TestANodeThatIsDownHasNotMovedToItsNamesake(t *testing.T) {
	var c Clusters
	c.Merge(namesakes(shop(noon, "a", "db3")))
	c.Merge(namesakes(shop(noon.Add(time.Hour), "a", "db1", "db2")))
	c.Merge(namesakes(shop(noon.Add(2*time.Hour), "a", "db1")))
	if len(c[0].Nodes) != 3 {
		t.Errorf("%+v", c[0].Nodes)
	}
}

func TestANameAcceptsOneServerOnly(t *testing.T) {
	seen := shop(noon, "a", "db1")
	seen.Nodes = append(seen.Nodes,
		Node{Name: "db4", Address: "10.0.0.14:3306", Member: noon},
		Node{Name: "10.0.0.14:3306", Address: "10.0.0.14:3307", Member: noon})
	var c Clusters
	c.Merge(seen)
	if _, _, err := c.Accept("10.0.0.14", "", noon); !errors.Is(err, ErrSharedName) {
		t.Errorf("two ports: %v", err)
	}
	if _, _, err := c.Accept("10.0.0.14:3306", "", noon); err != nil || c.Accepted("10.0.0.14:3307") {
		t.Errorf("a name that looks like another's address: %v, %+v", err, c)
	}
	if _, _, err := c.Accept("10.0.0.14", "", noon); err != nil || !c.Accepted("10.0.0.14:3307") {
		t.Errorf("the only one that is left: %v", err)
	}
}
