// Package proxysql starts a real ProxySQL on loopback for a test, from the tables that its stand-in takes too.
package proxysql

import (
	"cmp"
	"database/sql"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/standin"
	"github.com/galeratop/galeratop/model"
)

// Variable names the program in the environment.
const Variable = "GALERATOP_LAB_PROXYSQL"

// Config is how it is set up. Its clients log in as the lab's account shop.
type Config struct {
	Tables   map[string][]standin.Row
	Interval time.Duration     // of the monitor; ProxySQL's own default if 0
	Hosts    map[string]string // the IP addresses of the host names in the tables
}

// ProxySQL is one running instance.
type ProxySQL struct {
	Clients string // where they connect
	Address string // of the admin port

	tb    testing.TB
	admin *sql.DB
	argv  []string
	stop  func()
}

const configuration = `admin_variables = {
  mysql_ifaces = %[1]q
  admin_credentials = "admin:%[2]s;radmin:%[2]s"
  stats_credentials = "stats:%[2]s"
  cluster_username = "radmin"
  cluster_password = "%[2]s"
}
mysql_variables = {
  interfaces = %[3]q
  threads = 1
  monitor_username = "mon"
  monitor_password = "mon"
  monitor_galera_healthcheck_interval = %[4]d
  monitor_ping_interval = %[5]d
}
`

// Start runs it until the test ends, and skips the test if there is no such program.
func Start(tb testing.TB, c Config) *ProxySQL {
	tb.Helper()
	program, dir := daemon.Program(tb, Variable), tb.TempDir()
	p := &ProxySQL{Clients: daemon.FreeAddress(tb), Address: daemon.FreeAddress(tb), tb: tb}
	checks, pings := cmp.Or(c.Interval, 5*time.Second), cmp.Or(c.Interval, 8*time.Second)
	text := fmt.Sprintf(configuration, p.Address, standin.Password, p.Clients, checks.Milliseconds(), pings.Milliseconds())
	file := daemon.Write(tb, dir, "proxysql.cnf", text)
	p.argv = daemon.Resolving(tb, c.Hosts, program, "--foreground", "--no-version-check", "--exit-on-error", "-D", dir, "-c", file)
	_ = mysql.SetLogger(&mysql.NopLogger{})
	p.admin, _ = sql.Open("mysql", "radmin:"+standin.Password+"@tcp("+p.Address+")/?maxAllowedPacket=1048576")
	tb.Cleanup(func() { _ = p.admin.Close() })
	p.launch()
	for table, rows := range c.Tables {
		for _, row := range rows {
			p.insert(table, row)
		}
	}
	for _, part := range []string{"MYSQL SERVERS", "MYSQL USERS", "MYSQL QUERY RULES", "SCHEDULER"} {
		p.Admin(tb, "LOAD "+part+" TO RUNTIME", "SAVE "+part+" TO DISK")
	}
	return p
}

func (p *ProxySQL) launch() {
	p.tb.Helper()
	ready := func() bool {
		_, err := p.admin.ExecContext(p.tb.Context(), "SELECT 1 FROM stats_mysql_connection_pool")
		conn, closed := new(net.Dialer).DialContext(p.tb.Context(), "tcp", p.Clients)
		return closed == nil && conn.Close() == nil && err == nil
	}
	p.stop = daemon.Start(p.tb, "ProxySQL", ready, p.argv...)
}

// Restart kills it, and starts it from what is on its disk.
func (p *ProxySQL) Restart() {
	p.tb.Helper()
	p.stop()
	p.launch()
}

// required has what the stand-in's rows leave out.
var required = map[string]standin.Row{
	"mysql_users":       {"username": "shop", "password": "shop"},
	"mysql_query_rules": {"apply": "1"},
	"scheduler":         {"interval_ms": "100000", "filename": "/bin/true"},
}

func (p *ProxySQL) insert(table string, row standin.Row) {
	p.tb.Helper()
	whole := standin.Row{}
	maps.Copy(whole, required[table])
	maps.Copy(whole, row)
	columns := slices.Sorted(maps.Keys(whole))
	values := make([]string, len(columns))
	for i, column := range columns {
		values[i] = "'" + strings.ReplaceAll(whole[column], "'", "''") + "'"
	}
	p.Admin(p.tb, "INSERT INTO "+table+" ("+strings.Join(columns, ", ")+") VALUES ("+strings.Join(values, ", ")+")")
}

// Join makes a ProxySQL Cluster of them.
func Join(all ...*ProxySQL) {
	for _, p := range all {
		for _, peer := range all {
			host, port, _ := net.SplitHostPort(peer.Address)
			p.insert("proxysql_servers", standin.Row{"hostname": host, "port": port})
		}
		p.Admin(p.tb, "LOAD PROXYSQL SERVERS TO RUNTIME", "SAVE PROXYSQL SERVERS TO DISK")
	}
}

// Admin runs statements as another administrator would.
func (p *ProxySQL) Admin(tb testing.TB, statements ...string) {
	tb.Helper()
	for _, statement := range statements {
		if _, err := p.admin.ExecContext(tb.Context(), statement); err != nil {
			tb.Fatalf("%s: %v", statement, err)
		}
	}
}

// Rows returns a table, or what else may follow FROM.
func (p *ProxySQL) Rows(from string) (all []standin.Row) {
	p.tb.Helper()
	rows, err := p.admin.QueryContext(p.tb.Context(), "SELECT * FROM "+from)
	if err != nil {
		p.tb.Fatal(err)
	}
	defer func() { _ = rows.Close() }()
	columns, _ := rows.Columns()
	for rows.Next() {
		values, row := make([]any, len(columns)), standin.Row{}
		for i := range values {
			values[i] = new(sql.NullString)
		}
		_ = rows.Scan(values...) // any value fits
		for i, column := range columns {
			row[column] = values[i].(*sql.NullString).String
		}
		all = append(all, row)
	}
	return all
}

// Settings returns how galeratop reaches it.
func (p *ProxySQL) Settings() *balancer.Settings {
	return &balancer.Settings{
		Name: "proxysql", Kind: model.BalancerProxySQL, Address: p.Address, User: standin.RemoteAdmin,
		Password: func() string { return standin.Password }, Dial: new(net.Dialer).DialContext,
	}
}

// TOML returns its section in the config.toml of a cluster.
func (p *ProxySQL) TOML(cluster string) string {
	const section = "[[clusters.%s.balancers]]\nkind = \"proxysql\"\naddress = %q\nuser = %q\npassword = %q\n"
	return fmt.Sprintf(section, cluster, p.Address, standin.RemoteAdmin, standin.Password)
}
