package variables

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// guards proves the guards that effect.OfSetting can ask for.
var guards = map[effect.Guard]func(*settingCase) actions.Check{
	effect.ClientsServed: (*settingCase).clientsServed,
	effect.SourceKept:    (*settingCase).donorsKept,
}

// clientsServed can be overridden: to close a whole cluster is a step of many migrations.
func (c *settingCase) clientsServed() actions.Check {
	found := nodes.AnotherServes(nodes.CaseOf(c.Snapshot, c.nodes[0], nil))
	switch {
	case !c.nodes[0].InGroup():
		return actions.Require(true, found.Text, "does not matter: it is in no cluster")
	case c.clusterWide():
		found = actions.Require(false, found.Text, "all nodes are changed").RefusedAs("last-serving")
	}
	const harm = "No node is left for the clients' writes."
	found.Waivers = []actions.Waiver{{Risk: harm, Words: c.subject.name + "=" + c.subject.value, Deliberate: true}}
	return found
}

func (c *settingCase) donorsKept() actions.Check {
	const text = "the donors have the data that is kept"
	value, _ := c.valueAfter(c.nodes[0])
	named, ruling := strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == ' ' }), judge.Of(c.Snapshot)
	for _, n := range c.Nodes {
		if (slices.Contains(named, n.OwnName()) || slices.Contains(named, n.Name)) && ruling.HasDiverged(n.ID) {
			return actions.Require(false, text, n.Name+" has other rows: run galeratop recover").RefusedAs("source-diverged")
		}
	}
	return actions.Require(true, text, "no split brain on record says otherwise")
}
