package routing

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// Rules rank below those about the group, whose findings are the root cause when both apply.
var Rules = rule.Table([]rule.Rule{
	{
		ID: "no-node-left", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 3, Clear: 1,
		Source: "percona-clustercheck#29; proxysql#1883, #3618", Find: behind(findEmptyPools),
		Covers: []string{"check-fails", "held-out"},
		Causes: outages,
		Label:  "gets no clients",
	},
	{
		ID: "misrouted", Level: model.LevelCritical, Kind: model.KindFault, Clear: 3,
		Source: "rancher-catalog#95; proxysql#974, #1605", Find: behind(findMisrouted),
		Causes: rule.Causes{Group: outages.Group, Local: []string{"ddl-stall"}}, // ending that also ends the node's lag,
		Label:  "fails clients",
	},
	{
		// It stays as long as the conflicts do that it stands for.
		ID: "two-writers", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 2, Clear: 10, Covers: []string{"conflicts"},
		Source: "proxysql#3241; documentation of on-marked-up", Find: behind(findTwoWriters),
		Label: "two writers",
	},
	{
		ID: "foreign-backend", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 4, Clear: 2,
		Source: "proxysql#2232", Find: behind(findForeignBackends),
		Label: "not a member",
	},
	{
		ID: "balancer-unread", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 3, Clear: 1,
		Source: "a check that could not run never reads OK", Find: behind(findUnread),
	},
	{
		ID: "check-fails", Level: model.LevelWarning, Kind: model.KindExposed, Clear: 2,
		Source: "percona-clustercheck#29; proxysql#2950", Find: behind(findFailingChecks),
		Label: "fails check",
	},
	{
		ID: "query-rule", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 1, Clear: 1,
		Source: "runtime_mysql_query_rules", Find: behind(findQueryRules),
	},
	{
		ID: "held-out", Level: model.LevelNotice, Kind: model.KindExposed, Confirm: 2, Clear: 1,
		Source: "documentation of HAProxy's set server", Find: behind(findHeldOut),
		Label: "held out",
	},
	{
		ID: "drained", Level: model.LevelNotice, Kind: model.KindExposed, Confirm: 2, Clear: 1,
		Source: "documentation of HAProxy's set server", Find: behind(findDrained),
		Label: "drained",
	},
	{
		ID: "backend-missing", Level: model.LevelNotice, Kind: model.KindExposed, Confirm: 4, Clear: 2,
		Source: "a node that was added to the cluster, but not to its balancers", Find: behind(findMissingBackends),
		Label: "in no pool",
	},
})

// outages are why no node can serve, wherever the balancers send clients.
var outages = rule.Causes{Group: []string{"nobody-serves", "no-primary", "primary-unknown", "no-node-open"}}

// How long a balancer may disagree with a node. With their defaults, HAProxy takes up to 6 s to notice a change, and ProxySQL 5 s.
const (
	noticeTime = 8 * time.Second
	blindTime  = 2 * time.Second // its check will never notice, so only the two readings have to be of the same time
)

// behind runs a rule only for a cluster that has balancers.
func behind(find func(*front) []model.Finding) func(*rule.View) []model.Finding {
	return func(v *rule.View) []model.Finding {
		if !hasBalancers(v) {
			return nil
		}
		return find(rule.Once(v, frontOf))
	}
}

func hasBalancers(v *rule.View) bool { return len(v.Balancers) > 0 && v.LinkedCluster == "" }
