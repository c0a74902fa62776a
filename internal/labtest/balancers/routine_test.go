package balancers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/haproxy"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/scene"
)

// routine is a shop on an ordinary day, with serve behind HAProxy and check --watch with a webhook.
type routine struct {
	*testing.T
	c              *cluster.Cluster
	random         *rand.Rand
	home, password string // paths
	listen         string
	lb             *haproxy.HAProxy

	mutex sync.Mutex
	pages []page
}

type page struct {
	text string
	at   time.Time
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
	{"the incident", (*routine).fail},
}

func TestAShopsRoutinePagesOnlyForItsIncident(t *testing.T) {
	for _, seed := range program.Seeds(t, 1) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { playRoutine(t, rand.New(rand.NewPCG(seed, 3))) })
	}
}

func playRoutine(t *testing.T, random *rand.Rand) {
	stock := cluster.WithProvider("evs.suspect_timeout=PT5S;evs.inactive_timeout=PT15S;gcache.size=128M")
	r := &routine{T: t, c: cluster.Start(t, 3, stock, cluster.WithTLS()), random: random, home: t.TempDir()}
	scene.Exec(t, r.c.Node(1), "CREATE USER haproxy@'%'")
	must(t, r.c.Node(1).Exec(t.Context(), program.DocumentedGrants(t, "../../../README.md", "MariaDB")...))
	scene.PrepareSysbench(t, r.c)
	r.password = filepath.Join(r.home, "password")
	r.changePassword()
	bind := r.startWatchers()
	load := scene.StartTransactions(t, bind)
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
	if all := r.paged(); len(all) != 2 {
		t.Errorf("want the begin and the end of one incident, got %v", all)
	}
}

// startWatchers returns where HAProxy takes writes.
func (r *routine) startWatchers() (bind string) {
	webhook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, request *http.Request) {
		var message struct{ Text string }
		_ = json.NewDecoder(request.Body).Decode(&message)
		r.Log(time.Now().Format(time.TimeOnly), "PAGE", message.Text)
		r.mutex.Lock()
		defer r.mutex.Unlock()
		r.pages = append(r.pages, page{message.Text, time.Now()})
	}))
	r.Cleanup(webhook.Close)
	bind, r.listen = daemon.FreeAddress(r.T), daemon.FreeAddress(r.T)
	const manual = "../../../docs/balancers.md"
	blocks := haproxy.Published(r.T, manual, bind, daemon.FreeAddress(r.T), r.listen, r.c.Addresses())
	r.lb = haproxy.Start(r.T, "lb1", blocks[0])
	// A short quiet time keeps the incident from hiding the noise of the next chore.
	path := program.File(r.T, "config.toml", fmt.Sprintf(`incident_quiet = "15s"
on_finding = ["python3", "../../../packaging/monitoring/notify.py", "slack", %q]
[clusters.shop]
seeds = [%q]
user = "galeratop"
password_command = ["cat", %q]
ssl_mode = "VERIFY_CA"
ssl_ca = %q
`, program.File(r.T, "url", webhook.URL), r.c.Node(1).Address, r.password, r.c.CA())+r.lb.TOML("shop"))
	for _, command := range [][]string{{"serve", "--listen", r.listen}, {"check", "--watch"}} {
		process := program.Process(r.T, r.TempDir(), append(command, "--no-defaults", "--config", path, "shop")...)
		process.Stdout, process.Stderr = r.Output(), r.Output()
		must(r.T, process.Start())
		r.Cleanup(func() { _ = process.Wait() })
	}
	time.Sleep(10 * time.Second)
	return bind
}

func (r *routine) paged() []page {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.pages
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
	scene.Exec(r.T, r.c.Node(1), "ALTER USER galeratop@'%' IDENTIFIED BY '"+password+"'")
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
	must(r.T, n.WaitSynced(r.Context()))
}

// fail lets a node crash, or a client lock a table, until there is a page.
func (r *routine) fail() {
	n, began := r.anyNode(), time.Now()
	if early := r.paged(); early != nil {
		r.Fatalf("a page before the incident: %v", early)
	}
	cure := func() { must(r.T, n.Start(r.Context())) }
	if r.random.IntN(2) == 0 {
		n.Crash()
	} else {
		session, err := n.DB().Conn(r.Context())
		must(r.T, err)
		_, err = session.ExecContext(r.Context(), "LOCK TABLES sbtest.sbtest1 WRITE")
		must(r.T, err)
		cure = func() {
			_, err := session.ExecContext(r.Context(), "UNLOCK TABLES")
			must(r.T, errors.Join(err, session.Close()))
		}
	}
	r.awaitPages(1, time.Minute)
	r.Logf("MEASURED: paged after %.0f s", r.paged()[0].at.Sub(began).Seconds())
	cure()
	r.awaitPages(2, 2*time.Minute)
	if last := r.paged()[1].text; !strings.Contains(last, "resolved") {
		r.Errorf("want the end of the incident, got %q", last)
	}
}

func (r *routine) awaitPages(count int, within time.Duration) {
	for end := time.Now().Add(within); len(r.paged()) < count; time.Sleep(200 * time.Millisecond) {
		if time.Now().After(end) {
			r.Fatalf("no page number %d within %v", count, within)
		}
	}
}
