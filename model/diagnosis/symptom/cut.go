package symptom

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

var cutConnections = measures{{
	what: "connections that broke", share: 0.5,
	counts: func(_ *model.Sample, c *model.Counts) (bad, all int64) { return c.Of[model.CountCut], ended(c) },
}}

// ended returns how many connections ended, port checks aside.
func ended(c *model.Counts) int64 {
	return c.Of[model.CountLogins] - c.Of[model.CountConnected] - c.Of[model.CountProbes]
}

func findCutConnections(v *rule.View) []model.Finding {
	if slices.ContainsFunc(v.Balancers, disconnectsClients) { // the finding query-rule says so
		return nil
	}
	var f model.Finding
	var rate float64
	habit := true
	cutConnections.noteCalm(v, &v.Past.Cuts, cutCount)
	for _, n := range v.Servers() {
		isHabit := func(trends) bool { return !exceeds(v, n, &v.Past.Cuts, cutCount) }
		found := cutConnections.provenOrHabit(v, n, isHabit)
		if len(found) == 0 {
			continue
		}
		rate += found.rate()
		habit = !noteProven(v, n, &v.Past.Cuts, cutCount) && habit
		f.Nodes, f.Evidence = append(f.Nodes, n.ID), append(f.Evidence, found.evidence(n)...)
		f.Evidence = append(f.Evidence, rule.Reported(n, "Aborted_clients", model.N(n.Sample.Counts.CutEver).Text()))
	}
	if len(f.Nodes) == 0 {
		return nil
	}
	f.Title = "Connections break on " + names(v, f.Nodes) + ", " + perSecond(rate)
	f.Why = `A client that still needed its connection gets "server has gone away".`
	f.Do = []string{`Read the lines "Aborted connection" in the error log: they name the account and the reason.`}
	f.Rivals = []model.Rival{
		{
			Cause: "wait_timeout, a load balancer or a firewall closes idle connections",
			Check: "the application logs error 2006 or 2013, always after the same idle time",
		},
		{Cause: "statements exceed max_allowed_packet", Check: `these lines say "Got a packet bigger than"`},
		{Cause: "programs exit without closing their connection", Check: "the application logs no error"},
	}
	if habit {
		asHabit(&f)
	}
	return []model.Finding{f}
}

// disconnectsClients reports whether a balancer has a query rule of galeratop's that rolls back.
func disconnectsClients(b model.Balancer) bool {
	return slices.ContainsFunc(b.Found.Rules, func(r model.QueryRule) bool { return !r.Diverts })
}
