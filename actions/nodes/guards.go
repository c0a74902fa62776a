package nodes

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// guards proves each guard over SQL. Those that concern a stopped server need its host.
var guards = map[effect.Guard][]Check{
	effect.OneSide:          {oneSide},
	effect.OnePrimary:       {OnePrimary},
	effect.Stable:           {Stable},
	effect.QuorumStays:      {QuorumAfterStop},
	effect.QuorumSurvives:   {quorumWithout},
	effect.OthersSynced:     {OthersSynced},
	effect.DonorStays:       {anotherDonor},
	effect.ClientsServed:    {AnotherServes},
	effect.NotDonor:         {NotDonor},
	effect.CertificatesLast: {CertificatesLast},
	effect.NotGivenUp:       {notGivenUp},
	effect.KeptData:         {hasKeptData},
	effect.SourceKept:       {sourceCheck("the new source has the data that is kept", sourceKept)},
	effect.NoOtherPrimary:   {NoPrimary, DeadStaySilent, allAnswer, allKnown},
	effect.MostAdvanced:     {sharedHistory, appliedAll, mostAdvanced, stoppedAreBehind},
	effect.WayBack:          nil,
	effect.DonorFree:        nil,
	effect.MayStart:         nil,
	effect.DataSafe:         nil,
}

// Guards returns the preconditions that follow from what an action does.
func Guards(does effect.Effect) []Check {
	var out []Check
	for _, g := range does {
		out = append(out, guards[g]...)
	}
	return out
}

// allChecks returns the row's own preconditions, and then its guards.
func (row *nodeRow) allChecks() []Check { return slices.Concat(row.checks, Guards(row.does)) }

// anotherDonor requires another node that could serve a joiner.
func anotherDonor(c *Case) actions.Check {
	const text = "another node stays Synced and can be a donor"
	rest := judge.Of(c.Snapshot).Donors(c.node.ID)
	switch {
	case c.split():
		return actions.Require(true, text, "does not matter: a side has to be chosen first")
	case len(rest) == 0:
		return actions.Require(false, text, "no other node is Synced with the data that is kept").RefusedAs("last-synced")
	}
	return actions.Require(true, text, actions.Names(rest)+" "+humanize.Agree(len(rest), "is Synced", "are Synced"))
}

func notGivenUp(c *Case) actions.Check {
	const text = "its data is not given up"
	if c.GivenUp(c.node.ID) {
		const found = "it was on the losing side of a split brain, or declared lost, and needs an SST first"
		return actions.Require(false, text, found).RefusedAs("given-up")
	}
	return actions.Require(true, text, "no such decision is recorded")
}

// hasKeptData also looks at the nodes of a non-Primary component, since they would become Primary with the node.
func hasKeptData(c *Case) actions.Check {
	text, ruling, concerned := c.node.Name+" has the data that is kept", judge.Of(c.Snapshot), []string{c.node.ID}
	if home := c.component(); home != nil && !home.Primary {
		concerned = slices.Concat(home.Nodes, home.MayInclude)
	}
	if i := slices.IndexFunc(concerned, ruling.HasDiverged); i >= 0 {
		return actions.Require(false, text, notKept(c.Node(concerned[i]))).RefusedAs("diverged")
	}
	return actions.Require(true, text, "no split brain on record says otherwise")
}

func sourceKept(c *Case, _ *model.Source, to *model.Node, text string) actions.Check {
	if judge.Of(c.Whole()).HasDiverged(to.ID) {
		return actions.Require(false, text, notKept(to)).RefusedAs("source-diverged")
	}
	return actions.Require(true, text, "no split brain on record says otherwise")
}

func notKept(n *model.Node) string {
	return n.Name + " has other rows than the side that is kept: run galeratop recover"
}
