package balancer

import (
	"cmp"
	"context"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// LOAD replaces the servers at runtime by mysql_servers, and so discards where the monitors have put them: reads stall, and
// servers that are offline come back. So for the moment of the LOAD, mysql_servers is given the rows of the runtime, with the
// change in them. It is never empty on the way, and would serve in each state, should somebody else load it or galeratop die.

const (
	serverColumns = "hostgroup_id, hostname, port, status, weight, comment, " +
		"gtid_port, compression, max_connections, max_replication_lag, use_ssl, max_latency_ms"
	// lockTable exists while a galeratop does so. ProxySQL has no other lock that outlasts a statement.
	lockTable = "galeratop_is_loading"
	// lockPatience is far more than the holder needs. After that, it has died.
	lockPatience = 4 * time.Second
	loadTimeout  = 20 * time.Second
)

// serverRow has the serverColumns, as they were sent.
type serverRow [12]string

const (
	groupColumn = iota
	hostColumn
	portColumn
	statusColumn
	weightColumn
	commentColumn
)

func (r serverRow) weight() int64 { return model.ParseNum(r[weightColumn]).V }

func (r serverRow) key() proxyKey {
	return proxyKey{model.ParseNum(r[groupColumn]).V, net.JoinHostPort(r[hostColumn], r[portColumn])}
}

// serverTable is the content of mysql_servers.
type serverTable map[proxyKey]serverRow

func (p *proxySQL) readServers(ctx context.Context, from string) (rows []serverRow, err error) {
	err = p.each(ctx, "SELECT "+serverColumns+" FROM "+from, len(serverRow{}), func(r db.Row) {
		var row serverRow
		for i := range row {
			row[i] = strings.Clone(r.Raw(i))
		}
		rows = append(rows, row)
	})
	return rows, err
}

func tableOf(rows []serverRow) serverTable {
	table := serverTable{}
	for _, row := range rows {
		table[row.key()] = row
	}
	return table
}

func (t serverTable) rows() []serverRow {
	return slices.SortedFunc(maps.Values(t), func(a, b serverRow) int { return slices.Compare(a[:], b[:]) })
}

// rewrite makes mysql_servers, which has some rows, have others, in their order.
func (p *proxySQL) rewrite(ctx context.Context, from, to []serverRow) error {
	if slices.Equal(from, to) {
		return nil
	}
	values, wanted := make([]string, len(to)), tableOf(to)
	for i, row := range to {
		for column := range row {
			row[column] = quote.SQLite(row[column])
		}
		values[i] = "(" + strings.Join(row[:], ", ") + ")"
	}
	var removed, statements []string
	for _, row := range from {
		if _, stays := wanted[row.key()]; !stays {
			removed = append(removed, quote.SQLite(strings.Join(row[:statusColumn], " ")))
		}
	}
	if len(values) > 0 {
		statements = append(statements, "REPLACE INTO mysql_servers ("+serverColumns+") VALUES "+strings.Join(values, ", "))
	}
	if len(removed) > 0 {
		const key = "hostgroup_id || ' ' || hostname || ' ' || port"
		statements = append(statements, "DELETE FROM mysql_servers WHERE "+key+" IN ("+strings.Join(removed, ", ")+")")
	}
	return p.execAll(ctx, statements...)
}

func (p *proxySQL) execAll(ctx context.Context, statements ...string) error {
	for _, statement := range statements {
		if err := p.session.Exec(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

func (p *proxySQL) lock(ctx context.Context) error {
	for limit := time.Now().Add(lockPatience); ; time.Sleep(50 * time.Millisecond) {
		err := p.session.Exec(ctx, "CREATE TABLE "+lockTable+" (unused INT)")
		if _, text, _ := db.ServerError(err); !strings.Contains(text, "already exists") {
			return err
		}
		if time.Now().After(limit) {
			return nil
		}
	}
}

// load applies a change to the servers at runtime, and to mysql_servers, where a LOAD by somebody else finds it.
func (p *proxySQL) load(ctx context.Context, c *proxyChange) (err error) {
	if err := p.lock(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), loadTimeout) // what is begun has to be put back
	defer cancel()
	defer func() { err = cmp.Or(err, p.session.Exec(ctx, "DROP TABLE IF EXISTS "+lockTable)) }()
	own, err := p.readServers(ctx, "mysql_servers")
	if err != nil {
		return err
	}
	loadErr := p.loadInPlaceOf(ctx, own, c)
	lent, err := p.readServers(ctx, "mysql_servers")
	if err == nil {
		err = p.rewrite(ctx, lent, own)
	}
	if err := cmp.Or(loadErr, err); err != nil {
		return err
	}
	return p.execAll(ctx, c.updates...)
}

func (p *proxySQL) loadInPlaceOf(ctx context.Context, own []serverRow, c *proxyChange) error {
	setup := &proxySetup{}
	if err := p.each(ctx, "SELECT "+galeraColumns+" FROM runtime_mysql_galera_hostgroups", 8, setup.addGalera); err != nil {
		return err
	}
	clusters := slices.DeleteFunc(setup.galera, func(g galeraGroups) bool { return !g.active })
	atRuntime, err := p.readServers(ctx, "runtime_mysql_servers WHERE status <> 'OFFLINE_HARD'")
	if err != nil {
		return err
	}
	running := tableOf(atRuntime)
	running.makeLoadable(tableOf(own), clusters)
	if err := c.check(running); err != nil {
		return err
	}
	if err := p.rewrite(ctx, own, running.rows()); err != nil {
		return err
	}
	if err := p.execAll(ctx, c.updates...); err != nil {
		return err
	}
	changed, err := p.readServers(ctx, "mysql_servers")
	if err != nil {
		return err
	}
	arranged := tableOf(changed)
	for _, g := range clusters {
		arranged.arrange(&g, c)
	}
	if err := p.rewrite(ctx, changed, arranged.rows()); err != nil {
		return err
	}
	return p.loadServersAlone(ctx)
}

// makeLoadable undoes what the runtime table does to statuses. It leaves out OFFLINE_HARD, and calls SHUNNED what ProxySQL
// would end by itself; once loaded, only the Galera monitor ends that.
func (t serverTable) makeLoadable(own serverTable, clusters []galeraGroups) {
	for key, row := range t {
		monitored := slices.ContainsFunc(clusters, func(g galeraGroups) bool { return g.has(key.group) })
		if row[statusColumn] == shunned && !monitored && !strings.EqualFold(own[key][statusColumn], shunned) {
			t.put(key.group, key.address, row, online)
		}
	}
	for key, row := range own {
		if _, runs := t[key]; !runs && strings.EqualFold(row[statusColumn], offlineHard) {
			t[key] = row
		}
	}
}

func (t serverTable) put(group int64, address string, row serverRow, status string) {
	row[groupColumn], row[statusColumn] = strconv.FormatInt(group, 10), status
	t[proxyKey{group, address}] = row
}

func (t serverTable) live(group int64, address string) bool {
	row, found := t[proxyKey{group, address}]
	return found && !strings.EqualFold(row[statusColumn], offlineHard)
}

// arrange chooses the writers among the servers that the monitor has found fit, as its next check will. Until then a writer
// of weight 0 would take no writes.
func (t serverTable) arrange(g *galeraGroups, c *proxyChange) {
	fit := t.fitToWrite(g)
	order := slices.SortedFunc(maps.Keys(fit), func(a, b string) int { return byPreference(a, fit[a].weight(), b, fit[b].weight()) })
	for i, address := range order {
		row, writes := fit[address], int64(i) < g.maxWriters
		wasWriter := t.live(g.writer, address)
		for _, group := range []int64{g.writer, g.backup, g.reader} {
			delete(t, proxyKey{group, address})
		}
		// A row that is gone ends its connections, also those that no list of sessions shows.
		cut := slices.Contains(c.addresses, address) && (c.change == Cut || c.change == Dismiss)
		switch {
		case writes:
			t.put(g.writer, address, row, online)
		case wasWriter && !cut:
			t.put(g.writer, address, row, shunned)
		}
		if !writes {
			t.put(g.backup, address, row, online)
		}
		reads := g.writersRead && (!writes || !g.onlySparesRead)
		if reads && (!cut || c.change == Dismiss) {
			t.put(g.reader, address, row, online)
		}
	}
}

func (t serverTable) fitToWrite(g *galeraGroups) map[string]serverRow {
	fit := map[string]serverRow{}
	for key, row := range t {
		candidate := key.group == g.writer || key.group == g.backup
		if candidate && t.live(key.group, key.address) && !t.live(g.offline, key.address) {
			fit[key.address] = row
		}
	}
	return fit
}

// byPreference orders servers as the monitor does: by weight, host and port, each descending.
func byPreference(a string, weightA int64, b string, weightB int64) int {
	hostA, portA, _ := net.SplitHostPort(a)
	hostB, portB, _ := net.SplitHostPort(b)
	byPort := cmp.Compare(model.ParseNum(portA).V, model.ParseNum(portB).V)
	return -cmp.Or(cmp.Compare(weightA, weightB), cmp.Compare(hostA, hostB), byPort)
}
