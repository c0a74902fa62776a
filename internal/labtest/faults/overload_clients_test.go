//go:build linux

package faults

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

// startShop returns a cluster with the package's own limits, and with the README's account.
func startShop(tb testing.TB, more ...cluster.Option) *cluster.Cluster {
	tb.Helper()
	c := cluster.Start(tb, 3, append(more, cluster.WithOption("innodb_buffer_pool_size", "128M"),
		cluster.WithOption("innodb_flush_log_at_trx_commit", "1"))...)
	n := prepare(tb, c.Node(1))
	must(tb, n.Exec(tb.Context(), program.DocumentedGrants(tb, "../../../README.md", "MariaDB")...))
	must(tb, n.Exec(tb.Context(), "GRANT ALL ON app.* TO web IDENTIFIED BY 'web'",
		"CREATE TABLE app.orders (id INT PRIMARY KEY, email VARCHAR(64), customer INT)",
		"INSERT INTO app.orders SELECT seq, MD5(seq), seq FROM app.seq_1_to_100000",
		"ALTER TABLE app.orders FORCE", // which forgets the time of the last write
		"CREATE TABLE app.carts (id SERIAL PRIMARY KEY, token BIGINT NOT NULL)",
		"CREATE TABLE app.payments LIKE app.carts"))
	n.DB().SetMaxIdleConns(0) // root logs in anew each time
	return c
}

// scan returns the statement of a storm, which an index on customer cures. Its time grows with the weight. The server
// would test an equality first, and so skip the work; it takes IN in the written order.
func scan(weight int) string {
	return fmt.Sprintf("SELECT COUNT(*) FROM orders WHERE MD5(REPEAT(email, %d)) <> '' AND customer IN (%%d, 0)", weight)
}

const endless = "SELECT COUNT(*) FROM orders a " +
	"WHERE (SELECT COUNT(*) FROM orders b WHERE UPPER(b.email) = UPPER(a.email)) > %d"

// A cart without its payment, or a payment without its cart, is half an order. Each request has a token of its own, so
// two carts with the same one are work that was done twice. A procedure first commits one with its negative.
const (
	token    = "%t"
	openCart = "INSERT INTO carts (token) VALUES (" + token + ")"
	payCart  = "INSERT INTO payments (token) VALUES (" + token + ")"
)

// kind is how a client deals with errors. None sends a ROLLBACK.
type kind int64

const (
	givesUp       kind = iota // at the first error, and a pool hands the connection to the very next request
	reconnects                // silently, and sends the statement again, as DBD::mysql does
	goesOnAlways              // reconnects too, and ignores any other error, as WordPress does
	noTransaction             // gives up, and has committed each statement
	kinds
)

// kindOf scatters the kinds, so that each meets every request of a cycle.
func kindOf(token int64) kind { return kind(token*2654435761>>8) % kinds }

// outcome is how a request has ended.
type outcome struct {
	err    error // the first
	at     time.Time
	waited time.Duration // for that error
}

// clients are the application. They end with their test.
type clients struct {
	tb      testing.TB
	address string
	pooled  bool // else each request logs in
	all     sync.WaitGroup
	tokens  atomic.Int64
	ended   sync.Map // has the outcome of each token
}

func newClients(tb testing.TB, address string, pooled bool) *clients {
	c := &clients{tb: tb, address: address, pooled: pooled}
	tb.Cleanup(c.all.Wait)
	return c
}

func (c *clients) open(user string) *sql.DB { return c.openFrom(user, "127.0.0.1") }

func (c *clients) openFrom(user, host string) *sql.DB {
	cfg := mysql.NewConfig()
	cfg.User, cfg.Passwd, cfg.Net, cfg.Addr, cfg.DBName = user, user, "tcp", c.address, "app"
	cfg.DialFunc = (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(host)}}).DialContext
	cfg.Logger = &mysql.NopLogger{}
	connector, err := mysql.NewConnector(cfg)
	must(c.tb, err)
	db := sql.OpenDB(connector)
	if !c.pooled {
		db.SetMaxIdleConns(0)
	}
	c.tb.Cleanup(func() { _ = db.Close() })
	return db
}

func (c *clients) pause(mean time.Duration) {
	select {
	case <-time.After(mean/2 + rand.N(mean+1)):
	case <-c.tb.Context().Done():
	}
}

// repeat starts clients that send a request again after a pause. A refused login is repeated after about a second.
func (c *clients) repeat(user string, count int, pause time.Duration, request ...string) {
	for i := range count {
		db, ctx := c.open(user), c.tb.Context()
		c.all.Go(func() {
			for ; ctx.Err() == nil; c.pause(pause) {
				if connected, _ := c.send(ctx, db, i, request); !connected {
					c.pause(time.Second)
				}
			}
		})
	}
}

// send plays one request.
func (c *clients) send(ctx context.Context, db *sql.DB, client int, request []string) (connected bool, err error) {
	own := c.tokens.Add(1)
	values := strings.NewReplacer("%d", strconv.Itoa(client), token, strconv.FormatInt(own, 10))
	conn, err := db.Conn(ctx)
	if err != nil {
		return false, err
	}
	var end outcome
	defer func() { _ = conn.Close(); c.ended.Store(own, end) }()
	how := givesUp
	if len(request) == 1 || slices.Contains(request, openCart) {
		how = kindOf(own)
	}
	for _, statement := range request {
		if thinks, err := time.ParseDuration(statement); err == nil {
			time.Sleep(thinks)
			continue
		}
		if how == noTransaction && (statement == "BEGIN" || statement == "COMMIT") {
			continue
		}
		sent := time.Now()
		failure := execute(ctx, conn, values, statement)
		if failure == nil {
			continue
		}
		if end.err == nil {
			end = outcome{failure, time.Now(), time.Since(sent)}
		}
		dropIfNotReady(conn, failure)
		if isLost(failure) && (how == reconnects || how == goesOnAlways) {
			again, err := db.Conn(ctx)
			if err != nil {
				break
			}
			_, conn = conn.Close(), again
			failure = execute(ctx, conn, values, statement)
		}
		if failure != nil && how != goesOnAlways {
			break
		}
	}
	return true, end.err
}

func isLost(err error) bool {
	const killed = 1927
	return errors.Is(err, mysql.ErrInvalidConn) || errors.Is(err, driver.ErrBadConn) || db.IsServerError(err, killed)
}

// execute prepares a statement that has a ?, with the client's number as its parameter.
func execute(ctx context.Context, conn *sql.Conn, values *strings.Replacer, statement string) error {
	if !strings.Contains(statement, "?") {
		_, err := conn.ExecContext(ctx, values.Replace(statement))
		return err
	}
	client, _ := strconv.Atoi(values.Replace("%d"))        // a text among numbers would keep the server from the index
	rows, err := conn.QueryContext(ctx, statement, client) // the driver's Exec hangs on a prepared SELECT
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }()
	rows.Next()
	return rows.Err()
}

// dropIfNotReady ends a connection whose node has left the Primary Component, as an overloaded one can. That also
// leaves half a transaction open, and must not be put down to a kill.
func dropIfNotReady(conn *sql.Conn, err error) {
	const notReady = 1047
	if db.IsServerError(err, notReady) {
		_ = conn.Raw(func(any) error { return driver.ErrBadConn })
	}
}

const leakingHost = "127.0.0.44"

// leak opens connections of web at once, and then one after each pause.
func (c *clients) leak(count int, pause time.Duration) {
	db, ctx := c.openFrom("web", leakingHost), c.tb.Context()
	c.all.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			if conn, err := db.Conn(ctx); err == nil {
				context.AfterFunc(ctx, func() { _ = conn.Close() })
				_, _ = conn.ExecContext(ctx, "BEGIN") // behind ProxySQL, it then keeps its connection
				_, _ = conn.ExecContext(ctx, "SELECT v FROM other")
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
