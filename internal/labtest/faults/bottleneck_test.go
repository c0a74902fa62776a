package faults

import (
	"context"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/agree"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// bottleneckLab is three equal nodes, each with its own disk and CPU quota. Clients write on db1, and mostly db3 is made slow.
type bottleneckLab struct {
	*testing.T
	c        *cluster.Cluster
	machines []*cluster.Machine
	db3      *cluster.Node
}

// What each machine has, unless a stage takes it away.
const (
	labCores    = 0.6
	labAccounts = 400_000 // rows, about 100 MB
	labPool     = 256 << 20
	labRedo     = 96 << 20
	labAppliers = 4
	labClients  = 12
	labWrites   = 200 // transactions a second
)

// A bottleneckStage slows a node down. It undoes that in the test's cleanup.
type bottleneckStage struct {
	name  string
	cause model.Cause
	write string // what the clients do; %d is a random account
	stage func(*bottleneckLab)
}

const (
	changeAccount = "UPDATE shop.accounts SET balance = balance + 1 WHERE id = %d"
	changeHot     = "UPDATE shop.accounts SET balance = balance + 1 WHERE id = 1 + %d MOD 2000"
)

var bottleneckStages = []bottleneckStage{
	{"slow disk", model.CauseDisk, changeHot, func(l *bottleneckLab) { l.disk(l.machines[2:], 0, 30) }},
	{"slow disk under the clients", model.CauseDisk, changeHot, func(l *bottleneckLab) { l.disk(l.machines[:1], 0, 20) }},
	{"durability", model.CauseDurability, changeHot, func(l *bottleneckLab) {
		l.set(l.c.Nodes()[:2], "innodb_flush_log_at_trx_commit", 0, 1)
		l.disk(l.machines, 0, 30)
	}},
	{"CPU quota", model.CauseCores, changeMany, func(l *bottleneckLab) {
		must(l.T, l.machines[2].LimitCPU(0.04))
		l.Cleanup(func() { must(l.T, l.machines[2].LimitCPU(labCores)) })
	}},
	{"neighbour", model.CauseNeighbour, changeMany, (*bottleneckLab).neighbours},
	{"local statements", model.CauseStatements, changeMany, func(l *bottleneckLab) {
		l.clients(l.db3, 24, 0, scanAccounts)
	}},
	{"one applier", model.CauseAppliers, "UPDATE shop.audited SET v = v + 1 WHERE id = 1 + %d MOD 2000", func(l *bottleneckLab) {
		l.set(l.c.Nodes(), "slave_run_triggers_for_rbr", "ENFORCE", "NO") // each row takes 10 ms, which appliers can share
		l.set(l.c.Nodes()[2:], "wsrep_slave_threads", 1, labAppliers)
	}},
	{"missing index", model.CauseIndex, "UPDATE shop.visits SET v = v + 1 WHERE id = 1 + %d MOD 50000", func(l *bottleneckLab) {
		l.oneApplier() // several that scan one table block each other for good
		l.Cleanup(l.catchUp)
		must(l.T, l.db3.Exec(l.Context(), "SET wsrep_on = OFF", "ALTER TABLE shop.visits DROP PRIMARY KEY", "SET wsrep_on = ON"))
	}},
	{"no key", model.CauseKeyless, "UPDATE shop.log SET v = v + 1 WHERE id > 4000 AND (id + %d) MOD 50 = 0", func(*bottleneckLab) {}},
	{"redo log", model.CauseRedo, changeWide, func(l *bottleneckLab) {
		l.set(l.c.Nodes()[2:], "innodb_log_file_size", 4<<20, labRedo)
		l.set(l.c.Nodes(), "innodb_flush_log_at_trx_commit", 0, 1)
		l.disk(l.machines, 0, 150)
	}},
	{"small pool", model.CauseSmallPool, changeAccount, func(l *bottleneckLab) {
		l.restart("innodb_buffer_pool_size", "32M")
		must(l.T, l.db3.Exec(l.Context(), "SELECT SUM(balance) FROM shop.accounts"))
		l.disk(l.machines, 100, 0)
	}},
	{"cold pool", model.CauseColdPool, changeAccount, func(l *bottleneckLab) {
		l.restart("innodb_buffer_pool_size", strconv.Itoa(labPool))
		l.disk(l.machines, 100, 0)
	}},
	{"lossy link", model.CauseNetwork, changeHot, func(l *bottleneckLab) {
		must(l.T, l.db3.DropPackets(l.Context(), 15))
		l.Cleanup(func() { must(l.T, l.db3.RestorePackets(context.Background())) })
	}},
}

const (
	scanAccounts = "SELECT COUNT(*) FROM shop.accounts WHERE note LIKE '%%x%d%%'"
	changeMany   = "UPDATE shop.accounts SET balance = balance + 1 WHERE id BETWEEN %[1]d AND %[1]d + 30"
	changeWide   = "UPDATE shop.accounts SET note = REPEAT(MD5(RAND()), 6) WHERE id IN (%[1]d, 1 + (%[1]d * 7) MOD 400000)"
)

func TestAColdCheckNamesTheBottleneck(t *testing.T) {
	tier.Nightly(t, tier.Alone)
	if err := cluster.MissingForMachines(); err != nil {
		t.Skip(err)
	}
	lab := newBottleneckLab(t)
	for _, s := range bottleneckStages {
		t.Run(s.name, func(t *testing.T) {
			l := lab.in(t)
			s.stage(l)
			l.clients(l.c.Node(1), labClients, labWrites, s.write)
			l.awaitTrouble()
			withHost, alone := l.coldChecks()
			if got := causeIn(withHost); got != s.cause {
				t.Errorf("with the hosts: %q, want %q: %+v", got, s.cause, withHost.Findings)
			}
			if got := causeIn(alone); got != s.cause && got != model.CauseUndecided {
				t.Errorf("with SQL alone: %q, want %q or no decision: %+v", got, s.cause, alone.Findings)
			}
		})
	}
	for _, readers := range []int{0, 10} {
		t.Run(fmt.Sprintf("%d readers on each node", readers), func(t *testing.T) {
			l := lab.in(t)
			l.clients(l.c.Node(1), labClients, labWrites/4, changeHot)
			for _, n := range l.c.Nodes() {
				l.clients(n, readers, 0, scanAccounts)
			}
			must(t, l.db3.WaitFor(t.Context(), "readers", []string{"Threads_running"}, func(status map[string]string) bool {
				return model.ParseNum(status["Threads_running"]).V >= int64(readers)
			}))
			withHost, alone := l.coldChecks()
			for _, f := range slices.Concat(withHost.Findings, alone.Findings) {
				if f.Cause.Decided() && (readers == 0 || f.Cause != model.CauseStatements) {
					t.Errorf("a cause that is not there: %+v", f)
				}
			}
		})
	}
}

// causeIn returns the cause behind the first line.
func causeIn(s *model.Snapshot) model.Cause {
	if len(s.Findings) == 0 {
		return ""
	}
	return s.Findings[0].Cause
}

// awaitTrouble returns once the writers have waited for some seconds in a row.
func (l *bottleneckLab) awaitTrouble() {
	waited := 0
	must(l.T, l.c.Node(1).WaitFor(l.Context(), "waiting writers", []string{"Threads_running"}, func(status map[string]string) bool {
		if model.ParseNum(status["Threads_running"]).V >= labClients {
			waited++
		}
		return waited >= 20
	}))
}

// coldCheck returns the snapshot on which a check that has just started would give its verdict.
func coldCheck(t *testing.T, seeds []string, hosts inventory.Hosts) *model.Snapshot {
	all := coldSnapshots(t, seeds, "mon", hosts)
	return all[len(all)-1]
}

// coldSnapshots returns all that such a check sees.
func coldSnapshots(t *testing.T, seeds []string, user string, hosts inventory.Hosts) []*model.Snapshot {
	o := collector.Options{
		Seeds: seeds, Interval: 500 * time.Millisecond,
		Driver: func(address string) (*mysql.Config, error) {
			return mysql.ParseDSN(user + ":" + user + "@tcp(" + address + ")/?timeout=3s")
		},
	}
	if hosts.Known() {
		o.Resources = hosts.Resources
	}
	col := collector.New(o)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { col.Run(ctx) })
	defer running.Wait()
	defer cancel()
	all, settling := []*model.Snapshot{col.Await(ctx)}, new(collector.Settling)
	for end := time.Now().Add(collector.SettleLimit); !settling.Done(all[len(all)-1]) && time.Now().Before(end); {
		all = append(all, <-col.Snapshots())
	}
	for _, s := range all {
		if err := agree.Verdict(s); err != nil {
			t.Error(err)
		}
	}
	return all
}

// coldChecks runs two checks side by side, one with access to the hosts and one without.
func (l *bottleneckLab) coldChecks() (withHost, alone *model.Snapshot) {
	check := func(how string, hosts inventory.Hosts) *model.Snapshot {
		began := time.Now()
		s := coldCheck(l.T, l.c.Addresses()[:1], hosts)
		l.Logf("%s, %.1f s, %s: %s", how, time.Since(began).Seconds(), causeIn(s), s.Headline.Text)
		return s
	}
	var both sync.WaitGroup
	both.Go(func() { withHost = check("host", inventory.Hosts{Transport: transport.Transport{Prefix: []string{}}}) })
	both.Go(func() { alone = check("SQL", inventory.Hosts{}) })
	both.Wait()
	return withHost, alone
}

func newBottleneckLab(t *testing.T) *bottleneckLab {
	c := cluster.Start(t, 3, cluster.WithOption("innodb_buffer_pool_size", strconv.Itoa(labPool)),
		cluster.WithOption("innodb_log_file_size", strconv.Itoa(labRedo)), cluster.WithOption("innodb_flush_log_at_trx_commit", "1"),
		cluster.WithOption("wsrep_slave_threads", strconv.Itoa(labAppliers)), cluster.WithOption("innodb_buffer_pool_load_at_startup", "OFF"),
		cluster.WithOption("innodb_log_buffer_size", "2M"))
	l := &bottleneckLab{T: t, c: c, db3: c.Node(3)}
	for _, n := range c.Nodes() {
		must(t, n.Stop(t.Context()))
		m, err := n.UseMachine(t.Context(), 700)
		t.Cleanup(func() { must(t, m.Close()) })
		must(t, err)
		must(t, n.Start(t.Context()))
		must(t, m.Admit(n.PID()))
		l.machines = append(l.machines, m)
	}
	statements := []string{
		"CREATE DATABASE shop", "USE shop",
		"CREATE TABLE accounts (id INT PRIMARY KEY, balance INT, note CHAR(200) CHARSET latin1)",
		"CREATE TABLE audited (id INT PRIMARY KEY, v INT)", "INSERT INTO audited SELECT seq, 0 FROM seq_1_to_2000",
		"CREATE TRIGGER audit BEFORE UPDATE ON audited FOR EACH ROW DO SLEEP(0.01)",
		"CREATE TABLE visits (id INT PRIMARY KEY, v INT)", "INSERT INTO visits SELECT seq, 0 FROM seq_1_to_50000",
		"CREATE TABLE log (id INT, v INT)", "INSERT INTO log SELECT seq, 0 FROM seq_1_to_5000",
	}
	const batch = 20_000
	for from := 1; from < labAccounts; from += batch {
		statements = append(statements, fmt.Sprintf("INSERT INTO accounts SELECT seq, 0, MD5(seq) FROM seq_%d_to_%d", from, from+batch-1))
	}
	must(t, c.Node(1).Exec(t.Context(), statements...))
	for _, m := range l.machines {
		must(t, m.LimitCPU(labCores))
	}
	return l
}

// in returns the lab for a subtest, once all nodes have caught up and written their dirty pages.
func (l *bottleneckLab) in(t *testing.T) *bottleneckLab {
	l = &bottleneckLab{t, l.c, l.machines, l.db3}
	l.catchUp()
	for _, n := range l.c.Nodes() {
		must(t, n.Exec(t.Context(), "SET GLOBAL innodb_max_dirty_pages_pct = 0"))
	}
	for _, n := range l.c.Nodes() {
		must(t, n.WaitStatus(t.Context(), "Innodb_buffer_pool_pages_dirty", "0"))
		must(t, n.Exec(t.Context(), "SET GLOBAL innodb_max_dirty_pages_pct = 90"))
	}
	return l
}

func (l *bottleneckLab) catchUp() { must(l.T, l.c.CatchUp(context.Background())) }

func (l *bottleneckLab) disk(machines []*cluster.Machine, reads, writes int) {
	for _, m := range machines {
		must(l.T, m.LimitDisk(reads, writes))
		l.Cleanup(func() { must(l.T, m.LimitDisk(0, 0)) })
	}
}

func (l *bottleneckLab) set(nodes []*cluster.Node, variable string, value, usual any) {
	for _, n := range nodes {
		must(l.T, n.Exec(l.Context(), fmt.Sprintf("SET GLOBAL %s = %v", variable, value)))
		l.Cleanup(func() { must(l.T, n.Exec(context.Background(), fmt.Sprintf("SET GLOBAL %s = %v", variable, usual))) })
	}
}

// oneApplier writes until db3 has lost its other appliers: each ends only after one more write-set.
func (l *bottleneckLab) oneApplier() {
	const appliers = "wsrep_applier_thread_count"
	l.set(l.c.Nodes(), "wsrep_slave_threads", 1, labAppliers)
	must(l.T, l.db3.WaitFor(l.Context(), "one applier", []string{appliers}, func(status map[string]string) bool {
		must(l.T, l.c.Node(1).Exec(l.Context(), fmt.Sprintf(changeHot, 0)))
		return status[appliers] == "1"
	}))
}

func (l *bottleneckLab) restart(option, value string) {
	must(l.T, l.db3.Stop(l.Context()))
	l.db3.SetOption(option, value)
	must(l.T, l.db3.Start(l.Context()))
	must(l.T, l.machines[2].Admit(l.db3.PID()))
}

// neighbours runs other programs on the machine of db3.
func (l *bottleneckLab) neighbours() {
	for range 24 {
		busy := exec.CommandContext(l.Context(), "sh", "-c", "ulimit -t 60; read -r go; while :; do :; done")
		start, err := busy.StdinPipe()
		must(l.T, err)
		must(l.T, busy.Start())
		l.Cleanup(func() { _ = busy.Wait() })
		must(l.T, l.machines[2].Admit(busy.Process.Pid))
		must(l.T, start.Close())
	}
}

// clients repeat a statement until the subtest ends: so many times a second in all, or without a pause if that is 0.
func (l *bottleneckLab) clients(n *cluster.Node, count, perSecond int, statement string) {
	db, err := sql.Open("mysql", "shop:shop@tcp("+n.Address+")/shop?readTimeout=30s")
	must(l.T, err)
	db.SetMaxIdleConns(count)
	var running sync.WaitGroup
	for i := range count {
		running.Go(func() {
			random := rand.New(rand.NewPCG(uint64(time.Now().UnixNano()), uint64(i))) // rows that an earlier stage read are no misses
			for l.Context().Err() == nil {
				next := time.Now()
				if perSecond > 0 {
					next = next.Add(time.Duration(2 * random.Float64() * float64(count) / float64(perSecond) * float64(time.Second)))
				}
				_, _ = db.Exec(fmt.Sprintf(statement, 1+random.IntN(labAccounts))) // no context: the last one must end before the next stage
				time.Sleep(time.Until(next))
			}
		})
	}
	l.Cleanup(func() {
		running.Wait()
		must(l.T, db.Close())
	})
}
