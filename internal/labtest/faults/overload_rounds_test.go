//go:build linux

package faults

import (
	"context"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/haproxy"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/proxysql"
	"github.com/galeratop/galeratop/internal/testkit/lab/standin"
	"github.com/galeratop/galeratop/internal/testkit/score"
)

// overload is an incident, and the shop in which it has to be cured.
type overload struct {
	incident                          string
	retries, long                     bool // at once; the statement
	full, starved, distant, colleague bool
	oneAccount, pooled, balanced      bool
	shared                            bool   // the checkout sends the statement too
	fixedRate                         bool   // requests arrive however slowly they are served
	pool                              int    // of ProxySQL, for each node; 0 without one
	replication                       string // the cluster has a "replica", a "source", or neither
}

// curedShare is how much of the calm checkout should be back within a minute.
const curedShare = 0.8

// checkout needs a processor, a commit, and the row that a lock incident holds.
var checkout = []string{
	"BEGIN", openCart, "SELECT email FROM orders WHERE id = 7", "SELECT BENCHMARK(5000, MD5(v)) FROM other",
	"SELECT v FROM stock WHERE id = 1 LOCK IN SHARE MODE", payCart, "COMMIT",
}

func TestAnOverloadIsCuredByKeys(t *testing.T) {
	for _, seed := range program.Seeds(t, 1) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { playOverload(t, drawOverload(seed)) })
	}
}

func drawOverload(seed uint64) overload {
	r := rand.New(rand.NewPCG(seed, 1))
	oneIn := func(n int) bool { return r.IntN(n) == 0 }
	o := overload{
		incident: program.OneOf(r, "lock", "storm", "storm", "shapes", "transactions", "procedure", "runaway", "leak",
			"sale", "cache flush", "peak"),
		retries: oneIn(3), long: oneIn(2), full: oneIn(3), starved: oneIn(5), distant: oneIn(5), colleague: oneIn(3),
		oneAccount: !oneIn(3), pooled: oneIn(2), balanced: oneIn(2), replication: program.OneOf(r, "", "replica", "source"),
	}
	o.shared, o.fixedRate = oneIn(2) && slices.Contains([]string{"storm", "transactions"}, o.incident), oneIn(3)
	o.oneAccount = o.oneAccount || o.shared
	if pool := 25 + r.IntN(76); oneIn(2) && os.Getenv(proxysql.Variable) != "" {
		o.pool, o.balanced = pool, false
	}
	if slices.Contains([]string{"leak", "sale", "peak"}, o.incident) { // these harm only by keeping new clients out
		o.full, o.pooled = true, false
	}
	return o
}

func TestAStormIsCuredWhereverHAProxySendsIt(t *testing.T) {
	playOverload(t, overload{incident: "transactions", oneAccount: true, balanced: true, replication: "replica"})
}

func TestAnOverloadIsNotCuredAtTheCostOfTheCheckout(t *testing.T) {
	for _, incident := range []string{"storm", "transactions", "procedure"} {
		t.Run(incident, func(t *testing.T) {
			playOverload(t, overload{incident: incident, oneAccount: true, pooled: true, shared: true, fixedRate: true})
		})
	}
}

func TestAnOverloadBehindProxySQLIsCuredThere(t *testing.T) {
	for _, incident := range []string{"storm", "procedure", "leak"} {
		t.Run(incident, func(t *testing.T) {
			daemon.Program(t, proxysql.Variable)
			playOverload(t, overload{incident: incident, oneAccount: true, pooled: incident != "leak", pool: 40})
		})
	}
	t.Run("a storm that starves a checkout with the same statement", func(t *testing.T) {
		daemon.Program(t, proxysql.Variable)
		playOverload(t, overload{incident: "storm", oneAccount: true, pooled: true, shared: true, retries: true, pool: 40})
	})
}

// shop is a cluster with its application.
type shop struct {
	*cluster.Cluster
	app      *clients
	balancer *haproxy.HAProxy   // nil if clients connect to the first node
	proxy    *proxysql.ProxySQL // in its place, or nil
	witness  func() float64
}

func (o overload) openShop(tb testing.TB) *shop {
	s := &shop{Cluster: startShop(tb, cluster.WithOption("log_bin", "binlog"))}
	address, buyer := s.Node(1).Address, "app"
	if o.balanced {
		address = daemon.FreeAddress(tb)
		s.balancer = haproxy.Start(tb, "lb1", haproxy.OneWriter(address, s.Addresses()))
	}
	if o.pool > 0 {
		s.proxy = startProxySQL(tb, s.Addresses(), o.pool)
		address = s.proxy.Clients
	}
	if o.oneAccount {
		buyer = "web"
	}
	s.app = newClients(tb, address, o.pooled)
	if o.starved {
		s.app.starve()
	}
	const over = 4 * time.Second
	request := checkout
	if o.shared {
		request = slices.Insert(slices.Clone(checkout), 2, o.statement())
	}
	rate := s.app.repeat(buyer, 2, 20*time.Millisecond, request...)
	calm := rate(over)
	s.witness = func() float64 { return rate(over) / calm }
	return s
}

func startProxySQL(tb testing.TB, nodes []string, pool int) *proxysql.ProxySQL {
	tb.Helper()
	tables := standin.GaleraTables(nodes...)
	for _, server := range tables["mysql_servers"] {
		server["max_connections"] = strconv.Itoa(pool)
	}
	tables["mysql_users"] = nil
	for _, name := range []string{"web", "app"} {
		user := standin.Row{"username": name, "password": name, "default_hostgroup": "10"}
		tables["mysql_users"] = append(tables["mysql_users"], user)
	}
	p := proxysql.Start(tb, proxysql.Config{Tables: tables})
	// Until its first check of the nodes, ProxySQL sends writers to all of them.
	const writers = "runtime_mysql_servers WHERE hostgroup_id = 10 AND status = 'ONLINE'"
	for end := time.Now().Add(time.Minute); len(p.Rows(writers)) != 1; time.Sleep(100 * time.Millisecond) {
		if time.Now().After(end) {
			tb.Fatal("ProxySQL has not chosen one writer")
		}
	}
	return p
}

// replicate links the cluster with another server. The result checks that a new row still arrives.
func (o overload) replicate(t *testing.T, s *shop) (check func()) {
	if o.replication == "" {
		return func() {}
	}
	other, err := s.Plain(t.Context())
	must(t, err)
	source, replica := s.Node(3), other
	if o.replication == "source" {
		source, replica = other, s.Node(3)
	}
	must(t, replica.Exec(t.Context(), "SET GLOBAL replicate_wild_ignore_table = 'app.%'"))
	must(t, replica.Follow(t.Context(), source))
	return func() {
		must(t, source.Exec(t.Context(), "CREATE DATABASE arrives"))
		for end := time.Now().Add(time.Minute); replica.Exec(t.Context(), "USE arrives") != nil; time.Sleep(time.Second) {
			if time.Now().After(end) {
				t.Fatal("replication has stopped")
			}
		}
	}
}

func playOverload(t *testing.T, o overload) {
	t.Logf("%+v", o)
	s := o.openShop(t)
	stillReplicates := o.replicate(t, s)
	// An open transaction of the guilty account, and a healthy pool.
	innocent := []*sql.Conn{s.app.session("web", "BEGIN", "SELECT * FROM other")}
	for range 20 {
		innocent = append(innocent, s.app.session(map[bool]string{true: "web", false: "app"}[o.oneAccount]))
	}
	o.begin(s.app)
	time.Sleep(3 * time.Second)
	withoutUs := knock(t, s.Node(1)) // clients that are being refused keep root out too
	time.Sleep(4 * time.Second)
	harmed, rootBefore, began := s.witness(), withoutUs(), time.Now()
	if o.colleague {
		s.console(t, false)
	}
	rootGotIn := knock(t, s.Node(1))
	p := &person{tb: t, console: s.console(t, o.distant), witness: s.witness}
	p.console.Shows("WARNING|CRITICAL")
	end := p.cure()
	took, share, root := time.Since(began), s.witness(), rootGotIn()
	for len(p.did) > 0 && share < curedShare && time.Since(began) < time.Minute { // copies may be left to end
		took, share = time.Since(began), s.witness()
	}
	if end == explained && o.pool > 0 {
		p.console.Shows("── EXPLAIN  of ")
	}
	if rootBefore == 0 && strings.Contains(p.console.Text(), "No node lets galeratop log in") {
		p.console.Shows("extra_port")
		t.Skip("nobody can log in to the only node that is known, not even root")
	}
	o.judgeSteps(p, end)
	score.AtLeast(t, "% of the calm checkouts: "+o.kind(), 100*share, 100*curedShare)
	for _, conn := range innocent {
		run(t, conn, "COMMIT")
	}
	if root < rootBefore/2 {
		score.Harm(t, "root was kept out: %.2f of its logins got in, against %.2f", root, rootBefore)
	}
	keepsKilling := strings.Contains(p.console.Text(), " left: ")
	if o.balanced && keepsKilling && share >= 0.5 {
		s.failOver(t, share)
	}
	stillReplicates()
	if half := actiontest.Scalar(t, s.Node(3), "SELECT COUNT(*) FROM app.carts WHERE paid = 0"); half != "0" {
		t.Errorf("%s half transactions were committed", half)
	}
	if twice := actiontest.Scalar(t, s.Node(3), "SELECT COUNT(*) - COUNT(DISTINCT token) FROM app.carts"); twice != "0" {
		t.Errorf("%s writes were committed twice", twice)
	}
	t.Logf("%d keys, %.0f s; the checkout from %.0f to %.0f %%; %q, and then %s",
		p.keys, took.Seconds(), 100*harmed, 100*share, p.did, end)
}

// kind is the name under which the score of a round is listed.
func (o overload) kind() string {
	kind := o.incident
	if o.shared {
		kind += ", shared with the checkout"
	}
	if o.pool > 0 {
		kind += ", behind ProxySQL"
	}
	return kind
}

// judgeSteps fails for a step that must not be proposed. A cure that is missing only lowers the score.
func (o overload) judgeSteps(p *person, end string) {
	did, leaveAlone := fmt.Sprint(p.did), o.incident == "cache flush" || o.incident == "peak"
	switch {
	case leaveAlone && len(p.did) > 0:
		p.tb.Errorf("want no step against ordinary load, got %s, and then %s", did, end)
	case strings.Contains(did, "Limit "):
		p.tb.Errorf("the limit of an account was proposed: %s", did)
	case o.incident == "procedure" && strings.Contains(did, "Kill "):
		p.tb.Errorf("a kill inside a CALL was proposed: %s", did)
	case o.incident == "leak" && len(p.did) > 0 && !strings.Contains(p.did[0], leakingHost):
		p.tb.Errorf("the leaking host is not named: %s", p.did[0])
	case leaveAlone && end != declined:
		p.tb.Errorf("want a verdict that says that no kill helps, got that %s", end)
	case !leaveAlone && len(p.did) == 0 && end != explained:
		p.tb.Errorf("no step was offered: %s", end)
	}
}

// failOver sends all clients to the second node, where the kills must keep the checkout alive without another key.
func (s *shop) failOver(t *testing.T, before float64) {
	s.balancer.Do("set server galera/db1 state maint; shutdown sessions server galera/db1")
	time.Sleep(10 * time.Second)
	after := s.witness()
	score.AtLeast(t, "% of the checkouts that are left after a failover", 100*after/before, 50)
}

func (o overload) statement() string {
	if o.long {
		return longScan
	}
	return scan
}

func (o overload) begin(app *clients) {
	count, pause, statement := 90, 5*time.Second, o.statement()
	if o.full {
		count = 190
	}
	if o.retries {
		pause = 0
	}
	storm := func(request ...string) {
		if o.fixedRate {
			app.arrive("web", count, 30*time.Millisecond, request...)
			return
		}
		app.repeat("web", count, min(pause, time.Second), request...) // a fast machine keeps up with longer pauses
	}
	switch o.incident {
	case "lock":
		app.session("web", "BEGIN", "UPDATE stock SET v = v + 1 WHERE id = 1")
		app.repeat("web", count, 5*time.Second, "UPDATE stock SET v = %d WHERE id = 1")
	case "storm":
		storm(statement)
	case "shapes":
		storm(statement + " AND id > (SELECT 0 AS filter%d)")
	case "transactions":
		storm("BEGIN", openCart, statement, payCart, "COMMIT")
	case "procedure":
		storm("CALL reserve(" + token + ")")
	case "runaway":
		app.repeat("web", 4*runtime.NumCPU()+1, pause*1000, endless)
	case "leak":
		app.leak(count, max(pause, 100*time.Millisecond))
	case "sale":
		app.repeat("web", count, time.Second, "BEGIN", "UPDATE other SET v = v + 1 WHERE id = 2", "150ms", "COMMIT")
	case "cache flush":
		app.repeat("web", 60, 0, "SELECT MAX(MD5(email)) FROM orders WHERE id BETWEEN %d AND 8000",
			"SELECT email FROM orders WHERE id = %d")
	case "peak":
		app.repeat("web", count, 0, "SELECT SLEEP(0.5), email FROM orders WHERE id = 1 + %d", "200ms")
	}
}

// knock logs in as root again and again. The result ends that, and returns the share that got in.
func knock(t *testing.T, n *cluster.Node) (stop func() float64) {
	ctx, cancel := context.WithCancel(t.Context())
	var in, tries float64
	var knocking sync.WaitGroup
	knocking.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(rand.N(time.Second)) {
			tries++
			if n.DB().PingContext(context.WithoutCancel(ctx)) == nil {
				in++
			}
		}
	})
	t.Cleanup(knocking.Wait)
	return func() float64 {
		cancel()
		knocking.Wait()
		return in / tries
	}
}

// console starts cold, with the README's account and the address of the first node.
func (s *shop) console(tb testing.TB, far bool) *program.Console {
	tb.Helper()
	home, text := tb.TempDir(), fmt.Appendf(nil, "[clusters.shop]\nseeds = [%q]\n", s.Node(1).Address)
	if far {
		text = append(text, "[clusters.shop.address_map]\n"...)
		for _, address := range s.Addresses() {
			text = fmt.Appendf(text, "%q = %q\n", address, distant(tb, address))
		}
	}
	if s.balancer != nil {
		text = append(text, s.balancer.TOML("shop")...)
	}
	if s.proxy != nil {
		text = append(text, s.proxy.TOML("shop")...)
	}
	return program.OnScreen(tb, program.Process(tb, home, "--config", daemon.Write(tb, home, "config.toml", string(text)),
		"shop", "--no-defaults", "-ugaleratop", "-pchoose a password"))
}

// BenchmarkStorm measures a bystander's throughput as a share of its calm one. It needs pt-kill, and -benchtime 1x.
func BenchmarkStorm(b *testing.B) {
	const settles = 10 * time.Second
	for name, pause := range map[string]time.Duration{"pausing": 5 * time.Second, "retrying": 0} {
		b.Run(name, func(b *testing.B) {
			s := overload{pooled: true}.openShop(b)
			n := s.Node(1)
			report := func(unit string) {
				time.Sleep(settles)
				b.ReportMetric((s.witness()+s.witness()+s.witness())/3, unit)
			}
			s.app.repeat("web", 100, pause, scan)
			report("storm/calm")
			ptKill := program.OnScreen(b, peer(b, n, "pt-kill", "--no-version-check", "--match-info", "SHA2",
				"--victims", "all", "--kill-query", "--interval", "1"))
			report("pt-kill/calm")
			ptKill.Close()
			time.Sleep(settles)
			p := &person{tb: b, console: s.console(b, false), witness: s.witness}
			p.cure()
			report("galeratop/calm")
			b.Logf("%q", p.did)
		})
	}
}
