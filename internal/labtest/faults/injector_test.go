package faults

import (
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli"
)

var onlyFault = flag.String("fault", "", "the injector draws only faults whose names contain this")

// site is three nodes with a volume for each kind of file, and a hook.
type site struct {
	c       *cluster.Cluster
	mounts  *cluster.Volumes
	volumes map[string]*cluster.Volume
	hook    string
}

func newSite(t *testing.T) *site {
	if err := cluster.MissingForMachines(); err != nil {
		t.Skip(err)
	}
	ctx := t.Context()
	c, err := cluster.New(ctx, 3, cluster.WithLifetime(3*time.Hour), cluster.WithOption("log_slave_updates", "ON"),
		cluster.WithOption("sync_binlog", "1"), cluster.WithOption("innodb_flush_log_at_trx_commit", "1"),
		cluster.WithOption("wsrep_slave_threads", "2"), cluster.WithOption("innodb_buffer_pool_size", "64M"),
		cluster.WithOption("slow_query_log", "ON"), cluster.WithOption("long_query_time", "0"),
		cluster.WithOption("log_slow_rate_limit", "20"),
		cluster.WithOption("max_binlog_size", "8M"), cluster.WithOption("binlog_expire_logs_seconds", "5"))
	must(t, err)
	s := &site{c: c, volumes: map[string]*cluster.Volume{}, hook: filepath.Join(c.Dir, "notify")}
	s.mounts, err = cluster.NewVolumes(ctx)
	t.Cleanup(func() { s.close(t) })
	must(t, err)
	script := "#!/bin/sh\nwhile [ -e \"$0.$1\" ]; do sleep 0.5; done\n"
	must(t, os.WriteFile(s.hook, []byte(script), 0o755)) //nolint:gosec // the servers run it
	for _, n := range c.Nodes() {
		must(t, n.Stop(ctx))
		dir := map[string]string{}
		for _, name := range volumeNames {
			v, err := s.mounts.Add(ctx, n, name, map[bool]int{true: 300, false: 120}[name == "data"])
			must(t, err)
			s.volumes[n.Name+name], dir[name] = v, v.Dir
		}
		must(t, exec.CommandContext(ctx, "mv", n.DataDir+"/ib_logfile0", dir["redo"]).Run())
		n.SetOption("innodb_log_group_home_dir", dir["redo"])
		n.SetOption("log_bin", dir["binlog"]+"/binlog")
		n.SetOption("slow_query_log_file", dir["querylog"]+"/slow.log")
		n.SetOption("wsrep_provider_options", "gcache.size=64M;gcache.name="+dir["gcache"]+"/galera.cache;gcache.dir="+dir["gcache"])
		n.SetOption("wsrep_notify_cmd", `"`+s.hook+" "+n.Name+`"`)
		must(t, n.Start(ctx))
	}
	must(t, c.Node(1).Exec(ctx, "CREATE USER watcher IDENTIFIED BY 'watcher'", "GRANT PROCESS ON *.* TO watcher",
		"CREATE DATABASE shop", "USE shop", "CREATE TABLE orders (id serial, item int)",
		"CREATE TABLE stock (id int PRIMARY KEY, n int) SELECT seq AS id, 0 AS n FROM seq_1_to_20",
		"CREATE TABLE other (id int PRIMARY KEY, v int) SELECT 1 AS id, 0 AS v",
		"CREATE TABLE spare (id int PRIMARY KEY) SELECT seq AS id FROM seq_1_to_3",
		"CREATE TABLE wide (id int PRIMARY KEY, v int) SELECT seq AS id, 0 AS v FROM seq_1_to_150000",
		"CREATE TABLE log (id int, v int) SELECT seq AS id, 0 AS v FROM seq_1_to_25000"))
	if !s.whole(ctx) { // or the first fault would meet a node that still creates these tables
		t.Fatal("the nodes have not applied the site's tables")
	}
	return s
}

func (s *site) close(t *testing.T) {
	if s.c != nil {
		must(t, errors.Join(s.mounts.Close(), s.c.Close()))
		s.c = nil
	}
}

// whole reports whether all nodes are Synced, and have ended and applied everything, before the time is up.
func (s *site) whole(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 40*time.Second)
	defer cancel()
	// A statement goes on when its client has left, and could commit in the next round.
	works := func(n *cluster.Node) bool {
		return n.WaitStatus(ctx, "wsrep_local_state_comment", "Synced", "wsrep_open_transactions", "0") != nil
	}
	lags := func(n *cluster.Node) bool {
		return n.WaitStatus(ctx, "wsrep_cluster_size", "3", "wsrep_local_recv_queue", "0") != nil ||
			n.Exec(ctx, "UPDATE shop.other SET v = v + 1") != nil
	}
	return !slices.ContainsFunc(s.c.Nodes(), works) && !slices.ContainsFunc(s.c.Nodes(), lags)
}

// staging is one round.
type staging struct {
	*testing.T
	*site
	ctx     context.Context // of its clients
	clients sync.WaitGroup
	undos   []func() error

	commits, failures, slowest atomic.Int64
}

func (r *staging) undo(do func() error) { r.undos = append(r.undos, do) }

func (r *staging) session(n *cluster.Node, user string, do func(*sql.Conn) error) error {
	db, err := sql.Open("mysql", user+":"+user+"@tcp("+n.Address+")/shop?timeout=2s")
	must(r.T, err)
	defer func() { _ = db.Close() }()
	conn, err := db.Conn(r.ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	return do(conn)
}

func runAll(ctx context.Context, conn *sql.Conn, statements []string) (err error) {
	for i := 0; i < len(statements) && err == nil; i++ {
		if statements[i] == clientPause {
			time.Sleep(50 * time.Millisecond)
			continue
		}
		_, err = conn.ExecContext(ctx, statements[i])
	}
	return err
}

// send runs statements once, in the background and to their end. They may fail: another fault may be in their way.
func (r *staging) send(n *cluster.Node, statements ...string) {
	r.clients.Go(func() {
		ctx, cancel := context.WithTimeout(r.Context(), 90*time.Second)
		defer cancel()
		_ = r.session(n, "lab", func(conn *sql.Conn) error { return runAll(ctx, conn, statements) })
	})
}

// hold keeps the session open until the round ends.
func (r *staging) hold(n *cluster.Node, statements ...string) {
	r.clients.Go(func() {
		_ = r.session(n, "lab", func(conn *sql.Conn) error {
			defer func() { <-r.ctx.Done() }()
			return runAll(r.ctx, conn, statements)
		})
	})
}

// repeat has clients run a transaction again and again. Those with a witness say how each went.
func (r *staging) repeat(n *cluster.Node, clients int, pause time.Duration, transaction string, witness ...func(time.Duration, error)) {
	tell := func(began time.Time, err error) {
		for _, w := range witness {
			w(time.Since(began), err)
		}
		time.Sleep(pause/2 + rand.N(pause+1)) // with equal pauses, clients fall into step and stop meeting each other
	}
	for i := range clients {
		statements := strings.Split(strings.ReplaceAll(transaction, "#", strconv.Itoa(i+1)), "; ")
		r.clients.Go(func() {
			for r.ctx.Err() == nil {
				err := r.session(n, "shop", func(conn *sql.Conn) error {
					for began := time.Now(); ; began = time.Now() {
						if err := runAll(r.ctx, conn, statements); err != nil {
							return err
						}
						tell(began, nil)
					}
				})
				tell(time.Now(), err)
			}
		})
	}
}

var loads = []string{
	"INSERT INTO orders (item) VALUES (#); UPDATE stock SET n = n + 1 WHERE id = #",
	"BEGIN; UPDATE stock SET n = n - 1 WHERE id = #; INSERT INTO orders (item) VALUES (#); " + clientPause + "; COMMIT",
}

// clientPause keeps a transaction open. SLEEP would add a fault of its own: if a schema change aborts a sleeping
// client, MariaDB 10.11 sometimes hangs with the lock.
const clientPause = "-- the client pauses"

// injected is a fault or a bystander, with its node.
type injected struct {
	fault
	node *cluster.Node
}

func (i injected) String() string { return i.node.Name + ": " + i.name }

// met is what the clients met during the checks.
type met uint8

const (
	metNothing met = iota
	metLittle      // neither well nor clearly bad, so any level fits
	metTrouble
	metNoWrites
)

func (m met) String() string { return [...]string{"nothing", "little", "trouble", "no writes"}[m] }

// incident is the truth of a round.
type incident struct {
	writer             *cluster.Node
	load               string
	faults, bystanders []injected
	met                met
	seen               map[string][]*model.Snapshot // by how the check reads
}

func (s *site) draw(random *rand.Rand) (truth incident) {
	nodes := s.c.Nodes()
	random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	truth.writer = nodes[0]
	pick := func(from []fault) injected {
		f := from[random.IntN(len(from))]
		choice := map[place][]*cluster.Node{anywhere: nodes, onWriter: nodes[:1], besideWriter: nodes[1:]}[f.place]
		return injected{f, choice[random.IntN(len(choice))]}
	}
	for range []int{0, 0, 1, 1, 2}[random.IntN(5)] {
		b := pick(bystanders)
		if slices.ContainsFunc(truth.bystanders, func(o injected) bool { return o.name == b.name || o.node == b.node }) {
			continue
		}
		truth.bystanders = append(truth.bystanders, b)
		if b.name == bystanders[0].name {
			nodes = slices.DeleteFunc(nodes, func(n *cluster.Node) bool { return n == b.node })
		}
	}
	grid := grid()
	if *onlyFault == "" && random.IntN(4) == 0 {
		grid = slices.Concat(unsteadyFaults, sharedFaults)
	}
	grid = slices.DeleteFunc(grid, func(f fault) bool { return !strings.Contains(f.name, *onlyFault) })
	for range []int{0, 1, 1, 1, 1, 1, 1, 1, 2, 2}[random.IntN(10)] {
		if f := pick(grid); !slices.ContainsFunc(truth.faults, func(o injected) bool { return o.node == f.node }) {
			truth.faults = append(truth.faults, f)
		}
	}
	truth.load = loads[random.IntN(len(loads))]
	return truth
}

// play stages an incident, and returns what cold checks say of it with the hosts and without.
func (r *staging) play(truth *incident) (withHost, alone *model.Snapshot) {
	var end context.CancelFunc
	r.ctx, end = context.WithCancel(r.Context())
	defer func() {
		end()
		for _, undo := range slices.Backward(r.undos) {
			if err := undo(); err != nil {
				r.Log(err) // the site is then made anew
			}
		}
		r.clients.Wait()
	}()
	for _, b := range truth.bystanders {
		b.inject(r, b.node)
	}
	r.repeat(truth.writer, 12, 150*time.Millisecond, truth.load, r.witness)
	time.Sleep(2 * time.Second)
	slices.SortStableFunc(truth.faults, func(a, b injected) int { return strings.Count(b.name, " = ") - strings.Count(a.name, " = ") })
	for _, f := range truth.faults { // settings first, while the nodes still answer
		f.inject(r, f.node)
	}
	time.Sleep(9 * time.Second)
	r.commits.Store(0)
	r.failures.Store(0)
	r.slowest.Store(0)
	began := time.Now()
	var both sync.WaitGroup
	local := inventory.Hosts{Transport: transport.Transport{Prefix: []string{}}}
	var byHost, bySQL []*model.Snapshot
	both.Go(func() { byHost = coldSnapshots(r.T, r.c.Addresses(), "watcher", local) })
	both.Go(func() { bySQL = coldSnapshots(r.T, r.c.Addresses(), "watcher", inventory.Hosts{}) })
	both.Wait()
	truth.met = r.meets(time.Since(began))
	if slices.ContainsFunc(truth.faults, func(f injected) bool { return f.recurs }) {
		truth.met = metTrouble
	}
	truth.seen = map[string][]*model.Snapshot{"host": byHost, "SQL": bySQL}
	withHost, alone = byHost[len(byHost)-1], bySQL[len(bySQL)-1]
	r.obey(truth, withHost, float64(r.commits.Load())/time.Since(began).Seconds())
	return withHost, alone
}

func (r *staging) witness(took time.Duration, err error) {
	if err != nil {
		r.failures.Add(1)
		return
	}
	r.commits.Add(1)
	r.slowest.Store(max(r.slowest.Load(), int64(took)))
}

const usual = 55 // transactions a second

func (r *staging) meets(span time.Duration) met {
	commits, failures := float64(r.commits.Load()), float64(r.failures.Load())
	switch {
	case commits == 0 && failures == 0:
		return metNoWrites
	case commits < usual/5*span.Seconds() || failures > commits/3:
		return metTrouble
	case commits > usual*3/4*span.Seconds() && failures == 0 && r.slowest.Load() < int64(time.Second/2):
		return metNothing
	}
	return metLittle
}

// symptoms claim no cause. Advice about settings that the site really has is left out by its kind.
var symptoms = claims("no-writes", "flow-control", "flow-control-standstill", "flow-control-unseen", "lagging", "long-write-set",
	"clients-wait", "clients-queue", "clients-pile-up", "slow-commits", "statements-fail", "connections-cut", "logins-refused", "conflicts",
	"not-serving", "no-node-fit", "nobody-serves", "no-primary", "primary-unknown", "clients-unseen", "not-judged", "slow-answer",
	"settings-differ", "no-node-writable", "no-node-open", "last-survivor", "no-crash-survived", "certification-hung")

// claimOf returns what a finding gives as the cause, or "".
func claimOf(f *model.Finding) string {
	switch {
	case f.Cause.Decided():
		return string(f.Cause)
	case slices.Contains(symptoms, f.Rule) || f.Kind == model.KindStanding || (f.Kind != model.KindFault && f.Level < model.LevelWarning):
		return ""
	}
	return f.Rule
}

// tally counts rounds.
type tally struct{ rounds, suffered, green, rightNode, rightCause int }

// judge returns what is wrong with a check's verdict, and tallies the rounds in which clients suffered.
func (truth incident) judge(s *model.Snapshot, sum *tally) (wrongs []string) {
	first := func(f *model.Finding, i injected) bool {
		return i.spreads || (len(f.Nodes) > 0 && s.Node(f.Nodes[0]) != nil && s.Node(f.Nodes[0]).Address == i.node.Address)
	}
	for i := range s.Findings {
		f, claim := &s.Findings[i], claimOf(&s.Findings[i])
		isTrue := func(i injected) bool {
			return slices.Contains(slices.Concat(i.causes, i.effects), claim) && first(f, i)
		}
		if claim != "" && f.Grade == model.GradeShown && !slices.ContainsFunc(slices.Concat(truth.faults, truth.bystanders), isTrue) {
			wrongs = append(wrongs, "false cause "+claim+": "+f.Title)
		}
	}
	code := cli.CheckCode(s)
	wrongs = append(wrongs, truth.judgeLevel(s, code)...)
	sum.rounds++
	if truth.met >= metTrouble && code == program.ExitOK {
		sum.green++
	}
	if truth.met < metTrouble || len(truth.faults) == 0 || len(s.Findings) == 0 {
		sum.suffered += map[bool]int{true: 1}[truth.met >= metTrouble && len(truth.faults) > 0]
		return wrongs
	}
	lead := &s.Findings[0]
	atFault := func(i injected) bool { return first(lead, i) }
	named := func(i injected) bool { return atFault(i) && slices.Contains(i.causes, claimOf(lead)) }
	sum.suffered++
	if slices.ContainsFunc(truth.faults, atFault) {
		sum.rightNode++
	} else if claimOf(lead) != "" && slices.ContainsFunc(truth.bystanders, atFault) {
		wrongs = append(wrongs, "a bystander is blamed: "+lead.Title)
	}
	if slices.ContainsFunc(truth.faults, named) {
		sum.rightCause++
	}
	return wrongs
}

func (truth incident) judgeLevel(s *model.Snapshot, code int) (wrongs []string) {
	down := slices.ContainsFunc(truth.bystanders, func(b injected) bool { return b.name == bystanders[0].name })
	// With SQL alone, the clients of a node that does not answer cannot be seen.
	if slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return n.Hangs() && n.Host == nil }) && truth.met == metNoWrites {
		truth.met = metTrouble
	}
	// The tally limits how often a check falls between two bad moments.
	byChance := slices.ContainsFunc(truth.faults, func(f injected) bool { return f.recurs })
	if byChance {
		return nil
	}
	for what, is := range map[string]bool{
		"a level without a finding": code != program.ExitOK && len(s.Findings) == 0,
		"too mild":                  (truth.met == metNoWrites && code != 2) || (truth.met == metTrouble && code != 1 && code != 2),
		// A member that is missing is a warning of its own.
		"bystanders end the OK": len(truth.faults) == 0 && truth.met == metNothing && code > map[bool]int{true: 1}[down],
	} {
		if is {
			wrongs = append(wrongs, fmt.Sprintf("%s: exit %d", what, code))
		}
	}
	return wrongs
}

func titlesOf(s *model.Snapshot) (all []string) {
	for i := range s.Findings {
		all = append(all, s.Findings[i].LevelName()+": "+s.Findings[i].Title)
	}
	return all
}

func TestEveryShownCauseOfThreeKnownStallsIsNamed(t *testing.T) {
	tier.Nightly(t, tier.Alone)
	s := newSite(t)
	for name, want := range map[string][]string{
		"binlog hangs": claims(model.CauseVolume), "notify_cmd hangs": claims(model.CauseHook),
		"TRUNCATE floods": claims(model.CauseSchemaChange, "ddl-stall"), // it also waits until its victims have rolled back
	} {
		if !s.whole(t.Context()) {
			t.Fatal("the cluster has not recovered")
		}
		f := faultNamed(grid(), name)
		truth := incident{writer: s.c.Node(1), load: loads[1], faults: []injected{{f, s.c.Node(3)}}}
		withHost, alone := (&staging{T: t, site: s}).play(&truth)
		if len(withHost.Findings) == 0 || !slices.Contains(want, claimOf(&withHost.Findings[0])) {
			t.Errorf("%s: want %q first in %q", name, want, titlesOf(withHost))
		}
		var sum tally
		if wrongs := slices.Concat(truth.judge(withHost, &sum), truth.judge(alone, &sum)); wrongs != nil || sum.rightNode != sum.suffered {
			t.Errorf("%s: %q, %+v: %s", name, wrongs, sum, alone.Headline.Text)
		}
	}
}

func TestEveryShownCauseIsTrueOfWhatWasInjected(t *testing.T) {
	tier.Nightly(t, tier.Alone)
	s := newSite(t)
	tallies := map[string]*tally{"host": {}, "SQL": {}}
	for _, seed := range program.SeedsOr(t, 79102, 79108, 79229) {
		if !s.whole(t.Context()) {
			s.close(t)
			s = newSite(t)
		}
		truth := s.draw(rand.New(rand.NewPCG(seed, 0)))
		withHost, alone := (&staging{T: t, site: s}).play(&truth)
		t.Logf("seed %d: %v, beside %v; clients met %v", seed, truth.faults, truth.bystanders, truth.met)
		truth.save(t, seed)
		for how, snapshot := range map[string]*model.Snapshot{"host": withHost, "SQL": alone} {
			before := *tallies[how]
			wrongs := truth.judge(snapshot, tallies[how])
			now := *tallies[how]
			t.Logf("  %-4s node %d cause %d of %d: %s", how, now.rightNode-before.rightNode, now.rightCause-before.rightCause,
				now.suffered-before.suffered, snapshot.Headline.Text)
			for _, wrong := range wrongs {
				t.Errorf("  WRONG in seed %d, %s: %s; all findings: %q", seed, how, wrong, titlesOf(snapshot))
			}
		}
	}
	t.Logf("with the hosts %+v, with SQL alone %+v", *tallies["host"], *tallies["SQL"])
	host, alone := tallies["host"], tallies["SQL"]
	green := testkit.Percent(host.green+alone.green, host.rounds+alone.rounds)
	rightNode := testkit.Percent(host.rightNode+alone.rightNode, host.suffered+alone.suffered)
	testkit.AtMost(t, "% of checks that are green while clients suffer", green, 5)
	testkit.AtLeast(t, "% of checks that name the right node", rightNode, 95)
	testkit.AtLeast(t, "% of checks with hosts that name the right cause", testkit.Percent(host.rightCause, host.suffered),
		85)
	// A false OK is a false statement. A short run is allowed one for chance.
	if 100*(host.green+alone.green) >= 5*max(host.rounds+alone.rounds, 40) {
		t.Errorf("want under 5 %% of the checks to be green while clients suffer, got %.0f %%", green)
	}
}
