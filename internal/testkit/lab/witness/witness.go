// Package witness runs clients that read and write all the time through a balancer, and remember what they were told.
package witness

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
)

// Schema is what they need. A writer has the node's name from a function, since ProxySQL pins a client that names a variable.
var Schema = []string{
	"CREATE DATABASE shop",
	"CREATE TABLE shop.writes (id BIGINT PRIMARY KEY)",
	"CREATE FUNCTION shop.here() RETURNS TEXT NO SQL RETURN @@wsrep_node_name",
}

// Habit is how a client treats its connection.
type Habit string

// The habits. Only a client that is cut off, or told that its connection is lost, gives up one that it keeps.
const (
	Fresh  Habit = "fresh"  // a new one for each request
	Pooled Habit = "pooled" // it keeps one, and works in transactions
	Pinned Habit = "pinned" // it keeps one, and has state in it that binds it to its node
)

// Request is how one request ended.
type Request struct {
	Began, Ended time.Time
	Node         string // that served it; "" if it failed
	Row          int64  // that it wrote
	Err          error
}

// Client is one witness.
type Client struct {
	Habit  Habit
	Writes bool

	db       *sql.DB
	renew    atomic.Bool
	mutex    sync.Mutex
	requests []Request
}

func (c *Client) String() string {
	if c.Writes {
		return string(c.Habit) + " writer"
	}
	return string(c.Habit) + " reader"
}

// Clients are all witnesses of a test.
type Clients []*Client

// Start runs writers of each habit and readers, until stop is called or the test ends.
func Start(tb testing.TB, writes, reads []string) (all Clients, stop func()) {
	tb.Helper()
	add := func(addresses []string, writes bool, habits ...Habit) {
		for i, habit := range habits {
			all = append(all, &Client{Habit: habit, Writes: writes, db: Open(tb, addresses[i%len(addresses)], nil)})
		}
	}
	add(writes, true, Fresh, Pinned, Pooled)
	add(reads, false, Fresh, Pooled)
	return all, all.start(tb)
}

// StartWriters runs a writer at each address, until stop is called or the test ends.
func StartWriters(tb testing.TB, dial Dial, addresses ...string) (all Clients, stop func()) {
	tb.Helper()
	for _, address := range addresses {
		all = append(all, &Client{Habit: Pooled, Writes: true, db: Open(tb, address, dial)})
	}
	return all, all.start(tb)
}

// Dial makes a connection. Nil is the usual way.
type Dial func(ctx context.Context, network, address string) (net.Conn, error)

// Open returns a handle with the account of the clients. It keeps no idle connection.
func Open(tb testing.TB, address string, dial Dial) *sql.DB {
	tb.Helper()
	config := mysql.NewConfig()
	config.User, config.Passwd, config.DBName = "shop", "shop", "shop"
	config.Net, config.Addr, config.DialFunc, config.Logger = "tcp", address, dial, &mysql.NopLogger{}
	connector, err := mysql.NewConnector(config)
	if err != nil {
		tb.Fatal(err)
	}
	db := sql.OpenDB(connector)
	db.SetMaxIdleConns(0)
	return db
}

func (all Clients) start(tb testing.TB) (stop func()) {
	tb.Helper()
	ctx, cancel := context.WithCancel(tb.Context())
	var running sync.WaitGroup
	for _, c := range all {
		running.Go(func() { c.run(ctx) })
	}
	stop = func() { cancel(); running.Wait() }
	tb.Cleanup(stop)
	return stop
}

const (
	pause = 200 * time.Millisecond
	// patience is shorter than any outage that matters, so that a request that hangs does not hide the return of the service.
	patience = 3 * time.Second
)

var lastRow atomic.Int64

func (c *Client) run(ctx context.Context) {
	var conn *sql.Conn
	hangUp := func() {
		if conn != nil {
			_ = conn.Close()
			conn = nil
		}
	}
	for ; ctx.Err() == nil; time.Sleep(pause) {
		r := Request{Began: time.Now()}
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
		if conn == nil {
			conn, r.Err = c.connect(limited)
		}
		if r.Err == nil {
			r.Row = lastRow.Add(1)
			r.Node, r.Err = c.ask(limited, conn, r.Row)
		}
		cancel()
		if c.Habit == Fresh || isLost(r.Err) || c.renew.Swap(false) {
			hangUp()
		}
		r.Ended = time.Now()
		c.mutex.Lock()
		c.requests = append(c.requests, r)
		c.mutex.Unlock()
	}
	hangUp()
	_ = c.db.Close()
}

func isLost(err error) bool {
	const killed, gone, lost = 1927, 2006, 2013
	refusal, refused := errors.AsType[*mysql.MySQLError](err)
	return err != nil && (!refused || slices.Contains([]uint16{killed, gone, lost}, refusal.Number))
}

func (c *Client) connect(ctx context.Context) (*sql.Conn, error) {
	conn, err := c.db.Conn(ctx)
	if err != nil || c.Habit != Pinned {
		return conn, err
	}
	if _, err := conn.ExecContext(ctx, "CREATE TEMPORARY TABLE pinned (i INT)"); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

func (c *Client) ask(ctx context.Context, conn *sql.Conn, row int64) (node string, err error) {
	query := "SELECT @@wsrep_node_name, MAX(id) FROM writes" // MaxScale sends a function to the Master
	if c.Writes {
		query = fmt.Sprintf("INSERT INTO writes VALUES (%d) RETURNING here(), id", row)
	}
	transaction := c.Writes && c.Habit == Pooled
	if transaction {
		if _, err := conn.ExecContext(ctx, "BEGIN"); err != nil {
			return "", err
		}
	}
	err = only(ctx, conn, query, &node)
	if transaction && err == nil {
		_, err = conn.ExecContext(ctx, "COMMIT")
	} else if transaction {
		_, _ = conn.ExecContext(ctx, "ROLLBACK")
	}
	if err != nil {
		return "", err
	}
	return node, nil
}

// only reads a result to its end, since a write is confirmed only there.
func only(ctx context.Context, conn *sql.Conn, query string, node *string) error {
	rows, err := conn.QueryContext(ctx, query)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }()
	for err = sql.ErrNoRows; rows.Next(); {
		err = rows.Scan(node, new(sql.NullInt64))
	}
	return errors.Join(rows.Err(), err)
}
