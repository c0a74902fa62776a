package symptom

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// OutageRules rank above the rules about single members: that all of them are out says more than why one is.
var OutageRules = rule.Table([]rule.Rule{{
	ID: "nobody-serves", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 3, Clear: 1, Recover: true,
	Source: "wsrep_cluster_status, wsrep_ready", Find: findOutage,
	Causes: rule.Causes{Group: []string{"no-primary", "primary-unknown", "no-node-open"}},
	Label:  "refuses queries", Fixed: rule.Outage,
}}, foundRules)

// Rules rank below all causes of their level.
var Rules = rule.Table([]rule.Rule{
	{
		ID: "not-serving", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 4, Clear: 1,
		Source: "wsrep_cluster_status, wsrep_ready", Find: findClosed,
		Causes: rule.Causes{Group: outages, Local: closings},
		Label:  "refuses queries", Routes: rule.RoutesAreEvidence,
	},
	{
		ID: "no-node-fit", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 3, Clear: 1,
		Source: "clustercheck, and the monitors of ProxySQL and MaxScale", Find: findNoneFit,
		Causes: rule.Causes{Group: slices.Concat(outages, []string{"no-node-writable", "no-node-left"})},
		Label:  "not for writes",
	},
	{
		ID: "writes-stay", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 3,
		Source: "measured on MariaDB 10.11 and 11.8", Find: findStrayWrites,
		Reads:  []string{"stored-rows"},
		Causes: rule.Causes{Local: []string{"unreplicated"}},
		Label:  "not replicated",
	},
	{
		ID: "logins-refused", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 3,
		Source: "Aborted_connects, performance_schema.host_cache", Find: findRefusedLogins,
		Causes: rule.Causes{Local: []string{"turns-away"}},
		Label:  "refuses logins", Routes: rule.RoutesLogIn,
	},
	{
		ID: "clients-wait", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 3, Clear: 2,
		Source: "the process list", Find: findWaits, Covers: []string{"clients-queue", "slow-commits"},
		Causes: rule.Causes{Group: stops, Local: holdups},
		Label:  "clients wait",
	},
	{
		ID: "clients-queue", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 3, Clear: 2,
		Source: "the process list", Find: findQueues, Covers: []string{"slow-commits"},
		Causes: rule.Causes{Group: stops, Local: holdups},
		Label:  "clients wait",
	},
	{
		ID: "slow-commits", Level: model.LevelNotice, Kind: model.KindForecast, Confirm: 2, Clear: 3,
		Source: "the process list, wsrep_local_commits", Find: findSlowCommits,
		Causes: rule.Causes{Group: slices.Concat(stops, []string{"latency"}), Local: holdups},
		Label:  "slow commits",
	},
	{
		ID: "statements-fail", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 3,
		Reads:  []string{"sql-error-log", "stored-rows"},
		Source: "measured on MariaDB 10.11 and 11.8", Find: findFailures,
		Causes: rule.Causes{
			Group: slices.Concat(outages, []string{"no-node-writable"}),
			Local: slices.Concat(closings, []string{"not-serving", "catching-up", "read-only", "conflicts", "zombie"}),
		},
		Label: "statements fail",
	},
	{
		ID: "connections-cut", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 3,
		Source: "Aborted_clients", Find: findCutConnections,
		Label: "drops clients",
	},
	{
		ID: "costly-reads", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 5,
		Source: "measured on MariaDB 10.11", Find: findCostlyReads,
		Label: "costly reads",
	},
	{
		ID: "stale-reads", Level: model.LevelNotice, Kind: model.KindStanding, Confirm: 2, Clear: 30,
		Source: "documentation of wsrep_sync_wait", Find: findStaleReads, HealthOnly: true,
	},
	{
		ID: "clients-unseen", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 3, Clear: 1,
		Source: "a check that could not run never reads OK", Find: findUnseen,
		Causes: rule.Causes{Local: []string{"turns-away"}},
		Label:  "partly unread",
	},
})

// The rules that say why no node serves, and why one does not.
var (
	outages  = []string{"nobody-serves", "no-primary", "primary-unknown", "no-node-open"}
	closings = []string{"partition", "not-joined", "evicted", "disconnected", "turns-away", "rejects-queries", "drained"}
)

// The rules that say why clients wait: on all nodes, and on some.
var (
	stops = []string{
		"no-writes", "ddl-stall", "flow-control", "flow-control-standstill", "flow-control-unseen", "peer-link-troubled",
	}
	holdups = []string{
		"idle-transaction", "read-lock", "long-write-set", "disk-full", "certification-hung", "zombie", "semi-sync-stall",
		"saturated", "clients-pile-up", "host-wait", "rollback",
	}
)

// Suspicious reports whether a sample's newest counts show enough trouble to be worth reading more often.
func Suspicious(s *model.Sample) bool {
	// A habit is read often only until it can be named.
	settled := s.Counts != nil && s.Counts.At.Sub(s.Server.Connected) > habitNamedWithin
	habit := settled && habitualFailures(s, s.Counts) > 0 && !seemsGrown(s, unaskedRollbacks)
	fails := failures.showIn(s) && (!habit || knownFailures.showIn(s))
	cuts := cutConnections.showIn(s) && (!settled || seemsGrown(s, cutCount))
	return refusedLogins.showIn(s) || KeepsWrites(s) || fails || cuts
}

// Watched is how long the counters must have been watched before their silence means anything.
const Watched = 1400 * time.Millisecond

// tooEarly reports whether a node was connected to so recently that its counters cannot have shown anything yet.
func tooEarly(n *model.Node) bool {
	const talliesLate = 4 * time.Second // the second connection may hang, which must not hold up the verdict
	s := n.Sample
	if s.Counts == nil {
		return false
	}
	watched, tallies := s.At.Sub(s.Server.Connected), s.Slow.Tallies
	compared := tallies != nil && (tallies.Span > 0 || tallies.Error != "")
	return watched < Watched || watched < talliesLate && !compared
}
