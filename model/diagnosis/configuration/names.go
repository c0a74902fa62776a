package configuration

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
)

var sharedNames = rule.Rule{
	ID: "name-shared", Level: model.LevelNotice, Kind: model.KindStanding, Clear: 2,
	Source: "documentation of wsrep_node_name and wsrep_sst_donor", Find: findSharedNames,
}

// findSharedNames finds members that have the same wsrep_node_name, or one that differs only by case.
func findSharedNames(v *rule.View) []model.Finding {
	var called lists.Groups[string, *model.Node]
	for _, n := range v.Nodes {
		if name, suspect := groupName(n); suspect && !n.WithoutGalera() {
			called.Add(strings.ToLower(name), n)
		}
	}
	var out []model.Finding
	for _, name := range called.Keys {
		if len(called.Of[name]) > 1 {
			out = append(out, sharedName(name, called.Of[name]))
		}
	}
	return out
}

// groupName returns a node's wsrep_node_name if another may have it too. A node with an empty one goes by its host name
// here, but the group knows it by none.
func groupName(n *model.Node) (name string, suspect bool) {
	if value, known := n.Variable("wsrep_node_name"); known && value == "" {
		return "", true
	}
	return n.SharedName, n.SharedName != ""
}

func sharedName(name string, nodes []*model.Node) model.Finding {
	first, count := nodes[0].SharedName, humanize.Count(len(nodes), "node")
	f := model.Finding{
		About: "wsrep_node_name=" + name,
		Title: count + " have the same wsrep_node_name, " + cutValue(first) + ": they are shown by address",
		Why: "Replication does not depend on names. But error logs and other tools do not tell these nodes apart, and neither does " +
			"wsrep_sst_donor: a joiner that asks for its own name can be given itself, and aborts.",
		Advice: []step.Step{
			{Text: "Give each its own wsrep_node_name in its option file; without one, " +
				"a node takes the name of its host."},
			step.On(model.EffectRestart,
				"The group learns a name when the node joins: restart them one at a time, when it suits you."),
		},
	}
	switch {
	case name == "":
		f.Title = count + " have an empty wsrep_node_name"
	case slices.ContainsFunc(nodes, func(n *model.Node) bool { return n.SharedName != first }):
		f.Title = count + " have the same wsrep_node_name apart from case, " + cutValue(first) + ": they are shown by address"
		f.Why = "Replication does not depend on names, and Galera minds their case. People and other tools easily take one node for another."
	}
	for _, n := range nodes {
		f.Nodes = append(f.Nodes, n.ID)
		own, _ := groupName(n)
		f.Evidence = append(f.Evidence, rule.Fact(n.Name, "wsrep_node_name", quotedEmpty(cutValue(own))))
	}
	return f
}
