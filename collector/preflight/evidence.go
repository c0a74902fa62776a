package preflight

import (
	"cmp"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

// evidence returns the facts attached to every verdict.
func (c *analysis) evidence() []model.Evidence {
	own := func(variable, value string) model.Evidence {
		return model.Evidence{Node: c.Name, Variable: variable, Value: value}
	}
	var out []model.Evidence
	if c.Options.Known() {
		out = append(out, own("wsrep_cluster_address", cmp.Or(c.option("wsrep_cluster_address"), "not set")))
	}
	out = append(out, own("server", c.describeProcess()), own("grastate.dat", c.describeGrastate()))
	if playbook.Applies(c.Manager) {
		out = append(out, own("manager", c.Manager.Kind.Name()+": "+c.Manager.Evidence))
	}
	if g := c.State.Grastate.Value; g != nil && g.Note != "" {
		out = append(out, own("odd in grastate.dat", g.Note))
	}
	if g := c.State.Gvwstate; g.Known() && g.Value != nil {
		out = append(out, own("gvwstate.dat", "a view of "+strings.Join(g.Value.Members, ", ")))
	}
	if c.Recovered != nil {
		out = append(out, own("recovered position", c.Recovered.String()))
	}
	if l := c.State.Leftovers; l.Known() && len(l.Value) > 0 {
		out = append(out, own("left behind by a state transfer", strings.Join(l.Value, ", ")))
	}
	if room, ok := c.room(); ok {
		out = append(out, own("room for data", humanize.Bytes(room)))
	}
	for _, p := range c.Peers {
		out = append(out, model.Evidence{Node: p.Address, Variable: "group port", Value: answerWords[p.Answer]})
	}
	for _, n := range c.members() {
		st := n.Status()
		out = append(out, model.Evidence{Node: n.Name, Variable: "over SQL", Value: st.ClusterStatus + ", " + st.State().String()})
	}
	return out
}

func (c *analysis) describeProcess() string {
	runs, known := c.running()
	switch {
	case !known:
		return "not known whether it is running: " + c.State.Server.Unknown
	case runs:
		return "running"
	}
	return "not running"
}

func (c *analysis) describeGrastate() string {
	switch g := c.State.Grastate; {
	case !g.Known():
		return "not known: " + g.Unknown
	case g.Value == nil:
		return "there is none"
	default:
		return g.Value.String() + ", safe_to_bootstrap: " + map[bool]string{true: "1", false: "0"}[g.Value.SafeToBootstrap]
	}
}

// unchecked lists what could not be checked, and why.
func (c *analysis) unchecked() []string {
	var out []string
	add := func(what, why string) {
		if why != "" {
			out = append(out, what+": "+why)
		}
	}
	add("the members over SQL", c.NotQueried)
	if c.Snapshot != nil {
		for _, n := range c.Snapshot.Nodes {
			if n.ID != c.Self && !n.Up() && n.Failure != nil {
				add(n.Name+" over SQL", n.Failure.Text)
			}
		}
	}
	for _, p := range c.doubtful() {
		add(p.Address, answerWords[p.Answer])
	}
	add("whether the server is running", c.State.Server.Unknown)
	add("grastate.dat", c.State.Grastate.Unknown)
	add("gvwstate.dat", c.State.Gvwstate.Unknown)
	add("the free space on its disk", cmp.Or(c.State.Disk.Unknown, c.OwnSize.Unknown))
	add("whether something else makes this start bootstrap a cluster", c.State.Bootstraps.Unknown)
	add("its position", c.NotRecovered)
	add("whether it last was Primary without most of the others", c.LogNotRead)
	return append(out, c.uncheckedOptions()...)
}
