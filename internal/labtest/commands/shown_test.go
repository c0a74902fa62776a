package commands

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/docpage"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// The demo has no accounts, option files or rows, so these outputs are made on real servers. The scenario of an example
// is the account. With the step gcomm, db3 is stopped, and its option file would bootstrap.
func TestReferenceOfOutputsOnRealServers(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 3)
	db1, db3 := c.Nodes()[0], c.Nodes()[2]
	must(t, db1.Exec(t.Context(), "CREATE DATABASE shop", "USE shop",
		"CREATE TABLE shop.orders (id int PRIMARY KEY, customer_id int NOT NULL, total_cents int NOT NULL, address varchar(200))",
		"INSERT INTO shop.orders SELECT seq, seq MOD 9000, seq MOD 700, REPEAT('x', 150) FROM shop.seq_1_to_400000",
		"ANALYZE TABLE shop.orders",
		"CREATE USER galeratop IDENTIFIED BY 'galeratop'", "GRANT PROCESS ON *.* TO galeratop",
		"CREATE USER dba IDENTIFIED BY 'dba'", "GRANT ALL ON *.* TO dba"))
	must(t, c.Equal(t.Context(), "shop.orders"))
	docpage.KeepShown(t, "real output", *program.Update, func(t *testing.T, e docpage.Example) string {
		t.Helper()
		if slices.Contains(e.Steps, "gcomm") {
			must(t, db3.Stop(t.Context()))
			db3.SetOption("wsrep_cluster_address", "gcomm://")
			must(t, db3.SetSafeToBootstrap(true))
			must(t, db3.WriteConfig())
			defer func() {
				db3.SetOption("wsrep_cluster_address", c.GroupAddress())
				must(t, db3.Start(t.Context()))
			}()
		}
		const usualFile = "/etc/mysql/my.cnf"
		for i := range e.Commands {
			e.Commands[i] = strings.ReplaceAll(e.Commands[i], usualFile, db3.DefaultsFile)
		}
		config := fmt.Sprintf("[clusters.shop-prod]\nseeds = [\"%s\"]\nuser = %q\npassword = %[2]q\n",
			strings.Join(c.Addresses(), `", "`), e.Scenario)
		usual := strings.NewReplacer(db3.DefaultsFile, usualFile, db3.DataDir, "/var/lib/mysql")
		return usual.Replace(labtest.Shown(t, config, e.Commands))
	})
}
