package galera

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// called returns a member that is listed and dialled at an address.
func called(name, address string) *model.Node {
	n := modeltest.Synced(name, name)
	n.ID, n.Address, n.Sample.Server.Incoming = address, address, address
	return n
}

func dialled(n *model.Node, address string) *model.Node {
	n.ID, n.Address = address, address
	return n
}

func TestNodesWithOneNameAreToldApart(t *testing.T) {
	down := modeltest.Silent("c")
	down.Name = "g"
	for name, c := range map[string]struct {
		nodes []*model.Node
		want  string
	}{
		"all":               {[]*model.Node{called("g", "a:3306"), called("g", "b:3306"), called("g", "c:3307")}, "a b c:3307"},
		"two of three":      {[]*model.Node{called("g", "a:3306"), called("db2", "b:3306"), called("g", "c:3306")}, "a db2 c"},
		"apart from case":   {[]*model.Node{called("db", "a:3306"), called("DB", "b:3306")}, "a b"},
		"one is down":       {[]*model.Node{called("g", "a:3306"), down}, "a c"},
		"on one host":       {[]*model.Node{called("g", "a:3306"), called("g", "a:3307")}, "a:3306 a:3307"},
		"through a socket":  {[]*model.Node{dialled(called("g", "a:3306"), "/run/s"), called("g", "b:3306")}, "a b"},
		"one virtual IP":    {[]*model.Node{dialled(called("g", "v:3306"), "a:3306"), dialled(called("g", "v:3306"), "b:3306")}, "a:3306 b:3306"},
		"a label is a name": {[]*model.Node{called("g", "a:3306"), called("g", "b:3306"), called("a", "c:3306")}, "a:3306 b c:3306"},
	} {
		var own []string
		for _, n := range c.nodes {
			own = append(own, n.Name)
		}
		for range 2 { // actions complete a snapshot again
			Complete(&model.Snapshot{Nodes: slices.Clone(c.nodes)})
			var labels, names []string
			for _, n := range c.nodes {
				labels, names = append(labels, n.Name), append(names, n.OwnName())
			}
			if got := strings.Join(labels, " "); got != c.want || !slices.Equal(names, own) {
				t.Errorf("%s: %q for %q, want %q for %q", name, got, names, c.want, own)
			}
		}
	}
}

func TestNodesAreSortedByTheirLabels(t *testing.T) {
	s := &model.Snapshot{Nodes: []*model.Node{called("G", "10.0.0.10:3306"), called("g", "10.0.0.9:3306")}}
	Complete(s)
	if s.Nodes[0].Name != "10.0.0.9" {
		t.Errorf("%s comes first", s.Nodes[0].Name)
	}
}

func TestADonorIsNotForecastFromASharedName(t *testing.T) {
	for donors, want := range map[string]Prospect{"g": ProspectImpossible, "g,": ProspectSST, "G": ProspectSST} {
		a, b, c := serving("a", 1, 9), serving("b", 1, 9), serving("c", 1, 9)
		a.Name, b.Name, c.Name = "g", "g", "G"
		f, _ := forecast(Joiner{Blank: "b", Donors: donors}, a, b, c)
		if f.Kind != want || donors == "G" && f.Donor != c.ID {
			t.Errorf("%q: %+v", donors, f)
		}
	}
}
