package labtest

import (
	"context"
	"database/sql"
	"fmt"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// Acknowledged is a set of clients that record every commit a server acknowledged.
type Acknowledged struct {
	stop  context.CancelFunc
	group sync.WaitGroup
	mutex sync.Mutex
	Rows  map[[2]int]string // client and number -> the node that confirmed it
}

// WriteTo keeps clients writing to all nodes, two each.
func WriteTo(t *testing.T, c *cluster.Cluster, round int) *Acknowledged {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	a := &Acknowledged{stop: stop, Rows: map[[2]int]string{}}
	for i, n := range c.Nodes() {
		for k := range 2 {
			client := round*100 + i*10 + k
			a.group.Go(func() { a.write(ctx, n, client) })
		}
	}
	t.Cleanup(a.End)
	return a
}

func (a *Acknowledged) write(ctx context.Context, n *cluster.Node, client int) {
	config := mysql.NewConfig()
	config.User, config.Passwd, config.Net, config.Addr, config.DBName = "lab", "lab", "tcp", n.Address, "acks"
	config.Timeout, config.Logger = time.Second, &mysql.NopLogger{} // broken connections are expected
	connector, err := mysql.NewConnector(config)
	if err != nil {
		panic(err) // the configuration is constant
	}
	db := sql.OpenDB(connector)
	defer func() { _ = db.Close() }()
	for i := 0; ctx.Err() == nil; i++ {
		if _, err := db.ExecContext(ctx, "INSERT INTO acks.writes VALUES (?, ?)", client, i); err != nil {
			select {
			case <-time.After(50 * time.Millisecond):
			case <-ctx.Done():
			}
			continue
		}
		a.mutex.Lock()
		a.Rows[[2]int{client, i}] = n.Name
		a.mutex.Unlock()
	}
}

// End stops the writers.
func (a *Acknowledged) End() {
	a.stop()
	a.group.Wait()
}

// Missing returns the acknowledged writes that a node lacks.
func (a *Acknowledged) Missing(t *testing.T, n *cluster.Node) []string {
	t.Helper()
	rows, err := n.DB().QueryContext(t.Context(), "SELECT client, number FROM acks.writes")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = rows.Close() }()
	has := map[[2]int]bool{}
	for rows.Next() {
		var key [2]int
		if err := rows.Scan(&key[0], &key[1]); err != nil {
			t.Fatal(err)
		}
		has[key] = true
	}
	if rows.Err() != nil {
		t.Fatal(rows.Err())
	}
	var out []string
	for key, node := range a.Rows {
		if !has[key] {
			out = append(out, fmt.Sprintf("%v confirmed by %s", key, node))
		}
	}
	return out
}

// Exec runs statements that must succeed.
func Exec(t *testing.T, n *cluster.Node, statements ...string) {
	t.Helper()
	if err := n.Exec(t.Context(), statements...); err != nil {
		t.Fatal(err)
	}
}

// Checksums fails unless the table is the same on all nodes.
func Checksums(t *testing.T, c *cluster.Cluster, table string) {
	t.Helper()
	if err := c.Equal(t.Context(), table); err != nil {
		t.Error(err)
	}
}

// AllSynced waits until every node is Synced.
func AllSynced(t *testing.T, c *cluster.Cluster) {
	t.Helper()
	for _, n := range c.Nodes() {
		if err := n.WaitStatus(t.Context(), "wsrep_local_state_comment", "Synced", "wsrep_cluster_status", "Primary",
			"wsrep_cluster_size", strconv.Itoa(len(c.Nodes()))); err != nil {
			t.Fatal(err)
		}
	}
}
