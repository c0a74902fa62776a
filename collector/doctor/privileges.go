package doctor

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	needs "github.com/galeratop/galeratop/collector/db/privilege"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/dialect"
)

// privilege is a grant and what it is for.
type privilege struct {
	id      string
	purpose purpose // none for a wide grant that only adds a detail: it is offered alone, with its risk
	names   string  // as in GRANT; "" if this server has no use for it
	on      string  // "" for *.*
	without string
	// probe is a reading statement that the server refuses without the privilege. It settles what roles and wider
	// grants add up to. Privileges to act cannot be tried, so they are looked up in SHOW GRANTS.
	probe string
	reads []string    // names of the collector's statements that must work once the probe does
	need  *needs.Need // of an action
}

// String returns the privilege as GRANT has it.
func (p *privilege) String() string { return p.names + " ON " + cmp.Or(p.on, "*.*") }

// gap is the result for an account that lacks the privilege.
func (p *privilege) gap(account string) Check {
	c := Check{ID: p.id, Status: Optional, Text: p.String(), Without: []string{p.without}, purpose: p.purpose}
	c.Fix.SQL = []string{"GRANT " + c.Text + " TO " + account + ";"}
	if p.purpose == watching {
		c.Status = Missing
	}
	return c
}

// spelling is a privilege's name from a release on.
type spelling struct {
	since model.Release
	name  string
}

// spell returns the last name that the server knows, or "".
func spell(s *model.Server, mariaDB, mySQL []spelling) (name string) {
	all := mySQL
	if s.Flavour == model.FlavourMariaDB {
		all = mariaDB
	}
	for _, one := range all {
		if s.Release >= one.since {
			name = one.name
		}
	}
	return name
}

// toWatch lists the privileges that the console and check use.
func toWatch(s *model.Server) []privilege {
	type names = []spelling
	const client = "REPLICATION CLIENT"
	links, replicas := "SHOW SLAVE STATUS", "SHOW SLAVE HOSTS"
	if s.Flavour != model.FlavourMariaDB && s.Release >= 80022 {
		links, replicas = "SHOW REPLICA STATUS", "SHOW REPLICAS"
	}
	members := ""
	if db.HasProvider(s) {
		members = spell(s, names{{100400, "SELECT"}}, names{{80000, "SELECT"}})
	}
	return []privilege{
		{
			id: "process", purpose: watching, names: "PROCESS", probe: needs.ProcessProbe,
			without: "other accounts' processes, transactions and locks; the verdict is never OK",
			reads:   []string{"processes", "transactions", "row locks", "latest deadlock"},
		},
		{
			id: "members", purpose: watching, names: members, on: "mysql.wsrep_cluster_members",
			probe: "SELECT 1 FROM mysql.wsrep_cluster_members LIMIT 0", without: "names of members that do not answer, and arbitrators",
			reads: []string{"members"},
		},
		{
			id: "replication", purpose: watching, probe: links, without: "asynchronous replication: lag and errors",
			names: spell(s, names{{0, client}, {100502, "REPLICATION SLAVE ADMIN"}, {100509, "SLAVE MONITOR"}}, names{{0, client}}),
			reads: []string{"replication sources"},
		},
		{
			id: "binary-logs", purpose: watching, names: spell(s, names{{0, client + ", REPLICATION SLAVE"}, {100502, "BINLOG MONITOR"}}, nil),
			probe: "SHOW MASTER STATUS", reads: []string{"oldest binary log", "newest binary log"},
			without: "binary logs that were purged before a replica read them; binlog filters, which preflight reads too",
		},
		{
			id: "rebuilt", purpose: watching, names: spell(s, names{{0, "SELECT"}}, nil), on: "mysql.gtid_slave_pos",
			probe: "SELECT 1 FROM mysql.gtid_slave_pos LIMIT 0", without: "whether the node was rebuilt by SST since it started",
			reads: []string{"files"},
		},
		{
			id: "read-performance-schema", purpose: watching, names: "SELECT", on: "performance_schema.*",
			probe: "SELECT 1 FROM performance_schema.events_statements_summary_by_digest, performance_schema.threads, " +
				"performance_schema.setup_instruments, performance_schema.host_cache LIMIT 0",
			without: "all performance_schema data: top statements, failing statements, refused hosts",
			reads:   []string{"digests", "failed statements", "failed digests", "refused hosts", "refused logins", "row waits"},
		},
		{
			id: "replicas", probe: replicas, without: "the addresses that replicas register with their source",
			names: spell(s, names{{0, "REPLICATION SLAVE"}, {100502, "REPLICATION MASTER ADMIN"}}, names{{0, "REPLICATION SLAVE"}}),
			reads: []string{"registered replicas"},
		},
		{
			id: "accounts", names: "SELECT", on: "mysql.user", probe: "SELECT 1 FROM mysql.user LIMIT 0",
			without: "which account is at its limit of connections (the grant also shows password hashes)",
			reads:   []string{"account limits"},
		},
		{
			id: "file", names: spell(s, names{{0, "FILE"}}, nil),
			without: "which disk is full (the grant also lets the account read and write the server's files)",
		},
	}
}

// beyondWatching lists the privileges of the other commands, and of actions.
func beyondWatching(s *model.Server) []privilege {
	all := []privilege{
		{
			id: "tables", purpose: reporting, names: "SELECT",
			without: "report and verify: they read only the tables that the account may see",
		},
		{id: "definitions", purpose: reporting, names: "SHOW VIEW, EVENT, TRIGGER", without: "views, events and triggers in report"},
		{id: "kill", purpose: killing, need: &needs.Kill, without: "killing other accounts' queries"},
		{id: "settings", purpose: operating, need: &needs.Settings, without: "changing settings, desync, pc.bootstrap"},
		{id: "shutdown", purpose: operating, need: &needs.Shutdown, without: "stopping the node over SQL"},
		{
			id: "control-replication", purpose: operating, need: &needs.Replication,
			without: "starting and stopping replication, changing its source",
		},
		{id: "alter", purpose: altering, names: "ALTER", without: "ddl --run, and adding an advised index"},
		{id: "skip-binlog", purpose: altering, need: &needs.SkipBinlog, without: "changing an index on nodes with a binary log"},
	}
	if s.Flavour == model.FlavourMariaDB {
		all = append(all, privilege{
			id: "trace", purpose: tracing, names: dialect.Privileges, on: dialect.Table,
			without: "check --trace, which shows the errors that clients get",
		})
	}
	for i := range all {
		if need := all[i].need; need != nil {
			all[i].names = need.Name(s)
		}
	}
	return all
}

func (s *server) privileges(ctx context.Context) (checks []Check) {
	for _, p := range slices.Concat(toWatch(&s.Server), beyondWatching(&s.Server)) {
		if p.names == "" {
			continue
		}
		c := Check{ID: p.id, Status: OK, Text: p.String()}
		switch has, err := s.has(ctx, &p); {
		case err != nil:
			c = unknown(c.ID, c.Text, err)
		case !has:
			c = p.gap(s.account)
		}
		checks = append(checks, c)
	}
	return checks
}

func (s *server) has(ctx context.Context, p *privilege) (bool, error) {
	if p.probe != "" {
		err := s.Each(ctx, p.probe, 0, func(db.Row) {})
		if err == nil {
			err = s.read(ctx, p.reads)
		}
		if db.IsServerError(err, db.Denied...) {
			return false, nil
		}
		return err == nil, err
	}
	if p.need != nil {
		return p.need.MetBy(&s.Server, s.global.Has), nil
	}
	database, table, _ := strings.Cut(p.on, ".")
	lacks := func(name string) bool {
		onTable := func(row string) bool { return table != "" && needs.May(row, name, database, table) }
		return !s.global.Has(name) && !slices.ContainsFunc(s.grants, onTable)
	}
	return !slices.ContainsFunc(strings.Split(p.names, ", "), lacks), nil
}

// withDenied adds the sources that the collector was denied to the check of their grant, or to a new one.
func (s *server) withDenied(checks []Check, snapshot *model.Snapshot, n *model.Node) []Check {
	for _, r := range n.Found.Readings {
		gap := slices.IndexFunc(snapshot.NotSeen, func(u model.Unseen) bool { return u.Source == r.Source })
		if r.Grant == "" || gap < 0 {
			continue
		}
		names, on, _ := strings.Cut(r.Grant, " ON ")
		p := privilege{id: r.Source, names: names, on: on, without: "the check of " + snapshot.NotSeen[gap].What}
		grants := func(c Check) bool {
			listed, level, _ := strings.Cut(c.Text, " ON ")
			return c.ID == p.id || (level == cmp.Or(on, "*.*") && slices.Contains(strings.Split(listed, ", "), names))
		}
		switch i := slices.IndexFunc(checks, grants); {
		case i < 0:
			checks = append(checks, p.gap(s.account))
		case checks[i].purpose == reporting: // its block does not say that check needs it too
			fix := Fix{Advice: "grant it as shown for report and verify"}
			checks = append(checks, Check{ID: p.id, Status: Optional, Text: p.String(), Without: []string{p.without}, Fix: fix})
		case checks[i].Status == Optional:
			checks[i].Without = append(checks[i].Without, p.without)
		}
	}
	return checks
}
