package balancer_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/haproxy"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// greeters starts servers that tell each client the address that it comes from, and then wait for it to leave.
// They close the connection of one that sends anything.
func greeters(t *testing.T, n int) (addresses []string) {
	t.Helper()
	for range n {
		l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = l.Close() })
		addresses = append(addresses, l.Addr().String())
		go func() {
			for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
				go func() {
					_, _ = fmt.Fprintln(conn, conn.RemoteAddr(), conn.LocalAddr())
					_, _ = conn.Read(make([]byte, 1))
					_ = conn.Close()
				}()
			}
		}()
	}
	return addresses
}

// visit connects through a balancer, and returns as what and by which server the connection is seen.
func visit(t *testing.T, address string) (conn net.Conn, seenAs, server string) {
	t.Helper()
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	if _, err := fmt.Fscanln(conn, &seenAs, &server); err != nil {
		t.Fatal(err)
	}
	return conn, seenAs, server
}

func awaitStates(t *testing.T, c balancer.Client, want ...model.BackendState) balancer.Reading {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	for {
		reading, err := c.Read(ctx)
		var states []model.BackendState
		for _, b := range reading.Backends {
			states = append(states, b.State)
		}
		if slices.Equal(states, want) {
			return reading
		}
		if err != nil {
			t.Fatalf("%v while waiting for %v", err, want)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func apply(t *testing.T, c balancer.Client, change balancer.Change, b model.Backend) {
	t.Helper()
	if err := c.Apply(t.Context(), change, []model.Backend{b}); err != nil {
		t.Fatal(err)
	}
}

func page(address string, lines string) string {
	return "listen stats\n bind " + address + "\n mode http\n stats uri /stats\n stats auth dba:secret\n" + lines + "\n"
}

func throughHost(s *balancer.Settings) {
	s.Host = "lb1"
	s.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		return transport.Transport{Prefix: []string{"env", "H={host}"}}.DialOn(ctx, "lb1", network, address)
	}
}

func viaPage(s *balancer.Settings, address, password string) *balancer.Settings {
	s.Address, s.User, s.Password = "http://"+address+"/stats", "dba", func() string { return password }
	return s
}

const (
	active, standby, down = model.BackendActive, model.BackendStandby, model.BackendDown
	draining, maintenance = model.BackendDraining, model.BackendMaintenance
)

func TestARealHAProxyIsReadAndChangedInEveryWay(t *testing.T) {
	tier.Quick(t)
	for _, way := range []string{"socket", "host", "page"} {
		t.Run(way, func(t *testing.T) {
			servers, front, stats := append(greeters(t, 2), daemon.FreeAddress(t)), daemon.FreeAddress(t), daemon.FreeAddress(t)
			sections := haproxy.OneWriter(front, servers) + page(stats, " stats admin if TRUE\n stats show-legends")
			h := haproxy.Start(t, "lb1", sections)
			s := h.Settings()
			switch way {
			case "host":
				throughHost(s)
			case "page":
				viaPage(s, stats, "secret")
			}
			c := balancer.New(s)
			defer c.Close()
			awaitStates(t, c, active, standby, down)
			conn, seenAs, _ := visit(t, front)
			reading := awaitStates(t, c, active, standby, down)
			first := reading.Backends[0]
			if first.Address != servers[0] || first.Connections != model.N(1) || reading.Backends[2].Why == "" || reading.ReadOnly != "" {
				t.Errorf("%+v", reading)
			}
			if client, err := c.ClientOf(t.Context(), seenAs); err != nil || (client == conn.LocalAddr().String()) == (way == "page") {
				t.Errorf("the client is %q, %v; want %v", client, err, conn.LocalAddr())
			}
			apply(t, c, balancer.Drain, first)
			if _, _, server := visit(t, front); server != servers[1] {
				t.Errorf("a client is sent to %s", server)
			}
			if left := awaitStates(t, c, draining, active, down).Backends[0].Connections; left != model.N(1) {
				t.Errorf("a drain leaves %v connections", left)
			}
			apply(t, c, balancer.Cut, first)
			awaitStates(t, c, maintenance, active, down)
			if _, err := conn.Read(make([]byte, 1)); err == nil {
				t.Error("the client is still connected")
			}
			apply(t, c, balancer.Return, first)
			awaitStates(t, c, active, standby, down)

			apply(t, c, balancer.Drain, first)
			h.Reload(sections) // forgets the drain, while the old process lives on for its client
			awaitStates(t, c, active, standby, down)
		})
	}
}

func TestWhatARealHAProxyHidesIsFound(t *testing.T) {
	tier.Quick(t)
	servers, front := append(greeters(t, 2), daemon.FreeAddress(t)), daemon.FreeAddress(t)
	h := haproxy.Start(t, "lb1", haproxy.OneWriter(front, servers, "stick-table type ip size 1", "stick on dst"))
	c := balancer.New(h.Settings())
	awaitStates(t, c, active, standby, down)
	visit(t, front)

	h.Do("set server galera/db3 state drain") // its statistics say only DOWN
	h.Do("set server galera/db1 state drain")
	stuck := awaitStates(t, c, active, standby, draining).Backends[0]
	if _, _, server := visit(t, front); server != servers[0] || !stuck.Sticky {
		t.Fatalf("a client of a drained server that clients stick to is sent to %s; %+v", server, stuck)
	}
	apply(t, c, balancer.Drain, stuck)
	if _, _, server := visit(t, front); server != servers[1] {
		t.Errorf("a client is sent to %s after our drain", server)
	}
	apply(t, c, balancer.Return, stuck)
	awaitStates(t, c, standby, active, draining) // it does not fail back

	h.Do("set server galera/db1 weight 0")
	apply(t, c, balancer.Return, awaitStates(t, c, draining, active, draining).Backends[0])
	awaitStates(t, c, standby, active, draining)
}

func TestARealHAProxyThatMayOnlyBeRead(t *testing.T) {
	tier.Quick(t)
	servers, stats := greeters(t, 1), daemon.FreeAddress(t)
	h := haproxy.Start(t, "lb1", haproxy.OneWriter(daemon.FreeAddress(t), servers)+page(stats, ""))
	denied := func(err error) bool {
		e, ok := errors.AsType[*balancer.Error](err)
		return ok && e.Kind == model.FailAccess
	}
	user := h.Settings()
	user.Address = h.UserSocket
	if reading := awaitStates(t, balancer.New(user), active); reading.ReadOnly == "" || reading.Backends[0].Address != servers[0] {
		t.Errorf("at level user: %+v", reading)
	}
	for _, s := range []*balancer.Settings{user, viaPage(h.Settings(), stats, "secret")} {
		c := balancer.New(s)
		if err := c.Apply(t.Context(), balancer.Drain, awaitStates(t, c, active).Backends); !denied(err) {
			t.Errorf("%s: %v", s.Address, err)
		}
	}
	if _, err := balancer.New(viaPage(h.Settings(), stats, "wrong")).Read(t.Context()); !denied(err) {
		t.Errorf("with a wrong password: %v", err)
	}
}

func TestARealHAProxyEndsOnlySessionsThatTheServerHasClosed(t *testing.T) {
	tier.Quick(t)
	front := daemon.FreeAddress(t)
	h := haproxy.Start(t, "lb1", haproxy.OneWriter(front, greeters(t, 1)))
	admin, user := balancer.New(h.Settings()), h.Settings()
	user.Address = h.UserSocket
	_, busy, _ := visit(t, front)
	leakedConn, leaked, _ := visit(t, front)
	otherConn, other, _ := visit(t, front)
	origins, err := balancer.Origins(t.Context(), []balancer.Client{admin})
	if err != nil || origins[leaked].Address != leakedConn.LocalAddr().String() {
		t.Fatalf("want the true client of %s: %v, %v", leaked, origins, err)
	}
	for _, conn := range []net.Conn{leakedConn, otherConn} {
		_, _ = conn.Write([]byte{0})
	}
	reused := model.ClientOrigin{Stream: origins[other].Stream, Address: "127.0.0.14:1"}
	asked := []model.ClientOrigin{origins[busy], origins[leaked], reused}
	if sent, err := balancer.EndClosed(t.Context(), balancer.New(user), asked); len(sent) != 0 || err != nil {
		t.Errorf("at level user, sent %q, want nothing: %v", sent, err)
	}
	sent, err := balancer.EndClosed(t.Context(), admin, asked)
	if want := []string{"shutdown session " + origins[leaked].Stream}; !slices.Equal(sent, want) || err != nil {
		t.Errorf("sent %q, want %q: %v", sent, want, err)
	}
	if reading := awaitStates(t, admin, active); reading.Backends[0].Connections.V != 2 {
		t.Errorf("HAProxy counts %d sessions, want 2", reading.Backends[0].Connections.V)
	}
}

// lookUps counts the sessions whose details are asked for.
type lookUps struct {
	net.Conn
	count *int
}

func (c lookUps) Write(line []byte) (int, error) {
	*c.count += strings.Count(string(line), "show sess ")
	return c.Conn.Write(line)
}

func TestARealHAProxyIsAskedOnlyForItsNewSessions(t *testing.T) {
	tier.Quick(t)
	front, asked := daemon.FreeAddress(t), 0
	settings := haproxy.Start(t, "lb1", haproxy.OneWriter(front, greeters(t, 1))).Settings()
	dial := settings.Dial
	settings.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		return lookUps{conn, &asked}, err
	}
	all := []balancer.Client{balancer.New(settings)}
	check := func(sessions, fresh int) {
		t.Helper()
		asked = 0
		began := time.Now()
		origins, err := balancer.Origins(t.Context(), all)
		if err != nil || len(origins) != sessions || asked != fresh {
			t.Fatalf("got %d origins by %d look-ups, want %d by %d: %v", len(origins), asked, sessions, fresh, err)
		}
		t.Logf("MEASURED: %d sessions, %d new: %v", sessions, fresh, time.Since(began))
	}
	const idle = 450
	for range idle {
		visit(t, front)
	}
	check(idle, idle)
	check(idle, 0)

	// The next session often has the ID of the last. Here it has its client's port too.
	// On 127.0.0.1, any other connection of the machine could share that port, and keep us from binding it.
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 77)}}
	for range 20 {
		conn, err := dialer.DialContext(t.Context(), "tcp", front)
		if err != nil {
			t.Fatal(err)
		}
		var seenAs, server string
		_, _ = fmt.Fscanln(conn, &seenAs, &server)
		check(idle+1, 1)
		if client, err := all[0].ClientOf(t.Context(), seenAs); client != conn.LocalAddr().String() {
			t.Fatalf("got the client %q, want %s: %v", client, conn.LocalAddr(), err)
		}
		dialer.LocalAddr = conn.LocalAddr()
		_ = conn.(*net.TCPConn).SetLinger(0) // frees the port at once
		_ = conn.Close()
		time.Sleep(100 * time.Millisecond)
	}
	check(idle, 0)
}

func TestARealHAProxyShowsItsQueueAndItsLimitOfSessions(t *testing.T) {
	tier.Quick(t)
	for option, want := range map[string]model.Queue{
		"default-server maxconn 2": {Pool: "galera", Limit: 2, Waiting: 3, Wait: 3 * time.Second},
		"maxconn 2":                {Pool: "galera", Limit: 2, Frontend: true},
		"set maxconn global 2":     {Pool: "the global maxconn", Limit: 2, Frontend: true},
	} {
		servers := greeters(t, 2) // first, or one could take the free address
		bind := daemon.FreeAddress(t)
		own := strings.Replace(option, "set maxconn global 2", "maxconn 100", 1)
		h := haproxy.Start(t, "lb1", haproxy.OneWriter(bind, servers, own, "timeout queue 1m"))
		if own != option {
			h.Do(option)
		}
		c := clientOf(t, h.Settings())
		if queues := mustRead(t, c).Found.Queues; queues != nil {
			t.Errorf("%s: without clients it has the queues %+v", option, queues)
		}
		for range 5 {
			conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", bind)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = conn.Close() })
		}
		wanted := func(q model.Queue) bool { return reflect.DeepEqual(q, want) }
		if !testkit.Eventually(func() bool { return slices.ContainsFunc(mustRead(t, c).Found.Queues, wanted) }) {
			t.Fatalf("%s: got %+v, want %+v", option, mustRead(t, c).Found.Queues, want)
		}
	}
}
