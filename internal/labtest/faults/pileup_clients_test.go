//go:build linux

package faults

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

var roomy = []cluster.Option{
	cluster.WithOption("max_connections", "6000"), cluster.WithOption("innodb_lock_wait_timeout", "900"),
	cluster.WithOption("open_files_limit", "16000"), cluster.WithOption("table_open_cache", "4000"),
}

func prepare(tb testing.TB, n *cluster.Node) *cluster.Node {
	tb.Helper()
	must(tb, n.Exec(tb.Context(), "CREATE DATABASE app", "CREATE TABLE app.stock (id INT PRIMARY KEY, v INT)",
		"CREATE TABLE app.other LIKE app.stock", "INSERT INTO app.stock VALUES (1, 0)",
		"INSERT INTO app.other VALUES (1, 0), (2, 0)", "CREATE USER app IDENTIFIED BY 'app'", "GRANT ALL ON app.* TO app"))
	return n
}

// startGalera returns the nodes of a cluster. The second has performance_schema.
func startGalera(tb testing.TB) []*cluster.Node {
	tb.Helper()
	c := cluster.Start(tb, 2, slices.Concat(roomy, []cluster.Option{
		cluster.WithOption("plugin_load_add", "metadata_lock_info"),
		cluster.WithNodeOption("db2", "performance_schema", "ON"), cluster.WithOption("wsrep_sync_wait", "0"),
	})...)
	prepare(tb, c.Node(1))
	must(tb, c.Node(2).Exec(tb.Context(), "CREATE TABLE app.barrier (id INT PRIMARY KEY)")) // it follows the others
	return c.Nodes()
}

// lock is how a holder keeps others waiting. Their statements have padding before the table's name.
type lock struct{ hold, wait string }

var locks = map[string]lock{
	"changed row": {"UPDATE stock SET v = v + 1 WHERE id = 1", "UPDATE /* %s */ stock SET v = v + 1 WHERE id = 1"},
	"locked row":  {"SELECT * FROM stock WHERE id = 1 FOR UPDATE", "SELECT '%s' FROM stock WHERE id = 1 FOR UPDATE"},
	"table":       {"LOCK TABLES stock WRITE", "SELECT '%s' FROM stock WHERE id = 1"},
}

type shape struct {
	pool, waiters int
	lock          string
	holderPlace   float64 // among the connections, from the oldest at 0
	padding       int
}

// pileUp is clients that wait, and witnesses.
type pileUp struct {
	holder, innocent    *sql.Conn // the second has an older transaction, with a lock that nobody wants
	holderID            uint64
	interrupted, served atomic.Int64
	waiters             sync.WaitGroup
	close               func()
}

func connections(tb testing.TB, n *cluster.Node, count int) (all []*sql.Conn, closeAll func()) {
	tb.Helper()
	db, err := sql.Open("mysql", "app:app@tcp("+n.Address+")/app")
	must(tb, err)
	for range count {
		c, err := db.Conn(tb.Context())
		must(tb, err)
		run(tb, c, "SELECT * FROM other") // InnoDB lists connections in the order of their first use
		all = append(all, c)
	}
	return all, func() {
		for _, c := range all {
			_ = c.Close()
		}
		_ = db.Close()
	}
}

func run(tb testing.TB, c *sql.Conn, statements ...string) {
	tb.Helper()
	for _, statement := range statements {
		_, err := c.ExecContext(tb.Context(), statement)
		must(tb, err)
	}
}

func stage(tb testing.TB, n *cluster.Node, s shape) *pileUp {
	tb.Helper()
	pool, closeAll := connections(tb, n, max(s.pool, s.waiters+2))
	at := int(s.holderPlace * float64(len(pool)-1))
	p := &pileUp{holder: pool[at]}
	pool = slices.Delete(slices.Clone(pool), at, at+1)
	p.innocent = pool[0]
	p.close = sync.OnceFunc(func() {
		_ = n.Exec(context.Background(), fmt.Sprint("KILL ", p.holderID))
		p.waiters.Wait()
		closeAll()
	})
	tb.Cleanup(p.close)
	run(tb, p.innocent, "BEGIN", "UPDATE other SET v = v + 1 WHERE id = 2")
	run(tb, p.holder, "BEGIN", locks[s.lock].hold)
	must(tb, p.holder.QueryRowContext(tb.Context(), "SELECT CONNECTION_ID()").Scan(&p.holderID))
	statement := fmt.Sprintf(locks[s.lock].wait, strings.Repeat("x", s.padding))
	for i := range s.waiters {
		p.waiters.Go(func() { p.wait(pool[1+i*(len(pool)-1)/s.waiters], statement) })
		time.Sleep(time.Millisecond)
	}
	for end := time.Now().Add(2 * time.Minute); waiting(tb, n, 3) < s.waiters; time.Sleep(500 * time.Millisecond) {
		if time.Now().After(end) {
			tb.Fatalf("only %d of %d clients wait", waiting(tb, n, 0), s.waiters)
		}
	}
	if s.lock != "table" {
		must(tb, n.WaitStatus(tb.Context(), "Innodb_row_lock_current_waits", strconv.Itoa(s.waiters)))
	}
	return p
}

func (p *pileUp) wait(c *sql.Conn, statement string) {
	const interrupted, underGalera, killed = 1317, 1213, 1927
	switch _, err := c.ExecContext(context.Background(), statement); {
	case err == nil:
		p.served.Add(1)
	case db.IsServerError(err, interrupted, underGalera, killed), errors.Is(err, mysql.ErrInvalidConn):
		p.interrupted.Add(1)
	}
}

// waiting is the server's own count of the application's statements that have run for so many seconds.
func waiting(tb testing.TB, n *cluster.Node, seconds int) (count int) {
	tb.Helper()
	const list = "SELECT COUNT(*) FROM information_schema.PROCESSLIST " +
		"WHERE USER = 'app' AND COMMAND = 'Query' AND TIME >= "
	must(tb, n.DB().QueryRowContext(tb.Context(), fmt.Sprint(list, seconds)).Scan(&count))
	return count
}

// bystander locks a row of another table again and again. The result stops it, and returns its longest wait.
func bystander(tb testing.TB, n *cluster.Node) (stop func() time.Duration) {
	tb.Helper()
	c, closeAll := connections(tb, n, 1)
	var stopped atomic.Bool
	result := make(chan time.Duration)
	go func() {
		var longest time.Duration
		for ; !stopped.Load(); time.Sleep(5 * time.Millisecond) {
			begin := time.Now()
			if _, err := c[0].ExecContext(context.Background(), "SELECT v FROM other WHERE id = 1 FOR UPDATE"); err != nil {
				tb.Errorf("the bystander: %v", err)
				break
			}
			longest = max(longest, time.Since(begin))
		}
		closeAll()
		result <- longest
	}()
	stop = sync.OnceValue(func() time.Duration {
		stopped.Store(true)
		return <-result
	})
	tb.Cleanup(func() { stop() })
	return stop
}

func login(n *cluster.Node, args ...string) []string {
	return append(args, "--no-defaults", "-ulab", "-plab", n.Address)
}

func console(tb testing.TB, n *cluster.Node) *program.Console {
	tb.Helper()
	return program.OnScreen(tb, program.Process(tb, tb.TempDir(), login(n)...))
}

// killAll filters the waiters and kills them. It returns the time from the last key to the result.
func killAll(c *program.Console, filter string, waiters int) time.Duration {
	c.Press("4/" + filter + "\r")
	c.Shows(fmt.Sprintf(`kill all %d\b`, waiters))
	c.Press("\x0b")
	c.Shows(typeName.String())
	c.Press(typeName.FindStringSubmatch(c.Text())[1] + "\r")
	begin := time.Now()
	c.Shows(`Finished`)
	return time.Since(begin)
}

var typeName = regexp.MustCompile(`Type (\S+) and Enter`)
