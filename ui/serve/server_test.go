package serve

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// running is a server on loopback that is fed the snapshots of a world.
type running struct {
	*Server
	t     *testing.T
	mutex sync.Mutex // of the watcher and the log
	v     *watcher
	said  strings.Builder
	stop  func()
}

func run(t *testing.T, v *watcher, dir string, nodePorts ...string) *running {
	t.Helper()
	ports, err := Listen(t.Context(), "0", nodePorts)
	if err != nil {
		t.Fatal(err)
	}
	r := &running{t: t, v: v}
	o := Options{Policy: v.Policy, Ports: ports, DisableFile: filepath.Join(dir, "disabled"), Log: r}
	o.Memory.Path = filepath.Join(dir, "state", "writer.json")
	r.Server = New(o)
	ctx, cancel := context.WithCancel(t.Context())
	snapshots := make(chan *model.Snapshot)
	var work sync.WaitGroup
	work.Go(func() { r.Run(ctx, snapshots) })
	work.Go(func() {
		for ctx.Err() == nil {
			r.change(func(v *watcher) { v.world.now = time.Now(); v.look() })
			select {
			case snapshots <- v.snapshot:
				time.Sleep(10 * time.Millisecond)
			case <-ctx.Done():
			}
		}
	})
	r.stop = func() {
		cancel()
		work.Wait()
		for range r.stored { // however slow the disk is
			continue
		}
	}
	t.Cleanup(r.stop)
	return r
}

func (r *running) change(do func(*watcher)) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	do(r.v)
}

func (r *running) Write(line []byte) (int, error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.said.Write(line)
}

func (r *running) logged() (text string) {
	r.change(func(*watcher) { text = r.said.String() })
	return text
}

func (r *running) dial(port int) net.Conn {
	r.t.Helper()
	conn, err := new(net.Dialer).DialContext(r.t.Context(), "tcp", r.Ports[port].Addr().String())
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(time.Minute))
	return conn
}

func (r *running) ask(port int, request string) string {
	conn := r.dial(port)
	defer func() { _ = conn.Close() }()
	_, _ = io.WriteString(conn, request)
	reply, _ := io.ReadAll(conn)
	return string(reply)
}

func (r *running) eventually(what string, holds func() bool) {
	r.t.Helper()
	if !testkit.Eventually(holds) {
		r.t.Fatalf("waited in vain for %s; the log:\n%s", what, r.logged())
	}
}

func (r *running) await(port int, request, prefix string) {
	r.t.Helper()
	r.eventually(prefix+" to "+request, func() bool { return strings.HasPrefix(r.ask(port, request), prefix) })
}

func get(path string) string { return "GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n" }

func TestEachKindOfQuestionGetsItsAnswer(t *testing.T) {
	t.Parallel()
	w := newWorld(3)
	w.db("db3").variables["wsrep_reject_queries"] = "ALL"
	r := run(t, w.watch(), t.TempDir(), "db1=0", "db3=0")
	for _, c := range []struct {
		port            int
		request, prefix string
	}{
		{0, get("/node/db2"), "HTTP/1.1 200 "},
		{0, get("/node/db2%3A3306?x=1"), "HTTP/1.1 200 "},
		{0, "OPTIONS /node/db3 HTTP/1.0\r\n\r\n", "HTTP/1.1 503 " + judge.Rejecting.String() + " " + balancer.ServeTag + "\r\n"},
		{0, get("/writer/db1"), "HTTP/1.1 200 "},
		{0, get("/writer/db2"), "HTTP/1.1 503 "},
		{0, get("/health"), "HTTP/1.1 200 "},
		{0, get("/metrics"), "HTTP/1.1 200 "},
		{0, get("/node/db9"), "HTTP/1.1 404 "},
		{0, get("/"), "HTTP/1.1 404 "},
		{0, get("/%zz"), "HTTP/1.1 400 "},
		{0, "two words\n", "HTTP/1.1 400 "},
		{0, "POST /node/db1 HTTP/1.1\r\n\r\n", "HTTP/1.1 501 "},
		{0, get("/" + strings.Repeat("x", 2*maxLine)), "HTTP/1.1 414 "},
		{0, "/node/db1\n", "up #"},
		{0, "/node/db3\r\n", "down #"},
		{0, "/writer/db2\n", "down #"},
		{0, "/writer/db9\n", "down #"},
		{0, "/node/db9\n", noOpinion},
		{0, "/metrics\n", noOpinion},
		{1, "OPTIONS / HTTP/1.0\r\n\r\n", "HTTP/1.1 200 "},
		{1, "", "HTTP/1.1 200 "},
		{2, "", "HTTP/1.1 503 "},
	} {
		reply := r.ask(c.port, c.request)
		if !strings.HasPrefix(reply, c.prefix) {
			t.Errorf("%.40q: %.80q, want %q", c.request, reply, c.prefix)
		}
		if !strings.HasPrefix(reply, "HTTP") {
			continue
		}
		response, err := http.ReadResponse(bufio.NewReader(strings.NewReader(reply)), nil)
		if err == nil {
			_, err = io.ReadAll(response.Body)
			_ = response.Body.Close()
		}
		if err != nil {
			t.Errorf("%.40q: %v", c.request, err)
		}
	}
	if reply := r.ask(0, "HEAD /metrics HTTP/1.1\r\n\r\n"); !strings.HasSuffix(reply, "\r\n\r\n") {
		t.Errorf("HEAD has a body: %q", reply)
	}
}

func TestAnswersQuoteNeitherServersNorClients(t *testing.T) {
	t.Parallel()
	v := newWorld(3).watch()
	v.broken["db3"] = model.FailAccess
	v.edit = func(s *model.Snapshot) {
		s.Nodes[2].Failure.Text, s.Nodes[2].Failure.Reason = "Access denied for 'secret'", "Access denied for 'secret'"
		s.Nodes[0].Sample.Processes.Rows = []model.Process{{User: "secret", Query: "SELECT 'secret'"}}
	}
	r := run(t, v, t.TempDir())
	for _, path := range []string{"/node/db3", "/writer/db3", "/node/db1", "/metrics", "/secret", "/node/secret%1b%0d%0a"} {
		if reply := r.ask(0, get(path)) + r.ask(0, path+"\n"); strings.Contains(reply, "secret") {
			t.Errorf("%s: %s", path, reply)
		}
	}
	r.eventually("the unknown name in the log", func() bool { return strings.Contains(r.logged(), "secret") })
	if strings.ContainsAny(r.logged(), "\x1b\r") {
		t.Errorf("the log has control characters: %q", r.logged())
	}
}

func TestIdleClientsDoNotKeepACheckOut(t *testing.T) {
	testkit.SkipIfShort(t)
	t.Parallel()
	var c crowd
	clients := make([]net.Conn, maxConnections+1)
	for i := range clients {
		var own net.Conn
		clients[i], own = net.Pipe()
		defer c.enter(own)()
	}
	if _, err := clients[0].Read(make([]byte, 1)); !errors.Is(err, io.EOF) || c.conns.Len() != maxConnections {
		t.Errorf("%d connections are open, and the oldest reads %v", c.conns.Len(), err)
	}

	r := run(t, newWorld(3).watch(), t.TempDir())
	idle := r.dial(0)
	r.await(0, "/node/db1\n", "up")
	if _, err := io.ReadAll(idle); err != nil {
		t.Errorf("a client that says nothing is not sent away: %v", err)
	}
}

func TestDisableFilesTakeANodeOutAndTheWriterOutlastsARestart(t *testing.T) {
	t.Parallel()
	dir, w := t.TempDir(), newWorld(3)
	touch := func(name string) {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	touch("disabled")
	r := run(t, w.watch(), dir, "db1=0")
	r.await(1, "", "HTTP/1.1 503 "+judge.Disabled.String())
	r.await(0, "/writer/db2\n", "up")
	r.stop()

	r = run(t, w.watch(), dir) // the bare file means no node here
	r.await(0, "/node/db1\n", "up")
	r.await(0, "/writer/db2\n", "up")
	touch("disabled.DB3")
	r.await(0, "/node/db3\n", "down")
	r.eventually("the change in the log", func() bool { return strings.Contains(r.logged(), "/node/db3 503") })
	if lines := strings.Count(r.logged(), "/node/"); lines != 4 {
		t.Errorf("%d lines for three nodes and one change:\n%s", lines, r.logged())
	}
}

func TestPortsAreOnLoopbackAndMistakesAreRefused(t *testing.T) {
	ports, err := Listen(t.Context(), ":0", []string{"db1=0"})
	if err != nil {
		t.Fatal(err)
	}
	defer Close(ports)
	for _, p := range ports {
		if !strings.HasPrefix(p.Addr().String(), "127.0.0.1:") {
			t.Errorf("listens on %v", p.Addr())
		}
	}
	taken := ports[0].Addr().String()
	for _, c := range [][]string{{""}, {"localhost"}, {"70000"}, {"::1"}, {taken}, {"0", "9200"}, {"0", "=0"}, {"0", "db1=" + taken}} {
		if opened, err := Listen(t.Context(), c[0], c[1:]); err == nil {
			Close(opened)
			t.Errorf("%q is accepted", c)
		}
	}
}

func TestOnlyOurOwnDisableFilesCount(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("only root can give a file away")
	}
	const nobody = 65534
	dir := t.TempDir()
	path := func(name string) string { return filepath.Join(dir, "disabled."+name) }
	ours := filepath.Join(dir, "ours")
	err := errors.Join(
		os.WriteFile(ours, nil, 0o600), os.WriteFile(path("own"), nil, 0o600),
		os.WriteFile(path("file"), nil, 0o600), os.Chown(path("file"), nobody, nobody),
		os.Symlink(path("own"), path("symlink")), os.Lchown(path("symlink"), nobody, nobody),
		os.Link(ours, path("link")),
	)
	if err != nil {
		t.Fatal(err)
	}
	s := New(Options{DisableFile: filepath.Join(dir, "disabled")})
	s.readDisabled()
	s.readDisabled()
	if got := *s.disabled.Load(); !slices.Equal(got, []string{"own"}) || len(s.log.lines) != 1 {
		t.Errorf("want own, and one line in the log; got %v and %d", got, len(s.log.lines))
	}
}
