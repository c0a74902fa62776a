package balancer_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/testkit/lab/standin"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

const db1, db2, db3 = "db1:3306", "db2:3306", "db3:3306"

func clientOf(t *testing.T, s *balancer.Settings) balancer.Client {
	t.Helper()
	c := balancer.New(s)
	t.Cleanup(c.Close)
	return c
}

func galeraProxy(t *testing.T) (*standin.ProxySQL, balancer.Client) {
	t.Helper()
	p := standin.StartProxySQL(t, standin.RemoteAdmin, standin.GaleraTables(db1, db2, db3))
	return p, clientOf(t, p.Settings())
}

func mustRead(t *testing.T, c balancer.Client) balancer.Reading {
	t.Helper()
	reading, err := c.Read(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return reading
}

// wantPools compares a reading with lines such as "10 writes: db1 active 2, db2 standby backup", where 2 are connections.
func wantPools(t *testing.T, c balancer.Client, want ...string) {
	t.Helper()
	var got []string
	for _, pool := range (&model.Balancer{Backends: mustRead(t, c).Backends}).Pools() {
		var servers []string
		for _, b := range pool {
			text := strings.TrimSuffix(b.Name, ":3306") + " " + string(b.State)
			if b.Automatic {
				text += " automatic"
			}
			if b.Backup {
				text += " backup"
			}
			if b.Connections != model.N(0) {
				text += " " + b.Connections.Text()
			}
			servers = append(servers, text)
		}
		got = append(got, fmt.Sprintf("%s %s: %s", pool[0].Pool, pool[0].Role, strings.Join(servers, ", ")))
	}
	if !slices.Equal(got, want) {
		t.Fatalf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func backendsAt(t *testing.T, c balancer.Client, address string) []model.Backend {
	t.Helper()
	return slices.DeleteFunc(mustRead(t, c).Backends, func(b model.Backend) bool { return b.Address != address })
}

func change(t *testing.T, c balancer.Client, what balancer.Change, address string) {
	t.Helper()
	if err := c.Apply(t.Context(), what, backendsAt(t, c, address)); err != nil {
		t.Fatal(err)
	}
}

func withoutReads(sent []string) []string {
	return slices.DeleteFunc(sent, func(s string) bool { return slices.Contains([]string{"SELECT", "SHOW", "GET"}, strings.Fields(s)[0]) })
}

func wantFailure(t *testing.T, err error, kind model.FailureKind, names string) {
	t.Helper()
	e, ok := errors.AsType[*balancer.Error](err)
	if !ok || e.Kind != kind || !strings.Contains(e.Text, names) || strings.Contains(e.Text, standin.Password) {
		t.Errorf("got %#v, want %q that names %s", err, kind, names)
	}
}

func TestProxySQLsWriterFailsOverAndBack(t *testing.T) {
	p, c := galeraProxy(t)
	p.Begin(10, "app:1")
	p.Begin(12, "app:2")
	wantPools(t, c, "10 writes: db1 active 1, db2 standby backup, db3 standby backup", "12 reads: db1 active 1, db2 active, db3 active")
	p.Set(db1, standin.Node{NonPrimary: true})
	p.Check()
	p.Begin(10, "app:3")
	wantPools(t, c, "10 writes: db1 down 1, db2 active backup 1, db3 standby backup", "12 reads: db1 down 1, db2 active, db3 active")
	p.Set(db1, standin.Node{})
	p.Check()
	wantPools(t, c, "10 writes: db1 active 1, db2 standby backup 1, db3 standby backup", "12 reads: db1 active 1, db2 active, db3 active")
}

func TestWhyProxySQLsMonitorTookANodeOut(t *testing.T) {
	p, c := galeraProxy(t)
	for fact, node := range map[string]standin.Node{
		"timeout check": {Error: "timeout check\x1b"}, "non-Primary": {NonPrimary: true}, "wsrep_desync": {Desync: true},
		"rejects": {Rejects: true}, "pxc_maint_mode": {Maintenance: true}, "max_transactions_behind": {ReadOnly: true, Queue: 101},
	} {
		p.Set(db2, node)
		p.Check()
		want, got := model.BackendDown, backendsAt(t, c, db2)
		if node.Maintenance {
			want = model.BackendDraining
		}
		for _, b := range got {
			explained := strings.Contains(b.Why, fact) && !strings.Contains(b.Why, "\x1b")
			if len(got) != 2 || b.State != want || b.Automatic != node.Maintenance || !explained || b.Check != model.CheckMonitor {
				t.Errorf("%s: %+v", fact, got)
			}
		}
		if len(got) == 0 {
			t.Errorf("%s: it is gone", fact)
		}
	}
}

func TestReadOnlyNodesAreMissedAsWritersOnlyIfNoneIsLeft(t *testing.T) {
	tables := standin.GaleraTables(db1, db2)
	tables["mysql_galera_hostgroups"][0]["writer_is_also_reader"] = "0"
	p := standin.StartProxySQL(t, standin.RemoteAdmin, tables)
	c := clientOf(t, p.Settings())
	wantPools(t, c, "10 writes: db1 active, db2 standby backup")
	p.Set(db2, standin.Node{ReadOnly: true})
	p.Check()
	wantPools(t, c, "10 writes: db1 active", "12 reads: db2 active")
	p.Set(db1, standin.Node{ReadOnly: true})
	p.Check()
	wantPools(t, c, "10 writes: db1 down, db2 down", "12 reads: db1 active, db2 active")
}

func TestSeveralClustersAndNamedHostgroups(t *testing.T) {
	tables := standin.GaleraTables(db1)
	tables["mysql_galera_hostgroups"] = append(tables["mysql_galera_hostgroups"], standin.Galera(20))
	tables["mysql_servers"] = append(tables["mysql_servers"], standin.Server(20, db2, 1), standin.Server(20, db3, 1))
	p := standin.StartProxySQL(t, standin.RemoteAdmin, tables)
	const second = "20 writes: db2 standby backup, db3 active"
	wantPools(t, clientOf(t, p.Settings()), "10 writes: db1 active", "12 reads: db1 active", second, "22 reads: db2 active, db3 active")
	named := p.Settings()
	named.Writes = []string{"20"}
	wantPools(t, clientOf(t, named), second)
}

// plainTables has writes in hostgroup 1 and reads in 2. No client gets to 8001.
func plainTables() map[string][]standin.Row {
	spare := standin.Server(1, db2, 1)
	spare["status"] = "OFFLINE_SOFT"
	return map[string][]standin.Row{
		"mysql_servers": {
			standin.Server(1, db1, 1), spare, standin.Server(2, db2, 5), standin.Server(2, db3, 5), standin.Server(8001, db1, 1),
		},
		"mysql_users": {{"default_hostgroup": "1"}},
		"mysql_query_rules": {
			{"active": "1", "match_digest": "^SELECT.*FOR UPDATE", "destination_hostgroup": "1"},
			{"active": "1", "match_digest": "^select", "destination_hostgroup": "2"},
			{"active": "1", "match_digest": "cached"},
			{"active": "0", "destination_hostgroup": "8001"},
		},
	}
}

func TestHostgroupsWithoutTheGaleraMonitor(t *testing.T) {
	p := standin.StartProxySQL(t, standin.RemoteAdmin, plainTables())
	c := clientOf(t, p.Settings())
	p.Set(db3, standin.Node{Error: "Can't connect"})
	p.Admin(t, "UPDATE mysql_servers SET status = 'offline_hard' WHERE hostname = 'db2'", "LOAD MYSQL SERVERS TO RUNTIME")
	p.Check()
	wantPools(t, c, "1 writes: db1 active, db2 maintenance", "2 reads: db2 maintenance, db3 down")
	if b := backendsAt(t, c, db3)[0]; b.Why != "Can't connect" || b.Check != model.CheckLogin {
		t.Errorf("%+v", b)
	}
	change(t, c, balancer.Return, db2)
	wantPools(t, c, "1 writes: db1 active, db2 active", "2 reads: db2 active, db3 active")
}

func TestReplicationHostgroupsTellTheRoles(t *testing.T) {
	p := standin.StartProxySQL(t, standin.RemoteAdmin, map[string][]standin.Row{
		"mysql_servers":                {standin.Server(0, db1, 1), standin.Server(1, db2, 1)},
		"mysql_users":                  {{"default_hostgroup": "1"}},
		"mysql_replication_hostgroups": {{"writer_hostgroup": "0", "reader_hostgroup": "1"}},
	})
	wantPools(t, clientOf(t, p.Settings()), "0 writes: db1 active", "1 reads: db2 active")
}

func TestUnderAScriptOnlyTheStatusIsChanged(t *testing.T) {
	tables := plainTables()
	tables["scheduler"] = []standin.Row{{"id": "1", "active": "1"}}
	p := standin.StartProxySQL(t, standin.RemoteAdmin, tables)
	c := clientOf(t, p.Settings())
	before := p.Rows("mysql_servers")
	wantPools(t, c, "1 writes: db1 active, db2 standby", "2 reads: db2 active, db3 active")
	change(t, c, balancer.Drain, db1)
	wantPools(t, c, "1 writes: db1 draining, db2 standby", "2 reads: db2 active, db3 active")
	if rows := p.Rows("mysql_servers"); rows[0]["weight"] != "1" || rows[0]["comment"] != "" || rows[4]["status"] != before[4]["status"] {
		t.Errorf("the script's own rows and columns were changed: %v", rows)
	}
	change(t, c, balancer.Return, db1)
	wantSameServers(t, p, before)
}

func wantSameServers(t *testing.T, p anyProxySQL, before []standin.Row) {
	t.Helper()
	after := p.Rows("mysql_servers")
	for _, rows := range [][]standin.Row{before, after} {
		for _, row := range rows {
			maps.DeleteFunc(row, func(_, value string) bool { return value == "" })
		}
	}
	if !reflect.DeepEqual(after, before) {
		t.Errorf("mysql_servers was\n%v\nand is\n%v", before, after)
	}
}

func TestADrainOutlastsTheMonitorThatUndoesOfflineSoft(t *testing.T) {
	tables := standin.GaleraTables(db1, db2, db3)
	tables["mysql_servers"][0]["comment"] = "rack 7: the big one's"
	p := standin.StartProxySQL(t, standin.RemoteAdmin, tables)
	c := clientOf(t, p.Settings())
	const usual = "10 writes: db1 active, db2 standby backup, db3 standby backup"

	p.Admin(t, "UPDATE mysql_servers SET status = 'OFFLINE_SOFT' WHERE hostname = 'db1'", "LOAD MYSQL SERVERS TO RUNTIME")
	wantPools(t, c, "10 writes: db1 draining automatic, db2 active backup, db3 active backup")
	p.Check()
	wantPools(t, c, usual, "12 reads: db1 active, db2 active, db3 active")
	p.Admin(t, "UPDATE mysql_servers SET status = 'ONLINE'")

	before := p.Rows("mysql_servers")
	p.Begin(10, "app:1")
	change(t, c, balancer.Drain, db1)
	change(t, c, balancer.Drain, db1) // a second person must not overwrite the weight that is kept
	for _, node := range []standin.Node{{}, {Error: "Can't connect"}, {}} {
		p.Set(db1, node)
		p.Check()
		wantPools(t, c, "10 writes: db1 draining backup 1, db2 active, db3 standby backup", "12 reads: db1 draining, db2 active, db3 active")
	}
	if server, _ := p.Begin(10, "app:2"); server != db2 || backendsAt(t, c, db1)[0].Weightless {
		t.Errorf("a new client gets %q, or the drain is taken for a person's weight", server)
	}

	change(t, c, balancer.Cut, db1)
	p.Check()
	wantPools(t, c, "10 writes: db1 draining backup, db2 active 1, db3 standby backup", "12 reads: db1 draining, db2 active, db3 active")

	change(t, clientOf(t, p.Settings()), balancer.Return, db1)
	change(t, c, balancer.Return, db1)
	wantSameServers(t, p, before)
	p.Check()
	wantPools(t, c, "10 writes: db1 active, db2 standby backup 1, db3 standby backup", "12 reads: db1 active, db2 active, db3 active")
}

func TestProxySQLGetsTheCommandsOfThePlanAndAnAddressStaysText(t *testing.T) {
	const odd = `it's\' OR 'a'='a:3306`
	p := standin.StartProxySQL(t, standin.RemoteAdmin, standin.GaleraTables(odd, db2))
	c := clientOf(t, p.Settings())
	for _, what := range []balancer.Change{balancer.Drain, balancer.Return} {
		want := balancer.Commands(model.BalancerProxySQL, what, backendsAt(t, c, odd))
		change(t, c, what, odd)
		sent, updates := p.Statements(), want[:len(want)-1]
		unsent := slices.ContainsFunc(updates, func(update string) bool { return !slices.Contains(sent, update) })
		weights := map[string]string{}
		for _, row := range p.Rows("mysql_servers") {
			weights[row["hostname"]+":3306"] = row["weight"]
		}
		if unsent || len(weights) != 2 || (weights[odd] == "0") != (what == balancer.Drain) || weights[db2] != "99" {
			t.Errorf("sent %q, planned %q, left %v", sent, want, weights)
		}
	}
	for _, b := range []model.Backend{
		{Pool: "10) OR (1", Address: db2}, {Pool: "10", Address: "db2:1 OR 1"}, {Pool: "10", Address: "a\x00:1"},
	} {
		wantFailure(t, c.Apply(t.Context(), balancer.Drain, []model.Backend{b}), model.FailOther, "hostgroup")
	}
}

func TestProxySQLIsNotLoadedWhenThatWouldNotHelp(t *testing.T) {
	p, c := galeraProxy(t)
	gone := backendsAt(t, c, db1)
	p.Admin(t, "UPDATE mysql_servers SET weight = 0 WHERE hostname = 'db3'",
		"UPDATE mysql_servers SET hostname = 'db9' WHERE hostname = 'db1'", "LOAD MYSQL SERVERS TO RUNTIME")
	wantFailure(t, c.Apply(t.Context(), balancer.Drain, gone), model.FailOther, "mysql_servers")
	wantFailure(t, c.Apply(t.Context(), balancer.Return, backendsAt(t, c, db3)), model.FailOther, "weight 0")
	if b := backendsAt(t, c, db3)[0]; !b.Weightless {
		t.Errorf("%+v", b)
	}
	p.Admin(t, "PROXYSQL READONLY")
	wantFailure(t, c.Apply(t.Context(), balancer.Drain, backendsAt(t, c, db2)), model.FailAccess, "READWRITE")
	if slices.Contains(p.Statements(), "LOAD MYSQL SERVERS TO RUNTIME") || mustRead(t, c).ReadOnly == "" {
		t.Error("it was loaded, or is not known to be read-only")
	}
	p.Admin(t, "PROXYSQL READWRITE")
	if mustRead(t, c).ReadOnly != "" {
		t.Error("it stays read-only")
	}
}

func TestAPollOfProxySQLIsTwoStatementsOnOneConnection(t *testing.T) {
	p, _ := galeraProxy(t)
	settings, dialled := p.Settings(), 0
	dial := settings.Dial
	settings.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		dialled++
		return dial(ctx, network, address)
	}
	c := clientOf(t, settings)
	mustRead(t, c)
	p.Statements()
	p.Check()
	mustRead(t, c)
	if sent := p.Statements(); len(sent) != 2 || strings.Contains(strings.Join(sent, " "), "runtime_mysql") || dialled != 1 {
		t.Errorf("%d connections, %q", dialled, sent)
	}
	p.HangUp()
	if len(mustRead(t, c).Backends) != 6 || dialled != 2 {
		t.Errorf("%d connections after one was closed", dialled)
	}
}

func TestAnOldProxySQLSaysWhyANodeIsOutAndOneWithPeersThatItHasThem(t *testing.T) {
	tables := standin.GaleraTables(db1, db2)
	tables["proxysql_servers"] = []standin.Row{{"hostname": "peer", "port": "6032"}}
	p := standin.StartProxySQL(t, standin.RemoteAdmin, tables)
	p.WithoutColumn("monitor.mysql_server_galera_log", "pxc_maint_mode")
	p.Set(db2, standin.Node{Desync: true})
	p.Check()
	if b := backendsAt(t, clientOf(t, p.Settings()), db2)[0]; !strings.Contains(b.Why, "wsrep_desync") || !b.Shared {
		t.Errorf("%+v", b)
	}
}

func TestAccountsThatProxySQLDoesNotServe(t *testing.T) {
	for _, user := range []string{standin.LocalAdmin, standin.Stats} {
		_, err := clientOf(t, standin.StartProxySQL(t, user, nil).Settings()).Read(t.Context())
		wantFailure(t, err, model.FailAccess, "admin-admin_credentials")
	}
	settings := standin.StartProxySQL(t, standin.RemoteAdmin, nil).Settings()
	settings.User = "nobody"
	_, err := clientOf(t, settings).Read(t.Context())
	wantFailure(t, err, model.FailAccess, "6032")
}

func TestTheClientBehindProxySQL(t *testing.T) {
	p, c := galeraProxy(t)
	p.Begin(10, "app1:1")
	_, seenAs := p.Begin(10, "[2001:db8::7]:50000")
	for asked, want := range map[string]string{seenAs: "[2001:db8::7]:50000", "192.0.2.1:9": "", "localhost": "", "x' OR '1:1": ""} {
		if got, err := c.ClientOf(t.Context(), asked); got != want || err != nil {
			t.Errorf("%s: %q, %v", asked, got, err)
		}
	}
}

func TestABalancerThatHangsHoldsUpNoCall(t *testing.T) {
	for kind, address := range map[model.BalancerKind]string{model.BalancerProxySQL: "lb:6032", model.BalancerMaxScale: "http://lb:8989"} {
		synctest.Test(t, func(t *testing.T) {
			silent := func(context.Context, string, string) (net.Conn, error) {
				near, far := net.Pipe()
				go func() { _, _ = io.Copy(io.Discard, far) }()
				return near, nil
			}
			c := clientOf(t, &balancer.Settings{Kind: kind, Address: address, Password: func() string { return "" }, Dial: silent})
			for _, patience := range []time.Duration{time.Minute, time.Second} { // the second waits behind the first
				ctx, cancel := context.WithTimeout(t.Context(), patience)
				defer cancel()
				go func() {
					began := time.Now()
					if _, err := c.Read(ctx); !errors.Is(err, context.DeadlineExceeded) || time.Since(began) != patience {
						t.Errorf("%s: %v after %s", kind, err, time.Since(began))
					}
				}()
				synctest.Wait()
			}
			time.Sleep(time.Hour)
		})
	}
}

// FuzzProxySQL fills its tables with any values.
func FuzzProxySQL(f *testing.F) {
	f.Add("10,db1,3306,ONLINE,1", "10,11,12,13,1,1,1,0", "timeout")
	f.Add("13,\x1b[2J',-1,SHUNNED,0", "13,13,13,13,x,-1,2,", "\u202e")
	f.Fuzz(func(t *testing.T, server, groups, failure string) {
		tables := standin.GaleraTables(db1, db2)
		add := func(table, columns, values string) {
			row, given := standin.Row{}, strings.Split(values+",,,,,,,,", ",")
			for i, column := range strings.Fields(columns) {
				row[column] = given[i]
			}
			tables[table] = append(tables[table], row)
		}
		add("mysql_servers", "hostgroup_id hostname port status weight", server)
		add("mysql_galera_hostgroups", "writer_hostgroup backup_writer_hostgroup reader_hostgroup offline_hostgroup active max_writers "+
			"writer_is_also_reader max_transactions_behind", groups)
		p := standin.StartProxySQL(t, standin.RemoteAdmin, tables)
		p.Set(db2, standin.Node{Error: failure})
		p.Check()
		c := clientOf(t, p.Settings())
		for _, b := range mustRead(t, c).Backends {
			if text := b.Pool + b.Name + b.Address + b.Why; model.Printable(text, 0) != text || b.State == "" || b.Role == "" {
				t.Errorf("%+v", b)
			}
			p.Statements()
			if err := c.Apply(t.Context(), balancer.Cut, []model.Backend{b}); err != nil && strings.Contains(err.Error(), "ProxySQL says") {
				t.Errorf("%v: %q", err, p.Statements())
			}
		}
	})
}

func TestAFullPoolOfProxySQLNamesWhatOccupiesIt(t *testing.T) {
	tables := standin.GaleraTables(db1, db2)
	tables["mysql_servers"][0]["max_connections"] = "3"
	session := func(command, port, info string) standin.Row {
		row := standin.Row{
			"user": "shop", "cli_host": "web7", "hostgroup": "10", "command": command, "time_ms": "7000", "info": info,
			"status_flags": "4", // a variable keeps its connection
		}
		if port != "" {
			maps.Copy(row, standin.Row{"l_srv_host": "192.0.2.1", "l_srv_port": port, "srv_host": "db1", "srv_port": "3306"})
		}
		return row
	}
	tables["stats_mysql_processlist"] = []standin.Row{session("Sleep", "1", ""), session("Sleep", "", "")}
	calm := standin.StartProxySQL(t, standin.RemoteAdmin, tables)
	if queues := mustRead(t, clientOf(t, calm.Settings())).Found.Queues; queues != nil {
		t.Errorf("a pool with room has the queues %+v", queues)
	}
	tables["stats_mysql_processlist"] = append(tables["stats_mysql_processlist"],
		session("Sleep", "2", ""), session("Query", "3", "CALL pay(1)"), session("Connect", "", ""))
	idle := model.Connection{User: "shop", Host: "web7", Idle: 7 * time.Second}
	connections := []model.Connection{idle, idle, {User: "shop", Host: "web7", InUse: true}}
	for _, flags := range []string{"16", "36", "64"} { // LOCK TABLES, a temporary table and a variable, GET_LOCK
		holder := session("Sleep", flags, "")
		holder["status_flags"], idle.InUse = flags, true
		tables["stats_mysql_processlist"] = append(tables["stats_mysql_processlist"], holder)
		connections = append(connections, idle)
	}
	want := []model.Queue{{
		Pool: "10", Limit: 3, Waiting: 1, Wait: 7 * time.Second, Idle: model.Occupant{User: "shop", Host: "web7", Count: 2},
		Running: model.Occupant{User: "shop", Form: sqltext.Normalise("CALL pay(1)"), Count: 1},

		Connections: connections,
	}}
	full := standin.StartProxySQL(t, standin.RemoteAdmin, tables)
	if got := mustRead(t, clientOf(t, full.Settings())).Found.Queues; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestDigestsAreNotReadWhereThatCanAbortProxySQL(t *testing.T) {
	version := standin.Row{"variable_name": "admin-version", "variable_value": "2.5.5-10-g195bd70"}
	p := standin.StartProxySQL(t, standin.RemoteAdmin, map[string][]standin.Row{"global_variables": {version}})
	proxy := balancer.Proxies([]balancer.Client{clientOf(t, p.Settings())})[0]
	if _, err := proxy.Digests(t.Context(), "shop"); !errors.Is(err, balancer.ErrDigestsAbort) {
		t.Errorf("got %v, want a refusal", err)
	}
}
