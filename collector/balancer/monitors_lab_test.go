package balancer_test

import (
	"database/sql"
	"fmt"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/maxscale"
	"github.com/galeratop/galeratop/internal/testkit/lab/proxysql"
	"github.com/galeratop/galeratop/internal/testkit/lab/standin"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// These hold the stand-ins to the real programs: the same cases run on both.

const realInterval = 300 * time.Millisecond // of the monitors

// realNodes are db1 to db3 on the standard port.
type realNodes struct {
	t       *testing.T
	cluster *cluster.Cluster
	hosts   map[string]string
}

func startRealNodes(t *testing.T) *realNodes {
	t.Helper()
	r := &realNodes{t: t, cluster: cluster.Start(t, 3, cluster.WithDefaultPort()), hosts: map[string]string{}}
	for _, n := range r.cluster.Nodes() {
		r.hosts[n.Name], _, _ = net.SplitHostPort(n.Address)
	}
	r.exec(r.cluster.Node(1), "CREATE DATABASE shop")
	return r
}

func (r *realNodes) exec(n *cluster.Node, statements ...string) {
	r.t.Helper()
	if err := n.Exec(r.t.Context(), statements...); err != nil {
		r.t.Fatal(err)
	}
}

// Set puts a node into a state that settings can make.
func (r *realNodes) Set(name string, state standin.Node) {
	r.t.Helper()
	n := r.cluster.Node(int(name[2] - '0'))
	rejects := map[bool]string{true: "ALL", false: "NONE"}[state.Rejects]
	r.exec(n, "SET GLOBAL wsrep_reject_queries = "+rejects, fmt.Sprint("SET GLOBAL wsrep_desync = ", state.Desync),
		fmt.Sprint("SET GLOBAL read_only = ", state.ReadOnly))
}

func (r *realNodes) reset() {
	for _, n := range r.cluster.Nodes() {
		r.Set(n.Name, standin.Node{})
	}
}

type realProxySQL struct {
	*proxysql.ProxySQL
	*realNodes
}

func (realProxySQL) Check() { time.Sleep(5 * realInterval) }

func (p realProxySQL) Begin(hostgroup int, _ string) (server, seenAs string) {
	db, err := sql.Open("mysql", "shop:shop@tcp("+p.Clients+")/")
	if err == nil {
		p.t.Cleanup(func() { _ = db.Close() })
		_, err = db.ExecContext(p.t.Context(), fmt.Sprintf("BEGIN /* hostgroup=%d */", hostgroup))
	}
	if err == nil {
		err = db.QueryRowContext(p.t.Context(), "SELECT CONCAT(@@wsrep_node_name, ':3306')").Scan(&server)
	}
	if err != nil {
		p.t.Fatal(err)
	}
	return server, ""
}

func TestARealProxySQLIsLikeItsStandIn(t *testing.T) {
	tier.OnRequest(t, tier.WithProxySQL)
	daemon.Program(t, proxysql.Variable)
	nodes := startRealNodes(t)
	for name, run := range proxySQLCases {
		t.Run(name, func(t *testing.T) {
			nodes.reset()
			run(t, func(tables map[string][]standin.Row) (anyProxySQL, balancer.Client) {
				p := realProxySQL{proxysql.Start(t, proxysql.Config{Tables: tables, Interval: realInterval, Hosts: nodes.hosts}), nodes}
				p.Check()
				return p, clientOf(t, p.Settings())
			})
		})
	}
}

// A login that is misread never ends. The admin port serves one statement at a time, so these take turns.
func TestNoColdLoginToARealProxySQLHangs(t *testing.T) {
	tier.OnRequest(t, tier.WithProxySQL)
	const logins, pollTimeout = 500, 5 * time.Second
	p := proxysql.Start(t, proxysql.Config{})
	took := make([]time.Duration, logins)
	for i := range logins {
		c, began := balancer.New(p.Settings()), time.Now()
		if _, err := readWithin(t, c, pollTimeout); err != nil {
			t.Errorf("login %d: %v", i, err)
		}
		took[i] = time.Since(began)
		c.Close()
	}
	slices.Sort(took)
	t.Logf("with its first reading: median %v, longest %v", took[logins/2], took[logins-1])
}

type realMaxScale struct {
	*maxscale.MaxScale
	*realNodes
}

func (realMaxScale) Check() { time.Sleep(5 * realInterval) }

func TestARealMaxScaleIsLikeItsStandIn(t *testing.T) {
	tier.OnRequest(t, tier.WithMaxScale)
	daemon.Program(t, maxscale.Variable)
	nodes := startRealNodes(t)
	for name, run := range maxScaleCases {
		t.Run(name, func(t *testing.T) {
			nodes.reset()
			run(t, func(config standin.MaxScaleConfig) anyMaxScale {
				// The stand-in prefers the earlier servers.
				config.Monitor = standin.Object{"monitor_interval": realInterval, "use_priority": true}
				for i := range config.Servers {
					config.Servers[i].Parameters = standin.Object{"priority": i + 1}
				}
				m := realMaxScale{maxscale.Start(t, config, nodes.hosts), nodes}
				m.Check()
				return m
			})
		})
	}
}
