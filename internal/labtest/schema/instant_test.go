package schema

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli"
)

func TestAnInstantChangeDoesNotRelyOnTheDefaultsOfItsSession(t *testing.T) {
	tier.Gate(t)
	c := labtest.RoomyCluster(t)
	labtest.Exec(t, c.Node(1), "CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY)", mayAlter,
		"REVOKE SUPER, CONNECTION ADMIN ON *.* FROM ops@'%'", // with them, init_connect is skipped
		"CREATE PROCEDURE shop.alone() SET SESSION wsrep_on = OFF", "CREATE PROCEDURE shop.unlogged() SET SESSION sql_log_bin = OFF",
		"GRANT EXECUTE ON shop.* TO ops@'%'")
	labtest.Checksums(t, c, "shop.t")
	labtest.Exec(t, c.Node(1), "SET GLOBAL read_only = ON")
	labtest.Exec(t, c.Node(3), "SET GLOBAL read_only = ON")
	const all = "db1 db2 db3"
	for _, step := range []struct{ column, onWriter, want, refusedFor string }{
		{"a", "SET GLOBAL wsrep_OSU_method = 'RSU'", all, ""},
		{"b", "SET GLOBAL init_connect = 'CALL shop.unlogged()'", "", "sql_log_bin"},
		{"c", "SET GLOBAL init_connect = 'CALL shop.alone()'", "", "wsrep_on"},
	} {
		labtest.Exec(t, c.Node(2), step.onWriter)
		o := cli.AlterOptions{Statement: "ALTER TABLE shop.t ADD " + step.column + " INT"}
		err := alterLab(t, c, actiontest.TempAudit(t), "", o, &program.Typist{Answers: []string{"shop", "q"}})
		if got := nodesWith(t, c, "shop.t", "`"+step.column+"`"); got != step.want {
			t.Errorf("after %s, the column is on %q, want %q", step.onWriter, got, step.want)
		}
		if (err == nil) != (step.refusedFor == "") || (err != nil && !strings.Contains(err.Error(), step.refusedFor)) {
			t.Errorf("after %s: %v", step.onWriter, err)
		}
	}
	labtest.AllSynced(t, c)
}
