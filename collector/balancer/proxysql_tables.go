package balancer

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

// The values of a server's status. The statistics also know SHUNNED_REPLICATION_LAG.
const (
	online      = "ONLINE"
	shunned     = "SHUNNED"
	offlineSoft = "OFFLINE_SOFT"
	offlineHard = "OFFLINE_HARD" // also of a row that was removed or moved, until its last connection ends
)

// proxyKey is a server in a hostgroup.
type proxyKey struct {
	group   int64
	address string
}

// galeraGroups is a row of mysql_galera_hostgroups.
type galeraGroups struct {
	writer, backup, reader, offline int64
	active, writersRead             bool
	onlySparesRead                  bool // writer_is_also_reader is 2
	maxWriters, maxQueue            int64
}

const galeraColumns = "writer_hostgroup, backup_writer_hostgroup, reader_hostgroup, offline_hostgroup, active, " +
	"writer_is_also_reader, max_writers, max_transactions_behind"

func (g *galeraGroups) has(group int64) bool {
	return group == g.writer || group == g.backup || group == g.reader || group == g.offline
}

// proxySetup is what people configure. ProxySQL writes all its servers to its log whenever their runtime tables are read, so
// this is read again only when a checksum tells of a change, and after setupAge for the parts that have none.
type proxySetup struct {
	checksums string
	read      time.Time
	galera    []galeraGroups
	weights   map[proxyKey]int64       // under anyGroup, that of the server's last row
	drained   []string                 // the addresses whose weights galeratop has taken
	removed   []proxyKey               // OFFLINE_HARD in mysql_servers; the runtime tables drop such rows
	roles     map[int64]model.PoolRole // of the hostgroups that a user, a rule or replication leads to
	scripted  bool                     // the scheduler runs something
	clustered bool                     // it has peers in a ProxySQL Cluster
	readOnly  string
	limits    map[proxyKey]int64 // max_connections, like weights
	rules     []model.QueryRule  // that a galeratop has added

	digests      bool // mysql-query_digests
	digestLength int
	wait         time.Duration // see waitVariable
	release      model.Release
	editsAside   bool // see editedPrefix
}

const (
	setupAge      = 5 * time.Minute
	adminReadOnly = "ProxySQL's administration is read-only: PROXYSQL READWRITE ends that"
)

func (p *proxySQL) refreshSetup(ctx context.Context, now time.Time) error {
	var checksums strings.Builder
	err := p.each(ctx, "SELECT version, checksum FROM runtime_checksums_values", 2, func(r db.Row) {
		checksums.WriteString(r.Text(0, 20) + r.Text(1, 20))
	})
	if err != nil {
		return err
	}
	if p.setup == nil || p.setup.checksums != checksums.String() || now.Sub(p.setup.read) > setupAge {
		setup := &proxySetup{
			checksums: checksums.String(), read: now,
			weights: map[proxyKey]int64{}, limits: map[proxyKey]int64{}, roles: map[int64]model.PoolRole{},
		}
		if err := p.readSetup(ctx, setup); err != nil {
			return err
		}
		p.setup = setup
	} else if p.setup.readOnly == "" { // a refusal must end with its reason; the opposite shows when a change is tried
		return nil
	}
	return p.each(ctx, "SHOW GLOBAL VARIABLES LIKE 'read_only'", 2, func(r db.Row) {
		p.setup.readOnly = ""
		if r.Raw(1) == "ON" {
			p.setup.readOnly = adminReadOnly
		}
	})
}

func (p *proxySQL) readSetup(ctx context.Context, s *proxySetup) error {
	for _, query := range []struct {
		columns, from string
		row           func(db.Row)
	}{
		{galeraColumns, "runtime_mysql_galera_hostgroups", s.addGalera},
		{
			"hostgroup_id, hostname, port, weight, comment, max_connections",
			"runtime_mysql_servers WHERE status <> 'OFFLINE_HARD'", s.addServer,
		},
		{"comment, username, digest, destination_hostgroup", ownRules, s.addOwnRule},
		{"variable_name, variable_value", "runtime_global_variables WHERE variable_name LIKE 'mysql-%'", s.addVariable},
		{"variable_name, variable_value", "global_variables WHERE variable_name = 'admin-version'", s.addVariable},
		{"name", setAsideTables, func(db.Row) { s.editsAside = true }},
		{
			"hostgroup_id, hostname, port", "mysql_servers WHERE UPPER(status) = 'OFFLINE_HARD'",
			func(r db.Row) { s.removed = append(s.removed, proxyKeyOf(r)) },
		},
		// Of the next three, a later one knows better what a hostgroup is for.
		{"DISTINCT destination_hostgroup, match_digest, match_pattern", "runtime_mysql_query_rules WHERE active = 1", s.addRule},
		{"DISTINCT default_hostgroup", "runtime_mysql_users", func(r db.Row) { s.roles[r.Num(0).V] = model.PoolWrites }},
		{"writer_hostgroup, reader_hostgroup", "runtime_mysql_replication_hostgroups", func(r db.Row) {
			s.roles[r.Num(0).V], s.roles[r.Num(1).V] = model.PoolWrites, model.PoolReads
		}},
		{"id", "runtime_scheduler WHERE active = 1", func(db.Row) { s.scripted = true }},
		{"port", "runtime_proxysql_servers", func(db.Row) { s.clustered = true }},
	} {
		if err := p.each(ctx, "SELECT "+query.columns+" FROM "+query.from, strings.Count(query.columns, ",")+1, query.row); err != nil {
			return err
		}
	}
	return nil
}

func proxyKeyOf(r db.Row) proxyKey { return proxyKey{r.Num(0).V, proxyAddress(r, 1)} }

const anyGroup = -1

func (s *proxySetup) addVariable(r db.Row) {
	switch r.Raw(0) {
	case "mysql-query_digests":
		s.digests = r.Raw(1) == "true"
	case "mysql-query_digests_max_digest_length":
		s.digestLength = int(r.Num(1).V)
	case waitVariable:
		s.wait = r.Duration(1, time.Millisecond)
	case "admin-version":
		s.release = model.ParseRelease(r.Raw(1))
	}
}

func (s *proxySetup) addServer(r db.Row) {
	key, weight := proxyKeyOf(r), r.Num(3).Or(1)
	s.weights[key], s.weights[proxyKey{anyGroup, key.address}] = weight, weight
	s.limits[key], s.limits[proxyKey{anyGroup, key.address}] = r.Num(5).V, r.Num(5).V
	if weight == 0 && strings.HasPrefix(r.Raw(4), drainMark) {
		s.drained = append(s.drained, key.address)
	}
}

// weight also knows a row that the monitor has moved since the setup was read: its weight went with it.
func (s *proxySetup) weight(key proxyKey) int64 {
	for _, key := range []proxyKey{key, {anyGroup, key.address}} {
		if weight, known := s.weights[key]; known {
			return weight
		}
	}
	return 1
}

func (s *proxySetup) addGalera(r db.Row) {
	s.galera = append(s.galera, galeraGroups{
		writer: r.Num(0).V, backup: r.Num(1).V, reader: r.Num(2).V, offline: r.Num(3).V,
		active: r.Num(4).V != 0, writersRead: r.Num(5).V != 0, maxWriters: r.Num(6).V, maxQueue: r.Num(7).V,
		onlySparesRead: r.Num(5).V == 2,
	})
}

// addRule takes a hostgroup for one of reads if all rules that lead there ask for a SELECT that does not lock.
func (s *proxySetup) addRule(r db.Row) {
	group, pattern := r.Num(0), strings.ToUpper(r.Raw(1)+r.Raw(2))
	switch {
	case !group.Known:
	case !strings.Contains(pattern, "SELECT") || strings.Contains(pattern, "UPDATE"):
		s.roles[group.V] = model.PoolWrites
	case s.roles[group.V] == "":
		s.roles[group.V] = model.PoolReads
	}
}

// proxyRow is a row of stats_mysql_connection_pool.
type proxyRow struct {
	status        string // "" if there is no such row
	used, queries int64
}

// live reports whether the server is in the hostgroup.
func (r proxyRow) live() bool { return r.status != "" && r.status != offlineHard }

// galeraCheck is the newest result of the Galera monitor for a server.
type galeraCheck struct {
	failure                                             string
	primary, readOnly, desync, rejects, maintenanceMode bool
	state, queue                                        int64
}

// proxyState is what changes by itself.
type proxyState struct {
	rows   map[proxyKey]proxyRow
	checks map[string]galeraCheck // by address; read only while a server is out
	pings  map[string]string      // likewise; the newest ping's error
}

func (p *proxySQL) readState(ctx context.Context) (*proxyState, error) {
	s := &proxyState{rows: map[proxyKey]proxyRow{}, checks: map[string]galeraCheck{}, pings: map[string]string{}}
	const pool = "SELECT hostgroup, srv_host, srv_port, status, ConnUsed, Queries FROM stats_mysql_connection_pool"
	err := p.each(ctx, pool, 6, func(r db.Row) { s.rows[proxyKeyOf(r)] = proxyRow{r.Word(3, 32), max(r.Num(4).V, 0), r.Num(5).V} })
	if err != nil {
		return nil, err
	}
	var offline, isShunned bool
	for key, row := range s.rows {
		i := slices.IndexFunc(p.setup.galera, func(g galeraGroups) bool { return g.has(key.group) })
		spare := i >= 0 && s.rows[proxyKey{p.setup.galera[i].backup, key.address}].live()
		offline = offline || (i >= 0 && key.group == p.setup.galera[i].offline && row.live())
		isShunned = isShunned || (row.status == shunned && !spare)
	}
	const pings = "SELECT hostname, port, MAX(time_start_us), ping_error FROM monitor.mysql_server_ping_log GROUP BY hostname, port"
	if offline {
		err = p.readChecks(ctx, s)
	}
	if isShunned && !db.Broken(err) {
		err = p.each(ctx, pings, 4, func(r db.Row) { s.pings[proxyAddress(r, 0)] = r.Text(3, maxReason) })
	}
	if db.Broken(err) { // otherwise only a reason is missing: the monitor's tables are locked now and then
		return nil, err
	}
	return s, nil
}

func (p *proxySQL) readChecks(ctx context.Context, s *proxyState) error {
	// With MAX, SQLite takes the other columns from the same row.
	const checks = "SELECT hostname, port, MAX(time_start_us), error, primary_partition, read_only, wsrep_desync, wsrep_reject_queries, " +
		"%s, wsrep_local_state, wsrep_local_recv_queue FROM monitor.mysql_server_galera_log GROUP BY hostname, port"
	err := p.each(ctx, fmt.Sprintf(checks, "pxc_maint_mode"), 11, s.addCheck)
	if _, text, _ := db.ServerError(err); strings.Contains(text, "no such column") { // up to 2.0.8
		return p.each(ctx, fmt.Sprintf(checks, "'NO'"), 11, s.addCheck)
	}
	return err
}

func (s *proxyState) addCheck(r db.Row) {
	yes := func(column int) bool { return r.Raw(column) == "YES" }
	s.checks[proxyAddress(r, 0)] = galeraCheck{
		failure: r.Text(3, maxReason), primary: yes(4), readOnly: yes(5), desync: yes(6), rejects: yes(7), maintenanceMode: yes(8),
		state: r.Num(9).V, queue: r.Num(10).V,
	}
}
