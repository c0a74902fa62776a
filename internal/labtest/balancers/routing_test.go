package balancers

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/haproxy"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// frontLab is three nodes behind two HAProxy.
type frontLab struct {
	*testing.T
	cluster  *cluster.Cluster
	lb       [2]*haproxy.HAProxy
	bind     [2]string
	checks   []string // the port of each node's clustercheck
	disabled sync.Map // names of the nodes whose clustercheck has its disable file
	config   string
}

// Each stage begins with a healthy cluster, and is judged by a check that has seen nothing before. Those that break the
// group come last.
func TestBehindHAProxyAColdCheckNamesWhereClientsGoWrong(t *testing.T) {
	tier.Nightly(t)
	lab := startFrontLab(t)
	for _, stage := range []struct {
		name string
		run  func(*frontLab)
	}{
		{"passive peer", (*frontLab).passivePeer},
		{"rejects", (*frontLab).rejects},
		{"read-only", (*frontLab).readOnly},
		{"far behind", (*frontLab).farBehind},
		{"failback", (*frontLab).failback},
		{"disagreement", (*frontLab).disagreement},
		{"spread", (*frontLab).spread},
		{"other servers", (*frontLab).otherServers},
		{"broken checks", (*frontLab).brokenChecks},
		{"unread", (*frontLab).unread},
		{"split brain", (*frontLab).splitBrain},
	} {
		if !t.Run(stage.name, func(t *testing.T) { lab.T = t; stage.run(lab) }) {
			return // it may not have left the cluster healthy
		}
	}
}

func (l *frontLab) passivePeer() {
	l.balance(l.pool(0, byScript, "db1", "db2 backup", "db3 backup"), l.pool(1, byScript, "db2", "db1 backup", "db3 backup"))
	l.clients(0, "db1")
	l.expect("", model.LevelOK)
}

func (l *frontLab) rejects() {
	l.oneWriter(byPort)
	l.clients(0, "db1")
	l.set(1, "wsrep_reject_queries", "ALL", "NONE")
	l.expect("misrouted", model.LevelCritical, "lb1", "db1")
	l.lb[0].Do("set server galera/db1 state maint; shutdown sessions server galera/db1")
	l.lb[1].Do("set server galera/db1 state maint")
	l.expect("drained", model.LevelNotice, "db1", "lb1", "lb2")
}

func (l *frontLab) readOnly() {
	l.oneWriter(byScript)
	l.clients(0, "db1")
	l.set(1, "read_only", "ON", "OFF")
	l.expect("misrouted", model.LevelCritical, "lb1", "db1")
}

// farBehind is a backup on a node whose check lets it stay in a pool for reads.
func (l *frontLab) farBehind() {
	reads := "listen reads\n  bind " + daemon.FreeAddress(l) + "\n  server db3 " + l.cluster.Node(3).Address + " check\n"
	l.balance(l.pool(0, byPort, "db1", "db2 backup", "db3 backup")+reads, l.pool(1, byPort, "db1", "db2 backup", "db3 backup"))
	l.clients(0, "db1")
	db3 := l.cluster.Node(3)
	l.set(3, "wsrep_desync", "ON", "OFF")
	backup, err := db3.DB().Conn(l.Context())
	must(l.T, err)
	_, err = backup.ExecContext(l.Context(), "FLUSH TABLES WITH READ LOCK")
	must(l.T, err)
	queue := func(ok func(int64) bool) error {
		const name = "wsrep_local_recv_queue"
		return db3.WaitFor(l.Context(), name, []string{name}, func(s map[string]string) bool { return ok(model.ParseNum(s[name]).V) })
	}
	farBehind := time.Now().Add(2 * judge.MaxLag) // a cold check has only the pace to tell the age of the queue by
	must(l.T, queue(func(length int64) bool { return length > 600 && time.Now().After(farBehind) }))
	l.expectAlso(l.expect("read-lock", model.LevelWarning, "db3", "lb1", "db3"), "misrouted")
	_, err = backup.ExecContext(l.Context(), "UNLOCK TABLES")
	must(l.T, errors.Join(err, backup.Close(), queue(func(length int64) bool { return length == 0 })))
}

func (l *frontLab) failback() {
	l.oneWriter(byScript)
	l.lb[0].Do("set server galera/db1 state maint")
	l.clients(0, "db2")
	l.lb[0].Do("set server galera/db1 state ready")
	l.clients(0, "db1")
	s := l.expect("two-writers", model.LevelWarning, "lb1", "db1", "db2")
	cuts := func(f model.Finding) bool {
		return f.Kind == model.KindFault && f.Action == "drain-kill" && s.Node(f.Nodes[0]).Name == "db2"
	}
	if !slices.ContainsFunc(s.Findings, cuts) {
		l.Errorf("%+v", s.Findings)
	}
}

func (l *frontLab) disagreement() {
	l.balance(l.pool(0, byScript, "db1", "db2 backup", "db3 backup"), l.pool(1, byScript, "db2", "db1 backup", "db3 backup"))
	l.clients(0, "db1")
	l.clients(1, "db2")
	l.expect("two-writers", model.LevelWarning, "lb1", "db1", "lb2", "db2")
}

func (l *frontLab) spread() {
	l.balance(l.pool(0, byScript, "db1", "db2", "db3"), l.pool(1, byScript, "db1", "db2", "db3"))
	l.clients(0, "db1")
	if s := l.expect("conflicts", model.LevelOK, "galera", "lb1", "db1"); s.Headline.Level == model.LevelOK {
		l.Error(s.Headline)
	}
}

func (l *frontLab) otherServers() {
	l.balance(l.pool(0, byScript, "db1", "db2 backup", "db3 backup"), l.pool(1, byScript, "db1", "db2 backup"))
	l.clients(0, "db1")
	l.expect("backend-missing", model.LevelNotice, "db3", "lb2")
	stranger := "  server old 127.0.0.1:" + l.checks[0] + " check\n" // anything that listens
	l.lb[1].Reload(l.pool(1, byPort, "db1", "db2 backup", "db3 backup") + stranger)
	l.expect("foreign-backend", model.LevelWarning, "lb2", "old")
}

func (l *frontLab) brokenChecks() {
	l.oneWriter(byScript)
	l.clients(0, "db1")
	l.lb[0].Do("set weight galera/db3 0")
	l.expect("held-out", model.LevelNotice, "db3", "lb1", "lb2")
	l.lb[0].Do("set weight galera/db3 1")

	defer l.disabled.Clear()
	l.disabled.Store("db3", true)
	l.awaitState("db3", model.BackendDown)
	settled := func(s map[string]string) bool { return model.ParseNum(s["Uptime"]).V > 60 }
	must(l.T, l.cluster.Node(3).WaitFor(l.Context(), "a minute's uptime", []string{"Uptime"}, settled))
	l.expect("check-fails", model.LevelWarning, "db3", "lb1", "lb2", "503")

	l.disabled.Store("db2", true)
	l.set(1, "wsrep_desync", "ON", "OFF")
	l.awaitState("db1", model.BackendDown)
	l.awaitState("db2", model.BackendDown)
	l.expect("no-node-left", model.LevelCritical, "lb1", "lb2", "db2", "db3", "db1", "donor")

	must(l.T, l.cluster.Node(2).Exec(l.Context(), "ALTER USER monitor IDENTIFIED BY 'rotated'"))
	defer func() { must(l.T, l.cluster.Node(2).Exec(l.Context(), "ALTER USER monitor IDENTIFIED BY 'monitor'")) }()
	must(l.T, l.cluster.Node(1).Exec(l.Context(), "SET GLOBAL wsrep_desync = OFF"))
	l.disabled.Clear()
	l.expect("no-node-left", model.LevelCritical, "lb1", "lb2", "db1", "db2", "db3", "503")
}

func (l *frontLab) unread() {
	l.oneWriter(byPort)
	pid := l.lb[1].PID()
	must(l.T, syscall.Kill(pid, syscall.SIGSTOP))
	defer func() { must(l.T, syscall.Kill(pid, syscall.SIGCONT)) }()
	l.expect("balancer-unread", model.LevelWarning, "lb2")
}

func (l *frontLab) splitBrain() {
	l.balance(l.pool(0, byPort, "db1", "db2 backup", "db3 backup"), l.pool(1, byScript, "db1", "db2 backup", "db3 backup"))
	l.clients(0, "db1")
	db1 := l.cluster.Node(1)
	must(l.T, db1.Isolate(l.Context()))
	must(l.T, db1.WaitStatus(l.Context(), "wsrep_cluster_status", model.NonPrimary))
	must(l.T, l.cluster.Node(2).WaitStatus(l.Context(), "wsrep_cluster_size", "2", "wsrep_cluster_status", model.Primary))
	l.clients(1, "db2")
	l.expectAlso(l.expect("partition", model.LevelCritical, "db1", "lb1", "db1"), "misrouted")

	must(l.T, db1.Exec(l.Context(), "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=1'"))
	must(l.T, db1.WaitSynced(l.Context()))
	l.expectAlso(l.expect("split-brain", model.LevelCritical, "lb1", "db1", "lb2", "db2"), "misrouted")
}

func startFrontLab(t *testing.T) *frontLab {
	// A busy machine must not pass for a partition.
	l := &frontLab{T: t, cluster: cluster.Start(t, 3, cluster.WithProvider("evs.suspect_timeout=PT6S;evs.inactive_timeout=PT9S"))}
	must(t, l.cluster.Node(1).Exec(t.Context(),
		"CREATE DATABASE IF NOT EXISTS shop", "CREATE TABLE shop.hot (id INT PRIMARY KEY, n INT)", "INSERT INTO shop.hot VALUES (1, 0)"))
	for _, n := range l.cluster.Nodes() {
		script := httptest.NewServer(l.clustercheck(n))
		t.Cleanup(script.Close)
		_, port, _ := net.SplitHostPort(script.Listener.Addr().String())
		l.checks = append(l.checks, port)
	}
	text := fmt.Sprintf("[clusters.shop]\nseeds = [%q]\nuser = \"mon\"\npassword = \"mon\"\n", l.cluster.Node(2).Address)
	for i, name := range []string{"lb1", "lb2"} {
		l.bind[i] = daemon.FreeAddress(t)
		l.lb[i] = haproxy.Start(t, name, l.pool(i, byPort, "db1"))
	}
	text += l.lb[0].TOML("shop") + l.lb[1].TOML("shop")
	l.config = filepath.Join(t.TempDir(), "config.toml")
	must(t, os.WriteFile(l.config, []byte(text), 0o600))
	return l
}

// clustercheck logs in anew for each request, and passes a node in state 4.
func (l *frontLab) clustercheck(n *cluster.Node) http.HandlerFunc {
	db, err := sql.Open("mysql", "monitor:monitor@tcp("+n.Address+")/")
	must(l.T, err)
	db.SetMaxIdleConns(0)
	l.Cleanup(func() { _ = db.Close() })
	return func(w http.ResponseWriter, r *http.Request) {
		var name, state string
		_ = db.QueryRowContext(r.Context(), "SHOW STATUS LIKE 'wsrep_local_state'").Scan(&name, &state)
		if _, disabled := l.disabled.Load(n.Name); disabled || state != "4" {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}
}

const byPort, byScript = false, true

// pool returns the section of a balancer for servers such as "db2 backup".
func (l *frontLab) pool(lb int, script bool, servers ...string) string {
	text := "listen galera\n  bind " + l.bind[lb] + "\n  timeout check 10s\n  default-server check inter 2s fastinter 200ms rise 2 fall 2\n"
	if script {
		text += "  option httpchk\n"
	}
	lines := make([]string, len(servers))
	for at, server := range servers {
		name, options, _ := strings.Cut(server, " ")
		i := slices.IndexFunc(l.cluster.Nodes(), func(n *cluster.Node) bool { return n.Name == name })
		if script {
			options += " addr 127.0.0.1 port " + l.checks[i]
		}
		lines[at] = "  server " + name + " " + l.cluster.Node(i+1).Address + " " + options + "\n"
	}
	return text + strings.Join(lines, "")
}

// balance starts both balancers afresh, for this stage.
func (l *frontLab) balance(first, second string) {
	for _, n := range l.cluster.Nodes() {
		must(l.T, n.WaitSynced(l.Context()))
	}
	l.lb[0].Reload(first)
	l.lb[1].Reload(second)
}

func (l *frontLab) oneWriter(script bool) {
	l.balance(l.pool(0, script, "db1", "db2 backup", "db3 backup"), l.pool(1, script, "db1", "db2 backup", "db3 backup"))
}

// set changes a variable until the stage ends.
func (l *frontLab) set(node int, name, value, afterwards string) {
	n, t := l.cluster.Node(node), l.T
	must(t, n.Exec(t.Context(), "SET GLOBAL "+name+" = "+value))
	t.Cleanup(func() { must(t, n.Exec(context.Background(), "SET GLOBAL "+name+" = "+afterwards)) })
}

// await waits until a server of a balancer is as wanted.
func (l *frontLab) await(lb int, server string, wanted func(model.Backend) bool) {
	l.Helper()
	client := balancer.New(l.lb[lb].Settings())
	defer client.Close()
	testkit.Await(l, server+" to change at "+l.lb[lb].Name, func() bool {
		reading, _ := client.Read(l.Context())
		return slices.ContainsFunc(reading.Backends, func(b model.Backend) bool { return b.Name == server && wanted(b) })
	})
}

func (l *frontLab) awaitState(server string, state model.BackendState) {
	l.Helper()
	for lb := range l.lb {
		l.await(lb, server, func(b model.Backend) bool { return b.State == state })
	}
}

// clients starts three pooled connections that count up one row through a balancer until the stage ends, and waits until
// one is on a server.
func (l *frontLab) clients(lb int, on string) {
	l.Helper()
	l.await(lb, on, func(b model.Backend) bool { return b.State == model.BackendActive })
	cfg := mysql.NewConfig()
	cfg.User, cfg.Passwd, cfg.Net, cfg.Addr, cfg.Logger = "shop", "shop", "tcp", l.bind[lb], &mysql.NopLogger{}
	connector, err := mysql.NewConnector(cfg)
	must(l.T, err)
	var running sync.WaitGroup
	l.Cleanup(running.Wait)
	ctx := l.Context()
	for range 3 {
		running.Go(func() {
			db := sql.OpenDB(connector)
			defer func() { _ = db.Close() }()
			for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
				if tx, err := db.BeginTx(context.WithoutCancel(ctx), nil); err == nil {
					_, _ = tx.ExecContext(ctx, "UPDATE shop.hot SET n = n + 1")
					time.Sleep(5 * time.Millisecond)
					_ = tx.Commit()
				}
			}
		})
	}
	l.await(lb, on, func(b model.Backend) bool { return b.Connections.V > 0 })
}

// expect runs check. Its first line must come from a rule, or from none, and mention the facts in order. LevelOK stands for
// any level of a rule.
func (l *frontLab) expect(rule string, level model.Level, facts ...string) *model.Snapshot {
	l.Helper()
	began := time.Now()
	got := labtest.Command(l.T, "check", "--config", l.config, "--format", "json", "shop")
	s, err := model.ReadSnapshot([]byte(got.Out))
	if err != nil {
		l.Fatal(err, got)
	}
	var all []string
	for i := range s.Findings {
		all = append(all, s.Findings[i].Rule)
	}
	l.Logf("%.0f s, exit %d: %s %v", time.Since(began).Seconds(), got.Code, s.Headline.Text, all)
	if rule == "" {
		if got.Code != program.ExitOK || s.Headline.Level != model.LevelOK {
			l.Errorf("a false alarm: %+v", s.Findings)
		}
		return s
	}
	if len(all) == 0 || all[0] != rule ||
		(level != model.LevelOK && (s.Headline.Level != level || got.Code != checkCodes[level])) {
		l.Errorf("not %v %s: %+v", level, rule, s.Findings)
	}
	rest := s.Headline.Text
	for _, fact := range facts {
		var found bool
		if _, rest, found = strings.Cut(rest, fact); !found {
			l.Errorf("the first line does not mention %q", facts)
			break
		}
	}
	return s
}

func (l *frontLab) expectAlso(s *model.Snapshot, rule string) {
	l.Helper()
	if !slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Rule == rule }) {
		l.Errorf("no %s: %+v", rule, s.Findings)
	}
}

var checkCodes = map[model.Level]int{model.LevelWarning: program.ExitWarning, model.LevelCritical: program.ExitCritical}
