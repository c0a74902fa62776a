package privacy

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model/sqltext"
)

func TestANormalFormNamesNoAccount(t *testing.T) {
	for _, sql := range []string{
		"CREATE OR REPLACE USER bob", "SHOW GRANTS FOR bob", "GRANT ALL ON d.* TO bob@bobs.host", "SET PASSWORD FOR bob",
		"CREATE DEFINER=bob VIEW v AS SELECT 1", "CREATE DEFINER=`bob`@`bobs.host` VIEW v AS SELECT 1",
		"CREATE DEFINER=bob@10.0.9.9 VIEW v AS SELECT 1",
	} {
		if got := Form(sqltext.Normalise(sql)); strings.Contains(got, "bob") || strings.Contains(got, "9") {
			t.Errorf("%s is shown as %s", sql, got)
		}
	}
	if plain := "update user set role = ? where id in (?)" + sqltext.CutMark; Form(plain) != plain {
		t.Errorf("a statement without an account is shown as %s", Form(plain))
	}
}
