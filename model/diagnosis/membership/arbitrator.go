package membership

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

func arbitratorGone(v *rule.View, c *model.Component) *model.Finding {
	a := &v.Past.Arbitration
	missing := a.Most - a.Now
	if missing <= 0 {
		return nil
	}
	n := v.NodesOf(c.Nodes)[0]
	f := &model.Finding{
		Title: missingArbitrators(missing, a),
		Evidence: []model.Evidence{
			{Variable: "arbitrators", Value: fmt.Sprintf("%d, and %d until %s ago", a.Now, a.Most, humanize.Span(v.At.Sub(a.Seen)))},
			rule.Reported(n, "wsrep_cluster_size", humanize.Int(c.Size.V)), rule.Reported(n, "wsrep_incoming_addresses", n.Status().IncomingAddrs),
		},
		Why: "It counts as a member but holds no data. Without it ",
		Do: []string{
			"On the arbitrator's host, check that garbd is running and can reach the nodes on port 4567.",
			"If it was stopped for good on purpose, only the number of members is a concern. Otherwise start it again.",
		},
	}
	if a.Seen.IsZero() { // it left before this process began
		f.Evidence[0].Value = fmt.Sprintf("%d; expected on %s", a.Now, humanize.And(v.ArbitratorHosts))
	}
	if a.Lost {
		f.Evidence = slices.Insert(f.Evidence, 1, model.Evidence{Variable: "commits stalled", Value: "for " + humanize.Span(a.Stalled) + ", then the view changed"})
	}
	if !c.Quorum.EvenSplit {
		f.Title += fmt.Sprintf(": the %d members left cannot split into equal halves", len(c.Quorum.Votes))
		f.Why += "the cluster may survive one fewer crash, but no network split can leave two equal halves."
		return f
	}
	f.Title += ": an even network split would now stop writes on both sides"
	f.Why += "the members left can split into two halves of equal weight. Neither then has a majority, and both refuse all queries."
	if a.Lost || a.Seen.IsZero() {
		f.Level = model.LevelWarning
	}
	return f
}

// missingArbitrators starts the title. A loss differs from a clean stop only in the stall before the group evicts the
// member.
func missingArbitrators(missing int, a *rule.Arbitration) string {
	who := humanize.Count(missing, "arbitrator")
	switch {
	case a.Most == 1:
		who = "The arbitrator"
	case missing < a.Most:
		who = fmt.Sprintf("%d of %s", missing, humanize.Count(a.Most, "arbitrator"))
	}
	if a.Lost {
		return who + humanize.Agree(missing, " is", " are") + " lost"
	}
	return who + humanize.Agree(missing, " has", " have") + " left"
}

// warnOfLoneArbitrator extends a finding about unreachable servers: an arbitrator may have outlived them.
func warnOfLoneArbitrator(f *model.Finding, n int) {
	f.Title += "; an arbitrator may still run"
	f.Evidence = append(f.Evidence, model.Evidence{Variable: "arbitrators when a node last answered", Value: humanize.Int(int64(n))})
	f.Why += " An arbitrator left alone stays Primary: no server can join it, since it has no data, " +
		"and one that tries aborts with a misleading error about the protocol version."
}

const stopArbitrator = "Stop garbd on the arbitrator's host before you bootstrap or start any server, " +
	"and start it again last."
