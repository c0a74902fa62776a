package nodes_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/standin"
	"github.com/galeratop/galeratop/model"
)

// behind opens a console on three simulated nodes and the balancer that start makes for their addresses. It calls monitor
// every 5 s.
func behind(t *testing.T, start func(addresses []string) *balancer.Settings, monitor func()) *actiontest.Console {
	t.Helper()
	sim, err := demo.Start(context.Background(), demo.Options{Threads: 4, Seed: actiontest.Seed(t), Portless: true})
	actiontest.Must(t, err)
	settings := start(sim.Addresses())
	own := balancer.New(settings)
	feed := collector.New(collector.Options{Seeds: sim.Addresses(), Driver: sim.Driver, Balancers: []balancer.Client{balancer.New(settings)}})
	feed.Demand(model.SubjectProcesses | model.SubjectVariables)
	options := actions.Options{Driver: sim.Driver, Audit: actiontest.TempAudit(t), Balancers: []balancer.Client{own}}
	c := &actiontest.Console{T: t, Runner: actions.NewRunner(options)}
	go feed.Run(t.Context())
	go func() {
		for s := range feed.Snapshots() {
			c.Observe(s)
		}
	}()
	go func() {
		for checks := time.Tick(5 * time.Second); ; monitor() {
			select {
			case <-checks:
			case <-t.Context().Done():
				return
			}
		}
	}()
	t.Cleanup(func() {
		own.Close()
		_ = sim.Close()
	})
	awaitWriter(c, "db1")
	return c
}

func awaitWriter(c *actiontest.Console, name string) {
	c.T.Helper()
	time.Sleep(12 * time.Second) // for the monitor, and for what it does to settle
	id := c.NodeID(name)
	c.Until("writes go to "+name, func(s *model.Snapshot) bool {
		return slices.Equal(s.Balancers[0].Receivers(model.PoolWrites), []string{id})
	})
}

// runOn runs an action, which must fail with the code; "" means that it must not.
func runOn(c *actiontest.Console, name, action string, want string) {
	c.T.Helper()
	plan := nodes.Plan(c.Latest(), actions.Session{}, c.NodeID(name), action, "")
	if plan.Refusal() != "" {
		c.T.Fatal(actiontest.PlanText(plan))
	}
	result, _ := c.RunPlan(plan)
	if result.Code != want || (result.Stage == actions.Done) != (want == "") {
		c.T.Fatalf("%s of %s: %+v", action, name, result)
	}
}

func TestADrainThroughProxySQLHoldsAgainstItsMonitor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var proxy *standin.ProxySQL
		c := behind(t, func(addresses []string) *balancer.Settings {
			proxy = standin.StartProxySQL(t, standin.RemoteAdmin, standin.GaleraTables(addresses...))
			return proxy.Settings()
		}, func() { proxy.Check() })
		proxy.Begin(10, "app:1")
		runOn(c, "db1", "drain", "")
		awaitWriter(c, "db2")
		loads := strings.Count(strings.Join(proxy.Statements(), "\n"), "TO RUNTIME")
		if left := proxy.Rows("stats_mysql_processlist"); loads != 2 || len(left) != 0 {
			t.Errorf("%d loads, and these clients are left: %v", loads, left)
		}
		runOn(c, "db1", "undrain", "")
		awaitWriter(c, "db1")
	})
}

func TestTheLastReaderOfProxySQLIsNotMadeItsWriter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var proxy *standin.ProxySQL
		c := behind(t, func(addresses []string) *balancer.Settings {
			tables := standin.GaleraTables(addresses...)
			tables["mysql_galera_hostgroups"][0]["writer_is_also_reader"] = "2"
			proxy = standin.StartProxySQL(t, standin.RemoteAdmin, tables)
			return proxy.Settings()
		}, func() { proxy.Check() })
		runOn(c, "db1", "drain", "")
		awaitWriter(c, "db2")
		for _, name := range []string{"db2", "db3"} {
			for _, action := range []string{"drain", "stop"} {
				if p := nodes.Plan(c.Latest(), actions.Session{}, c.NodeID(name), action, ""); p.RefusalCode() != traffic.CodeLast {
					t.Errorf("%s", actiontest.PlanText(p))
				}
			}
		}
		proxy.Begin(10, "app:1")
		runOn(c, "db1", "undrain", "")
		if left := proxy.Rows("stats_mysql_processlist"); len(left) != 0 {
			t.Errorf("a second writer: %v", left)
		}
	})
}

func TestADrainThatProxySQLsScriptUndoesFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var proxy *standin.ProxySQL
		c := behind(t, func(addresses []string) *balancer.Settings {
			tables := standin.GaleraTables(addresses...)
			tables["mysql_galera_hostgroups"], tables["scheduler"] = nil, []standin.Row{{"id": "1", "active": "1"}}
			tables["mysql_query_rules"] = []standin.Row{{"active": "1", "match_digest": "^SELECT", "destination_hostgroup": "11"}}
			for _, spare := range tables["mysql_servers"][1:] {
				spare["status"] = "OFFLINE_SOFT"
			}
			tables["mysql_servers"] = append(tables["mysql_servers"], standin.Server(11, addresses[1], 1))
			proxy = standin.StartProxySQL(t, standin.RemoteAdmin, tables)
			return proxy.Settings()
		}, func() {
			proxy.Admin(t, "UPDATE mysql_servers SET status = 'ONLINE' WHERE weight = 100", "LOAD MYSQL SERVERS TO RUNTIME")
		})
		runOn(c, "db1", "drain", traffic.CodePutBack)
	})
}

func TestANodeThatIsDrainedAtMaxScaleCannotBecomeItsMaster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var scale *standin.MaxScale
		c := behind(t, func(addresses []string) *balancer.Settings {
			scale = standin.StartMaxScale(t, standin.MaxScaleConfig{
				Servers: []standin.MaxScaleServer{
					{Name: "a", Address: addresses[0]}, {Name: "b", Address: addresses[1]}, {Name: "c", Address: addresses[2]},
				},
				Services: []standin.Service{{Name: "Split", Router: "readwritesplit"}},
			})
			return scale.Settings(standin.Admin)
		}, func() {})
		scale.Connect("a", 3)
		runOn(c, "db2", "drain", "")
		awaitWriter(c, "db1")
		runOn(c, "db1", "drain", "")
		awaitWriter(c, "db3")
		if p := nodes.Plan(c.Latest(), actions.Session{}, c.NodeID("db3"), "drain", ""); p.Refusal() == "" {
			t.Errorf("the last node can be drained: %s", actiontest.PlanText(p))
		}
		runOn(c, "db2", "undrain", "")
		awaitWriter(c, "db2")
	})
}

func TestAHostgroupInWhichANodeWasOfflineBeforeItsDrainKeepsItSo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var proxy *standin.ProxySQL
		c := behind(t, func(addresses []string) *balancer.Settings {
			spare := standin.Server(1, addresses[1], 1)
			spare["status"] = "OFFLINE_SOFT"
			proxy = standin.StartProxySQL(t, standin.RemoteAdmin, map[string][]standin.Row{
				"mysql_servers": {
					standin.Server(1, addresses[0], 1), spare, standin.Server(2, addresses[1], 1), standin.Server(2, addresses[2], 1),
				},
				"mysql_replication_hostgroups": {{"writer_hostgroup": "1", "reader_hostgroup": "2"}},
			})
			return proxy.Settings()
		}, func() {})
		runOn(c, "db2", "drain", "")
		awaitWriter(c, "db1")
		back := traffic.Order{Node: c.NodeID("db2"), Limited: true, Places: []actions.Place{{Balancer: "proxysql", Pool: "2"}}}
		result, _ := c.RunPlan(nodes.PlanTraffic(c.Latest(), actions.Session{}, traffic.Undrain, back))
		awaitWriter(c, "db1")
		again := nodes.PlanTraffic(c.Latest(), actions.Session{}, traffic.Undrain, back)
		if result.Stage != actions.Done || again.RefusalCode() != actions.CodeNothingToDo {
			t.Errorf("%+v\n%s", result, actiontest.PlanText(again))
		}
	})
}
