package balancers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/haproxy"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// routine is a shop on an ordinary day, with serve behind HAProxy. Both check --watch and Prometheus page.
type routine struct {
	*testing.T
	c              *cluster.Cluster
	random         *rand.Rand
	home, password string // paths
	listen         string
	lb             *haproxy.HAProxy
	config         string // a path
	stopWatcher    func()

	notified, alerted *webhook // by check --watch with notify.py, and by Alertmanager
	incidents         []*incident
}

type chore struct {
	name string
	do   func(*routine)
}

var chores = []chore{
	{"a rolling restart", func(r *routine) { rollLab(r.T, r.c, r.lb.TOML("shop")) }},
	{"migrations", (*routine).migrate},
	{"a dump", (*routine).dump},
	{"a backup", (*routine).backUp},
	{"an SST", (*routine).rebuild},
	{"a blip", (*routine).blip},
	{"two incidents", (*routine).fail},
}

func TestAShopsRoutinePagesOnlyForItsIncidents(t *testing.T) {
	tier.OnRequest(t)
	for _, seed := range program.Seeds(t, 1) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { playRoutine(t, rand.New(rand.NewPCG(seed, 3))) })
	}
}

func playRoutine(t *testing.T, random *rand.Rand) {
	stock := cluster.WithProvider("evs.suspect_timeout=PT5S;evs.inactive_timeout=PT15S;gcache.size=128M")
	r := &routine{T: t, c: cluster.Start(t, 3, stock, cluster.WithTLS()), random: random, home: t.TempDir()}
	labtest.Exec(t, r.c.Node(1), "CREATE USER haproxy@'%'")
	must(t, r.c.Node(1).Exec(t.Context(), program.DocumentedGrants(t, "../../../README.md", "MariaDB")...))
	labtest.PrepareSysbench(t, r.c)
	r.password = filepath.Join(r.home, "password")
	r.changePassword()
	r.useUpIDs()
	bind := r.startWatchers()
	load := labtest.StartTransactions(t, bind)
	stop := r.compareServe()
	// New credentials show only at the next login, so they come before the first chore of the list.
	order := random.Perm(len(chores))
	renewal := random.IntN(1 + slices.Index(order, 0))
	for step, i := range order {
		if step == renewal {
			t.Log(time.Now().Format(time.TimeOnly), "new passwords and certificates")
			r.changePassword()
			must(t, r.c.RenewCertificates(t.Context()))
		}
		t.Log(time.Now().Format(time.TimeOnly), chores[i].name)
		chores[i].do(r)
		time.Sleep(time.Duration(3+random.IntN(10)) * time.Second)
	}
	load.AwaitMore(t)
	stop()
	for _, w := range []*webhook{r.notified, r.alerted} {
		for _, i := range r.incidents {
			w.awaitEnd(i)
		}
		w.judge(r.incidents)
	}
}

// startWatchers returns where HAProxy takes writes.
func (r *routine) startWatchers() (bind string) {
	r.notified = startWebhook(r.T, "notify.py", r.random.Uint64(), parsePagerDuty)
	r.alerted = startWebhook(r.T, "Alertmanager", r.random.Uint64(), parseAlertmanager)
	bind, r.listen = daemon.FreeAddress(r.T), daemon.FreeAddress(r.T)
	const manual = "../../../docs/balancers.md"
	blocks := haproxy.Published(r.T, manual, bind, daemon.FreeAddress(r.T), r.listen, r.c.Addresses())
	r.lb = haproxy.Start(r.T, "lb1", blocks[0])
	key := program.File(r.T, "key", "routing-key")
	// A short quiet time keeps the incident from hiding the noise of the next chore.
	r.config = program.File(r.T, "config.toml", fmt.Sprintf(`incident_quiet = "15s"
on_finding = ["python3", "../../../packaging/monitoring/notify.py", "pagerduty", %q, %q]
[clusters.shop]
seeds = [%q]
user = "galeratop"
password_command = ["cat", %q]
ssl_mode = "VERIFY_CA"
ssl_ca = %q
`, key, r.notified.url, r.c.Node(1).Address, r.password, r.c.CA())+r.lb.TOML("shop"))
	r.start(r.TempDir(), "serve", "--listen", r.listen)
	r.stopWatcher = r.start(r.home, "check", "--watch")
	startPrometheus(r.T, r.listen, r.alerted.url)
	time.Sleep(10 * time.Second)
	return bind
}

// start runs galeratop until the round ends, or stop is called.
func (r *routine) start(home string, command ...string) (stop func()) {
	process := program.Process(r.T, home, append(command, "--no-defaults", "--config", r.config, "shop")...)
	process.Stdout, process.Stderr = r.Output(), r.Output()
	must(r.T, process.Start())
	stop = sync.OnceFunc(func() {
		_ = process.Process.Signal(syscall.SIGTERM)
		_ = process.Wait()
	})
	r.Cleanup(stop)
	return stop
}

func (r *routine) restartWatcher() {
	r.Log(time.Now().Format(time.TimeOnly), "a restart of the watcher")
	r.stopWatcher()
	r.stopWatcher = r.start(r.home, "check", "--watch")
}

// compareServe fails the round if serve keeps a node down that has been Synced and open for some seconds.
func (r *routine) compareServe() (stop func()) {
	const grace = 6 * time.Second
	ctx, cancel := context.WithCancel(r.Context())
	var all sync.WaitGroup
	for _, n := range r.c.Nodes() {
		all.Go(func() {
			for agreed := time.Now(); ctx.Err() == nil; time.Sleep(500 * time.Millisecond) {
				if why := r.whyDown(ctx, n); why == "" || !isOpen(ctx, n) || !r.hasLatestView(ctx, n) {
					agreed = time.Now()
				} else if time.Since(agreed) > grace {
					r.Errorf("%s is Synced, and serve says: %s", n.Name, why)
					return
				}
			}
		})
	}
	stop = func() { cancel(); all.Wait() }
	r.Cleanup(stop)
	return stop
}

func (r *routine) whyDown(ctx context.Context, n *cluster.Node) string {
	request, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+r.listen+"/node/"+n.Name, nil)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err.Error()
	}
	defer func() { _ = response.Body.Close() }()
	if text, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusOK {
		return string(text)
	}
	return ""
}

// isOpen reports whether a node is Synced, has caught up and answers a query.
func isOpen(ctx context.Context, n *cluster.Node) (open bool) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	const sql = `SELECT @@wsrep_reject_queries = 'NONE' AND SUM(VARIABLE_VALUE) = 4
		FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME IN ('wsrep_local_state', 'wsrep_local_recv_queue')`
	return n.Running() && n.DB().QueryRowContext(ctx, sql).Scan(&open) == nil && open
}

// hasLatestView is false for a node that has resumed after a hang, and does not know yet that it was dropped.
func (r *routine) hasLatestView(ctx context.Context, n *cluster.Node) bool {
	view := func(n *cluster.Node) (id int64) {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		const sql = "SHOW GLOBAL STATUS LIKE 'wsrep_cluster_conf_id'"
		_ = n.DB().QueryRowContext(ctx, sql).Scan(new(string), &id) // 0 for a node that does not answer
		return id
	}
	own := view(n)
	return !slices.ContainsFunc(r.c.Nodes(), func(o *cluster.Node) bool { return o.Running() && view(o) > own })
}

func (r *routine) anyNode() *cluster.Node { return r.c.Node(1 + r.random.IntN(3)) }

func (r *routine) changePassword() {
	password := fmt.Sprint("p", r.random.Uint64())
	labtest.Exec(r.T, r.c.Node(1), "ALTER USER galeratop@'%' IDENTIFIED BY '"+password+"'")
	must(r.T, os.WriteFile(r.password, []byte(password+"\n"), 0o600))
}

// migrate stops all writes for some seconds, twice.
func (r *routine) migrate() {
	must(r.T, r.anyNode().Exec(r.Context(), "CREATE TABLE sbtest.archive (id INT PRIMARY KEY, note VARCHAR(64))"))
	for part := range 20 {
		const fill = "INSERT INTO sbtest.archive SELECT seq + %d, MD5(seq) FROM sbtest.seq_1_to_10000"
		must(r.T, r.c.Node(1).Exec(r.Context(), fmt.Sprintf(fill, part*10_000)))
	}
	must(r.T, r.anyNode().Exec(r.Context(), "ALTER TABLE sbtest.archive ADD INDEX (note)",
		"ALTER TABLE sbtest.archive MODIFY id BIGINT", "DROP TABLE sbtest.archive"))
}

func (r *routine) run(n *cluster.Node, argv ...string) {
	command := n.Command(r.Context(), argv...)
	var said strings.Builder
	command.Stderr = &said
	if err := command.Run(); err != nil {
		r.Fatalf("%s: %v\n%s", argv[0], err, &said)
	}
}

func (r *routine) dump() {
	n := r.anyNode()
	r.run(n, "mariadb-dump", "--no-defaults", "-S", n.Socket, "--single-transaction", "--where=NOT SLEEP(0.001)", "sbtest")
}

func (r *routine) backUp() {
	n := r.anyNode()
	r.run(n, "mariadb-backup", "--defaults-file="+n.DefaultsFile, "--backup", "--user=root", "--socket="+n.Socket,
		"--galera-info", "--target-dir="+r.TempDir())
}

// rebuild keeps a node away for longer than a warning may last.
func (r *routine) rebuild() {
	n := r.anyNode()
	must(r.T, n.Stop(r.Context()))
	must(r.T, n.Wipe(r.Context()))
	time.Sleep(40 * time.Second)
	must(r.T, n.Start(r.Context()))
}

func (r *routine) blip() {
	n := r.anyNode()
	must(r.T, n.Hang())
	time.Sleep(10 * time.Second)
	must(r.T, n.Resume())
	testkit.Await(r, "its return", func() bool { return r.hasLatestView(r.Context(), n) }) // till then, it says Synced
	must(r.T, n.WaitSynced(r.Context()))
}

// begin notes an incident, and the rules that may report it.
func (r *routine) begin(name string, rules ...string) *incident {
	r.Log(time.Now().Format(time.TimeOnly), name)
	i := &incident{name: name, rules: rules, began: time.Now()}
	r.incidents = append(r.incidents, i)
	return i
}

// useUpIDs causes a warning that lasts for the whole round. Only a table that is written has it, so orders keep coming.
func (r *routine) useUpIDs() {
	const order = "INSERT INTO sbtest.orders VALUES (NULL)"
	must(r.T, r.c.Node(1).Exec(r.Context(), "CREATE TABLE sbtest.orders (id INT AUTO_INCREMENT PRIMARY KEY)",
		"INSERT INTO sbtest.orders VALUES (2000000000)", order))
	r.begin("the lack of ids", "running-out")
	var customers sync.WaitGroup
	customers.Go(func() {
		for ; r.Context().Err() == nil; time.Sleep(500 * time.Millisecond) {
			for _, n := range r.c.Nodes() {
				if isOpen(r.Context(), n) && n.Exec(r.Context(), order) == nil {
					break
				}
			}
		}
	})
	r.Cleanup(customers.Wait)
}

// fail lets a node crash. While that fires, a client locks a table, and the watcher is restarted.
func (r *routine) fail() {
	order := r.random.Perm(3)
	victim, survivor := r.c.Node(1+order[0]), r.c.Node(1+order[1])
	restartsEarly := r.random.IntN(2) == 0

	crash := r.begin("the crash", "silent", "GaleraNoCrashSurvived")
	victim.Crash()
	r.awaitPages(crash)
	if restartsEarly {
		r.restartWatcher()
	}
	lock := r.begin("the lock", "clients-wait", "read-lock", "no-writes", "flow-control-standstill")
	unlock := r.lockTable(survivor)
	r.awaitPages(lock)
	if !restartsEarly {
		r.restartWatcher()
	}

	lock.cured = time.Now()
	unlock()
	crash.cured = time.Now()
	must(r.T, victim.Start(r.Context()))
	r.notified.awaitEnd(lock)
	r.notified.awaitEnd(crash)
}

func (r *routine) lockTable(n *cluster.Node) (unlock func()) {
	session, err := n.DB().Conn(r.Context())
	must(r.T, err)
	_, err = session.ExecContext(r.Context(), "LOCK TABLES sbtest.sbtest1 WRITE")
	must(r.T, err)
	return func() {
		_, err := session.ExecContext(r.Context(), "UNLOCK TABLES")
		must(r.T, errors.Join(err, session.Close()))
	}
}

func (r *routine) awaitPages(i *incident) {
	r.notified.awaitPage(i)
	r.alerted.awaitPage(i)
}
