package commands

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model/threads"
)

// These commands do not need Galera.
func TestCommandsOnAMySQLServer(t *testing.T) {
	tier.Nightly(t, tier.OnMySQL57, tier.OnMySQL80)
	n := cluster.StartMySQL(t, 1)[0]
	must(t, n.Exec(t.Context(), "CREATE DATABASE shop", "CREATE TABLE shop.bare (a INT)", "INSERT INTO shop.bare VALUES (1)"))

	t.Run("check", func(t *testing.T) {
		if got := labtest.Command(t, "check", "-u", "mon", "-pmon", n.Address); got.Code != 0 ||
			!strings.Contains(got.Out, "runs alone: MySQL ") {
			t.Errorf("%+v", got)
		}
	})
	t.Run("report", func(t *testing.T) {
		name := filepath.Join(t.TempDir(), "report.json")
		got := labtest.Command(t, "report", "--format", "json", "-o", name, "-u", "lab", "-plab", n.Address)
		text, err := os.ReadFile(name)
		must(t, err)
		type finding struct{ Rule, About string }
		var told struct {
			Checked struct {
				Findings []finding
				Gaps     []struct{ What, Why string }
			}
		}
		must(t, json.Unmarshal(text, &told))
		if !slices.Contains(told.Checked.Findings, finding{"no-primary-key", "shop.bare"}) {
			t.Errorf("the table without a key is not found: %+v, %+v", got, told)
		}
		if len(told.Checked.Gaps) != 3 { // uptime below a week, uptime below an hour, no host access
			t.Errorf("not read: %+v", told.Checked.Gaps)
		}
	})
	t.Run("kill", func(t *testing.T) {
		x := actiontest.OpenConsole(t, []string{n.Address}, actiontest.LabUser("lab"), actions.Session{})
		for _, kind := range []kill.Kind{kill.Query, kill.Connection} {
			client := actiontest.LabClient(t, n, "shop")
			var id uint64
			must(t, client.QueryRowContext(t.Context(), "SELECT CONNECTION_ID()").Scan(&id))
			ended := make(chan error, 1)
			go func() { ended <- actiontest.Drain(t.Context(), client, "SELECT SLEEP(600), a FROM bare") }()
			thread := x.Thread("the statement", func(o *threads.Thread) bool {
				return o.ID == id && strings.Contains(o.Query, "SLEEP")
			})
			if r, _ := x.RunPlan(kill.Plan(x.Latest(), actions.Session{}, []threads.ThreadKey{thread.Key()}, kind)); r.Stage != actions.Done {
				t.Errorf("%+v", r)
			}
			select {
			case err := <-ended:
				t.Logf("the client is told: %v", err)
			case <-time.After(10 * time.Second):
				t.Fatal("the statement still runs")
			}
		}
	})
}

func TestAClusterBelowAMySQLSource(t *testing.T) {
	tier.Nightly(t, tier.OnMySQL57, tier.OnMySQL80)
	source := cluster.StartMySQL(t, 1, cluster.WithOption("loose-mysql_native_password", "ON"))[0]
	if source.MySQLSeries() == "" {
		t.Skip(tier.Moot + "MySQL 9 lacks mysql_native_password, with which MariaDB logs in")
	}
	b := &replicaPair{T: t, source: source, replica: cluster.Start(t, 2).Node(1)}
	write := func(statements ...string) {
		b.do(source, append([]string{"SET NAMES utf8mb4 COLLATE utf8mb4_general_ci"}, statements...)...)
	}
	run := func(want string, args ...string) {
		t.Helper()
		got := labtest.Command(t, append(args, "-u", "lab", "-plab", b.replica.Address, source.Address)...)
		if !strings.Contains(strings.Join(strings.Fields(got.Out), ""), want) {
			t.Errorf("%s lacks %s: %+v", args[0], want, got)
		}
	}
	write("ALTER USER lab@'%' IDENTIFIED WITH mysql_native_password BY 'lab'")
	at := b.row(source, "SHOW BINARY LOG STATUS")
	host, port, _ := strings.Cut(source.Address, ":")
	b.do(b.replica, "CHANGE MASTER TO MASTER_HOST='"+host+"', MASTER_PORT="+port+", MASTER_USER='lab', "+
		"MASTER_PASSWORD='lab', MASTER_LOG_FILE='"+at["File"]+"', MASTER_LOG_POS="+at["Position"], "START SLAVE")
	write("CREATE DATABASE shop COLLATE utf8mb4_general_ci", "CREATE TABLE shop.t (id INT PRIMARY KEY)",
		"INSERT INTO shop.t VALUES (1)", "SET sql_log_bin = 0", "INSERT INTO shop.t VALUES (2)", "SET sql_log_bin = 1")
	b.waitRunning()
	run(`"odd_ones_out":[],"differ_from_source":["db1","db2"]`, "verify", "--json")

	write("CREATE TABLE shop.j (id INT PRIMARY KEY, doc JSON)", "INSERT INTO shop.j VALUES (1, '[]')")
	b.waitFor("stop", func(link map[string]string) bool { return link["Slave_SQL_Running"] == "No" })
	if !strings.Contains(b.replica.Log(), "unknown field type field 245") {
		t.Error("the error log lacks what the finding says to look for")
	}
	run("field245", "check", "--format", "json")
	run("shop.j.doc", "report", "-o", filepath.Join(t.TempDir(), "report.md"))
}
