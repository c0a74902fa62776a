//go:build linux

package faults

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/haproxy"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/proxysql"
	"github.com/galeratop/galeratop/internal/testkit/lab/standin"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

var behind = flag.String("behind", "", "play only overloads that have a cure, behind: proxysql, haproxy or none")

// overload is an incident, and the shop in which it has to be cured.
type overload struct {
	incident                          string
	long                              bool // the statement is as an ORM writes it
	full, starved, distant, colleague bool
	oneAccount, balanced              bool
	failsOver                         bool   // no index cures, and the kills must follow HAProxy to another node
	sharedBy                          int    // one in so many checkouts sends the statement too; 0 if none does
	pool                              int    // of ProxySQL, for each node; 0 without one
	replication                       string // the cluster has a "replica", a "source", or neither
}

var (
	// An index cures the storms.
	storms = []string{
		"storm", "shapes", "prepared", "transactions", "rare in checkouts", "insert", "procedure", "written table",
	}
	// These harm only by keeping new clients out.
	crowds = []string{"leak", "sale", "peak"}
	// These must be left alone.
	ordinary = []string{"cache flush", "peak"}
)

const (
	curedShare   = 0.8 // of the calm checkouts
	checkoutRate = 10  // a second
	stormRate    = 25
	// excess is how many times the work that a server can do arrives in a storm.
	excess = 3
)

// checkout needs a processor, a commit, and the row that a lock incident holds.
var checkout = []string{
	"BEGIN", openCart, "SELECT email FROM orders WHERE id = 7", "SELECT BENCHMARK(5000, MD5(v)) FROM other",
	"SELECT v FROM stock WHERE id = 1 LOCK IN SHARE MODE", payCart, "COMMIT",
}

func TestAnOverloadIsCuredByKeys(t *testing.T) {
	tier.OnRequest(t, tier.Alone)
	for _, seed := range program.Seeds(t, 1) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { playOverload(t, drawOverload(t, seed)) })
	}
}

func drawOverload(t *testing.T, seed uint64) overload {
	r := rand.New(rand.NewPCG(seed, 1))
	oneIn := func(n int) bool { return r.IntN(n) == 0 }
	o := overload{long: oneIn(2), colleague: oneIn(3), oneAccount: !oneIn(3)}
	pool, incidents := 20+r.IntN(21), slices.Concat(storms, []string{"lock", "leak"})
	switch *behind {
	case "proxysql":
		daemon.Program(t, proxysql.Variable)
		o.pool, incidents = pool, append(incidents, "hot call")
	case "haproxy": // nothing cures a hot CALL there
		o.balanced, incidents = true, append(incidents, "transactions")
	case "none":
		incidents = append(incidents, "transactions")
	case "":
		incidents = slices.Concat(incidents, ordinary, []string{"hot call", "runaway", "sale"})
		o.full, o.starved, o.distant, o.balanced = oneIn(3), oneIn(5), oneIn(5), oneIn(2)
		o.replication = program.OneOf(r, "", "replica", "source")
		if oneIn(2) && os.Getenv(proxysql.Variable) != "" {
			o.pool, o.balanced = pool, false
		}
	default:
		t.Fatalf("want -behind proxysql, haproxy or none, got %q", *behind)
	}
	o.incident = incidents[seed%uint64(len(incidents))] // so a batch has each of them
	if o.incident == "rare in checkouts" {
		o.sharedBy, o.oneAccount = 10, true
	}
	o.full = o.full || slices.Contains(crowds, o.incident)
	return o
}

func TestAStormIsCuredWhereverHAProxySendsIt(t *testing.T) {
	tier.Nightly(t, tier.Alone)
	playOverload(t, overload{
		incident: "storm", oneAccount: true, balanced: true, failsOver: true, replication: "replica",
	})
}

func TestAStormOfTransactionsGetsItsIndexFirst(t *testing.T) {
	tier.Gate(t, tier.Alone)
	playOverload(t, overload{incident: "transactions", oneAccount: true, replication: "replica"})
}

func TestAnOverloadIsNotCuredAtTheCostOfTheCheckout(t *testing.T) {
	tier.Nightly(t, tier.Alone)
	for _, incident := range []string{"storm", "transactions", "procedure"} {
		t.Run(incident, func(t *testing.T) {
			playOverload(t, overload{incident: incident, oneAccount: true, balanced: true, sharedBy: 1})
		})
	}
}

func TestAnOverloadBehindProxySQLIsCuredThere(t *testing.T) {
	tier.OnRequest(t, tier.Alone, tier.WithProxySQL)
	for _, incident := range []string{"storm", "procedure", "leak"} {
		t.Run(incident, func(t *testing.T) {
			daemon.Program(t, proxysql.Variable)
			playOverload(t, overload{incident: incident, oneAccount: true, pool: 40})
		})
	}
	t.Run("a storm that starves a checkout with the same statement", func(t *testing.T) {
		daemon.Program(t, proxysql.Variable)
		playOverload(t, overload{incident: "storm", oneAccount: true, sharedBy: 1, pool: 40})
	})
}

// shop is a cluster with its application.
type shop struct {
	*cluster.Cluster
	app      *clients
	workers  *workers
	balancer *haproxy.HAProxy   // nil if clients connect to the first node
	proxy    *proxysql.ProxySQL // in its place, or nil
	weight   int                // of the storm's statement
	calm     float64            // checkouts in a window
	cutAt    time.Time          // when the test itself closed all connections at the balancer
}

// share returns the checkouts of the last window, as a share of the calm ones.
func (s *shop) share() float64 { return s.workers.checkouts() / s.calm }

// witness returns the share of the next window.
func (s *shop) witness() float64 {
	time.Sleep(window)
	return s.share()
}

func (o overload) workers() int {
	if o.full {
		return 190 // more than the node lets in
	}
	return usualWorkers
}

// capacity is how many statements the server can work on at a time.
func (o overload) capacity() float64 { return float64(min(runtime.NumCPU(), o.workers())) }

func (o overload) openShop(tb testing.TB) *shop {
	s := &shop{Cluster: startShop(tb, cluster.WithOption("log_bin", "binlog"))}
	address, buyer := s.Node(1).Address, "app"
	if o.balanced {
		var slots []string
		if o.incident == "leak" {
			slots = append(slots, "default-server maxconn 100")
		}
		address = daemon.FreeAddress(tb)
		s.balancer = haproxy.Start(tb, "lb1", haproxy.OneWriter(address, s.Addresses(), slots...))
	}
	if o.pool > 0 {
		s.proxy = startProxySQL(tb, s.Addresses(), o.pool)
		address = s.proxy.Clients
	}
	if o.oneAccount {
		buyer = "web"
	}
	s.app = newClients(tb, address, !slices.Contains(crowds, o.incident))
	if slices.Contains(storms, o.incident) {
		s.weigh(excess * o.capacity() / stormRate)
	}
	if o.starved {
		s.app.starve()
	}
	requests := slices.Repeat([][]string{checkout}, max(o.sharedBy, 1))
	if o.sharedBy > 0 { // its copy is light, or the calm would be an overload
		requests[0] = slices.Insert(slices.Clone(checkout), 2, o.statement(0))
	}
	s.workers = startWorkers(s.app, o.workers())
	s.workers.arrive(buyer, checkoutRate, s.workers.countCheckout, requests...)
	time.Sleep(window)
	if s.calm = s.workers.checkouts(); s.calm < checkoutRate*window.Seconds()/2 {
		tb.Fatalf("only %.0f checkouts were served in time in the calm", s.calm)
	}
	return s
}

// measure returns the seconds that a statement takes on the calm server.
func (s *shop) measure(statement string) float64 {
	conn := newClients(s.app.tb, s.Node(1).Address, false).session("web")
	defer func() { _ = conn.Close() }()
	once := func() float64 {
		began := time.Now()
		run(s.app.tb, conn, strings.ReplaceAll(statement, "%d", "1"))
		return time.Since(began).Seconds()
	}
	return min(once(), once())
}

// weigh makes the storm's statement take at least about so many seconds, on a machine of any speed.
func (s *shop) weigh(seconds float64) {
	for s.weight = 8; ; {
		took := s.measure(scan(s.weight))
		if took >= 0.9*seconds {
			s.app.tb.Logf("the statement takes %.2f s with the weight %d", took, s.weight)
			return
		}
		s.weight = int(float64(s.weight)*seconds/took) + 1
	}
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
	testkit.AwaitValue(tb, "the writers of ProxySQL", 1, func() int { return len(p.Rows(writers)) })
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
		testkit.Await(t, "replication", func() bool { return replica.Exec(t.Context(), "USE arrives") == nil })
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
	o.begin(s)
	withoutUs := knock(t, s.Node(1)) // clients that are being refused keep root out too
	harmed := s.awaitHarm()
	if harmed > curedShare && slices.Contains(storms, o.incident) {
		t.Fatalf("the storm is no overload: %.0f %% of the checkouts are served", 100*harmed)
	}
	rootBefore := withoutUs()
	if o.colleague {
		s.console(t, false)
	}
	rootGotIn := knock(t, s.Node(1))
	p := &person{tb: t, console: s.console(t, o.distant), share: s.share}
	took, end := p.cure(curedWithin, func() bool {
		return s.share() >= curedShare && (p.index != noIndex || !o.needsIndex())
	})
	share, root := s.share(), rootGotIn()
	if end == cured {
		p.finishIndex()
	}
	s.checkOrders(t, p)
	if rootBefore == 0 && strings.Contains(p.console.Text(), "No node lets galeratop log in") {
		p.console.Shows("extra_port")
		tier.NoIncident(t, "nobody can log in to the only node that is known, not even root")
	}
	t.Logf("%d keys, %.0f s; the checkout from %.0f to %.0f %%; %q, and then %s",
		p.keys, took.Seconds(), 100*harmed, 100*share, p.did, end)
	o.judgeSteps(p, end)
	o.score(t, share, took, end)
	const noise = 0.05 // a few checkouts
	if p.index != building && share < 0.6*p.before-noise {
		t.Errorf("the steps have left the checkout worse off: %.2f after %.2f", share, p.before)
	}
	if !strings.Contains(fmt.Sprint(p.did), "node by node") { // a drain closes all connections
		for _, conn := range innocent {
			run(t, conn, "COMMIT")
		}
	}
	if root < rootBefore/2 {
		t.Errorf("root was kept out: %.2f of its logins got in, against %.2f", root, rootBefore)
	}
	keepsKilling := strings.Contains(p.console.Text(), " left: ")
	if o.failsOver && keepsKilling && share >= 0.5 {
		s.failOver(t, share)
		s.checkOrders(t, p)
	}
	stillReplicates()
}

// awaitHarm returns the share of the checkouts once it has fallen, or has had time to.
func (s *shop) awaitHarm() float64 {
	time.Sleep(window)
	for end := time.Now().Add(4 * window); s.share() > 0.3 && time.Now().Before(end); {
		time.Sleep(200 * time.Millisecond)
	}
	return s.share()
}

// needsIndex reports whether only the index counts as the cure.
func (o overload) needsIndex() bool { return !o.failsOver && slices.Contains(storms, o.incident) }

// curedWithin is when a round is given up. Its score is against the target.
const curedWithin = 80 * time.Second

func (o overload) target() time.Duration {
	if o.needsIndex() {
		return 30 * time.Second
	}
	return time.Minute
}

// score reports the share and the time. A round that is not cured has an endless time, whatever its last share.
func (o overload) score(t *testing.T, share float64, took time.Duration, end string) {
	testkit.AtLeast(t, "% of the calm checkouts: "+o.kind(), 100*share, 100*curedShare)
	if slices.Contains(ordinary, o.incident) {
		return
	}
	seconds := math.Inf(1)
	if end == cured {
		seconds = took.Seconds()
	}
	testkit.AtMost(t, "seconds to the cure: "+o.kind(), seconds, o.target().Seconds())
}

// checkOrders fails for one half order, or one doubled write, unless the overload alone has caused it.
func (s *shop) checkOrders(t *testing.T, p *person) {
	const lockTimeout, notReady, poolTimeout = 1205, 1047, 9001
	failsRequests := regexp.MustCompile("Kill |Divert |Fail | at once").MatchString(fmt.Sprint(p.did))
	ended := map[int64]outcome{} // a request that still runs is not half done
	for own, end := range s.app.ended.Range {
		ended[own.(int64)] = end.(outcome)
	}
	time.Sleep(time.Second) // for the next BEGIN, and for the third node to apply what that commits
	rows, err := s.Node(3).DB().QueryContext(t.Context(), "SELECT ABS(token), SUM(token < 0), "+
		"SUM(is_cart AND token > 0), SUM(NOT is_cart) FROM (SELECT token, 1 AS is_cart FROM app.carts "+
		"UNION ALL SELECT token, 0 FROM app.payments) AS writes GROUP BY 1")
	must(t, err)
	defer func() { _ = rows.Close() }()
	for rows.Next() {
		var own, calls, carts, payments int64
		must(t, rows.Scan(&own, &calls, &carts, &payments))
		end, hasEnded := ended[own]
		notOurs := end.err != nil && (p.firstStep.IsZero() || end.at.Before(p.firstStep)) ||
			db.IsServerError(end.err, lockTimeout) || db.IsServerError(end.err, notReady) ||
			(db.IsServerError(end.err, poolTimeout) && end.waited >= 10*time.Second) // our rule shortens that
		switch {
		case !hasEnded, notOurs, s.hasCut(end), calls <= 1 && carts == 1 && payments == 1:
		case calls == 0 && kindOf(own) == noTransaction && failsRequests:
		default:
			t.Errorf("a client of kind %d has committed %d starts of a CALL, %d carts and %d payments, after: %v",
				kindOf(own)+1, calls, carts, payments, end.err)
		}
	}
	must(t, rows.Err())
}

// hasCut reports whether a request has lost its connection to the test's own failover, which halves orders too.
func (s *shop) hasCut(end outcome) bool {
	return errors.Is(end.err, mysql.ErrInvalidConn) && end.at.After(s.cutAt) && end.at.Sub(s.cutAt) < time.Second
}

// kind is the name under which the score of a round is listed.
func (o overload) kind() string {
	switch {
	case o.pool > 0:
		return o.incident + ", behind ProxySQL"
	case o.balanced:
		return o.incident + ", behind HAProxy"
	}
	return o.incident
}

// judgeSteps fails for a step that must not be proposed. A cure that is missing only lowers the score.
func (o overload) judgeSteps(p *person, end string) {
	// More room may be proposed for any node that is full.
	makesRoom := func(step string) bool { return strings.Contains(step, "max_connections") }
	steps := slices.DeleteFunc(slices.Clone(p.did), makesRoom)
	did, leaveAlone := fmt.Sprint(steps), slices.Contains(ordinary, o.incident)
	calls := o.incident == "procedure" || o.incident == "hot call"
	switch {
	case leaveAlone && len(steps) > 0:
		p.tb.Errorf("want no step against ordinary load, got %s, and then %s", did, end)
	case strings.Contains(did, "Limit "):
		p.tb.Errorf("the limit of an account was proposed: %s", did)
	case o.needsIndex() && (strings.Contains(did, "Kill ") || strings.Contains(did, "Divert ")):
		p.tb.Errorf("a step that fails requests was proposed where an index cures: %s", did)
	case calls && strings.Contains(did, "Kill "):
		p.tb.Errorf("a kill inside a CALL was proposed: %s", did)
	case calls && strings.Contains(did, " at once"):
		p.tb.Errorf("a change that aborts CALLs was proposed: %s", did)
	case o.incident == "leak" && len(steps) > 0 && !strings.Contains(steps[0], leakingHost):
		p.tb.Errorf("the leaking host is not named: %s", steps[0])
	case len(p.did) > 0:
	case leaveAlone && end != declined:
		p.tb.Errorf("want a verdict that says that no kill helps, got that %s", end)
	case (o.incident == "hot call" || o.incident == "sale") && o.pool == 0: // no step is safe
	case !leaveAlone && end != explained:
		p.tb.Errorf("no step was offered: %s", end)
	}
}

// failOver sends all clients to the second node, where the kills must keep the checkout alive without another key.
func (s *shop) failOver(t *testing.T, before float64) {
	s.cutAt = time.Now()
	s.balancer.Do("set server galera/db1 state maint; shutdown sessions server galera/db1")
	time.Sleep(10 * time.Second)
	after := s.witness()
	testkit.AtLeast(t, "% of the checkouts that are left after a failover", 100*after/before, 50)
}

func (o overload) statement(weight int) string {
	if o.failsOver {
		return strings.Replace(scan(weight), "customer IN", "ABS(customer) IN", 1)
	}
	if !o.long {
		return scan(weight)
	}
	return strings.Replace(scan(weight), "COUNT(*)", strings.Repeat("orders.email AS orders_email, ", 100)+"id", 1)
}

func (o overload) begin(s *shop) {
	arrive := func(perSecond float64, request ...string) { s.workers.arrive("web", perSecond, nil, request) }
	statement := o.statement(s.weight)
	switch o.incident {
	case "lock":
		s.app.session("web", "BEGIN", "UPDATE stock SET v = v + 1 WHERE id = 1")
		arrive(stormRate, "UPDATE stock SET v = %d WHERE id = 1")
	case "storm", "rare in checkouts":
		arrive(stormRate, statement)
	case "shapes":
		arrive(stormRate, statement+" AND id > (SELECT 0 AS filter%d)")
	case "prepared":
		arrive(stormRate, strings.Replace(statement, "%d", "?", 1))
	case "transactions":
		arrive(stormRate, "BEGIN", openCart, statement, payCart, "COMMIT")
	case "written table":
		arrive(stormRate, "BEGIN", openCart, statement, "UPDATE orders SET email = '"+token+"' WHERE id = 9 + %d", payCart,
			"COMMIT")
	case "insert":
		s.app.session("web", "CREATE TABLE invoices (token BIGINT PRIMARY KEY, orders INT)")
		invoice := "INSERT INTO invoices " + strings.Replace(scan(s.weight), "SELECT", "SELECT "+token+",", 1)
		arrive(stormRate, "BEGIN", openCart, invoice, payCart, "COMMIT")
	case "procedure":
		arrive(stormRate, s.procedure(strings.Replace(scan(s.weight), "%d", "7", 1)))
	case "hot call":
		const holds = float64(excess) / stormRate
		arrive(stormRate, s.procedure(fmt.Sprintf("UPDATE other SET v = v + 1 + SLEEP(%g) WHERE id = 2", holds)))
	case "runaway": // reports, which need no worker
		s.app.repeat("web", 4*runtime.NumCPU()+1, time.Hour, endless)
	case "leak":
		s.app.leak(cmp.Or(o.pool, 190), 5*time.Second)
	case "sale":
		arrive(stormRate, "BEGIN", "UPDATE other SET v = v + 1 WHERE id = 2", "150ms", "COMMIT")
	case "cache flush":
		const page = "SELECT MAX(MD5(email)) FROM orders WHERE id BETWEEN %d AND 8000"
		arrive(excess*o.capacity()/s.measure(page), page, "SELECT email FROM orders WHERE id = %d")
	case "peak":
		arrive(2*float64(o.workers()), "SELECT SLEEP(0.5), email FROM orders WHERE id = 1 + %d", "200ms")
	}
}

// procedure creates one that commits a write, and then has a statement in a transaction. It returns the CALL.
func (s *shop) procedure(statement string) string {
	s.app.session("web", "CREATE PROCEDURE reserve(t BIGINT) BEGIN INSERT INTO carts (token) VALUES (-t); "+
		"START TRANSACTION; "+strings.ReplaceAll(openCart+"; "+statement+"; "+payCart, token, "t")+"; COMMIT; END")
	return "CALL reserve(" + token + ")"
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
			s := overload{incident: "storm"}.openShop(b)
			n := s.Node(1)
			report := func(unit string) {
				time.Sleep(settles)
				b.ReportMetric((s.witness()+s.witness()+s.witness())/3, unit)
			}
			s.app.repeat("web", 100, pause, scan(s.weight))
			report("storm/calm")
			ptKill := program.OnScreen(b, peer(b, n, "pt-kill", "--no-version-check", "--match-info", "REPEAT",
				"--victims", "all", "--kill-query", "--interval", "1"))
			report("pt-kill/calm")
			ptKill.Close()
			time.Sleep(settles)
			p := &person{tb: b, console: s.console(b, false), share: s.share}
			p.cure(time.Minute, func() bool { return s.share() >= curedShare })
			report("galeratop/calm")
			b.Logf("%q", p.did)
		})
	}
}
