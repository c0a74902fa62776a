package ui

import (
	"database/sql"
	"fmt"
	"testing"
	"time"

	lab "github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// labClient is a session of an application.
type labClient struct {
	*sql.Conn
	t  *testing.T
	id uint64
}

func newLabClient(t *testing.T, n *lab.Node) *labClient {
	t.Helper()
	db, err := sql.Open("mysql", "lab:lab@tcp("+n.Address+")/")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	conn, err := db.Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	x := &labClient{Conn: conn, t: t}
	if err := conn.QueryRowContext(t.Context(), "SELECT CONNECTION_ID()").Scan(&x.id); err != nil {
		t.Fatal(err)
	}
	return x
}

func (x *labClient) exec(statements ...string) {
	x.t.Helper()
	for _, sql := range statements {
		if _, err := x.ExecContext(x.t.Context(), sql); err != nil {
			x.t.Fatalf("%s: %v", sql, err)
		}
	}
}

// execAsync starts a statement that will block, and delivers its result.
func (x *labClient) execAsync(sql string) <-chan error {
	ended := make(chan error, 1)
	go func() {
		_, err := x.ExecContext(x.t.Context(), sql)
		ended <- err
	}()
	return ended
}

// gone expects that the session was ended.
func (x *labClient) gone() {
	x.t.Helper()
	if _, err := x.ExecContext(x.t.Context(), "DO 1"); err == nil {
		x.t.Errorf("session %d is still there", x.id)
	}
}

// killRoot finds a root blocker in the Locks pane and kills its connection from the keyboard.
func (s *labScreen) killRoot(x *labClient, node string, holds int) {
	s.t.Helper()
	s.Press("6", "/", fmt.Sprintf("id=%d", x.id), "Enter")
	s.shows(fmt.Sprintf("blocks %d, oldest", holds)).Press("Home", "X") // a verdict may say "blocks" too
	s.shows(fmt.Sprintf("Kill the connection of thread %d on %s", x.id, node), "Run this?").Press("y").shows("Finished", "1 done")
	s.Press("Esc", "Esc", "Esc")
}

// Checked from the clients' side: the waiters proceed and nobody else is affected.
func TestKillingTheRootFromThePaneClearsWhatItHoldsUp(t *testing.T) {
	tier.Gate(t, tier.On105)
	t.Parallel()
	c := lab.Start(t, 3)
	if err := c.Node(1).Exec(
		t.Context(), "CREATE DATABASE one", "CREATE DATABASE two", "CREATE TABLE one.t (id INT PRIMARY KEY, v INT)",
		"CREATE TABLE two.t (id INT PRIMARY KEY, v INT)", "INSERT INTO one.t VALUES (1, 0)", "INSERT INTO two.t VALUES (1, 0)",
	); err != nil {
		t.Fatal(err)
	}
	for _, n := range c.Nodes() {
		// Without it no server names who holds a metadata lock.
		if err := n.Exec(t.Context(), "INSTALL SONAME 'metadata_lock_info'"); err != nil {
			t.Fatal(err)
		}
	}
	s := labConsole(t, c)
	for _, part := range []struct {
		name string
		run  func(*testing.T, *lab.Cluster, *labScreen)
	}{
		{"a chain of row locks over two schemas", clearsRowLocks},
		{"a pile-up behind LOCK TABLES", clearsTableLock},
		{"a pile-up behind an idle transaction and an ALTER that waits", clearsMetadataLock},
		{"a global read lock", clearsReadLock},
	} {
		if !t.Run(part.name, func(t *testing.T) { s.t = t; part.run(t, c, s) }) {
			t.Fatal("what is locked now is not what the next part locks")
		}
	}
}

// awaitSuccess expects the pending statements to succeed.
func awaitSuccess(t *testing.T, waiting map[string]<-chan error) {
	t.Helper()
	for what, ended := range waiting {
		select {
		case err := <-ended:
			if err != nil {
				t.Errorf("%s: %v", what, err)
			}
		case <-time.After(30 * time.Second):
			t.Errorf("%s still waits", what)
		}
	}
}

func clearsRowLocks(t *testing.T, c *lab.Cluster, s *labScreen) {
	root, middle, last := newLabClient(t, c.Node(1)), newLabClient(t, c.Node(1)), newLabClient(t, c.Node(1))
	root.exec("BEGIN", "UPDATE one.t SET v = 1 WHERE id = 1")
	middle.exec("BEGIN", "UPDATE two.t SET v = 2 WHERE id = 1")
	onRoot := middle.execAsync("UPDATE one.t SET v = 2 WHERE id = 1")
	time.Sleep(time.Second)
	onMiddle := last.execAsync("UPDATE two.t SET v = 3 WHERE id = 1")
	s.killRoot(root, "db1", 2)
	awaitSuccess(t, map[string]<-chan error{"the one behind the root": onRoot})
	middle.exec("COMMIT")
	awaitSuccess(t, map[string]<-chan error{"the last of the chain": onMiddle})
	root.gone()
}

// A schema change in total order isolation aborts idle transactions in its way;
// one that runs on its node alone has to wait for them.
func clearsMetadataLock(t *testing.T, c *lab.Cluster, s *labScreen) {
	root, alters, reads := newLabClient(t, c.Node(3)), newLabClient(t, c.Node(3)), newLabClient(t, c.Node(3))
	root.exec("CREATE TABLE two.idle (id INT PRIMARY KEY)", "BEGIN", "SELECT * FROM two.idle")
	alters.exec("SET SESSION wsrep_OSU_method = 'RSU'")
	altered := alters.execAsync("ALTER TABLE two.idle ADD COLUMN w INT")
	time.Sleep(time.Second)
	read := reads.execAsync("SELECT * FROM two.idle")
	s.killRoot(root, "db3", 2)
	awaitSuccess(t, map[string]<-chan error{"the ALTER": altered, "the reader behind the ALTER": read})
	root.gone()
	if err := c.Node(3).WaitSynced(t.Context()); err != nil {
		t.Error(err)
	}
}

func clearsTableLock(t *testing.T, c *lab.Cluster, s *labScreen) {
	root, alters, reads := newLabClient(t, c.Node(1)), newLabClient(t, c.Node(1)), newLabClient(t, c.Node(1))
	root.exec("LOCK TABLES one.t READ")
	altered := alters.execAsync("ALTER TABLE one.t ADD COLUMN w INT")
	time.Sleep(time.Second)
	read := reads.execAsync("UPDATE one.t SET v = 4")
	s.killRoot(root, "db1", 2)
	awaitSuccess(t, map[string]<-chan error{"the ALTER": altered, "the one behind the ALTER": read})
	root.gone()
}

func clearsReadLock(t *testing.T, c *lab.Cluster, s *labScreen) {
	root, writes := newLabClient(t, c.Node(2)), newLabClient(t, c.Node(2))
	root.exec("FLUSH TABLES WITH READ LOCK")
	written := writes.execAsync("UPDATE two.t SET v = 5 WHERE id = 1")
	s.killRoot(root, "db2", 1)
	awaitSuccess(t, map[string]<-chan error{"the writer": written})
	root.gone()
}
