package faults

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// checkArgs is a cold check with access to this host.
func checkArgs(t *testing.T, c *cluster.Cluster, args ...string) []string {
	t.Helper()
	config := labtest.Config(t, c, "host_command = []\n")
	check := []string{"check", "--no-defaults", "--config", config, "--format", "json", "-ulab", "-plab", "shop"}
	return slices.Concat(check, args)
}

func checkHosts(t *testing.T, c *cluster.Cluster, args ...string) (s model.Snapshot) {
	t.Helper()
	got := labtest.Command(t, checkArgs(t, c, args...)...)
	if err := json.Unmarshal([]byte(got.Out), &s); err != nil {
		t.Fatalf("%v: %+v", err, got)
	}
	return s
}

// wantFinding returns the finding of a rule, with its evidence as one text.
func wantFinding(t *testing.T, s model.Snapshot, rule string) (f model.Finding, evidence string) {
	t.Helper()
	i := slices.IndexFunc(s.Findings, func(f model.Finding) bool { return f.Rule == rule })
	if i < 0 {
		t.Fatalf("no finding %s: %s", rule, s.Headline.Text)
	}
	return s.Findings[i], fmt.Sprint(s.Findings[i].Evidence)
}

// repeat sends statements over one new connection until the test ends, whatever their errors.
func repeat(t *testing.T, n *cluster.Node, pause time.Duration, statements ...string) {
	t.Helper()
	db, err := sql.Open("mysql", "lab:lab@tcp("+n.Address+")/")
	program.Must(t, err)
	db.SetMaxOpenConns(1)
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ; ctx.Err() == nil; time.Sleep(pause) {
			for _, statement := range statements {
				_, _ = db.ExecContext(context.WithoutCancel(ctx), statement)
			}
		}
	}()
	t.Cleanup(func() { stop(); <-done; _ = db.Close() })
}

func TestASymptomIsFollowedUp(t *testing.T) {
	tier.Nightly(t)
	scratch, err := os.MkdirTemp("", "tmpdir") //nolint:usetesting // the server's user cannot enter t.TempDir
	program.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(scratch) })
	program.Must(t, os.Chmod(scratch, 0o777))
	c := cluster.Start(t, 2, cluster.WithNodeOption("db2", "tmpdir", scratch))
	first, second := c.Node(1), c.Node(2)
	labtest.Exec(t, first, "CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY, v INT, body TEXT)",
		"INSERT INTO d.t SELECT seq, 0, MD5(seq % 20) FROM d.seq_1_to_200")
	const write = "UPDATE d.t SET v = v + 1 WHERE id = 1"

	t.Run("expected duplicate keys", func(t *testing.T) {
		repeat(t, first, 200*time.Millisecond, "INSERT INTO d.t VALUES (1, 0, '')", write)
		time.Sleep(3 * time.Second)
		s := checkHosts(t, c, "--trace")
		if _, evidence := wantFinding(t, s, "statements-fail"); !strings.Contains(evidence, "1062") {
			t.Errorf("the error is not quoted: %s", evidence)
		}
	})
	t.Run("a trace leaves nothing", func(t *testing.T) {
		repeat(t, first, 100*time.Millisecond, "SELECT * FROM d.missing WHERE pin = 'secret'")
		before, err := first.Status(t.Context(), "wsrep_last_committed")
		program.Must(t, err)
		f, evidence := wantFinding(t, checkHosts(t, c, "--trace", "--privacy"), "statements-fail")
		if f.Level != model.LevelWarning || !strings.Contains(evidence, "1146") || strings.Contains(evidence, "secret") {
			t.Errorf("%v: %s", f.Level, evidence)
		}
		after, err := first.Status(t.Context(), "wsrep_last_committed")
		program.Must(t, err)
		if !maps.Equal(after, before) {
			t.Errorf("it is replicated: from %v to %v", before, after)
		}
		wantNoTrace(t, first)
	})
	t.Run("an interrupted trace leaves nothing", func(t *testing.T) { interruptTrace(t, c) })
	t.Run("the printed statements trace by hand", func(t *testing.T) { traceByHand(t, first) })
	t.Run("the site's own plugin stays", func(t *testing.T) { traceBesideOwnPlugin(t, c) })
	t.Run("an event runs nowhere", func(t *testing.T) {
		labtest.Exec(t, first, "CREATE EVENT d.tidy ON SCHEDULE EVERY 1 HOUR DO DO 1")
		labtest.Exec(t, second, "SET GLOBAL event_scheduler = ON")
		wantFinding(t, checkHosts(t, c), "event-runs-nowhere")
		labtest.Exec(t, first, "DROP EVENT d.tidy")
	})
	t.Run("tmpdir is gone", func(t *testing.T) {
		program.Must(t, os.RemoveAll(scratch))
		repeat(t, second, 100*time.Millisecond, write, "SELECT body, COUNT(*) FROM d.t GROUP BY body")
		if _, evidence := wantFinding(t, checkHosts(t, c, "--trace"), "limit-reached"); !strings.Contains(evidence, scratch) {
			t.Error(evidence)
		}
	})
}

func wantNoTrace(t *testing.T, n *cluster.Node) {
	t.Helper()
	var plugins int
	program.Must(t, n.DB().QueryRowContext(t.Context(), "SELECT COUNT(*) FROM mysql.plugin").Scan(&plugins))
	if files, _ := filepath.Glob(n.DataDir + "/sql_errors*"); plugins != 0 || files != nil {
		t.Errorf("%s has %d plugins and the files %v", n.Name, plugins, files)
	}
}

func interruptTrace(t *testing.T, c *cluster.Cluster) {
	check := program.Process(t, t.TempDir(), checkArgs(t, c, "--trace")...)
	program.Must(t, check.Start())
	testkit.Await(t, "the trace", func() bool {
		files, _ := filepath.Glob(c.Node(1).DataDir + "/sql_errors*")
		return files != nil
	})
	program.Must(t, check.Process.Signal(os.Interrupt))
	if err := check.Wait(); err == nil {
		t.Error("it exits with 0")
	}
	for _, n := range c.Nodes() {
		wantNoTrace(t, n)
	}
}

// replicateAgain ends statements that have switched replication off: their connection returns to a pool.
const replicateAgain = "SET wsrep_on = ON"

func traceWithoutHosts(t *testing.T, n *cluster.Node) program.Outcome {
	return labtest.Command(t, "check", "--no-defaults", "--trace", "-ulab", "-plab", n.Address)
}

func traceByHand(t *testing.T, n *cluster.Node) {
	got := traceWithoutHosts(t, n)
	var printed []string
	for line := range strings.Lines(got.Err) {
		if strings.HasPrefix(line, "  ") {
			printed = append(printed, line)
		}
	}
	if got.Code == 0 || printed == nil {
		t.Fatalf("%+v", got)
	}
	labtest.Exec(t, n, append(printed, replicateAgain)...)
	program.Must(t, os.Remove(n.DataDir+"/sql_errors.log"))
	wantNoTrace(t, n)
}

func traceBesideOwnPlugin(t *testing.T, c *cluster.Cluster) {
	n := c.Node(2)
	labtest.Exec(t, n, "SET wsrep_on = OFF",
		"INSTALL SONAME 'sql_errlog'", "SET GLOBAL sql_error_log_rate = 0", replicateAgain)
	if got := labtest.Command(t, checkArgs(t, c, "--trace")...); got.Code == 0 {
		t.Errorf("it is ok, although %s was not traced: %s", n.Name, got.Err)
	}
	for line := range strings.Lines(traceWithoutHosts(t, n).Err) {
		if strings.Contains(line, n.Name) && (strings.Contains(line, "UNINSTALL") || strings.HasSuffix(line, ":\n")) {
			t.Errorf("it advises statements that remove the site's plugin: %s", line)
		}
	}
	labtest.Exec(t, n, "SET GLOBAL sql_error_log_rate = 1")
	repeat(t, n, 100*time.Millisecond, "SELECT * FROM d.missing")
	_, evidence := wantFinding(t, checkHosts(t, c, "--trace"), "statements-fail")
	if !strings.Contains(evidence, "1146") {
		t.Errorf("the site's log is not quoted: %s", evidence)
	}
	labtest.Exec(t, n, "SET wsrep_on = OFF", "UNINSTALL SONAME 'sql_errlog'", replicateAgain) // it fails if that is gone
}
