package load

import (
	"cmp"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge"
)

// Rules are about transactions, clients and hosts: the worst first.
var Rules = rule.Table([]rule.Rule{
	{
		ID: "certification-hung", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 5, Clear: 3,
		Source: "galera#476", Find: certificationHung,
		Label: "hangs", Routes: rule.RoutesHarmClients,
	},
	{
		ID: "zombie", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 5, Clear: 3,
		Source: "resource-agents#770", Find: zombies,
		Label: "applies nothing", Routes: rule.RoutesHarmClients,
	},
	{
		ID: "ddl-stall", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 3, Clear: 2,
		Source: "PXC-3418", Find: ddlStall, Covers: []string{"writes-held-up"},
		Label: "schema change",
	},
	{
		ID: "writes-held-up", Level: model.LevelNotice, Kind: model.KindForecast,
		Source: "the process list", Find: findHoldups, Label: "writes stall", LooksBack: true,
	},
	{
		ID: "idle-transaction", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 2,
		Source: "documentation of INNODB_TRX", Find: idleTransactions,
		Label: "idle in trx",
	},
	{
		ID: "huge-transaction", Level: model.LevelWarning, Kind: model.KindForecast, Confirm: 2, Clear: 2,
		Source: "icingadb#941", Find: hugeTransactions,
		Label: "huge trx",
	},
	fullPoolRule,
	pileRule,
	backupRule,
	{
		ID: changedStatementID, Level: model.LevelNotice, Kind: model.KindFault, Confirm: 2, Clear: 5,
		Source: "LibertyBans#136; magento2#36667", Find: changedStatement,
		Label: "slow statement",
	},
	{
		ID: "saturated", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 4, Covers: []string{"slow-answer"},
		Causes: rule.Causes{Local: []string{"statement-changed"}}, Source: "measured on MariaDB 10.11", Find: saturated,
		Reads: []string{"procedures"},
		Label: "saturated",
	},
	runawayRule,
	{
		ID: "conflicts", Level: model.LevelNotice, Kind: model.KindFault, Confirm: 5, Gap: 2, Clear: 10,
		Source: "galera#391; mysql-wsrep#140", Find: conflicts,
		Routes: rule.RoutesSpreadWrites,
	},
	{
		ID: "turns-away", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 3, Covers: []string{"connections"},
		Source: "ER_CON_COUNT_ERROR, ER_TOO_MANY_USER_CONNECTIONS, wsrep_ready", Find: findRejectedClients,
		Reads: []string{"true-clients"},
		Label: "refusing", Refuses: true, Routes: rule.RoutesAreEvidence,
	},
	{
		ID: "connections", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 3, Clear: 5,
		Source: "max_connections, Threads_connected", Find: findNearlyFull,
		Label: "connections",
	},
	limitedRule,
	{
		ID: "send-queue", Level: model.LevelNotice, Kind: model.KindFault, Confirm: 5, Clear: 5,
		Source: "documentation of wsrep_local_send_queue", Find: sendQueues,
		Label: "sends slowly",
	},
	{
		ID: "latency", Level: model.LevelNotice, Kind: model.KindFault, Confirm: 2, Clear: 10,
		Source: "documentation of wsrep_evs_repl_latency", Find: slowNetwork,
	},
	{ID: "long-transaction", Level: model.LevelNotice, Kind: model.KindForecast, Confirm: 2, Clear: 2, Source: "documentation of INNODB_TRX", Find: longTransactions},
	{
		ID: "history-list", Level: model.LevelNotice, Kind: model.KindExposed, Confirm: 5, Clear: 5,
		Source: "Innodb_history_list_length; measured on MariaDB 10.11", Find: historyList,
		Label: "purge behind",
	},
	{
		ID: "memory-limit", Level: model.LevelNotice, Kind: model.KindForecast, Confirm: 3, Clear: 10,
		Source: "bitnami/charts#15532; mariadb-operator#787", Find: memoryLimit,
		Label: "low on memory",
	},
	{
		ID: "slow-answer", Level: model.LevelNotice, Kind: model.KindFault, Confirm: 5, Clear: 5,
		Source: "measured here", Find: unexplained(slowAnswer),
		Label: "slow to answer",
	},
	{
		ID: "clock-skew", Level: model.LevelNotice, Kind: model.KindExposed, Confirm: 2, Clear: 2,
		Source: "documentation of NOW()", Find: clockSkew,
		Label: "wrong clock",
	},
})

// perNode turns a check of one reachable node into a rule's Find function.
func perNode(look func(*model.Node) *model.Finding) func(*rule.View) []model.Finding {
	return func(v *rule.View) []model.Finding {
		var out []model.Finding
		for _, n := range v.Nodes {
			if !n.Up() {
				continue
			}
			if f := look(n); f != nil {
				f.About, f.Nodes = n.ID, []string{n.ID}
				out = append(out, *f)
			}
		}
		return out
	}
}

// unexplained is like perNode but skips nodes whose slowness has a known cause.
func unexplained(look func(*model.Node) *model.Finding) func(*rule.View) []model.Finding {
	return func(v *rule.View) []model.Finding {
		return perNode(func(n *model.Node) *model.Finding {
			if explained(v, n) {
				return nil
			}
			return look(n)
		})(v)
	}
}

// Thresholds for per-node figures.
const (
	fullNotice, fullWarning     = 0.85, 0.95 // of max_connections
	sendNotice, sendWarning     = 10, 100    // write-sets in the send queue
	answerNotice, answerWarning = time.Second, 3 * time.Second
)

func findNearlyFull(v *rule.View) []model.Finding {
	return perNode(func(n *model.Node) *model.Finding {
		f := connections(n)
		if f != nil {
			blameAccount(v, n, f)
		}
		return f
	})(v)
}

func connections(n *model.Node) *model.Finding {
	limit, open := model.N(judge.MaxConnections(n)), n.Status().ThreadsConnected
	own := n.Found.Shares[model.Connections]
	if limit.V <= 0 || !open.Known || float64(open.V) < cmp.Or(own, fullNotice)*float64(limit.V) {
		return nil
	}
	level := model.LevelNotice
	if float64(open.V) >= cmp.Or(own, fullWarning)*float64(limit.V) {
		level = model.LevelWarning
	}
	return &model.Finding{
		Level: level, Title: fmt.Sprintf("%s has %d of %d connections in use", n.Name, open.V, limit.V),
		Why: "Once all are in use, new clients are rejected, health checks included, so a load balancer may take the node out.",
		Do: []string{
			"Check in the query list what most connections are doing: if they are waiting, the problem is what they wait for, not their number.",
			"If they are asleep, shrink the applications' connection pools; if all is well, raise max_connections on " + n.Name + " as far as memory allows.",
		},
		Evidence: []model.Evidence{
			rule.Reported(n, "Threads_connected", open.Text()),
			rule.Reported(n, "max_connections", limit.Text()),
			rule.Reported(n, "Threads_running", n.Status().ThreadsRunning.Text()),
		},
	}
}

// sendQueues blames no writer during flow control, which fills their send queues whatever the network.
func sendQueues(v *rule.View) []model.Finding {
	if v.Flow != nil && v.Flow.Paused.V >= galera.PausedThreshold {
		return nil
	}
	return perNode(sendQueue)(v)
}

func sendQueue(n *model.Node) *model.Finding {
	queue := n.Status().SendQueue
	if !queue.Known || queue.V < sendNotice {
		return nil
	}
	level := model.LevelNotice
	if queue.V >= sendWarning {
		level = model.LevelWarning
	}
	return &model.Finding{
		Level: level, Title: fmt.Sprintf("%s cannot send fast enough: %d write-sets queued", n.Name, queue.V),
		Why: "Its own writers wait until their write-sets are sent.",
		Do:  []string{"Compare with the other nodes: if only " + n.Name + " has a send queue, start with its network."},
		Rivals: []model.Rival{
			{Cause: "the network loses packets", Check: "its host counts retransmissions or interface errors"},
			{Cause: "its writes or a backup fill the link", Check: "its traffic is near the speed of the link"},
		},
		Evidence: []model.Evidence{
			rule.Reported(n, "wsrep_local_send_queue", queue.Text()),
			rule.Reported(n, "sent", formatByteRate(n.Rates.ReplicatedBps)),
			rule.Reported(n, "wsrep_evs_repl_latency", n.Status().EVSReplLatency),
		},
	}
}

func formatByteRate(r model.Real) string {
	if !r.Known {
		return "unknown"
	}
	return humanize.Bytes(int64(r.V)) + " a second"
}

func slowAnswer(n *model.Node) *model.Finding {
	if n.Sample.Took < answerNotice {
		return nil
	}
	level := model.LevelNotice
	if n.Sample.Took >= answerWarning {
		level = model.LevelWarning
	}
	return &model.Finding{
		Level: level, Title: fmt.Sprintf("%s takes %s to answer a simple query", n.Name, n.Sample.Took.Round(100*time.Millisecond)),
		Why: "Its clients may wait as long. Members that answer each other too slowly are expelled from the group.",
		Do:  []string{"Run a simple query on the host of " + n.Name + " itself."},
		Rivals: []model.Rival{
			{Cause: "its host is overloaded or swaps", Check: "it is slow there too: look at CPU, memory and disk"},
			{Cause: "the network to this machine is slow", Check: "it is fast there"},
		},
		Evidence: []model.Evidence{rule.Reported(n, "time for two statements", n.Sample.Took.String()), rule.Reported(n, "Threads_running", n.Status().ThreadsRunning.Text())},
	}
}
