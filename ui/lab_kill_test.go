package ui

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/ui/console"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"
	"github.com/charmbracelet/x/vt"
	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/recovery"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/internal/actiontest"
	"github.com/go-sql-driver/mysql"

	lab "github.com/galeratop/galeratop/internal/lab/cluster"
)

// labScreen is the console on real or simulated servers and an emulated terminal.
type labScreen struct {
	t      *testing.T
	term   *vt.SafeEmulator
	frames *frames // replaces term if set
	frame  string  // the last of them
	keys   *keyboard
	out    *tap
	drawn  int    // bytes that were written when it was last looked at
	shown  string // what it showed then
	audit  string // path of its audit log
	close  func() // ends the console, as a lost connection does
}

// labConsole starts the console on a lab cluster.
func labConsole(t *testing.T, c *lab.Cluster) *labScreen {
	t.Helper()
	return onServers(t, c.Addresses()[:1], actiontest.LabUser("ops"), console.Options{Interval: time.Second}).shows("3 of 3 nodes Synced")
}

// onServers starts the console on servers, real ones or simulated, with the real
// collector and the real runner.
func onServers(t *testing.T, seeds []string, driver func(string) (*mysql.Config, error), opt console.Options) *labScreen {
	t.Helper()
	return onHosts(t, seeds, driver, actions.Hosts{}, opt)
}

// onHosts is onServers with host access.
func onHosts(t *testing.T, seeds []string, driver func(string) (*mysql.Config, error), hosts actions.Hosts, opt console.Options) *labScreen {
	t.Helper()
	return onHostsAgain(t, filepath.Join(t.TempDir(), "audit.jsonl"), seeds, driver, hosts, opt)
}

// onHostsAgain is onHosts with an audit log that another console may have written.
func onHostsAgain(t *testing.T, audit string, seeds []string, driver func(string) (*mysql.Config, error), hosts actions.Hosts, opt console.Options) *labScreen {
	t.Helper()
	return onScreen(t, 160, 50, audit, seeds, driver, hosts, opt)
}

// onScreen is onHostsAgain on a terminal of some size. In a synctest bubble, opt.Output = io.Discard skips painting it.
func onScreen(t *testing.T, width, height int, audit string, seeds []string, driver func(string) (*mysql.Config, error), hosts actions.Hosts, opt console.Options) *labScreen {
	t.Helper()
	s := &labScreen{t: t, term: vt.NewSafeEmulator(width, height), keys: newKeyboard(), audit: audit}
	s.out = &tap{to: s.term}
	output := tea.WithOutput(s.out)
	if opt.Output == io.Discard {
		s.frames = &frames{}
		output = s.frames.attach
	}
	ctx, cancel := context.WithCancel(t.Context())
	book := apart.New("")
	opt.Readable = -1 // no confirm delay
	look := collector.Options{Seeds: seeds, Interval: opt.Interval, Driver: driver, Apart: book}
	if hosts.Known() {
		look.Log, look.Size = hosts.Log, hosts.Size
	}
	feed := collector.New(look)
	collected, ended := make(chan struct{}), make(chan struct{})
	go func() { defer close(collected); feed.Run(ctx) }()
	feed.Await(ctx)
	answers := make(chan struct{})
	go func() { // drain the terminal's replies
		defer close(answers)
		for buf := make([]byte, 4096); ; {
			if _, err := s.term.Read(buf); err != nil {
				return
			}
		}
	}()
	opt.Theme = cmp.Or(opt.Theme, "dark")
	session := actions.Session{Cluster: opt.Cluster, Production: opt.Production, ReadOnly: opt.ReadOnly}
	opt.Runner = actions.NewRunner(actions.Options{Driver: driver, Audit: &actions.Audit{Path: s.audit}, Session: session, Hosts: hosts, Apart: book})
	opt.Rolling = &rolling.Assistant{Runner: opt.Runner, Hosts: &hosts, Audit: &actions.Audit{Path: s.audit}, Session: session}
	opt.Recovery = &recovery.Assistant{Runner: opt.Runner, Hosts: &hosts, Session: session}
	go func() {
		defer close(ended)
		err := run(ctx, feed, opt, tea.WithInput(s.keys), output, tea.WithWindowSize(width, height),
			tea.WithEnvironment([]string{"TERM=xterm-256color"}), tea.WithColorProfile(colorprofile.ANSI256))
		if err != nil && ctx.Err() == nil {
			t.Errorf("the console ended: %v", err)
		}
	}()
	s.close = sync.OnceFunc(func() {
		cancel()
		<-ended
		s.keys.unplug()
		if pipe, ok := s.term.InputPipe().(io.Closer); ok {
			_ = pipe.Close() // Close itself would race with the reader
		}
		<-answers
		_ = s.term.Close()
		<-collected
	})
	t.Cleanup(s.close)
	return s
}

func (s *labScreen) text() string {
	if s.frames != nil {
		if frame := s.frames.current(s.t); frame != s.frame {
			s.frame, s.shown = frame, ansi.Strip(frame)
		}
		return s.shown
	}
	if n := s.out.count(); n != s.drawn {
		s.drawn, s.shown = n, ansi.Strip(s.term.Render())
	}
	return s.shown
}

// shows waits until all texts are on the screen.
func (s *labScreen) shows(texts ...string) *labScreen {
	s.t.Helper()
	return s.showsWithin(30*time.Second, texts...)
}

func (s *labScreen) showsWithin(limit time.Duration, texts ...string) *labScreen {
	s.t.Helper()
	for end := time.Now().Add(limit); ; time.Sleep(20 * time.Millisecond) {
		now, missing := s.text(), ""
		for _, text := range texts {
			if !strings.Contains(now, text) {
				missing = text
			}
		}
		if missing == "" {
			return s
		}
		if time.Now().After(end) {
			s.t.Fatalf("timed out waiting for %q:\n%s", missing, now)
		}
	}
}

// Press presses keys, by name or as typed text.
func (s *labScreen) Press(keys ...string) *labScreen {
	for _, k := range keys {
		raw, ok := keyBytes[k]
		if !ok {
			raw = k
		}
		s.keys.ch <- []byte(raw)
		for len(s.keys.ch) > 0 { // a busy machine reads late
			time.Sleep(5 * time.Millisecond)
		}
		time.Sleep(150 * time.Millisecond) // so that Esc and the next key are not read as one sequence
	}
	return s
}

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

func (x *labClient) does(statements ...string) {
	x.t.Helper()
	for _, sql := range statements {
		if _, err := x.ExecContext(x.t.Context(), sql); err != nil {
			x.t.Fatalf("%s: %v", sql, err)
		}
	}
}

// execAsync starts a statement that will block, and delivers its result.
func (x *labClient) begins(sql string) <-chan error {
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
	s.Press("6", "/", fmt.Sprintf("id=%d", x.id), "Enter").shows(fmt.Sprintf("blocks %d", holds)).Press("Home", "X")
	s.shows(fmt.Sprintf("Kill the connection of thread %d on %s", x.id, node), "Run this?").Press("y").shows("Finished", "1 done")
	s.Press("Esc", "Esc", "Esc")
}

// Checked from the clients' side: the waiters proceed and nobody else is affected.
func TestKillingTheRootFromThePaneClearsWhatItHoldsUp(t *testing.T) {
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
func endsWell(t *testing.T, waiting map[string]<-chan error) {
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
	root.does("BEGIN", "UPDATE one.t SET v = 1 WHERE id = 1")
	middle.does("BEGIN", "UPDATE two.t SET v = 2 WHERE id = 1")
	onRoot := middle.begins("UPDATE one.t SET v = 2 WHERE id = 1")
	time.Sleep(time.Second)
	onMiddle := last.begins("UPDATE two.t SET v = 3 WHERE id = 1")
	s.killRoot(root, "db1", 2)
	endsWell(t, map[string]<-chan error{"the one behind the root": onRoot})
	middle.does("COMMIT")
	endsWell(t, map[string]<-chan error{"the last of the chain": onMiddle})
	root.gone()
}

// A schema change in total order isolation aborts idle transactions in its way;
// one that runs on its node alone has to wait for them.
func clearsMetadataLock(t *testing.T, c *lab.Cluster, s *labScreen) {
	root, alters, reads := newLabClient(t, c.Node(3)), newLabClient(t, c.Node(3)), newLabClient(t, c.Node(3))
	root.does("CREATE TABLE two.idle (id INT PRIMARY KEY)", "BEGIN", "SELECT * FROM two.idle")
	alters.does("SET SESSION wsrep_OSU_method = 'RSU'")
	altered := alters.begins("ALTER TABLE two.idle ADD COLUMN w INT")
	time.Sleep(time.Second)
	read := reads.begins("SELECT * FROM two.idle")
	s.killRoot(root, "db3", 2)
	endsWell(t, map[string]<-chan error{"the ALTER": altered, "the reader behind the ALTER": read})
	root.gone()
	if err := c.Node(3).WaitSynced(t.Context()); err != nil {
		t.Error(err)
	}
}

func clearsTableLock(t *testing.T, c *lab.Cluster, s *labScreen) {
	root, alters, reads := newLabClient(t, c.Node(1)), newLabClient(t, c.Node(1)), newLabClient(t, c.Node(1))
	root.does("LOCK TABLES one.t READ")
	altered := alters.begins("ALTER TABLE one.t ADD COLUMN w INT")
	time.Sleep(time.Second)
	read := reads.begins("UPDATE one.t SET v = 4")
	s.killRoot(root, "db1", 2)
	endsWell(t, map[string]<-chan error{"the ALTER": altered, "the one behind the ALTER": read})
	root.gone()
}

func clearsReadLock(t *testing.T, c *lab.Cluster, s *labScreen) {
	root, writes := newLabClient(t, c.Node(2)), newLabClient(t, c.Node(2))
	root.does("FLUSH TABLES WITH READ LOCK")
	written := writes.begins("UPDATE two.t SET v = 5 WHERE id = 1")
	s.killRoot(root, "db2", 1)
	endsWell(t, map[string]<-chan error{"the writer": written})
	root.gone()
}
