package gather

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/report/schema"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// Survey reads and checks the schemas and servers of a cluster.
type Survey struct {
	Servers []*Server // the first is read in full, the others to compare with it
	// Others also serve reads of the same tables: replicas, and members that are not Synced.
	Others      []*Server
	Unreachable []string // server names
	Wanted      func(schema string) bool
	// Progress is called before each schema is read.
	Progress func(name string, done, all int)
	Cluster  bool // the servers are a cluster
	// Account formats an account name; nil leaves it unchanged.
	Account func(user, host string) string
	// Done holds the completed schemas by name. Those present before Run are not read again.
	Done map[string]*report.Checked
	// Shares are those of headroom in config.toml.
	Shares model.Shares

	common  schema.Scope  // shared by all schemas
	usage   usage         // of all schemas
	mySQL   *Server       // see findMigration
	settled time.Duration // see servers.Server; tests cannot wait an hour
}

// Close ends all connections.
func (v *Survey) Close() {
	for _, s := range v.readers() {
		s.Close()
	}
}

// readers returns all servers that clients may read from.
func (v *Survey) readers() []*Server { return slices.Concat(v.Servers, v.Others) }

var systemSchemas = []string{"information_schema", "performance_schema", "mysql", "sys"}

func (v *Survey) wants(schema string) bool {
	return !slices.Contains(systemSchemas, strings.ToLower(schema)) && (v.Wanted == nil || v.Wanted(schema))
}

// Run reads and checks one schema at a time. If ctx ends, it returns what it has and lists the rest as gaps.
func (v *Survey) Run(ctx context.Context) (*report.Checked, error) {
	out := &report.Checked{Cluster: v.Cluster}
	names, err := v.names(ctx, out)
	if err != nil {
		return nil, err
	}
	if v.Done == nil {
		v.Done = map[string]*report.Checked{}
	}
	v.readCommonScope(ctx, out)
	v.findMigration(ctx)
	if v.Wanted != nil && len(names) == 0 && !v.common.Hidden {
		out.Gaps = append(out.Gaps, report.Gap{What: "the schemas that were asked for", Why: "no schema has such a name", Tables: true})
	}
	v.servers(ctx, out)
	v.queries(ctx, out)
	v.readUsage(ctx, out)
	for i, name := range names {
		if ctx.Err() != nil {
			for _, left := range names[i:] {
				out.Gaps = append(out.Gaps, report.Gap{What: "schema " + model.Printable(left, 64), Why: "cancelled before it was read"})
			}
			break
		}
		if v.Progress != nil {
			v.Progress(model.Printable(name, 64), i, len(names))
		}
		one := v.Done[name]
		if one == nil {
			one = v.fromAnyServer(ctx, name, out)
			if ctx.Err() == nil && one.Schemas == 1 {
				v.Done[name] = one
			}
		}
		out.Add(one)
	}
	if v.common.Hidden {
		// An account may be limited on purpose to the schemas that it asks for.
		out.Gaps = slices.Insert(out.Gaps, 0, hiddenTables(v.Wanted == nil || out.Tables == 0))
	}
	return out, nil
}

// fromAnyServer reads a schema, and once more after each server that is lost meanwhile. Such a loss is a gap of all.
func (v *Survey) fromAnyServer(ctx context.Context, name string, all *report.Checked) *report.Checked {
	for {
		one := &report.Checked{}
		v.schema(ctx, name, one)
		var err error
		at := slices.IndexFunc(v.Servers, func(s *Server) bool {
			if s.session == nil && len(v.Servers) > 1 {
				err = s.rows(ctx, "SELECT UNIX_TIMESTAMP()", func(db.Row) {})
			}
			return err != nil
		})
		if at < 0 || ctx.Err() != nil {
			return one
		}
		lost := v.Servers[at]
		what := "the copies on " + lost.Name + " of schema " + model.Printable(name, 64) + " and all after it"
		all.Gaps = append(all.Gaps, gap(what, err, "", schema.Differs))
		// It stays a reader, since its use of the indexes has been counted.
		v.Servers, v.Others = slices.Concat(v.Servers[:at], v.Servers[at+1:]), append(v.Others, lost)
		v.common.Node = v.Servers[0].Name
	}
}

// hiddenTables is the gap of an account without SELECT on everything; asked is whether it hides tables that were asked for.
func hiddenTables(asked bool) report.Gap {
	return report.Gap{
		What: "schemas and tables that the account may not see, and whether the parents of foreign keys exist",
		Why:  "it lacks SELECT on all tables", Grant: "GRANT SELECT ON *.*", Checks: []string{"parent-missing"}, Tables: asked,
	}
}

// names returns the wanted schemas that exist on any server.
func (v *Survey) names(ctx context.Context, out *report.Checked) (names []string, err error) {
	for i, s := range v.Servers {
		err := s.rows(ctx, "SELECT SCHEMA_NAME FROM information_schema.SCHEMATA", func(r db.Row) {
			if name := strings.Clone(r.Raw(0)); v.wants(name) {
				names = append(names, name)
			}
		})
		if err != nil && i == 0 {
			return nil, err
		}
		if err != nil {
			out.Gaps = append(out.Gaps, gap("which schemas "+s.Name+" has", err, "", schema.Differs))
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// readCommonScope reads the server facts that the checks of every schema need.
func (v *Survey) readCommonScope(ctx context.Context, out *report.Checked) {
	lead := v.Servers[0]
	s := schema.Scope{Node: lead.Name, Now: time.Now(), Cluster: v.Cluster, Stride: 1, Account: v.Account}
	s.Shares = v.Shares
	err := lead.rows(ctx, "SELECT @@GLOBAL.auto_increment_increment, UNIX_TIMESTAMP()", func(r db.Row) {
		s.Stride, s.Now = r.Num(0).Or(1), time.Unix(r.Num(1).Or(s.Now.Unix()), 0).UTC()
	})
	if err != nil {
		out.Gaps = append(out.Gaps, gap("auto_increment_increment", err, ""))
	}
	server := lead.info()
	s.MariaDB = server.Flavour == model.FlavourMariaDB
	s.Invisible = s.MariaDB && server.Release >= 100600 || !s.MariaDB && server.Release >= 80023
	accounts := map[string]bool{}
	err = lead.rows(ctx, "SELECT User, Host FROM mysql.user", func(r db.Row) { accounts[r.Raw(0)+"@"+r.Raw(1)] = true })
	if err != nil {
		out.Gaps = append(out.Gaps, gap("whether all definers exist", err, "GRANT SELECT ON mysql.user", "definer-gone"))
	} else {
		s.Accounts = accounts
	}
	// information_schema silently omits what the account may not read.
	has := db.Privileges{}
	err = lead.rows(ctx, `SELECT PRIVILEGE_TYPE FROM information_schema.USER_PRIVILEGES
 WHERE GRANTEE = CONCAT('''', REPLACE(CURRENT_USER(), '@', '''@'''), '''')`, func(r db.Row) { has[r.Text(0, 64)] = true })
	if err != nil || !has.Has("SELECT") {
		err = lead.rows(ctx, "SHOW GRANTS", has.AddGrant) // it may come from a role
	}
	s.Hidden = err != nil || !has.Has("SELECT")
	if lacks := slices.DeleteFunc([]string{"SHOW VIEW", "TRIGGER", "EVENT"}, has.Has); len(lacks) > 0 {
		out.Gaps = append(out.Gaps, report.Gap{
			What: "views, triggers and events that the account may not see", Why: "it lacks " + humanize.And(lacks),
			Grant: "GRANT " + strings.Join(lacks, ", ") + " ON *.*", Checks: []string{"definer-gone", "event-twice", schema.Differs},
		})
	}
	s.IndexStatsSpan, s.Replayed = v.indexStatsSpan(ctx, out), v.replayedEngines(ctx)
	v.common = s
}

// indexStatsSpan returns the shortest time for which a server has counted index reads, or 0 if one does not.
func (v *Survey) indexStatsSpan(ctx context.Context, out *report.Checked) time.Duration {
	if len(v.Unreachable) > 0 {
		out.Gaps = append(out.Gaps, report.Gap{What: "which indexes are unused", Why: humanize.Some(v.Unreachable) + " did not answer", Checks: []string{"unused-index"}})
		return 0
	}
	least := time.Duration(0)
	for i, s := range v.readers() {
		var on bool
		var up time.Duration
		err := s.rows(ctx, "SELECT @@performance_schema", func(r db.Row) { on = r.Num(0).V == 1 })
		if err == nil && on {
			err = s.rows(ctx, "SHOW GLOBAL STATUS LIKE 'Uptime'", func(r db.Row) { up = r.Duration(1, time.Second) })
		}
		switch {
		case err != nil:
			out.Gaps = append(out.Gaps, gap("which indexes are used on "+s.Name, err, "", "unused-index"))
			return 0
		case !on:
			out.Gaps = append(out.Gaps, report.Gap{What: "which indexes are used", Why: "performance_schema is off on " + s.Name, Checks: []string{"unused-index"}})
			return 0
		}
		if i == 0 || up < least {
			least = up
		}
	}
	if least < schema.MinIndexStatsSpan {
		out.Gaps = append(out.Gaps, report.Gap{What: "which indexes are unused", Why: "not all servers have been counting for " + humanize.Roughly(schema.MinIndexStatsSpan), Checks: []string{"unused-index"}})
	}
	return least
}

// schema reads one schema from all servers at once, and checks it.
func (v *Survey) schema(ctx context.Context, name string, out *report.Checked) {
	scope := v.common
	label := "schema " + model.Printable(name, 64)
	b := &builder{server: v.Servers[0], name: name, full: true}
	var others safe.Group
	var ofCopies report.Checked
	others.Go(func() { scope.Copies = v.copies(ctx, name, v.Servers[1:], &ofCopies) })
	err := b.read(ctx)
	others.Wait()
	if err != nil {
		unread := gap(label, err, "GRANT SELECT ON *.*")
		unread.Tables = true
		out.Gaps = append(out.Gaps, unread)
		return
	}
	out.Gaps = slices.Concat(out.Gaps, b.gaps, ofCopies.Gaps)
	scope.Schema = b.schema()
	for _, t := range scope.Tables {
		if c := t.NearlyExhausted(); c != nil {
			b.definition(ctx, t, c)
		}
	}
	scope.MixedVersions = v.mixedVersions()
	v.readOnMySQL(ctx, &scope, out)
	v.countRows(ctx, &scope, out)
	v.usage.fill(&scope.Schema, len(v.readers()))
	for _, t := range scope.Tables {
		out.Sizes = append(out.Sizes, report.Size{
			Table: model.Printable(name+"."+t.Name, 200), Bytes: t.Data.Or(0) + t.Secondary.Or(0), Rows: t.Rows.Or(0),
			Empty: t.Empty(), Traffic: t.Read + t.Written,
		})
	}
	out.Findings = append(out.Findings, v.confirmDifferences(ctx, &scope, schema.Run(&scope), out)...)
	out.Schemas++
	out.Tables += len(scope.Tables)
}

// byName orders tables independently of any server's collation.
func byName(a, b *schema.Table) int { return cmp.Compare(a.Name, b.Name) }
