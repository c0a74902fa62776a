package ddlimpact

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	lab "github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// repeat runs a client's step again and again, until stop is called.
func repeat(t *testing.T, step func()) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var client sync.WaitGroup
	client.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
			step()
		}
	})
	stop = func() { cancel(); client.Wait() }
	t.Cleanup(stop)
	return stop
}

// keepWriting makes a node one that takes writes.
func keepWriting(t *testing.T, n *lab.Node) (stop func()) {
	return repeat(t, func() {
		_, _ = n.DB().Exec("UPDATE app.d SET n = 1 - IFNULL(n, 0) WHERE id = 2") // any that succeeds is enough
		time.Sleep(100 * time.Millisecond)
	})
}

// runTool runs a command as it is advised: as printed, and then with --execute. The account is in ~/.my.cnf.
func runTool(t *testing.T, command string) error {
	t.Helper()
	home := t.TempDir()
	must(t, os.WriteFile(filepath.Join(home, ".my.cnf"), []byte("[client]\nuser=lab\npassword=lab\n"), 0o600))
	for _, line := range []string{command, strings.Replace(command, "--dry-run", "--execute", 1)} {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", line)
		cmd.Env = append(os.Environ(), "HOME="+home)
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("%s: %w\n%s", line, err, out)
		}
	}
	return nil
}

// rowsOf returns the second column of a query by its first.
func rowsOf(t *testing.T, n *lab.Node, query string) map[string]string {
	t.Helper()
	rows, err := n.DB().QueryContext(t.Context(), query)
	must(t, err)
	defer func() { _ = rows.Close() }()
	all := map[string]string{}
	for rows.Next() {
		var key, value string
		must(t, rows.Scan(&key, &value))
		all[key] = value
	}
	must(t, rows.Err())
	return all
}

// toolFor returns the command for a change, however short its stall.
func toolFor(t *testing.T, seed *lab.Node, sql string) string {
	t.Helper()
	statements := judgeWithin(t, seed, sql, time.Nanosecond).Statements
	r := statements[len(statements)-1]
	if r.Verdict != Stalls || (r.Way == OnlineTool) != (r.Command != "") {
		t.Fatalf("%+v", r)
	}
	t.Log(r.Advice, "\n", r.Command)
	return r.Command
}

func TestTheOnlineToolKeepsEveryRowAsPrinted(t *testing.T) {
	tier.Gate(t)
	c := lab.Start(t, 3, lab.WithOption("character_set_server", "utf8mb4"))
	if _, err := exec.LookPath("pt-online-schema-change"); err != nil {
		t.Skip("percona-toolkit is not installed")
	}
	one, three := c.Node(1), c.Node(3)
	everywhere(t, c, smallTables+`CREATE TABLE parcels (id int PRIMARY KEY, weight int, state enum('new','отправлен','完了'));
		INSERT INTO parcels SELECT seq, 1, 1 + seq % 3 FROM seq_1_to_60000; ANALYZE TABLE parcels`)
	const change = "ALTER TABLE `parcels` MODIFY weight bigint -- heavier\n COMMENT 'it''s $HOME'"
	refused := func(t *testing.T, sql string) {
		t.Helper()
		if command := toolFor(t, one, sql); command != "" {
			t.Error(command)
		}
	}

	t.Run("without a writer", func(t *testing.T) { refused(t, change) })
	t.Run("with two writers", func(t *testing.T) {
		keepWriting(t, c.Node(2))
		keepWriting(t, three)
		refused(t, change)
	})
	t.Run("under writes", func(t *testing.T) { copyUnderWrites(t, c, change) })

	keepWriting(t, three)
	t.Run("like the ALTER itself", func(t *testing.T) { copyAwkwardTables(t, c) })
	t.Run("what it would lose", func(t *testing.T) {
		everywhere(t, c, "USE app; CREATE TABLE moods (id int PRIMARY KEY, c int, e enum('😀','ok')); INSERT INTO moods VALUES (1, 1, 1)")
		refused(t, "ALTER TABLE moods MODIFY c bigint")
		refused(t, "SET time_zone = '+03:00'; ALTER TABLE parcels FORCE")
	})
	t.Run("a row that is written after the check stops it", func(t *testing.T) {
		for i, value := range []string{"NULL", "-1"} {
			table := fmt.Sprint("app.late", i)
			everywhere(t, c, "CREATE TABLE "+table+" (id int PRIMARY KEY, c int); INSERT INTO "+table+" VALUES (1, 1)")
			command := toolFor(t, one, "ALTER TABLE "+table+" MODIFY c bigint unsigned NOT NULL")
			hold(t, three, "INSERT INTO "+table+" VALUES (2, "+value+")")()
			err := runTool(t, command)
			if got := rowsOf(t, three, "SELECT id, IFNULL(c, 'NULL') FROM "+table); err == nil || got["2"] != value {
				t.Errorf("%s is now %s: %v", value, got["2"], err)
			}
		}
	})
	t.Run("with a limit on write-sets", func(t *testing.T) {
		hold(t, three, "SET GLOBAL wsrep_max_ws_rows = 1200")()
		must(t, runTool(t, toolFor(t, one, "OPTIMIZE TABLE parcels")))
		must(t, c.Equal(t.Context(), "app.parcels"))
	})
}

// copyUnderWrites has a client on the last node remember each write that was acknowledged.
func copyUnderWrites(t *testing.T, c *lab.Cluster, change string) {
	const query = "SELECT id, CONCAT(weight, state) FROM app.parcels"
	writer := c.Node(3)
	want, writes := rowsOf(t, writer, query), 0
	stop := repeat(t, func() {
		id, state := rand.N(70_000), []string{"new", "отправлен", "完了"}[rand.N(3)]
		key := strconv.Itoa(id)
		_, exists := want[key]
		sql, row := fmt.Sprintf("INSERT INTO app.parcels VALUES (%d, %d, '%s')", id, writes, state), fmt.Sprint(writes, state)
		if exists && rand.N(3) == 0 {
			sql = fmt.Sprintf("UPDATE app.parcels SET weight = %d, state = '%s' WHERE id = %d", writes, state, id)
		} else if exists {
			sql, row = "DELETE FROM app.parcels WHERE id = "+key, ""
		}
		const deadlock = 1213 // Galera aborts the transactions that are in the way of the tool's schema changes
		switch _, err := writer.DB().Exec(sql); {
		case db.IsServerError(err, deadlock):
		case err != nil:
			t.Errorf("%s: %v", sql, err)
		case row == "":
			delete(want, key)
		default:
			want[key] = row
		}
		writes++
	})
	command := toolFor(t, c.Node(1), change)
	if host, port, _ := strings.Cut(writer.Address, ":"); !strings.Contains(command, "h="+host+",P="+port) {
		t.Errorf("the writer is %s: %s", writer.Address, command)
	}
	must(t, runTool(t, command))
	stop()
	everywhere(t, c, "")
	t.Logf("%d writes", writes)
	for _, n := range c.Nodes() {
		if got := rowsOf(t, n, query); !maps.Equal(got, want) {
			t.Errorf("the %d rows of %s are not the client's %d", len(got), n.Name, len(want))
		}
		got := rowsOf(t, n, "SHOW CREATE TABLE app.parcels")["parcels"]
		if !strings.Contains(got, "bigint(20) DEFAULT NULL COMMENT 'it''s $HOME'") {
			t.Errorf("%s has %s", n.Name, got)
		}
	}
}

// copyAwkwardTables takes the server's own ALTER of a twin as the oracle.
func copyAwkwardTables(t *testing.T, c *lab.Cluster) {
	for _, x := range toolCases {
		if !x.fit {
			continue
		}
		for _, table := range []string{"`a b`", "twin"} {
			const fill = "USE app; CREATE OR REPLACE TABLE %s (%s); INSERT IGNORE INTO %[1]s SELECT %[3]s FROM seq_1_to_6000"
			everywhere(t, c, fmt.Sprintf(fill, table, x.columns, x.row))
		}
		must(t, runTool(t, toolFor(t, c.Node(1), "ALTER TABLE `a b` "+x.change)))
		everywhere(t, c, "USE app; ALTER TABLE twin "+x.change)
		shown := func(table string) string {
			_, definition, _ := strings.Cut(rowsOf(t, c.Node(2), "SHOW CREATE TABLE app.`"+table+"`")[table], "(")
			return definition + rowsOf(t, c.Node(2), "SELECT 'rows', COUNT(*) FROM app.`"+table+"`")["rows"]
		}
		same := rowsOf(t, c.Node(2), "SELECT 'rows', COUNT(*) FROM app.`a b` NATURAL JOIN app.twin")["rows"]
		if same != "6000" || shown("a b") != shown("twin") {
			t.Errorf("%s: %s rows are the same\n%s\n%s", x.change, same, shown("a b"), shown("twin"))
		}
	}
}
