package gather

import (
	"fmt"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// A statement for each schema that goes through all of them costs the square of their number. The server's plan tells.
func TestNoStatementForOneSchemaReadsThemAll(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	c := cluster.Start(t, 1, cluster.WithPerformanceSchema())
	n := c.Node(1)
	run(t, n, "CREATE DATABASE sound", "CREATE TABLE sound.t (id INT PRIMARY KEY, a INT, KEY (a)) PARTITION BY HASH (id) PARTITIONS 2",
		"INSERT INTO sound.t VALUES (1, 1), (2, 2)", "CREATE TRIGGER sound.g BEFORE INSERT ON sound.t FOR EACH ROW SET NEW.a = 1",
		"SET GLOBAL log_output = 'TABLE', general_log = ON")
	if found := survey(t.Context(), t, c); len(found.Sizes) != 1 || found.Sizes[0].Traffic == 0 {
		t.Errorf("the traffic is not counted: %+v", found.Sizes)
	}
	run(t, n, "SET GLOBAL general_log = OFF")
	s, err := dial(t.Context(), n)
	actiontest.Must(t, err)
	defer s.Close()
	var statements []string
	const log = "SELECT argument FROM mysql.general_log WHERE argument LIKE 'SELECT%''sound''%'"
	actiontest.Must(t, s.Each(t.Context(), log, 1, func(r db.Row) { statements = append(statements, strings.Clone(r.Raw(0))) }))
	if len(statements) < len(parts)-1 {
		t.Fatalf("only these were logged: %q", statements)
	}
	for _, sql := range statements {
		plan := ""
		actiontest.Must(t, s.Each(t.Context(), "EXPLAIN "+sql, 0, func(r db.Row) { plan += fmt.Sprintln(r.Raw(len(r) - 1)) }))
		if strings.Contains(plan, "Scanned all databases") || strings.Contains(sql, "performance_schema.") {
			t.Errorf("%s\n%s", sql, plan)
		}
	}
}
