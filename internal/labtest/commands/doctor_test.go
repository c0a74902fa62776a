//go:build linux

package commands

import (
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/doctor"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli"
	"github.com/galeratop/galeratop/ui/config"
)

// consoleReadsAll asks for what the console's panes show, and fails if the page's account is refused any of it.
func consoleReadsAll(t *testing.T, addresses []string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	flags := config.Flags{Args: addresses, NoDefaults: true, User: "galeratop", Password: "...", PasswordSet: true}
	target, err := config.Resolve(ctx, flags, config.OSEnv())
	must(t, err)
	col := cli.CollectorOf(target)
	col.Demand(model.SubjectLocks | model.SubjectDigests | model.SubjectTransactions | model.SubjectMembers)
	_, stop, err := cli.Start(ctx, col, target, true)
	must(t, err)
	defer stop()
	for ctx.Err() == nil {
		s := <-col.Snapshots()
		if s == nil || !s.Nodes[0].Up() {
			continue
		}
		slow := s.Nodes[0].Sample.Slow
		hasLocks := slow.Locks != nil && slow.Transactions != nil
		if hasLocks && slow.Digests != nil && slow.Members != nil {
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
	tier.Nightly(t, tier.On105, tier.On118, tier.OnOtherLTS)
	c := cluster.Start(t, 2, cluster.WithNodeOption("db1", "performance_schema", "ON"))
	one, two, all := c.Node(1), c.Node(2), c.Addresses()
	labtest.Exec(t, one, "CREATE DATABASE shop", "CREATE TABLE shop.t (i INT PRIMARY KEY)",
		"INSERT INTO shop.t VALUES (1)")
	reportAs := func(t *testing.T, user string, flags ...string) (*report.Report, int) {
		t.Helper()
		got := labtest.RunAs(t, user, all, append([]string{"report", "--format", "json"}, flags...)...)
		r, err := report.Read(strings.NewReader(got.Out))
		must(t, err)
		return r, got.Code
	}

	t.Run("doctor's statements close the gaps, and its option the last one", func(t *testing.T) {
		after := labtest.CloseAllGaps(t, c.Nodes(), all)
		for _, n := range after {
			if got := labtest.WithStatus(n, doctor.Missing); len(got) > 0 {
				t.Errorf("%s lacks %v", n.Name, got)
			}
		}
		if got := labtest.WithStatus(after[1], doctor.Optional); !slices.Contains(got, "performance-schema") {
			t.Fatalf("db2 is offered only %v", got)
		}
		gap := after[1].Checks[slices.IndexFunc(after[1].Checks,
			func(c doctor.Check) bool { return c.ID == "performance-schema" })]
		key, value, _ := strings.Cut(gap.Fix.Options[0], " = ")
		two.SetOption(key, value)
		must(t, two.Stop(t.Context()))
		must(t, two.Start(t.Context()))
		labtest.Exec(t, one, "UNINSTALL SONAME 'metadata_lock_info'")
	})
	t.Run("doctor's first block is enough to watch", func(t *testing.T) {
		labtest.Exec(t, one, "CREATE USER pasted IDENTIFIED BY '...'")
		_, rest, _ := strings.Cut(labtest.RunAs(t, "pasted", all, "doctor").Out, "\n-- ")
		block, _, _ := strings.Cut(rest, "\n\n")
		labtest.Exec(t, one, strings.Split(block, "\n")[1:]...)
		if nodes, code := labtest.Examine(t, "pasted", all); code != 0 {
			t.Errorf("after %s doctor ends with %d: %+v", block, code, nodes)
		}
		labtest.Exec(t, one, "UNINSTALL SONAME 'metadata_lock_info'")
	})
	t.Run("the account of the README", func(t *testing.T) {
		labtest.Exec(t, one, program.DocumentedGrants(t, "../../../README.md", "MariaDB")...)
		labtest.Exec(t, one, "ALTER USER galeratop IDENTIFIED BY '...'")
		if nodes, code := labtest.Examine(t, "galeratop", all); code != 0 {
			t.Errorf("doctor ends with %d: %+v", code, nodes)
		}
		if out := labtest.RunAs(t, "galeratop", all, "doctor").Out; strings.Count(out, "\n") > 24 {
			t.Errorf("doctor prints more than 24 lines:\n%s", out)
		}
		labtest.Exec(t, one, "DROP USER galeratop", "UNINSTALL SONAME 'metadata_lock_info'")
	})

	t.Run("the grants to watch", func(t *testing.T) {
		labtest.Exec(t, one, program.DocumentedGrants(t, "../../../docs/start.md", "MariaDB")...)
		if nodes, code := labtest.Examine(t, "galeratop", all); code != 0 {
			t.Errorf("doctor ends with %d: %+v", code, nodes)
		}
		got := labtest.RunAs(t, "galeratop", all, "check", "--format", "json")
		lacking := slices.Sorted(slices.Values(regexp.MustCompile(`"grant":"[^"]*"`).FindAllString(got.Out, -1)))
		wide := []string{`"grant":"FILE"`, `"grant":"SELECT ON *.*"`, `"grant":"SELECT ON mysql.user"`} // as the page says
		if got.Code != 0 || !slices.Equal(slices.Compact(lacking), wide) {
			t.Errorf("check: %+v", got)
		}
		consoleReadsAll(t, all)
		if r, code := reportAs(t, "galeratop"); code != program.ExitUnknown || r.Checked.Unread() == nil ||
			r.Checked.Unread().Grant == "" {
			t.Errorf("a report without tables ends with %d: %+v", code, r.Checked)
		}
	})
	t.Run("the grants to read tables", func(t *testing.T) {
		labtest.Exec(t, one, program.DocumentedGrants(t, "../../../docs/start.md", "report")...)
		labtest.Exec(t, one, "CREATE ROLE reader", "GRANT PROCESS, SELECT, SHOW VIEW, EVENT, TRIGGER ON *.* TO reader",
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
		if got := labtest.RunAs(t, "galeratop", all, "verify"); got.Code != 0 {
			t.Errorf("verify: %+v", got)
		}
	})
}

func TestDoctorsStatementsCloseTheGapsOfMySQL(t *testing.T) {
	tier.Nightly(t, tier.OnMySQL57, tier.OnMySQL80, tier.OnMySQL84)
	servers := cluster.StartMySQL(t, 1)
	addresses := []string{servers[0].Address}
	labtest.CloseAllGaps(t, servers, addresses)
	grants := program.DocumentedGrants(t, "../../../docs/start.md", "Percona")
	labtest.Exec(t, servers[0], grants[:len(grants)-1]...) // the last one needs Galera
	if nodes, code := labtest.Examine(t, "galeratop", addresses); code != 0 {
		t.Errorf("doctor ends with %d: %+v", code, nodes)
	}
}
