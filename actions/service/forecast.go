package service

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// Forecast predicts how a node would join: from the reading of its host if it is stopped, or else from its live position.
// Plans, and the steps that introduce them, all use this one.
func Forecast(s *model.Snapshot, n *model.Node, r *inventory.Reading) galera.JoinForecast {
	return galera.ForecastJoin(s, joinerOf(n, r), galera.GroupRate(s))
}

func joinerOf(n *model.Node, r *inventory.Reading) galera.Joiner {
	j := galera.JoinerOf(n)
	options := r.State.Options.Value.Values
	if server := r.State.Server; server.Known() && !server.Value.Running {
		at := r.Position()
		j.UUID, j.Seqno, j.Blank = at.UUID, model.N(at.Seqno), whyBlank(r)
		j.Method = cmp.Or(options["wsrep_sst_method"], j.Method)
		j.Segment = model.Num{} // the files may have changed since it ran
	}
	if r.State.Options.Known() {
		j.Donors, j.Segment = options["wsrep_sst_donor"], model.StartSegment(options)
	}
	return j
}

// whyBlank returns why a stopped server offers no position when it starts, or "".
func whyBlank(r *inventory.Reading) string {
	g := &r.State.Grastate
	switch {
	case r.IncompleteSST():
		return "a state transfer to it never finished, so its data is incomplete"
	case r.State.Empty:
		return "there is no database in its data directory"
	case !g.Known():
		return ""
	case g.Value == nil:
		return "it has no grastate.dat"
	case !g.Value.HasHistory(): // the provider then ignores a recovered position (galera replicator_smm.cpp)
		return "its grastate.dat has no history, as after a failed transfer or a crash during a schema change"
	case r.Recovered != nil && !r.Recovered.Exact():
		return "its data belongs to no history"
	}
	return ""
}

// forecast is that of the start in this plan, which may take the node's position away first.
func (c *hostCase) forecast() galera.JoinForecast {
	j := joinerOf(c.node, c.reading())
	if c.subject.row.replaces {
		j.Blank = "its grastate.dat is renamed"
	}
	return galera.ForecastJoin(c.Snapshot, j, galera.GroupRate(c.Snapshot))
}

// joinText words a forecast. verb is "joins" or "rejoins".
func (c *hostCase) joinText(f galera.JoinForecast, verb string) string {
	switch text := f.Describe(c.Snapshot) + "."; f.Kind {
	case galera.ProspectIST, galera.ProspectSST:
		return c.node.Name + " " + verb + " by " + text
	case galera.ProspectImpossible:
		return c.node.Name + " " + text
	default:
		return "Whether " + c.node.Name + " " + verb + " by IST or by SST is " + text
	}
}

// MayFallBack reports whether the donors may drop the write-sets of an expected IST before the server asks for them.
func MayFallBack(f galera.JoinForecast) bool {
	switch {
	case f.Kind != galera.ProspectIST, !f.Full, f.Endless:
		return false
	case !f.Rate.Known: // more than half of the margin is used up
		return f.Left.V < f.Lacks.V
	}
	return f.Span < shortestStop
}

// mayFallBack is MayFallBack for an ordinary start. A restart is refused in that case.
func (c *hostCase) mayFallBack() bool { return c.subject.row.id == Start && MayFallBack(c.forecast()) }

func needsSST(c *hostCase) bool { f := c.forecast(); return f.Kind == galera.ProspectSST }

// lostEvents warns that an SST brings the donor's copy of the scheduled events, in which this node's are disabled.
func (c *hostCase) lostEvents() []string {
	if !c.subject.row.replaces {
		return nil
	}
	var own []string
	for _, n := range c.Nodes {
		if n.Sample == nil || n.Sample.Slow.Events == nil {
			continue
		}
		for name := range n.Sample.Slow.Events.Enabled {
			if !c.runsElsewhere(name) {
				own = lists.AppendNew(own, name)
			}
		}
	}
	if own == nil {
		return nil
	}
	slices.Sort(own)
	return []string{"Afterwards no node runs the scheduled events " + humanize.Some(own) + ". " +
		"Run ALTER EVENT name ENABLE on one node."}
}

// runsElsewhere reports whether an event is enabled on another node, or disabled on purpose.
func (c *hostCase) runsElsewhere(event string) bool {
	return slices.ContainsFunc(c.Nodes, func(n *model.Node) bool {
		if n.Sample == nil || n.Sample.Slow.Events == nil {
			return false
		}
		enabled := n.Sample.Slow.Events.Enabled[event]
		return enabled == model.Off || enabled == model.On && n.ID != c.node.ID || len(n.Links()) > 0
	})
}
