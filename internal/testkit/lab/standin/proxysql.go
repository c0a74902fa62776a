package standin

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/demo/protocol"
	"github.com/galeratop/galeratop/model"
)

// The accounts of ProxySQL. Every connection counts as one from another host.
const (
	LocalAdmin  = "admin" // is refused
	RemoteAdmin = "radmin"
	Stats       = "stats" // sees neither configuration nor runtime tables
)

// ProxySQL is the admin port of one. Its monitor runs only when Check is called.
type ProxySQL struct {
	*port
	user string

	mu         sync.Mutex
	tables     map[string]*table
	servers    []Row // at runtime, including those that are OFFLINE_HARD and still in use
	nodes      map[string]Node
	version    int // of the checksum
	clock      int
	readOnly   bool
	statements []string
	conns      []net.Conn
}

// The tables, with those of their columns that mean something here.
var schema = map[string]string{
	"mysql_servers": "hostgroup_id hostname port status weight comment " +
		"gtid_port compression max_connections max_replication_lag use_ssl max_latency_ms",
	"proxysql_servers": "hostname port",
	"mysql_galera_hostgroups": "writer_hostgroup backup_writer_hostgroup reader_hostgroup offline_hostgroup active max_writers " +
		"writer_is_also_reader max_transactions_behind",
	"mysql_replication_hostgroups": "writer_hostgroup reader_hostgroup",
	"mysql_users":                  "username default_hostgroup",
	"mysql_query_rules": "active match_digest match_pattern destination_hostgroup " +
		"comment username digest",
	"global_variables":            "variable_name variable_value",
	"sqlite_master":               "name",
	"runtime_global_variables":    "variable_name variable_value",
	"stats_mysql_global":          "Variable_Name Variable_Value",
	"scheduler":                   "id active filename",
	"runtime_checksums_values":    "name version checksum",
	"stats_mysql_connection_pool": "hostgroup srv_host srv_port status ConnUsed ConnFree Queries",
	"stats_mysql_processlist": "SessionID cli_host cli_port hostgroup l_srv_host l_srv_port srv_host srv_port " +
		"user command time_ms info status_flags",
	"monitor.mysql_server_galera_log": "hostname port time_start_us primary_partition read_only wsrep_local_recv_queue " +
		"wsrep_local_state wsrep_desync wsrep_reject_queries pxc_maint_mode error",
	"monitor.mysql_server_ping_log": "hostname port time_start_us ping_error",
}

// Server returns a row of mysql_servers.
func Server(hostgroup int, address string, weight int) Row {
	host, port, _ := net.SplitHostPort(address)
	return Row{
		"hostgroup_id": strconv.Itoa(hostgroup), "hostname": host, "port": port, "status": online,
		"weight": strconv.Itoa(weight), "max_connections": "1000",
	}
}

// Galera returns a row of mysql_galera_hostgroups with one writer, which also reads. The hostgroups that follow the writers'
// are for backup writers, readers and offline servers.
func Galera(writers int) Row {
	return Row{
		"writer_hostgroup": strconv.Itoa(writers), "backup_writer_hostgroup": strconv.Itoa(writers + 1),
		"reader_hostgroup": strconv.Itoa(writers + 2), "offline_hostgroup": strconv.Itoa(writers + 3),
		"active": "1", "max_writers": "1", "writer_is_also_reader": "1", "max_transactions_behind": "100",
	}
}

// GaleraTables returns the usual configuration of one cluster, in hostgroups 10 to 13. It prefers the earlier addresses.
func GaleraTables(addresses ...string) map[string][]Row {
	tables := map[string][]Row{"mysql_galera_hostgroups": {Galera(10)}, "mysql_users": {{"default_hostgroup": "10"}}}
	for i, address := range addresses {
		tables["mysql_servers"] = append(tables["mysql_servers"], Server(10, address, 100-i))
	}
	return tables
}

// StartProxySQL starts one that knows the given account, has loaded the tables to runtime, and has checked its servers once.
func StartProxySQL(tb testing.TB, user string, tables map[string][]Row) *ProxySQL {
	tb.Helper()
	p := &ProxySQL{port: newPort(), user: user, tables: map[string]*table{}, nodes: map[string]Node{}}
	for name, columns := range schema {
		p.tables[name] = &table{strings.Fields(columns), cloneRows(tables[name])}
		if strings.HasPrefix(name, "mysql_") || name == "scheduler" || name == "proxysql_servers" {
			p.tables["runtime_"+name] = &table{strings.Fields(columns), cloneRows(tables[name])}
		}
	}
	p.commit(p.tables["mysql_servers"].rows)
	p.Check()
	var accepting, serving sync.WaitGroup
	accepting.Go(func() {
		for conn, err := p.Accept(); err == nil; conn, err = p.Accept() {
			p.locked(func() { p.conns = append(p.conns, conn) })
			serving.Go(func() { p.serve(conn) })
		}
	})
	tb.Cleanup(func() {
		_ = p.Close()
		accepting.Wait()
		p.HangUp()
		serving.Wait()
	})
	return p
}

func cloneRows(rows []Row) []Row {
	clones := make([]Row, len(rows))
	for i, row := range rows {
		clones[i] = maps.Clone(row)
	}
	return clones
}

func (p *ProxySQL) locked(do func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	do()
}

// Settings returns the way to it.
func (p *ProxySQL) Settings() *balancer.Settings {
	return p.settings(model.BalancerProxySQL, "proxysql:6032", p.user)
}

// HangUp closes the connections to the admin port.
func (p *ProxySQL) HangUp() {
	p.locked(func() {
		for _, conn := range p.conns {
			_ = conn.Close()
		}
	})
}

// Statements returns what the admin port has been sent since the last call.
func (p *ProxySQL) Statements() (sent []string) {
	p.locked(func() { sent, p.statements = p.statements, nil })
	return sent
}

// Rows returns a table.
func (p *ProxySQL) Rows(name string) (rows []Row) {
	p.locked(func() { rows = cloneRows(p.find(name).rows) })
	return rows
}

// Admin runs statements as another administrator would.
func (p *ProxySQL) Admin(tb testing.TB, statements ...string) {
	tb.Helper()
	for _, sql := range statements {
		var err error
		p.locked(func() { _, err = p.run(sql, p.find) })
		if err != nil {
			tb.Fatalf("%s: %v", sql, err)
		}
	}
}

func (p *ProxySQL) serve(conn net.Conn) {
	defer func() { _ = conn.Close() }()
	if p.user == LocalAdmin {
		conn = localOnly{conn}
	}
	server := protocol.Server{Version: "8.0.11", User: p.user, Password: Password}
	session, err := server.Handshake(conn, adminSession{p})
	for err == nil {
		err = session.Answer()
	}
}

// localOnly turns the packet that accepts a login into ProxySQL's refusal.
type localOnly struct{ net.Conn }

func (c localOnly) Write(packet []byte) (int, error) {
	const lengthOfOK = 7
	if accepts := len(packet) == 4 && packet[0] == lengthOfOK; !accepts { // headers are written by themselves
		return c.Conn.Write(packet)
	}
	const refusal = "\xff\x10\x04#42000User 'admin' can only connect locally"
	_, _ = c.Conn.Write(append([]byte{byte(len(refusal)), 0, 0, packet[3]}, refusal...))
	return 0, net.ErrClosed
}

type adminSession struct{ *ProxySQL }

func (adminSession) Use(string) error { return nil }

func (a adminSession) Query(sql string) (result *protocol.Result, err error) {
	a.locked(func() {
		a.statements = append(a.statements, sql)
		result, err = a.run(sql, func(name string) *table {
			if a.user == Stats && !strings.HasPrefix(name, "stats_") && !strings.HasPrefix(name, "monitor.") {
				return nil
			}
			return a.find(name)
		})
	})
	if err != nil {
		return nil, &protocol.Error{Code: 1045, State: "28000", Message: "ProxySQL Admin Error: " + err.Error()}
	}
	return result, nil
}

func (p *ProxySQL) run(sql string, find func(string) *table) (*protocol.Result, error) {
	s := newStatement(sql)
	switch isAdmin := find("mysql_servers") != nil; {
	case sql == "SHOW GLOBAL VARIABLES LIKE 'read_only'":
		return resultOf(2, [][]string{{"read_only", map[bool]string{true: "ON", false: "OFF"}[p.readOnly]}}), nil
	case s.accept("SELECT"):
		columns, rows := s.query(find)
		return resultOf(columns, rows), s.err
	case slices.Contains([]string{"UPDATE", "REPLACE", "DELETE", "CREATE", "DROP"}, s.tokens[0]):
		return nil, p.write(s, find)
	case isAdmin && sql == "LOAD MYSQL SERVERS TO RUNTIME":
		p.tables["runtime_mysql_galera_hostgroups"].rows = cloneRows(p.tables["mysql_galera_hostgroups"].rows)
		p.commit(p.tables["mysql_servers"].rows)
	case isAdmin && (sql == "PROXYSQL READONLY" || sql == "PROXYSQL READWRITE"):
		p.readOnly = sql == "PROXYSQL READONLY"
	case isAdmin && strings.HasPrefix(sql, "KILL CONNECTION "):
		sessions, id := p.tables["stats_mysql_processlist"], s.tokens[2]
		i := slices.IndexFunc(sessions.rows, func(r Row) bool { return r["SessionID"] == id })
		if i < 0 {
			return nil, fmt.Errorf("unknown thread id: %s", id)
		}
		sessions.rows = slices.Delete(sessions.rows, i, i+1)
	default:
		s.fail("near %q: syntax error", s.next())
	}
	return nil, s.err
}

func (p *ProxySQL) write(s *statement, find func(string) *table) error {
	if p.readOnly {
		return errors.New("attempt to write a readonly database")
	}
	switch s.next() {
	case "UPDATE":
		s.update(find)
	case "REPLACE":
		s.replace(find)
	case "DELETE":
		s.delete(find)
	case "CREATE":
		name := s.tokens[1]
		if p.tables[name] != nil {
			return fmt.Errorf("table %s already exists", name)
		}
		p.tables[name] = &table{}
	case "DROP":
		delete(p.tables, s.tokens[len(s.tokens)-1])
	}
	return s.err
}

// WithoutColumn makes it an older release.
func (p *ProxySQL) WithoutColumn(name, column string) {
	p.locked(func() {
		p.tables[name].columns = slices.DeleteFunc(p.tables[name].columns, func(c string) bool { return c == column })
	})
}

func resultOf(columns int, rows [][]string) *protocol.Result {
	result := &protocol.Result{Columns: slices.Repeat([][]byte{protocol.Column("c")}, columns)}
	for _, row := range rows {
		var packet []byte
		for _, value := range row {
			if value == "" {
				packet = append(packet, protocol.Null)
			} else {
				packet = protocol.AppendText(packet, value)
			}
		}
		result.Rows = append(result.Rows, packet)
	}
	return result
}

// find fills the tables that ProxySQL fills when they are read.
func (p *ProxySQL) find(name string) *table {
	t := p.tables[name]
	switch name {
	case "runtime_checksums_values":
		t.rows = []Row{{"name": "mysql_servers", "version": "1", "checksum": fmt.Sprintf("0x%016X", p.version)}}
	case "runtime_mysql_servers":
		p.purge()
		t.rows = p.servers
	case "stats_mysql_connection_pool":
		t.rows = nil
		for _, s := range p.servers {
			t.rows = append(t.rows, Row{
				"hostgroup": s["hostgroup_id"], "srv_host": s["hostname"], "srv_port": s["port"], "status": s["status"],
				"ConnUsed": strconv.Itoa(p.used(s)), "ConnFree": "7", "Queries": strconv.Itoa(p.used(s)),
			})
		}
	}
	return t
}
