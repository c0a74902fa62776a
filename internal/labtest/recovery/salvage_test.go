package recovery

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/salvage"
	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/witness"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli"
)

// splitBrain is one round. db3 is the side that loses.
type splitBrain struct {
	*testing.T
	c        *cluster.Cluster
	random   *rand.Rand
	disjoint bool             // the sides touch different rows of plain tables
	overflow bool             // the losing side writes more than its gcache holds
	seqnos   map[string]int64 // of its confirmed transactions, by their marks
}

func (s *splitBrain) create() {
	columns, _ := witness.AllColumns()
	labtest.Exec(s.T, s.c.Node(1), "DROP DATABASE IF EXISTS s", "CREATE DATABASE s", "USE s",
		"CREATE TABLE marks (mark VARCHAR(30) PRIMARY KEY, side TEXT)",
		"CREATE TABLE kinds (id INT PRIMARY KEY, side TEXT, "+columns+")",
		"CREATE TABLE orders (id SERIAL, side TEXT)", "CREATE TABLE items (id SERIAL, order_id BIGINT, side TEXT)",
		"CREATE TABLE stock (id INT PRIMARY KEY, n INT, side TEXT) SELECT seq id, 9 n, '' side FROM seq_1_to_20",
		"CREATE TABLE users (id UUID PRIMARY KEY, mail VARCHAR(20) UNIQUE, side TEXT)",
		"CREATE TABLE carts (id INT PRIMARY KEY) SELECT seq id FROM seq_1_to_20",
		"CREATE TABLE `cart lines` (id SERIAL, cart INT REFERENCES carts (id) ON DELETE CASCADE, side TEXT)",
		"CREATE TABLE log (side TEXT)", "CREATE TABLE paid (id UUID PRIMARY KEY, side TEXT)",
		"CREATE TRIGGER t AFTER INSERT ON paid FOR EACH ROW INSERT INTO users VALUES (UUID(), NULL, NEW.side)",
		"CREATE TABLE altered (id UUID PRIMARY KEY, a TEXT, side TEXT)", "CREATE TABLE filler (id SERIAL, b LONGBLOB)")
	s.fill(s.c.Node(1), 8*s.random.IntN(10))
}

func (s *splitBrain) fill(n *cluster.Node, rows int) {
	for range rows {
		labtest.Exec(s.T, n, "INSERT INTO s.filler (b) VALUES (REPEAT('x', 100000))")
	}
}

func (s *splitBrain) part(byRestart bool) {
	ctx, n := s.Context(), s.c.Node(3)
	must(s.T, s.c.CatchUp(ctx))
	if byRestart {
		must(s.T, n.Stop(ctx))
		must(s.T, n.SetSafeToBootstrap(true))
		must(s.T, n.Launch(ctx, "--wsrep-cluster-address=gcomm://"))
	} else {
		must(s.T, s.c.Partition(ctx, s.c.Nodes()[:2], s.c.Nodes()[2:]))
		must(s.T, n.WaitStatus(ctx, "wsrep_cluster_status", "non-Primary"))
		labtest.Exec(s.T, n, "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=1'")
	}
	must(s.T, n.WaitSynced(ctx))
	must(s.T, s.c.Node(1).WaitStatus(ctx, "wsrep_cluster_size", "2", "wsrep_cluster_status", "Primary"))
}

// write has each transaction leave a mark, and its side in each row.
func (s *splitBrain) write(n *cluster.Node, side string, firstID, count int) {
	for i := range count {
		own, shared := firstID+s.random.IntN(8), 1+s.random.IntN(20)
		statements := []string{
			fmt.Sprintf("INSERT IGNORE INTO kinds SET id = %d, side = @s, %s", own, witness.AnyValues(s.random)),
			fmt.Sprintf("REPLACE INTO kinds SET id = %d, side = @s, %s", own, witness.AnyValues(s.random)),
			fmt.Sprintf("UPDATE kinds SET %s WHERE id = %d", witness.AnyValues(s.random), own),
			fmt.Sprint("DELETE FROM kinds WHERE id = ", own),
			"INSERT INTO orders (side) VALUES (@s)", "INSERT INTO orders (side) VALUES (@s), (@s)",
			"INSERT INTO items (order_id, side) SELECT id, @s FROM orders WHERE side = @s ORDER BY id DESC LIMIT 1",
			fmt.Sprint("UPDATE stock SET n = n - 1, side = @s WHERE id = ", shared),
			fmt.Sprintf("INSERT IGNORE INTO users VALUES (UUID(), 'u%d', @s)", shared),
			fmt.Sprint("INSERT INTO `cart lines` (cart, side) SELECT id, @s FROM carts WHERE id = ", shared),
			fmt.Sprint("DELETE FROM carts WHERE id = ", shared),
			"INSERT INTO log VALUES (@s)", "INSERT INTO paid VALUES (UUID(), @s)",
			"INSERT INTO altered SET id = UUID(), a = 'a', side = @s",
		}
		if s.disjoint {
			statements = statements[:4]
		}
		mark := fmt.Sprintf("%s-%d.", side, i)
		labtest.Exec(s.T, n, "USE s", "SET @s = '"+side+"'", "BEGIN", statements[s.random.IntN(len(statements))],
			"INSERT INTO marks VALUES ('"+mark+"', @s)", "COMMIT")
		if side == "lost" {
			at, err := n.Status(s.Context(), "wsrep_last_committed")
			must(s.T, err)
			s.seqnos[mark] = model.ParseNum(at["wsrep_last_committed"]).V
		}
		if s.overflow && side == "lost" && i == count/2 {
			s.fill(n, 50)
		}
	}
}

// client runs SQL as the manual says.
func (s *splitBrain) client(n *cluster.Node, sql string) string {
	c := exec.CommandContext(s.Context(), "mariadb", "--no-defaults", "--binary-mode", "-NS", n.Socket, "-ulab", "-plab")
	c.Stdin = strings.NewReader(sql)
	out, err := c.CombinedOutput()
	if refused := bytes.Contains(out, []byte("ERROR 1644 (45000)")); err != nil && !refused {
		s.Fatalf("%v: %s", err, out)
	}
	return string(out)
}

func (s *splitBrain) rows(n *cluster.Node, condition string) string {
	_, dump := witness.AllColumns()
	var sql strings.Builder
	sql.WriteString("SELECT id, " + dump + " FROM s.kinds WHERE " + condition + " ORDER BY 1;")
	tables := []string{"marks", "orders", "items", "stock", "users", "`cart lines`", "log", "paid", "altered"}
	for _, table := range tables {
		sql.WriteString("SELECT * FROM s." + table + " WHERE " + condition + " ORDER BY 1;")
	}
	return s.client(n, sql.String())
}

func (s *splitBrain) play(byRestart bool) {
	kept, lost := s.c.Node(1), s.c.Node(3)
	s.create()
	s.part(byRestart)
	s.write(kept, "kept", 1000, 20+s.random.IntN(60))
	s.write(lost, "lost", 2000, 120)
	if !s.disjoint {
		labtest.Exec(s.T, kept, "ALTER TABLE s.altered MODIFY a TEXT AFTER side")
		labtest.Exec(s.T, lost, "CREATE OR REPLACE USER late IDENTIFIED BY 'hunter2'")
	}
	lostRows := s.rows(lost, "side = 'lost'")
	must(s.T, s.c.Heal(s.Context()))
	p := &labtest.Person{Side: "db1", Again: 30, Words: []string{"skip the unsaved writes of db3"}}
	err := p.Recovers(s.T, s.c, cli.RecoverOptions{})
	path := regexp.MustCompile(`/\S+\.gtw`).FindString(p.Text())
	if err != nil || path == "" || !strings.Contains(p.Text(), "s.kinds") {
		s.Fatalf("%v\n%s", err, p.Text())
	}
	s.write(kept, "later", 3000, 30) // which only the checks in the SQL can see
	s.restore(path)
	if s.disjoint && !s.overflow && s.rows(kept, "side = 'lost'") != lostRows {
		s.Errorf("not all is as it was:\n%s\n%s", lostRows, s.rows(kept, "side = 'lost'"))
	}
}

func (s *splitBrain) restore(path string) {
	n, dir := s.c.Node(1), s.TempDir()
	got := labtest.Command(s.T, "salvage", "--no-defaults", "-ulab", "-plab", "-o", dir, path, n.Address)
	sql, err := os.ReadFile(dir + "/restore.sql")
	if err != nil {
		s.Fatalf("%+v", got)
	}
	listed, _ := os.ReadFile(dir + "/held-back.json")
	var list salvage.List
	must(s.T, json.Unmarshal(listed, &list))
	const theirs = "side IN ('kept', 'later')"
	before, printed := s.rows(n, theirs), s.client(n, string(sql))
	all := s.rows(n, "TRUE")
	s.Logf("%s%s", got.Out, printed)
	s.client(n, string(sql))
	const wrong = "SELECT i.id FROM s.items i LEFT JOIN s.orders o ON o.id = order_id WHERE NOT o.side <=> i.side;" +
		"SELECT id FROM s.altered WHERE a <> 'a'"
	for what, is := range map[string]bool{
		"a write of the kept side was overwritten": s.rows(n, theirs) != before,
		"the second run changed something":         s.rows(n, "TRUE") != all,
		"a row is in the wrong place":              s.client(n, wrong) != "",
		"a password is listed":                     bytes.Contains(listed, []byte("hunter2")),
		"a gap without a cause, or none":           s.overflow != (list.Lost.Gaps != nil),
	} {
		if is {
			s.Error(what)
		}
	}
	rows, _ := os.ReadFile(dir + "/lost-rows.sql")
	s.client(n, string(rows))
	schema := regexp.MustCompile(`galeratop_lost_\w+`).FindString(got.Out)
	for mark, seqno := range s.seqnos {
		inGap := list.Lost.Gaps.Lacking(writeset.Range{First: seqno, Last: seqno}) == nil
		piece := s.client(n, fmt.Sprint("SELECT _piece FROM ", schema, ".transactions WHERE _seqno = ", seqno))
		refused := piece != "" && strings.Contains("\n"+printed, "\n"+strings.TrimSpace(piece)+"\t")
		told := bytes.Contains(listed, []byte(mark)) || refused
		if !strings.Contains(all, mark) && !told && !inGap {
			s.Errorf("%s, seqno %d, is lost without a word", mark, seqno)
		}
	}
}

func TestLostWritesAreRestoredOrListed(t *testing.T) {
	tier.Gate(t)
	c := cluster.Start(t, 3, cluster.WithPartitions(), cluster.WithProvider("gcache.size=4M"),
		cluster.WithLifetime(time.Hour), cluster.WithTimeouts(cluster.Short))
	for _, seed := range program.Seeds(t, 2) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			s := &splitBrain{T: t, c: c, random: rand.New(rand.NewPCG(seed, 0)), seqnos: map[string]int64{}}
			s.disjoint, s.overflow = seed%3 == 0, seed%7 == 6
			s.play(seed%2 == 0)
		})
		labtest.AllSynced(t, c)
	}
}
