package balancer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
)

// A LOAD applies a whole table, with the edits that other people have not loaded yet. So for the moment of our LOAD,
// each edited row is replaced by the one that runs. ProxySQL has no transactions, and our connection can be lost at any
// statement. Both versions of those rows are therefore kept in ProxySQL, where the next galeratop finds them.

// module is what one LOAD applies.
type module struct {
	load   string
	tables []editedTable
}

// editedTable is a table in memory, whose twin at runtime has the same columns.
type editedTable struct{ name, key, where string }

var (
	queryRules = module{"LOAD MYSQL QUERY RULES TO RUNTIME", []editedTable{
		{"mysql_query_rules", "rule_id", "1"},
		{"mysql_query_rules_fast_routing", "username, schemaname, flagIN", "1"},
	}}
	variables = module{"LOAD MYSQL VARIABLES TO RUNTIME", []editedTable{
		{"global_variables", "variable_name", "variable_name LIKE 'mysql-%'"},
	}}
	// hostgroupTables are loaded with the servers. Older releases lack some.
	hostgroupTables = []editedTable{
		{"mysql_galera_hostgroups", "writer_hostgroup", "1"},
		{"mysql_replication_hostgroups", "writer_hostgroup", "1"},
		{"mysql_group_replication_hostgroups", "writer_hostgroup", "1"},
		{"mysql_aws_aurora_hostgroups", "writer_hostgroup", "1"},
		{"mysql_hostgroup_attributes", "hostgroup_id", "1"},
		{"mysql_servers_ssl_params", "hostname, port, username", "1"},
	}
)

// The table with the edited rows is made last and dropped first, so it is the sign that both exist.
const editedPrefix, runningPrefix = "galeratop_pending_", "galeratop_running_"

var setAsideTables = "sqlite_master WHERE name LIKE " + quote.SQLite(editedPrefix+"%")

func (t editedTable) setAside() []string {
	const differences = "CREATE TABLE %[1]s AS SELECT * FROM %[2]s WHERE %[4]s EXCEPT SELECT * FROM %[3]s WHERE %[4]s"
	edited, running := editedPrefix+t.name, runningPrefix+t.name
	return append([]string{
		"DROP TABLE IF EXISTS " + running,
		fmt.Sprintf(differences, running, "runtime_"+t.name, t.name, t.where),
		fmt.Sprintf(differences, edited, t.name, "runtime_"+t.name, t.where),
	}, t.exchange(edited, running)...)
}

func (t editedTable) putBack() []string {
	edited, running := editedPrefix+t.name, runningPrefix+t.name
	return append(t.exchange(running, edited), "DROP TABLE "+edited, "DROP TABLE "+running)
}

// exchange replaces the rows that are in one table by those of another. It can be repeated.
func (t editedTable) exchange(out, in string) []string {
	const remove = "DELETE FROM %[1]s WHERE (%[2]s) IN (SELECT %[2]s FROM %[3]s EXCEPT SELECT %[2]s FROM %[4]s)"
	return []string{"REPLACE INTO " + t.name + " SELECT * FROM " + in, fmt.Sprintf(remove, t.name, t.key, out, in)}
}

// loadAlone applies one statement twice: to the edited rows, which come back afterwards, and to those that are loaded.
func (p *proxySQL) loadAlone(ctx context.Context, m module, change string) error {
	statements := []string{change}
	for _, t := range m.tables {
		statements = append(statements, t.setAside()...)
	}
	err := p.execAll(ctx, append(statements, change, m.load)...)
	return cmp.Or(err, p.putBackEdits(ctx))
}

// loadServersAlone loads mysql_servers, and no edit of the other tables that go with it.
func (p *proxySQL) loadServersAlone(ctx context.Context) error {
	if err := p.putBackEdits(ctx); err != nil {
		return err
	}
	var statements []string
	err := p.each(ctx, "SELECT name FROM sqlite_master", 1, func(r db.Row) {
		if at := slices.IndexFunc(hostgroupTables, func(t editedTable) bool { return t.name == r.Raw(0) }); at >= 0 {
			statements = append(statements, hostgroupTables[at].setAside()...)
		}
	})
	if err != nil {
		return err
	}
	err = p.execAll(ctx, append(statements, loadServers)...)
	return cmp.Or(err, p.putBackEdits(ctx))
}

func (p *proxySQL) readSetAside(ctx context.Context) (tables []string, err error) {
	err = p.each(ctx, "SELECT name FROM "+setAsideTables, 1, func(r db.Row) {
		tables = append(tables, strings.TrimPrefix(r.Text(0, maxName), editedPrefix))
	})
	return tables, err
}

func (p *proxySQL) putBackEdits(ctx context.Context) error {
	aside, err := p.readSetAside(ctx)
	if err != nil {
		return err
	}
	var statements []string
	for _, t := range slices.Concat(queryRules.tables, variables.tables, hostgroupTables) {
		if slices.Contains(aside, t.name) {
			statements = append(statements, t.putBack()...)
		}
	}
	return p.execAll(ctx, statements...)
}

// edit runs work on a new reading of the setup, while no other galeratop loads anything. What is begun is finished,
// even if the context ends.
func (p *proxySQL) edit(ctx context.Context, work func(context.Context) error) error {
	return p.withSession(ctx, func() (err error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), loadTimeout)
		defer cancel()
		if err := p.lock(ctx); err != nil {
			return err
		}
		defer func() {
			p.setup = nil
			err = cmp.Or(err, p.session.Exec(ctx, "DROP TABLE IF EXISTS "+lockTable))
		}()
		if err := p.putBackEdits(ctx); err != nil {
			return err
		}
		p.setup = nil
		if err := p.refreshSetup(ctx, time.Now()); err != nil {
			return err
		}
		return work(ctx)
	})
}

// hasPendingRules compares the two tables that the rules are loaded from with those at runtime.
func (p *proxySQL) hasPendingRules(ctx context.Context) (pending bool, err error) {
	edited, err := p.readRules(ctx, "mysql_query_rules")
	if err != nil {
		return false, err
	}
	running, err := p.readRules(ctx, "runtime_mysql_query_rules")
	if err != nil {
		return false, err
	}
	const only = "SELECT 1 FROM (SELECT * FROM %s EXCEPT SELECT * FROM %s)"
	const routes, runningRoutes = "mysql_query_rules_fast_routing", "runtime_mysql_query_rules_fast_routing"
	differences := fmt.Sprintf(only, routes, runningRoutes) + " UNION " + fmt.Sprintf(only, runningRoutes, routes)
	err = p.each(ctx, differences, 1, func(db.Row) { pending = true })
	return err == nil && (pending || !slices.Equal(edited, running)), err
}

// readRules returns a line for each active rule. ProxySQL spells digests and modifiers anew when it loads them.
func (p *proxySQL) readRules(ctx context.Context, table string) (lines []string, err error) {
	sql := "SELECT digest, re_modifiers, * FROM " + table + " WHERE active = 1 ORDER BY rule_id"
	const added = 2 // columns before those of the table
	const digestColumn, modifiersColumn = added + 8, added + 12
	err = p.session.Rows(ctx, sql, maxProxyRows, func(r db.Row) {
		digest, _ := strconv.ParseUint(r.Raw(0), 0, 64)
		modifiers := strings.ToUpper(r.Raw(1))
		caseless, global := strings.Contains(modifiers, "CASELESS"), strings.Contains(modifiers, "GLOBAL")
		fields := []string{fmt.Sprint(digest, caseless, global)}
		for i := added; i < len(r); i++ {
			if i != digestColumn && i != modifiersColumn {
				fields = append(fields, r.Raw(i))
			}
		}
		lines = append(lines, strings.Join(fields, "\x00"))
	})
	return lines, err
}
