package ddlimpact

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db/privilege"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// account is who would run the file. One that is not named is taken to have all privileges on the databases that it changes.
type account struct {
	named  bool
	login  ddl.Login
	grants []privilege.Grant
}

// lack is what follows if the account lacks a privilege. The appliers have all, and the first node checks some only
// after it has sent the statement.
type lack string

const (
	refused lack = "the server refuses it"
	splits  lack = "the nodes end up different"
)

func (c *cluster) readAccount(ctx context.Context, name string) (a account, err error) {
	if name == "" {
		return a, nil
	}
	if !strings.EqualFold(name, "current_user") {
		user, host, _ := strings.Cut(name, "@")
		a.login = ddl.Login{User: strings.Trim(user, "'`\""), Host: cmp.Or(strings.Trim(host, "'`\""), "%")}
	}
	a.named = true
	a.grants, err = read(ctx, c.nodes[0], catalog.Grants, a.login)
	if err != nil {
		return a, fmt.Errorf("the grants of %s cannot be read: %w. Give USER@HOST as mysql.user has it, "+
			"or log in with that account and give CURRENT_USER", name, err)
	}
	return a, nil
}

// may reports whether the account has a privilege on a table, a database, or with no name on everything.
func (a *account) may(name string, on ddl.Name) bool {
	gives := func(g privilege.Grant) bool {
		if name == "GRANT OPTION" {
			return g.Grantable
		}
		return slices.Contains(g.Privileges, name) || slices.Contains(g.Privileges, "ALL PRIVILEGES")
	}
	onDatabase := func(g privilege.Grant) bool {
		return g.Table == "" && g.Database != "" && on.Schema != "" && privilege.Covers(g.Database, on.Schema)
	}
	return slices.ContainsFunc(a.grants, func(g privilege.Grant) bool {
		if onDatabase(g) { // of several patterns that match, the server uses only one
			return !slices.ContainsFunc(a.grants, func(o privilege.Grant) bool { return o.User == g.User && onDatabase(o) && !gives(o) })
		}
		return gives(g) && (g.Global || (g.Table != "" && ddl.Name{Schema: g.Database, Table: g.Table} == on))
	})
}

// need notes the privileges that the account lacks on a table or a database.
func (m *migration) need(r *Result, then lack, on ddl.Name, privileges ...string) {
	for _, name := range privileges {
		own := on != ddl.Name{} && on.Schema == m.changes
		if !m.account.may(name, on) && (m.account.named || !own) {
			m.lacks(r, then, name+" on "+cmp.Or(on.Schema, "*")+"."+cmp.Or(on.Table, "*"))
		}
	}
}

func (m *migration) needGlobal(r *Result, then lack, need privilege.Need, why string) {
	server := &model.Server{Flavour: m.defaults.Flavour, Release: m.defaults.Release}
	if !need.MetBy(server, func(name string) bool { return m.account.may(name, ddl.Name{}) }) {
		m.lacks(r, then, need.Name(server)+" "+why)
	}
}

func (m *migration) lacks(r *Result, then lack, what string) {
	if !m.galera {
		then = refused
	}
	switch {
	case m.account.named:
		r.note(Privilege, Dangerous, "the account lacks the privilege %s, so %s", what, then)
	case then == splits:
		r.note(Privilege, Unknown, "%s if the account lacks the privilege %s. Name it with --account", then, what)
	default:
		r.note(Privilege, Harmless, "%s if the account lacks the privilege %s", then, what)
	}
}

// tablePrivileges are needed on each table that a statement names first.
var tablePrivileges = map[ddl.Kind][]string{
	ddl.AlterTable: {"ALTER"}, ddl.CreateTable: {"CREATE"}, ddl.DropTable: {"DROP"}, ddl.TruncateTable: {"DROP"},
	ddl.RenameTable: {"ALTER", "DROP"}, ddl.OptimizeTable: {"SELECT", "INSERT"}, ddl.AnalyzeTable: {"SELECT", "INSERT"},
	ddl.Trigger: {"TRIGGER"}, ddl.LockTables: {"SELECT"},
	ddl.Insert: {"INSERT"}, ddl.Update: {"UPDATE", "SELECT"}, ddl.Delete: {"DELETE", "SELECT"},
}

func onTables(s *ddl.Statement) []string {
	needs := slices.Clone(tablePrivileges[s.Kind])
	switch {
	case s.Kind == ddl.AlterTable && s.Verb != ddl.Alter:
		return []string{"INDEX"}
	case s.Temporary:
		return nil
	case s.Kind == ddl.CreateTable && s.Query != "":
		needs = append(needs, "INSERT")
	case s.Kind == ddl.Insert && s.Replace:
		needs = append(needs, "DELETE")
	case s.Kind == ddl.Insert && s.Says("duplicate"):
		needs = append(needs, "UPDATE", "SELECT")
	}
	if (s.Kind == ddl.CreateTable && s.Replace) || s.Operation() == "drop partition" || s.Operation() == "truncate partition" {
		needs = append(needs, "DROP")
	}
	return needs
}

// checkPrivileges covers what a statement needs whatever the tables are like.
func (m *migration) checkPrivileges(ctx context.Context, r *Result, s *ddl.Statement) {
	m.changes = cmp.Or(s.Schema, m.Schema)
	if s.Object != nil && len(s.Object.Names) > 0 {
		m.changes = s.Object.Names[0].Schema
	} else if len(s.Tables) > 0 {
		m.changes = s.Tables[0].Schema
	}
	switch database := (ddl.Name{Schema: m.changes}); {
	case s.Kind == ddl.CreateDatabase || s.Kind == ddl.AlterDatabase || s.Kind == ddl.DropDatabase:
		m.need(r, refused, database, strings.ToUpper(string(s.Verb)))
	case s.Kind == ddl.CreateTable && s.Temporary:
		m.need(r, refused, database, "CREATE TEMPORARY TABLES")
	case s.Kind == ddl.LockTables:
		m.need(r, refused, database, "LOCK TABLES")
	}
	for _, name := range s.Tables {
		if !m.table(ctx, name).temporary() {
			m.need(r, refused, name, onTables(s)...)
		}
	}
}
