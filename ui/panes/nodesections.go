package panes

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/settings"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// factSections returns all that the Nodes pane tells of a node.
func factSections() []factSection {
	return []factSection{
		{title: "Work", facts: workFacts()},
		{title: "Flow control", facts: flowFacts(), covers: runsGalera},
		standingSection(),
		{title: "Replication", facts: replicaFacts(), covers: func(n inspected) bool { return len(n.Links()) > 0 }},
		hostSection(),
		{title: "Resources", facts: usageFacts()},
		{title: "Cluster", facts: groupFacts(), covers: runsGalera},
		{title: "Position", facts: positionFacts(), covers: runsGalera},
		{title: "Server", facts: serverFacts(), belowGraphs: true},
		{title: "Variables", facts: variableFacts(), belowGraphs: true, reading: func(n inspected) *model.Reading {
			return n.Sample.Slow.Reading(model.SubjectVariables)
		}},
	}
}

func runsGalera(n inspected) bool { return !n.WithoutGalera() }

func flowFacts() []nodeFact {
	return []nodeFact{
		pausingFact(),
		measuredFact("writers paused", draw.Percent, 0.2, func(n inspected) model.Real { return n.Rates.Paused }).
			limits(pausedWarn, pausedCrit).graphed(metrics.Paused, 1).unit("of the time"),
		rateFact("pauses sent/s", 0.5, func(r *model.Rates) model.Real { return r.FCSent }).limits(0.01, 0),
		gaugeFact("receive queue", 8, func(s *model.Status) model.Num { return s.RecvQueue }).
			limits(16, 100).graphed(metrics.RecvQueue, 10).unit("write-sets"),
		gaugeFact("send queue", 16, func(s *model.Status) model.Num { return s.SendQueue }).
			limits(16, 100).graphed(metrics.SendQueue, 10).unit("write-sets"),
		causalReadFact(),
		countFact("appliers", func(s *model.Status) model.Num { return s.ApplierThreads }).
			followedBy(func(n inspected) string { return " of " + draw.Count(n.Status().WsrepThreads) + " wsrep threads" }),
		equalFact("queue limits", func(n inspected) string { return n.Status().FCInterval }),
		textFact("parallelism", func(n inspected) string { return "up to " + draw.Rate(n.Status().CertDepsDist) }).
			where(func(n inspected) bool { return n.Status().CertDepsDist.Known }).unit("appliers would help, mean since start").inDetails(),
	}
}

func pausingFact() nodeFact {
	// A node asks and stops asking many times a second, so the last interval counts too.
	pauses := func(n inspected) bool { return n.Pauses() || n.Rates.FCSent.V > 0 }
	f := textFact("pauses the cluster", func(n inspected) string {
		switch {
		case !n.Up():
			return draw.Unknown
		case pauses(n):
			return n.e.G.Sends + " YES"
		}
		return "no"
	})
	return f.equalIn(func(n inspected) string { return strconv.FormatBool(pauses(n)) }).styled(func(n inspected) draw.Style {
		if pauses(n) {
			return n.e.St.Crit
		}
		return n.e.St.Dim
	}).followedBy(func(n inspected) string {
		if !pauses(n) && n.Status().FCActive == model.On {
			return ", it is paused by another node"
		}
		return ""
	})
}

func replicaFacts() []nodeFact {
	return []nodeFact{
		textFact("source", func(n inspected) string { return sourcesOf(n.e, n.Node) }),
		measuredFact("behind its source", formatSeconds, 10, func(n inspected) model.Real { return console.Real64(n.OldestLink().Lag()) }).
			limits(60, 600).graphed(metrics.ReplicaLag, 10),
	}
}

func formatSeconds(v model.Real) string {
	if !v.Known {
		return draw.Unknown
	}
	return draw.Duration(draw.Seconds(v.V))
}

func workFacts() []nodeFact {
	conflicts := func(r *model.Rates) model.Real {
		return model.Real{V: r.LostToConflicts(), Known: r.CertFailures.Known || r.BFAborts.Known}
	}
	return []nodeFact{
		rateFact("queries/s", 20, func(r *model.Rates) model.Real { return r.Questions }).graphed(metrics.Questions, 10).ofClients(),
		rateFact("write-sets out/s", 10, func(r *model.Rates) model.Real { return r.Replicated }).
			graphed(metrics.Replicated, 10).ofClients().where(runsGalera).followedBy(func(n inspected) string {
			return ", " + draw.BytesPerSecond(n.Rates.ReplicatedBps) + ", " + draw.Rate(n.Rates.LocalCommits) + " local commits"
		}),
		rateFact("write-sets in/s", 10, func(r *model.Rates) model.Real { return r.Received }).
			graphed(metrics.Received, 10).ofClients().where(runsGalera).
			followedBy(func(n inspected) string { return ", " + draw.BytesPerSecond(n.Rates.ReceivedBps) }),
		rateFact("conflicts/s", 3, conflicts).limits(1, 0).graphed(metrics.Conflicts, 5).where(runsGalera).followedBy(func(n inspected) string {
			return ": " + draw.Rate(n.Rates.CertFailures) + " certification failures, " + draw.Rate(n.Rates.BFAborts) + " brute-force aborts"
		}),
		gaugeFact("threads running", 10, (*model.Status).OthersRunning).graphed(metrics.Running, 10).ofClients(),
		gaugeFact("threads connected", 20, func(s *model.Status) model.Num { return s.ThreadsConnected }).ofClients(),
		rateFact("slow queries/s", 2, func(r *model.Rates) model.Real { return r.SlowQueries }),
		gaugeFact("row lock waits", 3, func(s *model.Status) model.Num { return s.RowLockWaits }).limits(1, 0).unit("now"),
		metricFact("history list", draw.Rate, 1e4, metrics.HistoryLength, 1000).limits(1e5, 1e6).unit("undo logs to purge"),
		measuredFact("open transactions", draw.Rate, 10, openTransactions).unit("in InnoDB").ofClients(),
	}
}

func openTransactions(n inspected) model.Real {
	t := n.Sample.Slow.Transactions
	if t == nil || t.Error != "" {
		return model.Real{}
	}
	return model.R(float64(len(t.Rows) + t.Left))
}

// groupFacts are the node's own view of its membership.
func groupFacts() []nodeFact {
	critUnless := func(fine func(*model.Status) bool) func(inspected) draw.Style {
		return func(n inspected) draw.Style {
			if fine(n.Status()) {
				return n.e.St.Text
			}
			return n.e.St.Crit
		}
	}
	past := func(n inspected, text string) string {
		if n.Up() {
			return text
		}
		return "was " + text
	}
	oneHistory := func(s *model.Status) bool { return s.ClusterStateUUID == s.LocalStateUUID }
	return []nodeFact{
		equalFact("component", func(n inspected) string { return past(n, cmp.Or(n.Status().ClusterStatus, draw.Unknown)) }).
			styled(critUnless((*model.Status).InPrimary)),
		equalFact("state", func(n inspected) string { return past(n, n.Status().State().String()) }),
		equalFact("ready", func(n inspected) string { return past(n, n.Status().Ready.String()) }).
			styled(critUnless(func(s *model.Status) bool { return s.Ready != model.Off })),
		countFact("members", func(s *model.Status) model.Num { return s.ClusterSize }).
			followedBy(func(n inspected) string { return ", weight " + draw.Count(n.Status().ClusterWeight) }),
		countFact("view", func(s *model.Status) model.Num { return s.ConfID }).
			followedBy(func(n inspected) string { return " (conf_id), index " + draw.Seqno(n.Status().LocalIndex) }),
		textFact("segment", func(n inspected) string { return draw.Count(n.Status().Segment) }),
		equalFact("evs state", func(n inspected) string { return n.Status().EVSState }),
		equalFact("history", func(n inspected) string { return n.Status().LocalStateUUID }).styled(critUnless(oneHistory)),
		textFact("cluster's history", func(n inspected) string { return n.Status().ClusterStateUUID }).
			styled(critUnless(oneHistory)).where(func(n inspected) bool { return !oneHistory(n.Status()) }),
		textFact("delayed members", func(n inspected) string { return n.Status().EVSDelayed }).warns(),
		countFact("desync count", func(s *model.Status) model.Num { return s.DesyncCount }).
			warns().where(func(n inspected) bool { return n.Status().DesyncCount.V > 0 }),
		textFact("IST", func(n inspected) string { return n.Status().ISTStatus }),
	}
}

// positionFacts are the node's seqno and what it could donate by IST.
func positionFacts() []nodeFact {
	return []nodeFact{
		textFact("last committed", func(n inspected) string { return draw.Seqno(n.Status().LastCommitted) }),
		measuredFact("lag", draw.Rate, 50, func(n inspected) model.Real { return console.Real64(n.lag) }).
			comparedAs(certainLag).unit("write-sets behind its component"),
		textFact("gcache from", func(n inspected) string { return draw.Seqno(n.Status().CachedDownto) }).inDetails(),
		gaugeFact("IST window", 1000, istWindow).followedBy(func(n inspected) string {
			if per := writeRate(n.e, n.nodeRow); per.Known && per.V > 0.1 {
				lasts, atLeast := galera.ISTSpan(n.Node, istWindow(n.Status()).V, per.V)
				span := draw.Duration(lasts)
				if atLeast {
					span = "at least " + span
				}
				return " write-sets, " + span + " at this rate"
			}
			return " write-sets"
		}),
		textFact("gcache", func(inspected) string { return "empty or unknown: a joiner would need an SST" }).
			where(func(n inspected) bool { return !istWindow(n.Status()).Known }).inDetails(),
		textFact("if stopped", func(n inspected) string { return afterStop(n.e, n.nodeRow) }).inDetails(),
		textFact("replication latency", func(n inspected) string { return Latency(n.Status().EVSReplLatency) }).inDetails(),
	}
}

// certainLag leaves out of a node's lag what the group writes in an interval: nodes are not polled at the same instant.
func certainLag(n inspected) model.Real {
	return model.Real{V: max(0, float64(n.lag.V)-n.Rates.Committed.V*n.e.Snap.Interval.Seconds()), Known: n.lag.Known}
}

func serverFacts() []nodeFact {
	uptime := func(n inspected) model.Real { return console.Real64(n.Status().Uptime) }
	return []nodeFact{
		textFact("version", func(n inspected) string { return n.Sample.Server.Version }).
			equalIn(func(n inspected) string { return n.Sample.Server.Build() }).followedBy(func(n inspected) string {
			return strings.TrimSuffix(", "+n.Sample.Server.Flavour.Name()+", "+n.Sample.Server.Comment, ", ")
		}),
		equalFact("provider", func(n inspected) string { return n.Status().ProviderVersion }).
			followedBy(func(n inspected) string { return "  " + n.Sample.Server.Provider }),
		countFact("protocol", func(s *model.Status) model.Num { return s.ProtocolVersion }).where(runsGalera),
		measuredFact("uptime", formatSeconds, 600, uptime).comparedAs(func(n inspected) model.Real {
			return model.Real{V: min(uptime(n).V, time.Hour.Seconds()), Known: uptime(n).Known} // only a recent start is news
		}),
		equalFact("manager", func(n inspected) string { return n.Manager.Describe() }),
		textFact("address", func(n inspected) string { return n.Address }),
		textFact("also reached at", func(n inspected) string { return strings.Join(n.Aliases, ", ") }).inDetails(),
		textFact("hostname", func(n inspected) string { return n.Sample.Server.Hostname }).
			followedBy(func(n inspected) string { return ", port " + draw.Count(n.Sample.Server.Port) }),
		textFact("known to the cluster as", func(n inspected) string { return n.Sample.Server.Incoming }).inDetails(),
		textFact("server uuid", func(n inspected) string { return n.Sample.Server.UUID }).inDetails(),
		textFact("gcomm uuid", func(n inspected) string { return n.Status().GcommUUID }).inDetails(),
		equalFact("cluster name", func(n inspected) string { return n.Sample.Server.ClusterName }).where(runsGalera),
		textFact("sees", func(inspected) string { return "only its own threads: PROCESS is missing" }).
			where(func(n inspected) bool { return !n.Sample.Server.CanSeeAll }).warns(),
	}
}

// keyVariables are the variables and provider options worth checking in an incident.
var keyVariables = []string{
	"wsrep_on", "wsrep_cluster_address", "wsrep_node_address", "wsrep_sst_method", "wsrep_sst_donor",
	"wsrep_slave_threads", "wsrep_applier_threads", "wsrep_sync_wait", "wsrep_desync", "wsrep_reject_queries",
	"wsrep_osu_method", "wsrep_trx_fragment_size", "wsrep_max_ws_size", "wsrep_retry_autocommit", "pxc_strict_mode",
	"read_only", "innodb_flush_log_at_trx_commit", "innodb_buffer_pool_size", "innodb_autoinc_lock_mode",
	"binlog_format", "max_connections", "auto_increment_increment", "auto_increment_offset", "long_query_time",
	"gcs.fc_limit", "gcs.fc_factor", "gcs.fc_master_slave", "gcs.fc_single_primary", "gcache.size", "gcache.recover",
	"pc.weight", "evs.suspect_timeout", "evs.inactive_timeout",
}

func variableFacts() []nodeFact {
	facts := make([]nodeFact, len(keyVariables))
	for i, name := range keyVariables {
		facts[i] = variableFact(name)
	}
	return facts
}

// variableFact returns a setting, compared by its meaning: 64M is 67108864.
func variableFact(name string) nodeFact {
	read := (*model.Node).Variable
	if strings.Contains(name, ".") {
		read = (*model.Node).ProviderOption
	}
	f := textFact(name, func(n inspected) string {
		value, ok := read(n.Node, name)
		if !ok || n.WithoutGalera() && strings.HasPrefix(name, "wsrep_") && name != "wsrep_on" {
			return ""
		}
		return cmp.Or(n.e.Setting(name, value), "(empty)")
	})
	if class, _ := settings.ClassOf(name); class == settings.ConfigLocal || class == settings.ConfigUnique {
		return f
	}
	return f.equalIn(func(n inspected) string {
		switch value, ok := n.Running(name); {
		case !ok:
			return ""
		case name == "wsrep_cluster_address": // each node may list the others only
			return strconv.FormatBool(settings.IsBootstrapAddress(value) && !galera.IsHarmlessFounder(n.Node))
		default:
			return "=" + settings.Normalize(name, value)
		}
	})
}

// writeRate returns the higher of the current and the mean write rate, so that a stall does not inflate the IST window.
func writeRate(e *console.Env, n *nodeRow) model.Real {
	now, mean := galera.GroupRate(e.Snap), meanWrites(e, n)
	if mean.V > now.V {
		return mean
	}
	return now
}

// afterStop says how long the node may be down and still rejoin by IST.
func afterStop(e *console.Env, n *nodeRow) string {
	if !n.Synced() || len(e.Snap.Nodes) < 2 {
		return ""
	}
	if galera.MayBootstrapAgain(n.Node) {
		return "it may bootstrap a second cluster: check its wsrep_cluster_address first"
	}
	if e.Snap.Members().SolePrimary() == nil || len(e.Snap.Partings) > 0 {
		return "the cluster is split: a node may change sides by SST only"
	}
	for _, w := range galera.Windows(e.Snap, writeRate(e, n)) {
		if w.Node == n.ID {
			return w.Describe() + ", from " + e.Snap.Node(w.Donor).Name
		}
	}
	return "no other node could serve an IST: it would need an SST"
}

// Latency formats wsrep_evs_repl_latency, which is min/avg/max/stddev/samples in seconds. All are 0 until the first
// measurement after a reset.
func Latency(text string) string {
	parts := strings.Split(text, "/")
	if len(parts) < 5 {
		return text
	}
	var v [3]float64
	for i := range v {
		f, err := strconv.ParseFloat(strings.TrimSpace(parts[i]), 64)
		if err != nil {
			return text
		}
		v[i] = f
	}
	if v[2] == 0 {
		return "not measured lately"
	}
	return draw.Roughly(draw.Seconds(v[1])) + " mean, " + draw.Roughly(draw.Seconds(v[0])) + " to " + draw.Roughly(draw.Seconds(v[2]))
}
