package balancer_test

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/testkit/lab/standin"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// The cases of this file run on the stand-ins here, and on the real programs in monitors_lab_test.go.

type anyProxySQL interface {
	Settings() *balancer.Settings
	Set(address string, n standin.Node)
	Check()
	Begin(hostgroup int, client string) (server, seenAs string)
	Admin(tb testing.TB, statements ...string)
	Rows(table string) []standin.Row
}

type startProxySQL func(map[string][]standin.Row) (anyProxySQL, balancer.Client)

var proxySQLCases = map[string]func(*testing.T, startProxySQL){
	"the monitor moves the writer":        monitorMovesWriter,
	"a load keeps the arrangement":        loadKeepsArrangement,
	"a failback leaves clients":           failbackLeavesClients,
	"the next writer is foreseen":         successorIsForeseen,
	"two people drain at once":            twoDrainAtOnce,
	"pending edits stay pending":          editsStayPending,
	"hostgroups without a Galera monitor": plainHostgroups,
	"a dead galeratop has left its lock":  lockIsLeft,
	"a person has removed a server":       serverIsRemoved,
}

func TestTheStandInOfProxySQL(t *testing.T) {
	for name, run := range proxySQLCases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				run(t, func(tables map[string][]standin.Row) (anyProxySQL, balancer.Client) {
					p := standin.StartProxySQL(t, standin.RemoteAdmin, tables)
					return p, clientOf(t, p.Settings())
				})
			})
		})
	}
}

func readWithin(t *testing.T, c balancer.Client, limit time.Duration) (balancer.Reading, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	return c.Read(ctx)
}

const (
	usualWriters = "10 writes: db1 active, db2 standby backup, db3 standby backup"
	usualReaders = "12 reads: db1 active, db2 active, db3 active"
)

func monitorMovesWriter(t *testing.T, start startProxySQL) {
	p, c := start(standin.GaleraTables(db1, db2, db3))
	wantPools(t, c, usualWriters, usualReaders)
	for _, state := range []standin.Node{{Desync: true}, {Rejects: true}} {
		p.Set(db1, state)
		p.Check()
		wantPools(t, c, "10 writes: db1 down, db2 active backup, db3 standby backup", "12 reads: db1 down, db2 active, db3 active")
	}
	p.Set(db1, standin.Node{ReadOnly: true})
	p.Check()
	wantPools(t, c, "10 writes: db2 active, db3 standby backup", usualReaders)
	p.Set(db1, standin.Node{})
	p.Check()
	wantPools(t, c, usualWriters, usualReaders)
}

func loadKeepsArrangement(t *testing.T, start startProxySQL) {
	tables := standin.GaleraTables(db1, db2, db3)
	tables["mysql_galera_hostgroups"][0]["writer_is_also_reader"] = "2"
	p, c := start(tables)
	before := p.Rows("mysql_servers")
	if readers := backendsAt(t, c, db2); !readers[1].ReadsUntilWriter {
		t.Errorf("%+v", readers)
	}
	p.Set(db2, standin.Node{Desync: true})
	p.Check()
	change(t, c, balancer.Drain, db1)
	for range 2 { // before the monitor's next check, and after it
		wantPools(t, c, "10 writes: db1 draining backup, db2 down, db3 active backup", "12 reads: db1 draining, db2 down")
		p.Check()
	}
	change(t, c, balancer.Return, db1)
	wantPools(t, c, "10 writes: db1 active, db2 down backup, db3 standby backup", "12 reads: db2 down, db3 active")
	wantSameServers(t, p, before)
}

func successorIsForeseen(t *testing.T, start startProxySQL) {
	tables := standin.GaleraTables(db1, db2, db3)
	for _, server := range tables["mysql_servers"] {
		server["weight"] = "1"
	}
	p, c := start(tables)
	pool := (&model.Balancer{Backends: mustRead(t, c).Backends}).Pools()[0]
	for i := range pool {
		pool[i].Node = pool[i].Address
	}
	foreseen := judge.Successors(pool, db3)
	change(t, c, balancer.Drain, db3)
	p.Check()
	if server, _ := p.Begin(10, "app:1"); server != foreseen[0].Address {
		t.Errorf("%s takes over, not %+v", server, foreseen)
	}
}

func failbackLeavesClients(t *testing.T, start startProxySQL) {
	p, c := start(standin.GaleraTables(db1, db2, db3))
	change(t, c, balancer.Drain, db1)
	if server, _ := p.Begin(10, "app:1"); server != db2 {
		t.Errorf("a writer gets %q", server)
	}
	change(t, c, balancer.Return, db1)
	p.Check()
	wantPools(t, c, "10 writes: db1 active, db2 standby backup 1, db3 standby backup", usualReaders)
	if err := c.Apply(t.Context(), balancer.Dismiss, backendsAt(t, c, db2)[:1]); err != nil {
		t.Fatal(err)
	}
	p.Check()
	wantPools(t, c, usualWriters, usualReaders)
}

func twoDrainAtOnce(t *testing.T, start startProxySQL) {
	p, c := start(standin.GaleraTables(db1, db2, db3))
	before := p.Rows("mysql_servers")
	atOnce := func(what balancer.Change) {
		var both sync.WaitGroup
		for _, address := range []string{db1, db2} {
			own, backends := clientOf(t, p.Settings()), backendsAt(t, c, address)
			both.Go(func() {
				if err := own.Apply(t.Context(), what, backends); err != nil {
					t.Error(err)
				}
			})
		}
		both.Wait()
		p.Check()
	}
	atOnce(balancer.Drain)
	wantPools(t, c, "10 writes: db1 draining backup, db2 draining backup, db3 active", "12 reads: db1 draining, db2 draining, db3 active")
	atOnce(balancer.Return)
	wantPools(t, c, usualWriters, usualReaders)
	wantSameServers(t, p, before)
}

func editsStayPending(t *testing.T, start startProxySQL) {
	p, c := start(standin.GaleraTables(db1, db2, db3))
	p.Admin(t, "UPDATE mysql_servers SET weight = 1000, comment = 'it''s new' WHERE hostname = 'db3'")
	before := p.Rows("mysql_servers")
	change(t, c, balancer.Cut, db2)
	p.Check() // the monitor reacts to a LOAD by rewriting the servers, and may undo one that comes meanwhile
	change(t, c, balancer.Return, db2)
	p.Check()
	wantPools(t, c, usualWriters, usualReaders)
	wantSameServers(t, p, before)
}

func plainHostgroups(t *testing.T, start startProxySQL) {
	p, c := start(plainTables())
	before := p.Rows("mysql_servers")
	change(t, c, balancer.Drain, db2)
	wantPools(t, c, "1 writes: db1 active, db2 draining", "2 reads: db2 draining, db3 active")
	change(t, c, balancer.Return, db2)
	wantSameServers(t, p, before)
}

func lockIsLeft(t *testing.T, start startProxySQL) {
	p, c := start(standin.GaleraTables(db1, db2))
	p.Admin(t, "CREATE TABLE galeratop_is_loading (unused INT)")
	change(t, c, balancer.Drain, db1)
	wantPools(t, c, "10 writes: db1 draining backup, db2 active", "12 reads: db1 draining, db2 active")
	p.Admin(t, "CREATE TABLE galeratop_is_loading (unused INT)") // it fails if that is still there
}

func serverIsRemoved(t *testing.T, start startProxySQL) {
	p, c := start(standin.GaleraTables(db1, db2, db3))
	p.Admin(t, "UPDATE mysql_servers SET status = 'OFFLINE_HARD' WHERE hostname = 'db3'", "LOAD MYSQL SERVERS TO RUNTIME")
	if held := backendsAt(t, c, db3)[0]; held.State != model.BackendMaintenance {
		t.Errorf("%+v", held)
	}
	change(t, c, balancer.Return, db3)
	p.Check()
	wantPools(t, c, usualWriters, usualReaders)
}

type anyMaxScale interface {
	Settings(user string) *balancer.Settings
	Set(name string, n standin.Node)
	Check()
}

type startAnyMaxScale func(standin.MaxScaleConfig) anyMaxScale

var maxScaleCases = map[string]func(*testing.T, startAnyMaxScale){
	"drains and returns":            drainsAtMaxScale,
	"who may change it":             whoMayChange,
	"a service behind another":      nestedServices,
	"sessions that keep the Master": keptMaster,
}

func TestTheStandInOfMaxScale(t *testing.T) {
	for name, run := range maxScaleCases {
		t.Run(name, func(t *testing.T) {
			run(t, func(config standin.MaxScaleConfig) anyMaxScale { return standin.StartMaxScale(t, config) })
		})
	}
}

func drainsAtMaxScale(t *testing.T, start startAnyMaxScale) {
	m := start(threeBehindMaxScale(connRoute("M", "master"), connRoute("S", "slave")))
	forWrites, forReads := m.Settings(standin.Admin), m.Settings(standin.Admin) // MaxScale lists services in any order
	forWrites.Writes, forReads.Reads = []string{"M"}, []string{"S"}
	c, readers := clientOf(t, forWrites), clientOf(t, forReads)
	for _, step := range []struct {
		what                   balancer.Change
		address, writes, reads string
	}{
		{balancer.Drain, db2, "db1 active, db2 draining", "db1 active backup, db2 draining"},
		{balancer.Cut, db2, "db1 active, db2 maintenance", "db1 active backup, db2 maintenance"},
		{balancer.Return, db2, "db1 active, db2 standby backup", "db1 standby backup, db2 active"},
		{balancer.Drain, db1, "db1 maintenance, db2 active", "db1 maintenance, db2 active backup"},
		{balancer.Return, db1, "db1 active, db2 standby backup", "db1 standby backup, db2 active"},
	} {
		change(t, c, step.what, step.address)
		m.Check()
		wantPools(t, c, "M writes: "+step.writes)
		wantPools(t, readers, "S reads: "+step.reads)
	}
	m.Set("db1", standin.Node{Desync: true})
	m.Check()
	wantPools(t, c, "M writes: db1 down, db2 active")
	wantPools(t, readers, "S reads: db1 down, db2 active backup")
}

func whoMayChange(t *testing.T, start startAnyMaxScale) {
	config := threeBehindMaxScale()
	basic := clientOf(t, start(config).Settings(standin.Basic))
	wantFailure(t, basic.Apply(t.Context(), balancer.Cut, backendsAt(t, basic, db2)), model.FailAccess, "--type=admin")
	config.WritersElsewhere = true
	admin := clientOf(t, start(config).Settings(standin.Admin))
	wantFailure(t, admin.Apply(t.Context(), balancer.Cut, backendsAt(t, admin, db2)), model.FailAccess, "admin_readwrite_hosts")
}

func nestedServices(t *testing.T, start startAnyMaxScale) {
	outer := standin.Service{Name: "Outer", Router: "readconnroute", Services: []string{"M"}}
	named := start(threeBehindMaxScale(outer, connRoute("M", "master"), connRoute("Other", "synced"))).Settings(standin.Admin)
	named.Writes = []string{"Outer"}
	wantPools(t, clientOf(t, named), "M writes: db1 active, db2 standby backup")
}

func keptMaster(t *testing.T, start startAnyMaxScale) {
	old := standin.Service{Name: "Old", Router: "readwritesplit", Parameters: standin.Object{"master_reconnection": false}}
	m := start(threeBehindMaxScale(old, standin.Service{Name: "New", Router: "readwritesplit"}))
	keeping := slices.DeleteFunc(backendsAt(t, clientOf(t, m.Settings(standin.Admin)), db1), func(b model.Backend) bool {
		return !b.KeepsMaster
	})
	if len(keeping) != 1 || keeping[0].Pool != "Old" {
		t.Errorf("%+v", keeping)
	}
}
