package balancers

import (
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/haproxy"
	"github.com/galeratop/galeratop/internal/testkit/lab/maxscale"
	"github.com/galeratop/galeratop/internal/testkit/lab/proxysql"
	"github.com/galeratop/galeratop/internal/testkit/lab/standin"
)

// drillLayout is a way to set up the balancers, with one writer.
type drillLayout struct {
	name    string
	start   func(*round) *drillFront
	warmUp  time.Duration // until its monitor has arranged the servers
	reloads bool
	serves  bool
}

// drillFront is the balancers of a round.
type drillFront struct {
	writes, reads []string // where the clients connect
	balancers     []*balancer.Settings
	reload        func()
	afterReload   time.Duration // until the balancer is itself again
	forgets       bool          // a reload ends a drain
	restartServe  func()        // after a kill
}

func (f *drillFront) toml() string {
	var text strings.Builder
	for _, s := range f.balancers {
		fmt.Fprintf(&text, "[[clusters.shop.balancers]]\nname = %q\nkind = %q\naddress = %q\n", s.Name, s.Kind, s.Address)
		if s.User != "" {
			fmt.Fprintf(&text, "user = %q\npassword = %q\n", s.User, s.Password())
		}
	}
	return text.String()
}

var haproxyLayouts = []drillLayout{
	{name: "clustercheck", start: plainHAProxy(1, "option httpchk"), reloads: true},
	{name: "two balancers", start: plainHAProxy(2, "option httpchk"), reloads: true},
	{name: "login check", start: plainHAProxy(1, "option mysql-check user haproxy"), reloads: true},
	{name: "sticky", start: plainHAProxy(1, "option httpchk", "stick-table type ip size 2", "stick on dst"), reloads: true},
	{name: "serve", start: servedHAProxy, warmUp: 2 * time.Second, reloads: true, serves: true},
	{name: "serve", start: servedHAProxy, warmUp: 2 * time.Second, reloads: true, serves: true},
}

// Without it, the clients of the old process are beyond anybody's reach after a reload.
const shortLived = "global\n  hard-stop-after 2s\n"

func plainHAProxy(count int, check string, forWrites ...string) func(*round) *drillFront {
	return func(r *round) *drillFront {
		f, servers := &drillFront{forgets: true, afterReload: 2 * time.Second}, r.cluster.Addresses()
		for i, n := range r.cluster.Nodes() {
			if check == "option httpchk" {
				servers[i] += " " + clustercheck(r.T, n)
			}
		}
		var reloads []func()
		for i := range count {
			writes, reads := daemon.FreeAddress(r), daemon.FreeAddress(r)
			options := []string{check, "timeout check 5s", "default-server on-marked-down shutdown-sessions"}
			readers := strings.NewReplacer("listen galera", "listen reads", " backup", "").Replace(haproxy.OneWriter(reads, servers, options...))
			sections := haproxy.OneWriter(writes, servers, append(options, forWrites...)...) + readers + shortLived
			h := haproxy.Start(r, fmt.Sprint("lb", i+1), sections)
			f.writes, f.reads, f.balancers = append(f.writes, writes), append(f.reads, reads), append(f.balancers, h.Settings())
			reloads = append(reloads, func() { h.Reload(sections) })
		}
		f.reload = pick(r, reloads)
		return f
	}
}

// servedHAProxy is the configuration of the manual, with its serve.
func servedHAProxy(r *round) *drillFront {
	writes, reads, address := daemon.FreeAddress(r), daemon.FreeAddress(r), daemon.FreeAddress(r)
	listens := func() bool {
		conn, err := new(net.Dialer).DialContext(r.Context(), "tcp", address)
		return err == nil && conn.Close() == nil
	}
	argv := []string{
		"env", "GALERATOP_TEST_RUN=1", "MYSQL_PWD=mon", os.Args[0], "serve", "--listen", address, "--disable-file=", "--no-defaults", "-umon",
	}
	start := func() func() { return daemon.Start(r, "serve", listens, append(argv, r.cluster.Addresses()...)...) }
	kill := start()
	sections := haproxy.Published(r, "../../../docs/balancers.md", writes, reads, address, r.cluster.Addresses())[0] +
		shortLived
	h := haproxy.Start(r, "lb1", sections)
	return &drillFront{
		writes: []string{writes}, reads: []string{reads}, balancers: []*balancer.Settings{h.Settings()},
		reload: func() { h.Reload(sections) }, forgets: true,
		restartServe: func() {
			kill()
			time.Sleep(time.Duration(r.random.IntN(8)) * time.Second)
			kill = start()
		},
	}
}

var proxySQLLayouts = []drillLayout{
	{name: "writer reads too", start: galeraProxySQL(1, 1), warmUp: 6 * time.Second, reloads: true},
	{name: "only spares read", start: galeraProxySQL(1, 2), warmUp: 6 * time.Second, reloads: true},
	{name: "only spares read", start: galeraProxySQL(1, 2), warmUp: 6 * time.Second, reloads: true},
	{name: "no readers", start: galeraProxySQL(1, 0), warmUp: 6 * time.Second, reloads: true},
	{name: "cluster of two", start: galeraProxySQL(2, 1), warmUp: 10 * time.Second},
}

func galeraProxySQL(count, writerIsAlsoReader int) func(*round) *drillFront {
	return func(r *round) *drillFront {
		tables, weights := standin.GaleraTables(r.cluster.Addresses()...), pick(r, [][]int{{100, 50, 10}, {10, 100, 50}, {1, 1, 1}})
		for i, server := range tables["mysql_servers"] {
			server["weight"] = strconv.Itoa(weights[i])
		}
		tables["mysql_galera_hostgroups"][0]["writer_is_also_reader"] = strconv.Itoa(writerIsAlsoReader)
		if writerIsAlsoReader > 0 {
			tables["mysql_query_rules"] = []standin.Row{{"active": "1", "match_digest": "^SELECT", "destination_hostgroup": "12"}}
		}
		f, all := &drillFront{afterReload: settling}, make([]*proxysql.ProxySQL, count)
		for i := range all {
			all[i] = proxysql.Start(r, proxysql.Config{Tables: tables})
			s := all[i].Settings()
			s.Name = fmt.Sprint("proxy", i+1)
			f.writes, f.balancers = append(f.writes, all[i].Clients), append(f.balancers, s)
		}
		if count > 1 {
			proxysql.Join(all...)
		}
		f.reads, f.reload = f.writes, func() { all[0].Admin(r, "LOAD MYSQL SERVERS TO RUNTIME") }
		return f
	}
}

var maxScaleLayouts = []drillLayout{
	{name: "split", start: galeraMaxScale(nil, splitRoute(nil))},
	{name: "split without failback", start: galeraMaxScale(standin.Object{"disable_master_failback": true}, splitRoute(nil))},
	{name: "split as before 24.02", start: galeraMaxScale(standin.Object{"use_priority": true},
		splitRoute(standin.Object{"master_reconnection": false, "master_failure_mode": "fail_instantly"}))},
	{name: "split that keeps sessions", start: galeraMaxScale(nil,
		splitRoute(standin.Object{"master_reconnection": false, "master_failure_mode": "error_on_write"}))},
	{name: "two routes", start: galeraMaxScale(standin.Object{"use_priority": true},
		oneRoute("Writes", "master"), oneRoute("Reads", "slave"))},
	{name: "nested", start: galeraMaxScale(nil,
		standin.Service{Name: "Outer", Router: "readconnroute", Services: []string{"Split"}}, splitRoute(nil))},
}

func splitRoute(parameters standin.Object) standin.Service {
	return standin.Service{Name: "Split", Router: "readwritesplit", Parameters: parameters}
}

func oneRoute(name, servers string) standin.Service {
	return standin.Service{Name: name, Router: "readconnroute", Parameters: standin.Object{"router_options": servers}}
}

// galeraMaxScale sends writers to the first service, and readers to the last.
func galeraMaxScale(monitor standin.Object, services ...standin.Service) func(*round) *drillFront {
	return func(r *round) *drillFront {
		config := standin.MaxScaleConfig{Monitor: monitor, Services: services}
		for i, n := range r.cluster.Nodes() {
			server := standin.MaxScaleServer{Name: n.Name, Address: n.Address, Parameters: standin.Object{"priority": i + 1}}
			config.Servers = append(config.Servers, server)
		}
		m := maxscale.Start(r, config, nil)
		return &drillFront{
			writes: []string{m.Clients[services[0].Name]}, reads: []string{m.Clients[services[len(services)-1].Name]},
			balancers: []*balancer.Settings{m.Settings(standin.Admin)},
		}
	}
}
