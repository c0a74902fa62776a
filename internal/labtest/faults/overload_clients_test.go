//go:build linux

package faults

import (
	"context"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"net"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/go-sql-driver/mysql"
)

// startShop returns a cluster with the package's own limits and timeouts, and with the README's account.
func startShop(tb testing.TB) *cluster.Cluster {
	tb.Helper()
	c := cluster.Start(tb, 3, cluster.WithOption("innodb_buffer_pool_size", "128M"),
		cluster.WithOption("innodb_flush_log_at_trx_commit", "1"),
		cluster.WithProvider("evs.suspect_timeout=PT5S;evs.inactive_timeout=PT15S"))
	n := prepare(tb, c.Node(1))
	must(tb, n.Exec(tb.Context(), program.DocumentedGrants(tb, "../../../README.md", "MariaDB")...))
	must(tb, n.Exec(tb.Context(), "GRANT ALL ON app.* TO web IDENTIFIED BY 'web'",
		"CREATE TABLE app.orders (id INT PRIMARY KEY, email VARCHAR(64))",
		"INSERT INTO app.orders SELECT seq, MD5(seq) FROM app.seq_1_to_100000"))
	n.DB().SetMaxIdleConns(0) // root logs in anew each time
	return c
}

// The statements of the account web. The second is as an ORM writes it.
var (
	scan     = "SELECT COUNT(*) FROM orders WHERE SHA2(SHA2(SHA2(email, 512), 512), 512) = '%d'"
	longScan = strings.Replace(scan, "COUNT(*)", strings.Repeat("orders.email AS orders_email, ", 100)+"id", 1)
	endless  = "SELECT COUNT(*) FROM orders a " +
		"WHERE (SELECT COUNT(*) FROM orders b WHERE UPPER(b.email) = UPPER(a.email)) > %d"
)

// clients are the application of one node. They end with their test.
type clients struct {
	tb   testing.TB
	node *cluster.Node
	all  sync.WaitGroup
}

func newClients(tb testing.TB, n *cluster.Node) *clients {
	c := &clients{tb: tb, node: n}
	tb.Cleanup(c.all.Wait)
	return c
}

func (c *clients) open(user string) *sql.DB {
	cfg := mysql.NewConfig()
	cfg.User, cfg.Passwd, cfg.Net, cfg.Addr, cfg.DBName = user, user, "tcp", c.node.Address, "app"
	cfg.Logger = &mysql.NopLogger{}
	connector, err := mysql.NewConnector(cfg)
	must(c.tb, err)
	db := sql.OpenDB(connector)
	c.tb.Cleanup(func() { _ = db.Close() })
	return db
}

func (c *clients) pause(mean time.Duration) {
	select {
	case <-time.After(mean/2 + rand.N(mean+1)):
	case <-c.tb.Context().Done():
	}
}

// repeat starts clients of web that keep their connections, and send a statement again after a pause. A refused login
// is repeated after about a second.
func (c *clients) repeat(count int, statement string, pause time.Duration) {
	for i := range count {
		db, ctx := c.open("web"), c.tb.Context()
		c.all.Go(func() {
			for ctx.Err() == nil {
				if _, err := db.ExecContext(ctx, fmt.Sprintf(statement, i)); ask.IsServerError(err, 1040, 1226) {
					c.pause(time.Second)
				} else {
					c.pause(pause)
				}
			}
		})
	}
}

// leak opens connections of web at once, and then one after each pause.
func (c *clients) leak(count int, pause time.Duration) {
	db, ctx := c.open("web"), c.tb.Context()
	c.all.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			if conn, err := db.Conn(ctx); err == nil {
				context.AfterFunc(ctx, func() { _ = conn.Close() })
			}
			if i >= count {
				c.pause(pause)
			}
		}
	})
}

// session returns a connection that has run some statements.
func (c *clients) session(user string, statements ...string) *sql.Conn {
	conn, err := c.open(user).Conn(c.tb.Context())
	must(c.tb, err)
	c.tb.Cleanup(func() { _ = conn.Close() })
	run(c.tb, conn, statements...)
	return conn
}

// innocent repeats a statement that must never be killed. The result measures how many end in a second.
func (c *clients) innocent(user, statement string) (rate func(over time.Duration) float64) {
	const lockTimeout = 1205
	conn, ctx := c.session(user), c.tb.Context()
	var done atomic.Int64
	c.all.Go(func() {
		for {
			switch _, err := conn.ExecContext(ctx, statement); {
			case ctx.Err() != nil:
				return
			case err == nil:
				done.Add(1)
			case !ask.IsServerError(err, lockTimeout):
				c.tb.Errorf("an innocent session of %s was hit: %s: %v", user, statement, err)
				return
			}
		}
	})
	return func(over time.Duration) float64 {
		before := done.Load()
		time.Sleep(over)
		return float64(done.Load()-before) / over.Seconds()
	}
}

// starve has other programs take two thirds of the processors.
func (c *clients) starve() {
	for range 2 * runtime.NumCPU() {
		loop := exec.CommandContext(c.tb.Context(), "sh", "-c", "while :; do :; done")
		loop.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
		must(c.tb, loop.Start())
		c.all.Go(func() { _ = loop.Wait() })
	}
}

// distant returns an address that reaches another with a round trip of 150 ms.
func distant(tb testing.TB, address string) string {
	tb.Helper()
	listener, err := new(net.ListenConfig).Listen(tb.Context(), "tcp", "127.0.0.1:0")
	must(tb, err)
	tb.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			near, err := listener.Accept()
			if err != nil {
				return
			}
			far, err := new(net.Dialer).DialContext(tb.Context(), "tcp", address)
			if err != nil {
				_ = near.Close()
				continue
			}
			go copyLate(near, far)
			go copyLate(far, near)
		}
	}()
	return listener.Addr().String()
}

func copyLate(to, from net.Conn) {
	type packet struct {
		data []byte
		due  time.Time
	}
	underWay := make(chan packet, 1024)
	defer close(underWay)
	go func() {
		for p := range underWay {
			time.Sleep(time.Until(p.due))
			_, _ = to.Write(p.data)
		}
		_ = to.Close()
	}()
	for {
		data := make([]byte, 32<<10)
		size, err := from.Read(data)
		if err != nil {
			return
		}
		underWay <- packet{data[:size], time.Now().Add(75 * time.Millisecond)}
	}
}
