//go:build linux

package faults

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

// overload is an incident, and the conditions in which it has to be cured.
type overload struct {
	incident                          string
	retries, long                     bool // at once; the statement
	full, starved, distant, colleague bool
}

// ordinary needs both a processor and the row that a lock incident holds.
const ordinary = "SELECT SUM(LENGTH(email)), (SELECT v FROM stock WHERE id = 1 LOCK IN SHARE MODE) " +
	"FROM orders WHERE id < 5000"

func TestAnOverloadIsCuredByKeys(t *testing.T) {
	for _, seed := range program.Seeds(t, 1) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 1))
			oneIn := func(n int) bool { return r.IntN(n) == 0 }
			playOverload(t, overload{
				incident: program.OneOf(r, "lock", "storm", "storm", "runaway", "leak"), retries: oneIn(2), long: oneIn(2),
				full: oneIn(2), starved: oneIn(3), distant: oneIn(3), colleague: oneIn(3),
			})
		})
	}
}

func playOverload(t *testing.T, o overload) {
	t.Logf("%+v", o)
	shop := startShop(t)
	n := shop.Node(1)
	app := newClients(t, n)
	if o.starved {
		app.starve()
	}
	// An old pool, and two sessions of the guilty account that do something else.
	innocent := []*sql.Conn{app.session("web", "BEGIN", "SELECT * FROM other")}
	for range 20 {
		innocent = append(innocent, app.session("app"))
	}
	app.innocent("web", "SELECT SLEEP(600) FROM other")
	rate := app.innocent("app", ordinary)
	calm := rate(3 * time.Second)
	o.begin(app)
	time.Sleep(5 * time.Second)
	withoutUs := knock(t, n) // clients that are being refused keep root out too
	time.Sleep(8 * time.Second)
	share := rate(2*time.Second) / calm
	harmed, rootBefore, began := share, withoutUs(), time.Now()
	if o.colleague {
		shopConsole(t, shop, false)
	}
	rootGotIn := knock(t, n)
	p := &person{tb: t, console: shopConsole(t, shop, o.distant), node: shop.Node(2)}
	p.cure(func() bool {
		share = rate(2*time.Second) / calm
		newcomer := app.open("app")
		return errors.Join(newcomer.PingContext(t.Context()), newcomer.Close()) == nil && share >= 0.5
	})
	for _, conn := range innocent {
		run(t, conn, "COMMIT")
	}
	root := rootGotIn()
	if root == 0 || root < rootBefore/2 {
		t.Error("root was kept out")
	}
	t.Logf("MEASURED %d keys, %.0f s; the bystander from %.0f to %.0f %%; root's logins from %.0f to %.0f %%; %q",
		p.keys, time.Since(began).Seconds(), 100*harmed, 100*share, 100*rootBefore, 100*root, p.did)
}

func (o overload) begin(app *clients) {
	count, pause, statement := 90, 5*time.Second, scan
	if o.full {
		count = 160
	}
	if o.retries {
		pause = 0
	}
	if o.long {
		statement = longScan
	}
	switch o.incident {
	case "lock":
		app.session("web", "BEGIN", "UPDATE stock SET v = v + 1 WHERE id = 1")
		app.repeat(count, "UPDATE stock SET v = %d WHERE id = 1", 5*time.Second)
	case "storm":
		app.repeat(count, statement, pause)
	case "runaway":
		app.repeat(2*runtime.NumCPU()+1, endless, pause*1000)
		if o.full {
			app.leak(count, time.Hour)
		}
	case "leak": // it harms only by filling the server
		app.leak(160, max(pause, 20*time.Millisecond))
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

// shopConsole starts cold, with the README's account and the address of the first node.
func shopConsole(tb testing.TB, c *cluster.Cluster, far bool) *program.Console {
	tb.Helper()
	home, args := tb.TempDir(), []string{c.Node(1).Address}
	if far {
		text := fmt.Appendf(nil, "[clusters.shop]\nseeds = [%q]\n[clusters.shop.address_map]\n", c.Node(1).Address)
		for _, address := range c.Addresses() {
			text = fmt.Appendf(text, "%q = %q\n", address, distant(tb, address))
		}
		args = []string{"--config", filepath.Join(home, "config.toml"), "shop"}
		must(tb, os.WriteFile(args[1], text, 0o600))
	}
	args = append(args, "--no-defaults", "-ugaleratop", "-pchoose a password")
	return program.OnScreen(tb, program.Process(tb, home, args...))
}

// BenchmarkStorm measures a bystander's throughput as a share of its calm one. It needs pt-kill, and -benchtime 1x.
func BenchmarkStorm(b *testing.B) {
	const settles, over = 10 * time.Second, 15 * time.Second
	for name, pause := range map[string]time.Duration{"pausing": 5 * time.Second, "retrying": 0} {
		b.Run(name, func(b *testing.B) {
			shop := startShop(b)
			n := shop.Node(1)
			app := newClients(b, n)
			rate := app.innocent("app", ordinary)
			time.Sleep(settles)
			calm := rate(over)
			report := func(unit string) {
				time.Sleep(settles)
				b.ReportMetric(rate(over)/calm, unit)
			}
			app.repeat(100, scan, pause)
			report("storm/calm")
			ptKill := program.OnScreen(b, peer(b, n, "pt-kill", "--no-version-check", "--match-info", "SHA2",
				"--victims", "all", "--kill-query", "--interval", "1"))
			report("pt-kill/calm")
			ptKill.Close()
			time.Sleep(settles)
			p := &person{tb: b, console: shopConsole(b, shop, false), node: n}
			p.cure(func() bool { return true })
			report("galeratop/calm")
			b.Logf("%q", p.did)
		})
	}
}
