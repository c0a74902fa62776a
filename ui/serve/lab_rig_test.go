package serve_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/haproxy"
	"github.com/galeratop/galeratop/ui/cli"
)

// TestMain lets tests run the test binary as galeratop, so that it can be killed.
func TestMain(m *testing.M) {
	if os.Getenv("GALERATOP_TEST_RUN") != "" {
		os.Exit(cli.Main())
	}
	os.Exit(m.Run())
}

var must = cluster.Must

// holds fails if get returns anything but want for that long.
func holds(t *testing.T, what, want string, span time.Duration, get func() string) {
	t.Helper()
	for end := time.Now().Add(span); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if got := get(); got != want {
			t.Fatalf("%s: %q, want it to stay %q", what, got, want)
		}
	}
}

func startCluster(t *testing.T, options ...cluster.Option) *cluster.Cluster {
	t.Helper()
	patient := cluster.WithProvider("evs.suspect_timeout=PT8S;evs.inactive_timeout=PT16S;evs.install_timeout=PT10S")
	c := cluster.Start(t, 3, append(options, patient)...)
	must(t, c.Node(1).Exec(t.Context(), "CREATE USER haproxy@'%'", "CREATE DATABASE app",
		"CREATE TABLE app.writes (id BIGINT AUTO_INCREMENT PRIMARY KEY, node VARCHAR(20), at DOUBLE)"))
	return c
}

// wire carries one instance's connections to one node.
type wire struct {
	address string
	cut     atomic.Bool // it loses all bytes
	port    io.Closer
}

func startWire(t *testing.T, to string) *wire {
	t.Helper()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = l.Close() })
	w := &wire{address: l.Addr().String(), port: l}
	go func() {
		for near, err := l.Accept(); err == nil; near, err = l.Accept() {
			if w.cut.Load() { // the server must not count a failed handshake
				go w.carry(near, near)
				continue
			}
			far, err := new(net.Dialer).DialContext(t.Context(), "tcp", to)
			if err != nil {
				_ = near.Close()
				continue
			}
			go w.carry(near, far)
			go w.carry(far, near)
		}
	}()
	return w
}

func (w *wire) carry(from, to net.Conn) {
	defer func() { _ = to.Close() }()
	buffer := make([]byte, 32<<10)
	for n, err := from.Read(buffer); err == nil; n, err = from.Read(buffer) {
		if !w.cut.Load() {
			_, _ = to.Write(buffer[:n])
		}
	}
}

// instance is a serve on a host of its own.
type instance struct {
	t             *testing.T
	home, address string
	wires         []*wire
	password      string
	flags         []string
	process       *exec.Cmd
}

func startInstance(t *testing.T, c *cluster.Cluster, flags ...string) *instance {
	t.Helper()
	i := &instance{t: t, home: t.TempDir(), address: daemon.FreeAddress(t), password: "mon", flags: flags}
	var routes []string
	for _, address := range c.Addresses() {
		w := startWire(t, address)
		i.wires, routes = append(i.wires, w), append(routes, fmt.Sprintf("%q = %q", address, w.address))
	}
	const form = "[clusters.lab]\nseeds = [%q]\nuser = \"mon\"\naddress_map = { %s }\n"
	config := fmt.Sprintf(form, c.Node(1).Address, strings.Join(routes, ", "))
	must(t, os.WriteFile(filepath.Join(i.home, "config.toml"), []byte(config), 0o600))
	t.Cleanup(func() {
		i.kill()
		log, _ := os.ReadFile(filepath.Join(i.home, "log"))
		t.Logf("serve at %s said:\n%s", i.address, log)
	})
	i.start()
	return i
}

func (i *instance) start() {
	i.t.Helper()
	log, err := os.OpenFile(filepath.Join(i.home, "log"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	must(i.t, err)
	defer func() { _ = log.Close() }()
	args := []string{"serve", "--config", i.home + "/config.toml", "--listen", i.address, "--disable-file", i.home + "/disabled", "lab"}
	i.process = exec.CommandContext(i.t.Context(), os.Args[0], append(args, i.flags...)...)
	i.process.Env = []string{"GALERATOP_TEST_RUN=1", "HOME=" + i.home, "MYSQL_PWD=" + i.password}
	i.process.Stdout, i.process.Stderr = log, log
	must(i.t, i.process.Start())
	testkit.Await(i.t, "the start of serve", func() bool { return i.status("/health") != 0 })
}

func (i *instance) kill() {
	_ = i.process.Process.Kill()
	_ = i.process.Wait()
}

// status is 0 if there is no answer.
func (i *instance) status(path string) int {
	ctx, cancel := context.WithTimeout(i.t.Context(), 10*time.Second)
	defer cancel()
	request, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+i.address+path, nil)
	response, err := new(http.Transport).RoundTrip(request)
	if err != nil {
		return 0
	}
	_, _ = io.Copy(io.Discard, response.Body)
	_ = response.Body.Close()
	return response.StatusCode
}

func (i *instance) writer() string {
	var passing []string
	for _, name := range []string{"db1", "db2", "db3"} {
		if i.status("/writer/"+name) == http.StatusOK {
			passing = append(passing, name)
		}
	}
	return strings.Join(passing, " ")
}

// proxy is an HAProxy with the sections of the manual, in which only addresses are replaced.
type proxy struct {
	*haproxy.HAProxy
	sections      string
	writes, reads string
}

func startProxy(t *testing.T, c *cluster.Cluster, i *instance, more string) *proxy {
	t.Helper()
	p := &proxy{writes: daemon.FreeAddress(t), reads: daemon.FreeAddress(t)}
	p.sections = strings.Join(haproxy.Published(t, "../../docs/balancers.md", p.writes, p.reads, i.address, c.Addresses()), "") + more
	p.HAProxy = haproxy.Start(t, "haproxy", p.sections)
	return p
}

// field returns a column of show stat for the servers of a backend, by their names.
func (p *proxy) field(backend, column string) map[string]string {
	lines := strings.Split(p.Do("show stat "+backend+" 4 -1"), "\n")
	at, out := slices.Index(strings.Split(lines[0], ","), column), map[string]string{}
	for _, line := range lines[1:] {
		cells := strings.Split(line, ",")
		out[cells[1]] = cells[at]
	}
	return out
}

// up returns a function that names the servers of a backend that are up, without the spares.
func (p *proxy) up(backend string) func() string {
	return func() string {
		var names []string
		for name, status := range p.field(backend, "status") {
			if strings.HasPrefix(status, "UP") && !strings.HasPrefix(name, "spare") {
				names = append(names, name)
			}
		}
		slices.Sort(names)
		return strings.Join(names, " ")
	}
}

// clients write through a balancer. Like a pool, they keep a connection through errors, until it is cut.
type clients struct {
	mutex  sync.Mutex
	last   []string // where each one's last write went; "" if it failed
	breaks int      // of connections that had been used
	stop   func()
}

func startClients(t *testing.T, address string, count int) *clients {
	t.Helper()
	_ = mysql.SetLogger(&mysql.NopLogger{})
	db, err := sql.Open("mysql", "lab:lab@tcp("+address+")/")
	must(t, err)
	db.SetMaxIdleConns(0)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	c := &clients{last: make([]string, count), stop: func() { cancel(); running.Wait(); _ = db.Close() }}
	for k := range count {
		running.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
				if conn, err := db.Conn(ctx); err == nil {
					c.use(ctx, k, conn)
				}
			}
		})
	}
	t.Cleanup(c.stop)
	return c
}

func (c *clients) use(ctx context.Context, k int, conn *sql.Conn) {
	defer func() { _ = conn.Close() }()
	const write = "INSERT INTO app.writes (node, at) VALUES (@@wsrep_node_name, UNIX_TIMESTAMP(SYSDATE(6))) RETURNING node"
	for broken := false; !broken; time.Sleep(100 * time.Millisecond) {
		var node string
		err := conn.QueryRowContext(ctx, write).Scan(&node)
		_, refused := errors.AsType[*mysql.MySQLError](err)
		broken = err != nil && !refused
		c.mutex.Lock()
		if c.last[k] = ""; err == nil {
			c.last[k] = node
		}
		if broken {
			c.breaks++
		}
		c.mutex.Unlock()
	}
}

// nodes names those that took the clients' last writes, with a hyphen for failures.
func (c *clients) nodes() string {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	names := slices.Compact(slices.Sorted(slices.Values(c.last)))
	if names[0] == "" {
		names[0] = "-"
	}
	return strings.Join(names, " ")
}

func (c *clients) cuts() string {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return strconv.Itoa(c.breaks)
}
