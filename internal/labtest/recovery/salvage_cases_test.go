package recovery

import (
	"net"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// An incident is what both sides wrote, and what must be so after restore.sql.
type incident struct {
	name, schema string
	lost         []string // each on a connection of its own
	kept, later  string   // later is after salvage, where only the checks in the SQL can see it
	rules        bool
	how          way
	facts        []string // conditions in SQL
	control      string   // the condition that restoring nothing does not meet
	clean        bool     // the client must end with success
	refuses      bool     // it must not
}

func (in incident) variant(name string, change func(*incident)) incident {
	in.name += "-" + name
	change(&in)
	return in
}

func withRules(in *incident) { in.rules = true }

func TestRestoreNeverLeavesTheKeptDataWorse(t *testing.T) {
	tier.Gate(t)
	kept, lost := startSides(t)
	for _, in := range []incident{
		counterBehind, counterBehind.variant("rules", withRules), sequenceBehind,
		deletesWithoutReinsert, halfOrders, wrongParent, wrongParent.variant("rules", withRules),
		orphans, orphans.variant("later", func(in *incident) { in.kept, in.later, in.rules = "", in.kept, true }),
		creditToMember, invoiceAfterZero, misleadingNames,
		emptyEnum,
		emptyEnum.variant("force", func(in *incident) { in.how = forced }),
		emptyEnum.variant("source", func(in *incident) { in.how = sourced }),
		largeTransaction, longUniqueKey, newIndex, changedAfterSalvage,
	} {
		t.Run(in.name, func(t *testing.T) { in.play(split{t, kept, lost}) })
	}
	t.Run("on-another-cluster", func(t *testing.T) { onAnotherCluster(split{t, kept, lost}) })
}

func (in incident) play(s split) {
	s.install(s.kept, in.schema)
	s.part()
	for _, request := range in.lost {
		s.sql(s.lost, request)
	}
	s.sql(s.kept, in.kept)
	dir := s.plan(in.rules)
	s.sql(s.kept, in.later)
	got := s.restore(dir, in.how)
	if in.clean && got.Code != 0 {
		s.Error("the client fails, though all fits")
	}
	if in.refuses && got.Code == 0 {
		s.Error("the client ends like a success, though a piece of work no longer fits")
	}
	for _, fact := range in.facts {
		if s.sql(s.kept, "SELECT "+fact) != "1" {
			s.Errorf("the kept data is worse; this is not so: %s", fact)
		}
	}
	if s.sql(s.kept, "SELECT "+in.control) != "1" {
		s.Errorf("the control is not back: %s", in.control)
	}
	if s.Failed() {
		s.Logf("the kept side has:\n%.1000s", s.dump(s.kept))
	}
}

// The other cluster has the same name and the same rows, so only its state UUID tells.
func onAnotherCluster(s split) {
	const schema = "CREATE TABLE orders (id INT PRIMARY KEY); INSERT INTO orders VALUES (1)"
	s.install(s.kept, schema)
	s.part()
	s.sql(s.lost, "INSERT INTO orders VALUES (7001)")
	s.sql(s.kept, "INSERT INTO orders VALUES (2)")
	dir, other := s.salvage(), s.lost
	s.install(other, schema)
	before := s.dump(other)
	if s.run(other, dir+"/restore.sql", piped).Code == 0 {
		s.Error("the client ends like a success")
	}
	s.run(other, dir+"/restore.sql", forced)
	s.run(other, dir+"/restore.sql", sourced)
	if after := s.dump(other); after != before {
		s.Errorf("the other cluster has changed:\n%s", after)
	}
	got := s.restore(dir, piped)
	if got.Code != 0 || s.sql(s.kept, "SELECT COUNT(*) FROM orders WHERE id = 7001") != "1" {
		s.Error("the control is not back on its own cluster")
	}
}

func TestTheRowsOfOneTransactionCanBeCopiedBack(t *testing.T) {
	tier.Gate(t)
	kept, lost := startSides(t)
	s := split{t, kept, lost}
	s.install(kept, `CREATE TABLE t (id INT UNSIGNED PRIMARY KEY, e ENUM('a', 'b'), s SET('x', 'y'), u UUID,
		ip INET6, b BIT(9), at TIMESTAMP(3) NULL, l TEXT CHARSET latin1, j JSON, g POINT, d DECIMAL(9, 2));
		INSERT INTO t (id) VALUES (1);
		INSERT INTO t VALUES (4000000000, 'b', 'x,y', UUID(), '::1', 300, NOW(3), X'e9275c', '[1]', POINT(1, 2), -1.5)`)
	before := s.dump(kept)
	s.sql(kept, "DELETE FROM t")
	seqno := strings.Fields(s.sql(kept, "SHOW STATUS LIKE 'wsrep_last_committed'"))[1]
	host, port, _ := net.SplitHostPort(kept.Address)
	got := program.Run(t, "writes", "--no-defaults", "-ulab", "-plab", "-h", host, "-P", port, "--rows-of", seqno,
		kept.DataDir+"/galera.cache")
	s.sql(kept, got.Out)
	schema := s.sql(kept, `SHOW DATABASES LIKE 'galeratop\_lost\_%'`)
	s.sql(kept, "INSERT INTO t SELECT id, e, s, u, ip, b, at, l, j, g, d FROM "+schema+".`app.t`")
	if after := s.dump(kept); after != before {
		t.Errorf("the rows were\n%s\nand are\n%s\n%s", before, after, got.Err)
	}
}
