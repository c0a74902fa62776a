package privilege

import (
	"reflect"
	"testing"
)

func TestAlterCountsOnlyWhereItIsGranted(t *testing.T) {
	for grant, want := range map[string]bool{
		"ALL PRIVILEGES ON *.*":                          true,
		"SELECT, ALTER, TRIGGER ON `my\\_%`.*":           true,
		"SELECT (`a`, `b`), ALTER ON `my_shop`.`orders`": true,
		`ALTER ON "my_shop".*`:                           true,
		"ALTER ON `other`.*":                             false,
		"ALTER ON `my_shop`.`items`":                     false,
		"ALTER ON `my%`.`orders`":                        false,
		"SELECT, ALTER ROUTINE ON *.*":                   false,
	} {
		if May("GRANT "+grant+" TO `u`@`%`", "ALTER", "my_shop", "orders") != want {
			t.Errorf("%s: not %t", grant, want)
		}
	}
}

func TestParse(t *testing.T) {
	for row, want := range map[string]Grant{
		"GRANT BACKUP_ADMIN,CLONE_ADMIN ON *.* TO 'u'@'%' WITH GRANT OPTION": {
			Privileges: []string{"BACKUP_ADMIN", "CLONE_ADMIN"}, Global: true, User: "'u'", Host: "'%'", Grantable: true,
		},
		`GRANT SELECT ON "a""b".* TO "dba"`: {Privileges: []string{"SELECT"}, Database: `a"b`, User: `"dba"`},
		"GRANT SELECT (`x), SUPER ON *.* TO `, `y`), DROP ON `*`.`t t` TO PUBLIC": {
			Privileges: []string{"SELECT (columns)", "DROP"}, Database: "*", Table: "t t",
		},
		"GRANT EXECUTE ON PROCEDURE `a`.`p` TO `u`@`%`": {Privileges: []string{"EXECUTE"}},
		"GRANT `SUPER ON *.* TO ` TO `u`@`%`":           {},
		"GRANT `dba`@`%` TO `u`@`%`":                    {MySQLRole: true},
		"SET DEFAULT ROLE `dba` FOR `u`@`%`":            {DefaultRole: "`dba`"},
		"":                                              {},
	} {
		if got := Parse(row); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v", row, got)
		}
	}
}
