//go:build linux

package cli

import (
	"context"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/config"
	"github.com/galeratop/galeratop/internal/server/doctor"
	"github.com/galeratop/galeratop/internal/terminal/inprocess"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/report"
)

// documentedGrants returns the statements of the block in docs/start.md that starts with a comment, as written.
func documentedGrants(t *testing.T, comment string) (statements []string) {
	t.Helper()
	page, err := os.ReadFile("../docs/start.md")
	must(t, err)
	_, rest, found := strings.Cut(string(page), "```sql\n-- "+comment)
	if !found {
		t.Fatalf("the page has no block for %s", comment)
	}
	block, _, _ := strings.Cut(rest, "```")
	for line := range strings.Lines(block) {
		if statement, _, ok := strings.Cut(line, ";"); ok {
			statements = append(statements, statement)
		}
	}
	return statements
}

// runAs runs a command as an account whose password is that of the page.
func runAs(t *testing.T, user string, addresses []string, args ...string) outcome {
	t.Helper()
	return command(t, slices.Concat(args, []string{"--no-defaults", "--user=" + user, "--password=..."}, addresses)...)
}

func examine(t *testing.T, user string, addresses []string) (nodes []doctor.Node, code int) {
	t.Helper()
	got := runAs(t, user, addresses, "doctor", "--format", "json")
	var told struct{ Nodes []doctor.Node }
	if err := json.Unmarshal([]byte(got.out), &told); err != nil {
		t.Fatalf("%v: %+v", err, got)
	}
	return told.Nodes, got.code
}

func withStatus(n doctor.Node, status doctor.Status) (ids []string) {
	for _, c := range n.Checks {
		if c.Status == status {
			ids = append(ids, c.ID)
		}
	}
	return ids
}

// closeAllGaps creates an account with nothing but an awkward name, and runs what doctor prints for it on each node.
func closeAllGaps(t *testing.T, servers []*cluster.Node, addresses []string) []doctor.Node {
	t.Helper()
	const user = "o'b`r\\ @;x"
	mustExec(t, servers[0], "CREATE USER `o'b``r\\ @;x`@'%' IDENTIFIED BY '...'")
	before, code := examine(t, user, addresses)
	if code == 0 || len(before) != len(servers) || !slices.Contains(withStatus(before[0], doctor.Missing), "process") {
		t.Fatalf("exit code %d: %+v", code, before)
	}
	for _, n := range before {
		server := servers[slices.IndexFunc(servers, func(s *cluster.Node) bool { return s.Address == n.Address })]
		for _, c := range n.Checks {
			mustExec(t, server, c.Fix.SQL...)
		}
	}
	after, _ := examine(t, user, addresses)
	for _, n := range after {
		for _, c := range n.Checks {
			if c.Status == doctor.Unknown || len(c.Fix.SQL) > 0 {
				t.Errorf("%s: still open: %+v", n.Name, c)
			}
		}
	}
	return after
}

// consoleReadsAll asks for what the console's panes show, and fails if the page's account is refused any of it.
func consoleReadsAll(t *testing.T, addresses []string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	flags := config.Flags{Args: addresses, NoDefaults: true, User: "galeratop", Password: "...", PasswordSet: true}
	target, err := config.Resolve(ctx, flags, config.OSEnv())
	must(t, err)
	col := inprocess.CollectorOf(target, inprocess.HostsOf(target))
	col.Demand(model.SubjectLocks | model.SubjectDigests | model.SubjectTransactions | model.SubjectMembers)
	_, stop, err := inprocess.Start(ctx, col, target, true)
	must(t, err)
	defer stop()
	for ctx.Err() == nil {
		s := <-col.Snapshots()
		if s == nil || !s.Nodes[0].Up() {
			continue
		}
		if slow := s.Nodes[0].Sample.Slow; slow.Locks != nil && slow.Digests != nil && slow.Transactions != nil && slow.Members != nil {
			text, err := json.Marshal(slow)
			must(t, err)
			if strings.Contains(string(text), `"grant":`) || !slow.Locks.Metadata || len(slow.Members.Rows) != len(addresses) {
				t.Errorf("the console lacks something: %s", text)
			}
			return
		}
	}
	t.Fatal("the panes were never read")
}

func TestTheGrantsOfDoctorAndOfThePageSuffice(t *testing.T) {
	c := cluster.Start(t, 2, cluster.WithNodeOption("db1", "performance_schema", "ON"))
	one, two, all := c.Node(1), c.Node(2), c.Addresses()
	mustExec(t, one, "CREATE DATABASE shop", "CREATE TABLE shop.t (i INT PRIMARY KEY)", "INSERT INTO shop.t VALUES (1)")
	reportAs := func(t *testing.T, user string, flags ...string) (*report.Report, int) {
		t.Helper()
		got := runAs(t, user, all, append([]string{"report", "--format", "json"}, flags...)...)
		r, err := report.Read(strings.NewReader(got.out))
		must(t, err)
		return r, got.code
	}

	t.Run("doctor's statements close the gaps, and its option the last one", func(t *testing.T) {
		after := closeAllGaps(t, c.Nodes(), all)
		if got := withStatus(after[0], doctor.Missing); len(got) > 0 {
			t.Errorf("db1 lacks %v", got)
		}
		if got := withStatus(after[1], doctor.Missing); !slices.Equal(got, []string{"performance-schema"}) {
			t.Fatalf("db2 lacks %v", got)
		}
		gap := after[1].Checks[slices.IndexFunc(after[1].Checks, func(c doctor.Check) bool { return c.Status == doctor.Missing })]
		key, value, _ := strings.Cut(gap.Fix.Options[0], " = ")
		two.SetOption(key, value)
		must(t, two.Stop(t.Context()))
		must(t, two.Start(t.Context()))
		mustExec(t, one, "UNINSTALL SONAME 'metadata_lock_info'")
	})
	t.Run("doctor's first block is enough to watch", func(t *testing.T) {
		mustExec(t, one, "CREATE USER pasted IDENTIFIED BY '...'")
		_, rest, _ := strings.Cut(runAs(t, "pasted", all, "doctor").out, "\n-- ")
		block, _, _ := strings.Cut(rest, "\n\n")
		mustExec(t, one, strings.Split(block, "\n")[1:]...)
		if nodes, code := examine(t, "pasted", all); code != 0 {
			t.Errorf("after %s doctor ends with %d: %+v", block, code, nodes)
		}
		mustExec(t, one, "UNINSTALL SONAME 'metadata_lock_info'")
	})
	t.Run("the grants to watch", func(t *testing.T) {
		mustExec(t, one, documentedGrants(t, "MariaDB")...)
		if nodes, code := examine(t, "galeratop", all); code != 0 {
			t.Errorf("doctor ends with %d: %+v", code, nodes)
		}
		got := runAs(t, "galeratop", all, "check", "--format", "json")
		if got.code != 0 || strings.Contains(got.out, `"grant":`) {
			t.Errorf("check: %+v", got)
		}
		consoleReadsAll(t, all)
		if r, code := reportAs(t, "galeratop"); code != program.ExitUnknown || r.Checked.Unread() == nil || r.Checked.Unread().Grant == "" {
			t.Errorf("a report without tables ends with %d: %+v", code, r.Checked)
		}
	})
	t.Run("the grants to read tables", func(t *testing.T) {
		mustExec(t, one, documentedGrants(t, "report")...)
		mustExec(t, one, "CREATE ROLE reader", "GRANT PROCESS, SELECT, SHOW VIEW, EVENT, TRIGGER ON *.* TO reader",
			"CREATE USER by_role IDENTIFIED BY '...'", "GRANT reader TO by_role", "SET DEFAULT ROLE reader FOR by_role")
		for _, user := range []string{"galeratop", "by_role"} {
			r, code := reportAs(t, user)
			lacks := slices.ContainsFunc(r.Checked.Gaps, func(g report.Gap) bool { return g.Grant != "" })
			if code == program.ExitUnknown || r.Checked.Tables != 1 || lacks {
				t.Errorf("%s: the report ends with %d: %+v", user, code, r.Checked)
			}
		}
		if _, code := reportAs(t, "galeratop", "--schema", "shpo"); code != program.ExitUnknown {
			t.Errorf("a report on a schema that does not exist ends with %d", code)
		}
		if got := runAs(t, "galeratop", all, "verify", "--fast"); got.code != 0 {
			t.Errorf("verify: %+v", got)
		}
	})
}

func TestDoctorsStatementsCloseTheGapsOfMySQL(t *testing.T) {
	servers := cluster.StartMySQL(t, 1)
	addresses := []string{servers[0].Address}
	closeAllGaps(t, servers, addresses)
	grants := documentedGrants(t, "Percona")
	mustExec(t, servers[0], grants[:len(grants)-1]...) // the last one needs Galera
	if nodes, code := examine(t, "galeratop", addresses); code != 0 {
		t.Errorf("doctor ends with %d: %+v", code, nodes)
	}
}
