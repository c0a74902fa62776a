//go:build linux

package schema

import (
	"encoding/json"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// paste sends a statement unchanged. The lab's own Exec would spell it for the provider plugin.
func paste(t *testing.T, n *cluster.Node, statement string) {
	t.Helper()
	t.Log(n.Name, statement)
	if _, err := n.DB().ExecContext(t.Context(), statement); err != nil {
		t.Fatal(err)
	}
}

// listedFor returns the statements that the list of printed commands leaves to a test. That the source has exactly
// these is checked with the manual.
func listedFor(t *testing.T, test string) (statements []string) {
	t.Helper()
	page, err := os.ReadFile("../../../testdata/printed-commands.md")
	must(t, err)
	for _, row := range regexp.MustCompile("(?m)^\\| `([^`]+)` \\|.*`"+test+"`").FindAllStringSubmatch(string(page), -1) {
		statements = append(statements, row[1])
	}
	if len(statements) == 0 {
		t.Fatal("the list has nothing for " + test)
	}
	return statements
}

var setGlobal = regexp.MustCompile(`SET GLOBAL [^\s:]+`)

func checkOf(t *testing.T, c *cluster.Cluster) *model.Snapshot {
	t.Helper()
	got := labtest.Command(t, append([]string{"check", "--format", "json", "-u", "lab", "-plab"}, c.Addresses()...)...)
	s, err := model.ReadSnapshot([]byte(got.Out))
	must(t, err)
	return s
}

// advisedBy returns the first node of a rule's finding, and the statement in it, as a check prints it.
func advisedBy(t *testing.T, c *cluster.Cluster, rule string) (*cluster.Node, string) {
	t.Helper()
	s := checkOf(t, c)
	for _, f := range s.Findings {
		statement := setGlobal.FindString(strings.Join(f.Do, " "))
		if f.Rule == rule && statement != "" {
			return c.Nodes()[slices.Index(c.Addresses(), s.Node(f.Nodes[0]).Address)], statement
		}
	}
	t.Fatalf("no statement of %s in %+v", rule, s.Findings)
	return nil, ""
}

// printedLab has the provider plugin where the release does.
func printedLab(t *testing.T, options ...cluster.Option) *cluster.Cluster {
	t.Helper()
	c := cluster.Start(t, 3, append(options, cluster.WithOption("loose_plugin_wsrep_provider", "ON"),
		cluster.WithTimeouts(cluster.Short))...)
	labtest.Exec(t, c.Node(1), "CREATE DATABASE acks",
		"CREATE TABLE acks.writes (client INT, number INT, PRIMARY KEY (client, number))")
	labtest.Checksums(t, c, "acks.writes")
	return c
}

// underWrites requires that the cluster is complete after do, and has each write that a node has acknowledged.
func underWrites(t *testing.T, c *cluster.Cluster, round int, do func()) {
	t.Helper()
	clients := labtest.WriteTo(t, c, round)
	do()
	time.Sleep(time.Second)
	clients.End()
	labtest.AllSynced(t, c)
	labtest.Checksums(t, c, "acks.writes")
	if lost := clients.Missing(t, c.Node(1)); len(lost) > 0 || len(clients.Rows) == 0 {
		t.Errorf("%d of %d writes are lost", len(lost), len(clients.Rows))
	}
}

func TestFixedStatementsKeepARealClusterWhole(t *testing.T) {
	tier.Gate(t)
	c := printedLab(t, cluster.WithTLS())
	underWrites(t, c, 1, func() {
		for _, statement := range listedFor(t, t.Name()) {
			for _, n := range c.Nodes() {
				paste(t, n, statement)
			}
		}
	})
}

func TestDoctorsStatementsKeepARealClusterWhole(t *testing.T) {
	tier.Gate(t)
	c := printedLab(t)
	underWrites(t, c, 1, func() { labtest.CloseAllGaps(t, c.Nodes(), c.Addresses()) })
}

func TestTheStatementsOfFindingsCureARealCluster(t *testing.T) {
	tier.Nightly(t)
	c := printedLab(t, cluster.WithPartitions()) // the group has TLS
	one, two, three := c.Node(1), c.Node(2), c.Node(3)
	t.Run("wsrep is off", func(t *testing.T) {
		labtest.Exec(t, three, "SET GLOBAL wsrep_on = OFF")
		n, statement := advisedBy(t, c, "unreplicated")
		paste(t, n, statement)
		underWrites(t, c, 1, func() {}) // its clients connect anew, as the finding says
	})
	t.Run("one node has all the weight", func(t *testing.T) {
		underWrites(t, c, 2, func() {
			for i, n := range []*cluster.Node{two, three} {
				labtest.Exec(t, n, "SET GLOBAL wsrep_provider_options = 'pc.weight=0'")
				must(t, one.WaitStatus(t.Context(), "wsrep_cluster_weight", []string{"2", "1"}[i]))
			}
			_, statement := advisedBy(t, c, "stop-loses-quorum")
			for i, n := range []*cluster.Node{two, three} {
				paste(t, n, statement)
				must(t, one.WaitStatus(t.Context(), "wsrep_cluster_weight", []string{"2", "3"}[i]))
			}
		})
	})
	t.Run("a certificate is renewed", func(t *testing.T) {
		underWrites(t, c, 3, func() {
			for _, n := range checkOf(t, c).Nodes {
				at := slices.Index(c.Addresses(), n.Address)
				paste(t, c.Nodes()[at], setGlobal.FindString(galera.RenewCertificate(n)))
			}
		})
	})
	if t.Failed() {
		return
	}
	t.Run("no node is Primary", func(t *testing.T) {
		underWrites(t, c, 4, func() {
			must(t, c.Partition(t.Context(), []*cluster.Node{one}, []*cluster.Node{two}, []*cluster.Node{three}))
			for _, n := range c.Nodes() {
				must(t, n.WaitStatus(t.Context(), "wsrep_cluster_status", "non-Primary"))
			}
			first, statement := advisedBy(t, c, "no-primary")
			paste(t, first, statement)
			must(t, first.WaitSynced(t.Context()))
			must(t, c.Heal(t.Context()))
			labtest.AllSynced(t, c)
		})
	})
}

// The rows of a MyISAM table are only on the node that has taken them.
func TestNoStatementOfTheReportGetsTheWriterOfATableVotedOut(t *testing.T) {
	tier.Gate(t)
	c := printedLab(t)
	one := c.Node(1)
	labtest.Exec(t, one, "CREATE TABLE acks.local (id INT PRIMARY KEY, n INT) ENGINE=MyISAM",
		"INSERT INTO acks.local VALUES (1, 0)",
		"CREATE TABLE acks.unused (id INT PRIMARY KEY) ENGINE=MyISAM")
	labtest.Checksums(t, c, "acks.writes")
	var checked report.Report
	got := labtest.Command(t, append([]string{"report", "--format", "json", "--schema", "acks", "-u", "lab", "-plab"},
		c.Addresses()...)...)
	must(t, json.Unmarshal([]byte(got.Out), &checked))
	ran := 0
	underWrites(t, c, 1, func() {
		for _, f := range checked.Checked.Findings {
			if f.SQL != "" {
				paste(t, one, f.SQL)
				labtest.Exec(t, one, "UPDATE acks.local SET n = n + 1")
				ran++
			}
		}
	})
	if ran == 0 {
		t.Errorf("the unused table can be converted: %+v", checked.Checked.Findings)
	}
}

func TestThePrintedCommandsOfDDLAndExplainAddTheirIndex(t *testing.T) {
	tier.Nightly(t)
	c := labtest.RoomyCluster(t)
	const table = "shop.`it's $t`"
	labtest.Exec(t, c.Node(1), "CREATE DATABASE shop", mayAlter, "CREATE TABLE "+table+" (id INT PRIMARY KEY, a INT, b INT)",
		"INSERT INTO "+table+" SELECT seq, seq, seq FROM shop.seq_1_to_20000", "ANALYZE TABLE "+table)
	config := labtest.Config(t, c, "")
	for column, args := range map[string][]string{
		"(`a`)": {"ddl", "--max-stall", "1ns", "-e", "CREATE INDEX by_a ON " + table + " (a)"},
		"(`b`)": {"explain", "-e", "SELECT * FROM " + table + " WHERE b = 7"},
	} {
		printed := labtest.Command(t, append(args, "--config", config, "shop")...)
		line := regexp.MustCompile(`galeratop ddl --run .*`).FindString(printed.Out)
		words, err := exec.CommandContext(t.Context(), "sh", "-c", `galeratop() { printf '%s\n' "$@"; }; `+line).Output()
		if err != nil || line == "" {
			t.Fatalf("%v: %+v", err, printed)
		}
		x := program.InTerminal(t, strings.Split(strings.TrimSpace(string(words)), "\n")...)
		x.Wait("to ask", func() bool { return strings.HasSuffix(x.Text(), ": ") })
		_, _ = x.Screen.WriteString("shop\n")
		select {
		case err = <-x.Done:
		case <-time.After(4 * time.Minute):
			err = os.ErrDeadlineExceeded
		}
		if got := nodesWith(t, c, table, column); err != nil || got != "db1 db2 db3" {
			t.Fatalf("%s: %v; the index is on %q\n%s", line, err, got, x.Text())
		}
		labtest.AllSynced(t, c)
	}
}
