package db

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db/privilege"
	"github.com/galeratop/galeratop/model"
)

// Privileges is the set of an account's global privileges, by name in upper case.
type Privileges map[string]bool

// AddGrant adds the privileges in a row of SHOW GRANTS, which unlike USER_PRIVILEGES includes those of active roles.
func (p Privileges) AddGrant(r Row) { p.add(privilege.Parse(r.Raw(0))) }

func (p Privileges) add(g privilege.Grant) {
	if g.Global {
		for _, name := range g.Privileges {
			p[name] = true
		}
	}
}

// Has reports whether the account has a privilege, by itself or as one of all.
func (p Privileges) Has(name string) bool { return p[name] || p["ALL PRIVILEGES"] }

// grants reads the account's own privileges: once for a connection, and then only while a plan may be made.
var grants = &Statement{
	Name: "grants", Subject: model.SubjectGrants, Dirty: true,
	Cadence: Cadence{Visible: 2 * time.Second, Hidden: 24 * time.Hour, Prompted: reconnected},
	Forms:   []Form{{SQL: "SHOW GRANTS", Columns: []string{"Grants"}}},
	Start:   func(s *model.Sample) { s.Slow.Grants = &model.Grants{Global: Privileges{}} },
	Row:     addGrant,
	Done:    requireSuperForPlugins,
}

// requireSuperForPlugins allows for wsrep_on=OFF, which keeps a plugin to one node and takes SUPER.
func requireSuperForPlugins(s *model.Sample) {
	g := s.Slow.Grants
	g.Plugins = g.Plugins && (g.Partial || Privileges(g.Global).Has("SUPER"))
}

// addGrant reads a row of SHOW GRANTS. The rows show the roles that this session got when it logged in, but an action
// logs in anew. MariaDB names the role of a new session, in its last row; MySQL does not.
func addGrant(s *model.Sample, r Row) {
	g, row := s.Slow.Grants, privilege.Parse(r.Raw(0))
	Privileges(g.Global).add(row)
	g.Plugins = g.Plugins || privilege.May(r.Raw(0), "INSERT", "mysql", "plugin")
	switch {
	case !row.Global || row.User == "":
	case row.Host == "":
		g.Roles = append(g.Roles, row.User)
	case g.Account == "":
		g.Account = model.Printable(row.User+"@"+row.Host, 300)
	}
	if row.MySQLRole || (row.DefaultRole != "" && !slices.Contains(g.Roles, row.DefaultRole)) {
		g.Partial = true
	}
}
