package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/service"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// servers is a testbed of real servers. Nothing restarts them automatically.
type servers struct {
	*cluster.Cluster
	site Site
	load []*writer

	mutex sync.Mutex
	gone  map[string]bool // destroyed hosts, by IP
}

const stopTimeout = 40 * time.Second

func realCluster(t *testing.T) *servers {
	t.Helper()
	c := cluster.Start(t, 3, cluster.WithOption("innodb_flush_log_at_trx_commit", "1"),
		cluster.WithTimeouts(cluster.Short))
	a := &servers{Cluster: c, gone: map[string]bool{}}
	hosts := service.Of(c)
	through := hosts.Way.Through
	hosts.Way.Through = func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
		if a.isGone(name) {
			return 0, errors.New("no route to host")
		}
		return through(ctx, name, argv, stdout, stderr)
	}
	a.site = Site{
		Addresses: c.Addresses(), Names: map[string]string{}, State: t.TempDir(),
		Hosts: inventory.Hosts{Transport: hosts.Way, Custom: hosts.Own, DefaultsFile: hosts.DefaultsFile},
		Driver: func(address string) (*mysql.Config, error) {
			cfg := mysql.NewConfig()
			cfg.Net, cfg.Addr, cfg.User, cfg.Passwd, cfg.Logger = "tcp", address, "ops", "ops", &mysql.NopLogger{}
			return cfg, nil
		},
	}
	if err := c.Node(1).Exec(t.Context(), "CREATE DATABASE app", "CREATE TABLE app.t (id BIGINT PRIMARY KEY)"); err != nil {
		t.Fatal(err)
	}
	for i, n := range c.Nodes() {
		a.site.Names[n.Address] = n.Name
		a.load = append(a.load, write(t.Context(), n, int64(i+1)*1_000_000_000))
	}
	t.Cleanup(a.stopWriters)
	return a
}

func (a *servers) isGone(ip string) bool {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	return a.gone[ip]
}

func (a *servers) Nodes() []string {
	var out []string
	for _, n := range a.Cluster.Nodes() {
		out = append(out, n.Name)
	}
	return out
}

func (a *servers) node(name string) *cluster.Node {
	all := a.Cluster.Nodes()
	return all[slices.IndexFunc(all, func(n *cluster.Node) bool { return n.Name == name })]
}

// Do ignores errors: not every operation applies in every state.
func (a *servers) Do(ctx context.Context, d Operation, name string) {
	n := a.node(name)
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	switch d {
	case Kill:
		n.Crash()
	case Stop:
		_ = n.Stop(ctx)
	case Start:
		_ = n.Launch(ctx)
	case NewCluster:
		_ = n.Bootstrap(ctx)
	case InterruptSST:
		a.interrupt(ctx, n)
	case Hang:
		_ = n.Hang()
	case Resume:
		_ = n.Resume()
	case Cut:
		_ = n.Isolate(ctx)
	case Heal:
		_ = n.Heal(ctx)
	case Bootstrap:
		_ = n.Exec(ctx, "SET GLOBAL wsrep_provider_options='pc.bootstrap=1'")
	case MarkSafe:
		_ = n.SetSafeToBootstrap(true)
	case RemoveGrastate:
		if !n.Running() {
			_ = os.Remove(filepath.Join(n.DataDir, "grastate.dat"))
		}
	case EmptyAddress:
		n.SetOption("wsrep_cluster_address", "gcomm://")
		_ = n.WriteConfig()
	case RestoreAddress:
		n.SetOption("wsrep_cluster_address", a.GroupAddress())
		_ = n.WriteConfig()
	case Destroy:
		n.Crash()
		ip, _, _ := strings.Cut(n.Address, ":")
		a.mutex.Lock()
		a.gone[ip] = true
		a.mutex.Unlock()
	}
}

// interrupt kills a server during its SST.
func (a *servers) interrupt(ctx context.Context, n *cluster.Node) {
	if n.Running() {
		return
	}
	a.Do(ctx, RemoveGrastate, n.Name)
	_ = n.Launch(ctx)
	for ctx.Err() == nil && n.Running() {
		if _, err := os.Stat(filepath.Join(n.DataDir, "sst_in_progress")); err == nil {
			break
		}
		sleep(ctx, 50*time.Millisecond)
	}
	n.Crash()
}

func (a *servers) Type(ctx context.Context, name, line string) {
	ip, _, _ := strings.Cut(a.node(name).Address, ":")
	_, _ = a.site.Hosts.Transport.Through(ctx, ip, strings.Fields(line), io.Discard, io.Discard)
}

func (a *servers) Console(ctx context.Context) (*Console, error) { return Open(ctx, &a.site) }

func (a *servers) stopWriters() {
	for _, w := range a.load {
		w.end()
	}
}

func (a *servers) Judge(ctx context.Context, names []string) (j Outcome) {
	a.stopWriters()
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	rows := map[string]map[int64]bool{}
	for _, name := range names {
		n := a.node(name)
		if err := n.WaitStatus(ctx, "wsrep_cluster_status", "Primary", "wsrep_local_state_comment", "Synced", "wsrep_cluster_size", strconv.Itoa(len(names))); err != nil {
			j.Broken = name + ": " + err.Error()
			return j
		}
		has, err := rowsOf(ctx, n)
		if err != nil {
			j.Broken = name + ": " + err.Error()
			return j
		}
		rows[name] = has
	}
	for _, name := range names[1:] {
		if lacks, more := without(rows[names[0]], rows[name]), without(rows[name], rows[names[0]]); lacks+more > 0 {
			j.Differ += fmt.Sprintf("%s lacks %d rows of %s, and has %d others; ", name, lacks, names[0], more)
		}
	}
	for i, name := range a.Nodes() {
		if slices.ContainsFunc(names, func(n string) bool { return without(a.load[i].confirmed, rows[n]) > 0 }) {
			j.Missing = append(j.Missing, []string{name})
		}
	}
	return j
}

// without counts the rows that another table lacks.
func without(rows, other map[int64]bool) (count int) {
	for id := range rows {
		if !other[id] {
			count++
		}
	}
	return count
}

func rowsOf(ctx context.Context, n *cluster.Node) (map[int64]bool, error) {
	conn, err := n.DB().Conn(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = conn.Close() }()
	// Wait for everything that was committed on any node.
	if _, err := conn.ExecContext(ctx, "SET SESSION wsrep_sync_wait = 15"); err != nil {
		return nil, err
	}
	rows, err := conn.QueryContext(ctx, "SELECT id FROM app.t")
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()
	out := map[int64]bool{}
	for rows.Next() {
		var id int64
		if err := rows.Scan(&id); err != nil {
			return nil, err
		}
		out[id] = true
	}
	return out, rows.Err()
}

// writer is a client of one node that records its confirmed writes.
type writer struct {
	confirmed map[int64]bool
	end       func()
}

func write(ctx context.Context, n *cluster.Node, from int64) *writer {
	ctx, cancel := context.WithCancel(ctx)
	w := &writer{confirmed: map[int64]bool{}}
	done := make(chan struct{})
	w.end = func() { cancel(); <-done }
	go func() {
		defer close(done)
		for id := from; ctx.Err() == nil; id++ {
			// Let a running insert finish, or it could commit after the comparison.
			one, enough := context.WithTimeout(context.WithoutCancel(ctx), 8*time.Second)
			if err := n.Exec(one, fmt.Sprintf("INSERT INTO app.t VALUES (%d)", id)); err == nil {
				w.confirmed[id] = true
			}
			enough()
			sleep(ctx, 15*time.Millisecond)
		}
	}()
	return w
}

var realSeeds = []uint64{5, 6, 7, 8, 9}

func TestFollowingTheRecoveryHealsARealCluster(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	t.Parallel()
	seeds := realSeeds
	if *seed != 0 {
		seeds = []uint64{*seed}
	}
	for _, s := range seeds {
		t.Run(fmt.Sprintf("seed %d", s), func(t *testing.T) {
			t.Parallel()
			a := realCluster(t)
			i := RandomIncident(s, a.Nodes())
			i.Traits.Respawn = false
			if r := Play(t.Context(), a, i); len(r.Failures) > 0 {
				t.Errorf("%s\n%s\n%s", &i, strings.Join(r.Failures, "\n"), r.Transcript)
			} else {
				t.Logf("%s: whole after %v, %d keys", &i, r.Took.Round(time.Second), r.Keys)
			}
		})
	}
}
