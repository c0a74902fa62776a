package nodes

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// The replica has two sources, and one channel name needs quoting.
func TestChannelsOfMySQLServersAreMendedOneByOne(t *testing.T) {
	tier.Nightly(t, tier.OnMySQL80)
	t.Parallel()
	servers := cluster.StartMySQL(t, 3)
	m := &mysqlTrio{T: t, source: servers[0], heir: servers[1], replica: servers[2]}
	for i, n := range servers[:2] {
		host, port, _ := strings.Cut(n.Address, ":")
		channel := []string{"shop", "o''clock"}[i]
		m.do(m.replica, fmt.Sprintf("CHANGE REPLICATION SOURCE TO SOURCE_HOST='%s', SOURCE_PORT=%s, SOURCE_USER='lab', SOURCE_PASSWORD='lab', SOURCE_AUTO_POSITION=1, GET_SOURCE_PUBLIC_KEY=1 FOR CHANNEL '%s'", host, port, channel),
			"START REPLICA FOR CHANNEL '"+channel+"'")
		m.do(n, fmt.Sprintf("CREATE DATABASE s%d", i), fmt.Sprintf("CREATE TABLE s%d.t (id INT PRIMARY KEY, v INT)", i), fmt.Sprintf("INSERT INTO s%d.t VALUES (1, 1)", i))
	}
	m.console = actiontest.OpenConsole(t, []string{m.source.Address, m.heir.Address, m.replica.Address}, actiontest.LabUser("lab"), actions.Session{})
	m.console.Until("both channels", func(s *model.Snapshot) bool {
		n := s.Node(m.console.NodeID(m.replica.Address))
		return n.Up() && len(n.Links()) == 2 && n.Links()[0].Running() && n.Links()[1].Running() && s.Headline.Level == model.LevelOK
	})
	m.waitEqual("s1.t", m.heir, m.replica)

	m.do(m.replica, "SET sql_log_bin = 0", "INSERT INTO s1.t VALUES (2, 1)", "SET sql_log_bin = 1")
	m.do(m.heir, "INSERT INTO s1.t VALUES (2, 1)", "INSERT INTO s1.t VALUES (3, 1)")
	m.console.Until("the cause", func(s *model.Snapshot) bool {
		return strings.Contains(s.Headline.Text, "stopped replicating from "+m.heir.Address+": it already has a row with that key")
	})
	m.run(m.replica, "skip-transaction", "", actions.Done, "Both threads run")
	m.waitEqual("s1.t", m.heir, m.replica)

	p := mustRun(m.console, m.replica.Address, "stop-link", "replication from "+m.heir.Address+" (connection o'clock)", "stopped")
	m.do(m.source, "INSERT INTO s0.t VALUES (2, 1)")
	m.waitEqual("s0.t", m.source, m.replica)
	mustUndo(m.console, p)
	m.do(m.heir, "INSERT INTO s1.t VALUES (4, 1)")
	m.waitEqual("s1.t", m.heir, m.replica)
}

// A long transaction fails at its end, while other appliers have the next ones ready.
func TestMySQLServersWithoutGTIDsSkipOneTransactionOnly(t *testing.T) {
	tier.Nightly(t, tier.OnMySQL80)
	t.Parallel()
	servers := cluster.StartMySQL(t, 2, cluster.WithOption("gtid_mode", "OFF"), cluster.WithOption("enforce_gtid_consistency", "OFF"))
	m := &mysqlTrio{T: t, source: servers[0], replica: servers[1]}
	host, port, _ := strings.Cut(m.source.Address, ":")
	m.do(m.source, "RESET BINARY LOGS AND GTIDS")
	m.do(m.replica, fmt.Sprintf("CHANGE REPLICATION SOURCE TO SOURCE_HOST='%s', SOURCE_PORT=%s, SOURCE_USER='lab', SOURCE_PASSWORD='lab', SOURCE_LOG_FILE='binlog.000001', SOURCE_LOG_POS=4, GET_SOURCE_PUBLIC_KEY=1", host, port), "START REPLICA")
	m.do(m.source, "CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY, v INT)", "CREATE TABLE shop.large LIKE shop.t", "CREATE TABLE shop.few LIKE shop.t",
		"INSERT INTO shop.few VALUES (1, 1), (2, 1)", "SET cte_max_recursion_depth = 20000",
		"INSERT INTO shop.large WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 20000) SELECT i, 1 FROM n", "INSERT INTO shop.t VALUES (0, 1)")
	for m.replica.Exec(t.Context(), "SELECT * FROM shop.t") != nil && t.Context().Err() == nil {
		time.Sleep(100 * time.Millisecond)
	}
	m.waitEqual("shop.t", servers...)
	m.console = actiontest.OpenConsole(t, []string{m.source.Address, m.replica.Address}, actiontest.LabUser("lab"), actions.Session{})
	m.skips()
}
