package diagnosis

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// These cases are modelled on public reports, which they are named after. Counts of clients are made up.

func TestReportedOutagesAtBalancersAreNamed(t *testing.T) {
	const held = "db1 draining, db2 draining, db3 draining"
	for _, c := range []routingCase{
		{
			name: "percona-clustercheck#29, wrong account", balancers: both(byScript("lb1", allDown)), nodes: counting(1, wrongPassword),
			want: "critical no-node-left, warning logins-refused", facts: "lb1 db1 db2 db3 503",
		},
		{
			name:      "proxysql#1883, all in the offline hostgroup",
			balancers: both(proxySQL("db1 down, db2 down, db3 down", "db1 down, db2 down, db3 down")),
			want:      "critical no-node-left", facts: "proxysql db1 db2 db3",
		},
		{
			name:      "proxysql#3618, no spare is promoted",
			balancers: both(proxySQL("db1 down, db2 standby, db3 standby", "db2 active 3, db3 active 3")),
			nodes:     db1Hangs, want: "critical no-node-left, warning silent, warning no-crash-survived", facts: "proxysql db2 db3 db1",
		},
		{
			name: "proxysql#1051, all stay OFFLINE_SOFT", balancers: both(proxySQL(held, held)),
			want: "critical no-node-left, notice drained, notice drained, notice drained", facts: "proxysql db1 db2 db3", action: "undrain",
		},
		{
			name: "proxysql#2953, the last node donates", balancers: both(proxySQL("db1 down, db2 down, db3 down", "")),
			nodes: func(_ int, a, b, c *model.Node) {
				modeltest.Donate(a)
				allOf(modeltest.Down, b, c)
			},
			want: "critical no-node-left, notice silent, notice transfer", facts: "proxysql db1 donor db2 db3",
		},
		{
			name:      "proxysql-tools#27, both readers desynced",
			balancers: both(proxySQL("db1 active 9", "db2 draining automatic, db3 draining automatic")),
			nodes:     func(_ int, _, b, c *model.Node) { allOf(desynced(0), b, c) },
			want:      "warning no-node-left, notice desync-left, notice desync-left", facts: "reads proxysql db2 db3 desynced",
		},
		{
			name: "atmosphere#545, no connection left for the check", balancers: both(byScript("lb1", allDown)),
			nodes: func(_ int, a, b, c *model.Node) {
				allOf(func(n *model.Node) { n.Sample.Status.ThreadsConnected = model.N(100) }, a, b, c)
			},
			want:  "critical no-node-left, warning turns-away, warning turns-away, warning turns-away",
			facts: "lb1 db1 db2 db3 connections",
		},
		{
			name:      "proxysql-admin-tool#37, the only writer stays OFFLINE_SOFT",
			balancers: both(proxySQL("db1 draining", "db2 active 3, db3 active 3")),
			want:      "critical no-node-left, notice drained", facts: "proxysql db1", action: "undrain",
		},
		{
			name:      "proxysql#2950, shunned for good after maintenance",
			balancers: both(proxySQL("db1 down, db2 active 9, db3 standby", "db3 active 3")),
			want:      "warning check-fails", facts: "db1 proxysql",
		},
		{
			name: "proxysql#2232, a mistyped address", balancers: both(proxySQL("db1 active 9, db2 standby, typo down", "")),
			want: "warning backend-missing, notice foreign-backend", facts: "db3 proxysql typo",
		},
	} {
		c.check(t)
	}
}

func TestReportedMisroutingIsNamed(t *testing.T) {
	for _, c := range []routingCase{
		{
			name: "proxysql#1605, non-Primary and still ONLINE", balancers: both(proxySQL(spread, "")), nodes: db1Alone(model.NonPrimary),
			want: "critical partition, critical misrouted, warning no-crash-survived", facts: "db1 proxysql db1",
		},
		{
			name: "rancher-catalog#95, a node that never joined", balancers: both(byPort("lb1", spread)),
			nodes: together(db1Alone(model.NonPrimary), onDB1(func(n *model.Node) { n.Sample.Status.Uptime = model.N(30) })),
			want:  "critical misrouted, warning not-joined, warning no-crash-survived", facts: "lb1 db1 non-Primary port", action: "drain",
		},
		{
			name: "percona-xtradb-cluster-operator#2074, a slow shutdown", balancers: both(byScript("lb1", db1Writes)),
			nodes: together(db1Alone(model.NonPrimary), onDB1(disconnect)),
			want:  "critical misrouted, warning disconnected, warning no-crash-survived", facts: "lb1 db1 Disconnected", action: "drain",
		},
		{
			name:      "astapor#450, connections stay on a dead node",
			balancers: both(byScript("lb1", "db1 down 30, db2 active backup 9, db3 standby backup")),
			nodes:     db1Hangs, want: "warning misrouted, warning silent, warning no-crash-survived", facts: "30 lb1 db1",
			action: "drain-kill",
		},
		{
			name:      "proxysql#3241, connections stay on the spare",
			balancers: both(proxySQL("db1 active 4, db2 standby 16, db3 standby", "")),
			want:      "warning two-writers", facts: "proxysql db1 db2", action: "drain-kill",
		},
		{
			name:      "the same, and the writer's clients hold no connection",
			balancers: both(proxySQL("db1 active, db2 standby 16, db3 standby", "")),
			nodes:     onDB1(func(n *model.Node) { n.Rates.LocalCommits = model.R(30) }),
			want:      "warning two-writers", facts: "proxysql db1 db2", action: "drain-kill",
		},
		{
			name:      "the same with HAProxy, whose new clients come and go",
			balancers: both(byScript("lb1", "db1 active, db2 standby backup 3, db3 standby backup")),
			nodes:     onDB1(func(n *model.Node) { n.Rates.LocalCommits = model.R(30) }),
			want:      "warning two-writers", facts: "lb1 db1 db2", action: "drain-kill",
		},
		{
			name:      "crowbar-openstack#2023, marked down but alive",
			balancers: both(byScript("lb1", "db1 down 30, db2 active backup 9, db3 standby backup")), nodes: conflicting,
			want: "warning two-writers, warning check-fails", facts: "lb1 db2 db1 20", action: "drain-kill",
		},
		{
			name: "astapor#518, stick tables differ", nodes: conflicting,
			balancers: both(
				byScript("lb1", "db1 active 20, db2 active, db3 active"), byScript("lb2", "db1 active, db2 active 9, db3 active"),
			),
			want: "warning two-writers", facts: "lb1 db1 lb2 db2 20",
		},
		{
			name: "icingadb#442, round robin", balancers: both(byPort("lb1", spread)), nodes: conflicting,
			want: "warning conflicts", facts: "lb1 db1 db2 db3",
		},
	} {
		c.check(t)
	}
}

func TestReportedSetupsAreNoFinding(t *testing.T) {
	sharded := proxySQL("db1 active 9, db2 standby, db3 standby", "")
	shard := poolOf("11", model.PoolWrites, model.CheckMonitor, "db2 active 9, db3 standby, db1 standby")
	sharded.Backends = append(sharded.Backends, shard...)
	second := sharded
	second.Name = "second"
	for _, c := range []routingCase{
		{
			name:      "proxysql#974, a scheduler keeps spares OFFLINE_SOFT",
			balancers: both(proxySQL("db1 active 9, db2 standby, db3 standby", "db1 draining, db2 active 3, db3 active 3")),
		},
		{name: "proxysql#2028, a writer for each schema", balancers: both(sharded, second)},
	} {
		c.check(t)
	}
}
