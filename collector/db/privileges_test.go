package db

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestGrantsAreReadWithTheirRoles(t *testing.T) {
	const own = "GRANT PROCESS ON *.* TO `o``ps`@`10.%` IDENTIFIED BY PASSWORD '*AB'"
	const role, byDefault = "GRANT SUPER ON *.* TO `dba`", "SET DEFAULT ROLE `dba` FOR `o``ps`@`10.%`"
	for name, c := range map[string]struct {
		rows           []string
		super, partial bool
	}{
		"no role":                {[]string{own}, false, false},
		"on one database only":   {[]string{own, "GRANT ALL PRIVILEGES ON `shop`.* TO `o``ps`@`10.%`"}, false, false},
		"a role that is not set": {[]string{"GRANT `dba` TO `o``ps`@`10.%`", own}, false, false},
		"the default role":       {[]string{own, role, byDefault}, true, false},
		"one since the login":    {[]string{own, byDefault}, false, true},
		"to everybody":           {[]string{own, "GRANT SUPER ON *.* TO PUBLIC"}, true, false},
		"a role of MySQL":        {[]string{own, "GRANT `dba`@`%` TO `o``ps`@`10.%`"}, false, true},
	} {
		var s model.Sample
		grants.Start(&s)
		for _, row := range c.rows {
			grants.Row(&s, Row{row})
		}
		g := s.Slow.Grants
		if g.Account != "`o``ps`@`10.%`" || Privileges(g.Global).Has("SUPER") != c.super || g.Partial != c.partial {
			t.Errorf("%s: %+v", name, g)
		}
	}
}

func TestAPluginForOneNodeTakesSuperToo(t *testing.T) {
	for global, want := range map[string]bool{"PROCESS": false, "SUPER": true, "ALL PRIVILEGES": true} {
		var s model.Sample
		grants.Start(&s)
		grants.Row(&s, Row{"GRANT " + global + " ON *.* TO `ops`@`%`"})
		grants.Row(&s, Row{"GRANT INSERT ON `mysql`.`plugin` TO `ops`@`%`"})
		grants.Done(&s)
		if got := s.Slow.Grants.Plugins; got != want {
			t.Errorf("with %s, Plugins is %v, want %v", global, got, want)
		}
	}
}
