package actions_test

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
)

// planFor checks one statement for an account with the given grants.
func planFor(server model.Server, g *model.Grants, sql string) *actions.Plan {
	n := &model.Node{ID: "db1", Name: "db1", Sample: &model.Sample{Server: server, Slow: model.Slow{Grants: g}}}
	p := &actions.Plan{Steps: []actions.Step{{Node: n.ID, Text: sql}}}
	p.CheckPrivileges(&model.Snapshot{Nodes: []*model.Node{n}}, p.Steps)
	return p
}

func mariaDB(r model.Release) model.Server {
	return model.Server{Flavour: model.FlavourMariaDB, Release: r}
}

func TestWhatAStatementNeedsDependsOnTheServer(t *testing.T) {
	pxc8 := model.Server{Flavour: model.FlavourPXC, Release: 80042}
	pxc57 := model.Server{Flavour: model.FlavourPXC, Release: 50744}
	for _, c := range []struct {
		server          model.Server
		has, sql, lacks string
	}{
		{mariaDB(100400), "PROCESS", "KILL QUERY ID 7", "SUPER"},
		{mariaDB(101100), "SUPER", "KILL QUERY ID 7", ""},
		{mariaDB(110800), "SUPER", "KILL QUERY ID 7", "CONNECTION ADMIN"},
		{mariaDB(110800), "ALL PRIVILEGES", "SHUTDOWN", ""},
		{mariaDB(101100), "SUPER", "SHUTDOWN", "SHUTDOWN"},
		{mariaDB(110800), "SUPER", "SET GLOBAL wsrep_x = 'a; SHUTDOWN'", ""},
		{mariaDB(110800), "REPLICATION SLAVE ADMIN", "STOP SLAVE 'a'; RESET SLAVE 'a' ALL", "RELOAD"},
		{mariaDB(101100), "INSERT", "SET SESSION wsrep_on = OFF", "SUPER"},
		{pxc57, "PROCESS", "START SLAVE", "SUPER"},
		{pxc8, "SUPER", "KILL QUERY 7", ""},
		{pxc8, "CONNECTION_ADMIN", "SET GLOBAL max_connections = 9", "SYSTEM_VARIABLES_ADMIN"},
		{pxc8, "SYSTEM_VARIABLES_ADMIN", "SET gtid_next = 'a:1'; BEGIN; COMMIT; START REPLICA", "REPLICATION_SLAVE_ADMIN"},
	} {
		p := planFor(c.server, &model.Grants{Account: "`a`@`%`", Global: map[string]bool{c.has: true}}, c.sql)
		ok := len(p.Checks) == 1 && p.Checks[0].Verdict == actions.Met
		if c.lacks != "" {
			ok = p.RefusalCode() == actions.CodeNoPrivilege &&
				strings.HasSuffix(p.Refusal(), ": GRANT "+c.lacks+" ON *.* TO `a`@`%`")
		}
		if !ok || p.Unknowns() != nil {
			t.Errorf("%s with %s on %d: %+v, %q", c.sql, c.has, c.server.Release, p.Checks, p.Unknowns())
		}
	}
}

func TestWhatTheGrantsDoNotTellIsNeitherMetNorRefused(t *testing.T) {
	for name, c := range map[string]struct {
		grants *model.Grants
		sql    string
	}{
		"not read yet":         {nil, "SHUTDOWN"},
		"not readable":         {&model.Grants{Reading: model.Reading{Error: "no"}}, "SHUTDOWN"},
		"a role may have it":   {&model.Grants{Partial: true}, "SHUTDOWN"},
		"an unknown statement": {&model.Grants{Global: map[string]bool{"SHUTDOWN": true}}, "SHUTDOWN; FLUSH LOGS"},
	} {
		if p := planFor(mariaDB(101100), c.grants, c.sql); p.Checks != nil || len(p.Unknowns()) != 1 {
			t.Errorf("%s: %+v, %q", name, p.Checks, p.Unknowns())
		}
	}
}
