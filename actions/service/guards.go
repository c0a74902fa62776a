package service

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// hostGuards has the guards of which a host shows more than SQL does. All others are proved by package nodes.
var hostGuards = map[effect.Guard][]hostCheck{
	effect.OneSide:        {ifInPrimary(nodes.OnePrimary)},
	effect.QuorumStays:    {quorumKept},
	effect.QuorumSurvives: {quorumKept},
	effect.NotDonor:       {notDonating},
	effect.WayBack:        {startsAgain},
	effect.DonorFree:      {donorFree},
	effect.MayStart:       {mayStartAsPlanned},
	effect.DataSafe:       gateChecks,
	effect.NoOtherPrimary: {bySQL(nodes.NoPrimary), bySQL(nodes.DeadStaySilent), allStopped, noArbitrator, allMembersKnown},
	effect.MostAdvanced:   {dataComplete, positionsShared, isMostAdvanced},
}

// whileMember are the guards that protect the Primary Component from losing a node. They hold for one that is outside it.
var whileMember = []effect.Guard{effect.Stable, effect.OthersSynced, effect.DonorStays, effect.ClientsServed, effect.CertificatesLast}

// checksBefore returns all preconditions of a task. The guards apply to each: the cluster may change in between.
func (row *hostRow) checksBefore(task int) []hostCheck {
	own, last := row.checks, row.lastChecks
	if task > 0 && task < len(row.tasks) {
		own, last = row.tasks[task].checks, nil
	}
	out := slices.Clone(own)
	for _, g := range row.does {
		if g == effect.DataSafe { // nobody is asked to accept a loss for a step that is refused anyway
			last = slices.Concat(last, checksOf(g))
			continue
		}
		out = append(out, checksOf(g)...)
	}
	return append(out, last...)
}

func checksOf(g effect.Guard) []hostCheck {
	if own, ok := hostGuards[g]; ok {
		return own
	}
	adapt := bySQL
	if slices.Contains(whileMember, g) {
		adapt = ifInPrimary
	}
	var out []hostCheck
	for _, check := range nodes.Guards(effect.Effect{g}) {
		out = append(out, adapt(check))
	}
	return out
}

// bySQL adapts a check that needs only the snapshot.
func bySQL(f nodes.Check) hostCheck { return func(c *hostCase) actions.Check { return f(c.Case) } }

// mayStartAsPlanned asks preflight about the start that the operation leads to, as it will be after the tasks before it.
func mayStartAsPlanned(c *hostCase) actions.Check {
	row := c.subject.row
	var before []change
	if row.does.Elects() {
		before = append(before, asFirst)
	}
	if c.task >= len(row.tasks) || !row.tasks[c.task].starts {
		before = append(before, row.prepares...)
	}
	return mayStart(before...)(c)
}
