package symptom

import (
	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/model"
)

var cutConnections = measures{{
	what: "connections that broke", share: 0.5,
	counts: func(_ *model.Sample, c *model.Counts) (bad, all int64) { return c.Of[model.CountCut], ended(c) },
}}

// ended returns how many connections ended, port checks aside.
func ended(c *model.Counts) int64 {
	return c.Of[model.CountLogins] - c.Of[model.CountConnected] - c.Of[model.CountProbes]
}

// unusualCuts reports whether connections break far more often than the server is used to. Some applications always
// exit without a goodbye, which the server counts the same way.
func unusualCuts(s *model.Sample, rate float64) bool {
	const factor = 5
	return rate*float64(s.Status.Uptime.V) >= factor*float64(s.Counts.CutEver)
}

func cutsConnections(s *model.Sample) bool {
	return cutConnections.showIn(s) && unusualCuts(s, float64(s.Counts.Of[model.CountCut])/s.Counts.Span.Seconds())
}

func findCutConnections(v *rule.View) []model.Finding {
	f := model.Finding{Level: model.LevelNotice, Kind: model.KindStanding}
	var rate float64
	for _, n := range servers(v) {
		found := cutConnections.proven(v, n)
		if len(found) == 0 {
			continue
		}
		rate += found.rate()
		f.Nodes, f.Evidence = append(f.Nodes, n.ID), append(f.Evidence, found.evidence(n)...)
		f.Evidence = append(f.Evidence, rule.Reported(n, "Aborted_clients", model.N(n.Sample.Counts.CutEver).Text()))
		if unusualCuts(n.Sample, found.rate()) {
			f.Level, f.Kind = model.LevelWarning, model.KindFault
		}
	}
	if len(f.Nodes) == 0 {
		return nil
	}
	f.Title = "Connections break on " + names(v, f.Nodes) + ", " + perSecond(rate)
	if f.Kind == model.KindStanding {
		f.Title += ", as they have for long"
	}
	f.Why = "A client that still needed its connection gets \"server has gone away\". Programs that exit without closing it look the same."
	f.Do = []string{
		"Read the lines \"Aborted connection\" in the error log: they name the account and the reason.",
		"Compare wait_timeout, max_allowed_packet and the load balancer's timeouts with what the application expects.",
	}
	return []model.Finding{f}
}
