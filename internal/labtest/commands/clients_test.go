//go:build linux

package commands

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli"
)

// clientsLab is a cluster with a table, and an account that has only PROCESS.
func clientsLab(t *testing.T, nodes int, options ...cluster.Option) *cluster.Cluster {
	t.Helper()
	c := cluster.Start(t, nodes, append(options, cluster.WithTimeouts(cluster.Short))...)
	labtest.Exec(t, c.Node(1), "CREATE DATABASE shop", "CREATE TABLE shop.t (i INT PRIMARY KEY, v INT)",
		"INSERT INTO shop.t VALUES (1, 0)",
		"CREATE USER least IDENTIFIED BY '...'", "GRANT PROCESS ON *.* TO least")
	must(t, c.Equal(t.Context(), "shop.t"))
	return c
}

// keepRunning has a client repeat statements, whether they fail or not, until the test ends.
func keepRunning(t *testing.T, n *cluster.Node, pause time.Duration, statements ...string) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	conn, err := n.DB().Conn(ctx)
	must(t, err)
	var client sync.WaitGroup
	client.Go(func() {
		defer func() { _ = conn.Close() }()
		for ; ctx.Err() == nil; time.Sleep(pause) {
			for _, statement := range statements {
				if _, err := conn.ExecContext(ctx, statement); err != nil {
					break
				}
			}
		}
	})
	t.Cleanup(func() { stop(); client.Wait() })
}

// checkFor runs a check that knows nothing yet, and returns its exit code and its finding of a rule, or nil.
func checkFor(t *testing.T, c *cluster.Cluster, rule string) (int, *model.Finding) {
	t.Helper()
	got := labtest.RunAs(t, "least", c.Addresses()[:1], "check", "--format", "json")
	s, err := model.ReadSnapshot([]byte(got.Out))
	must(t, err)
	t.Log(got.Code, s.Headline.Text)
	if i := slices.IndexFunc(s.Findings, func(f model.Finding) bool { return f.Rule == rule }); i >= 0 {
		return got.Code, &s.Findings[i]
	}
	return got.Code, nil
}

func TestARealBackupIsANoticeUntilClientsWait(t *testing.T) {
	tier.Nightly(t)
	c := clientsLab(t, 2)
	one, two := c.Node(1), c.Node(2)
	keepRunning(t, one, 200*time.Millisecond, "UPDATE shop.t SET v = v + 1")
	tool, err := two.DB().Conn(t.Context())
	must(t, err)
	defer func() { _ = tool.Close() }()
	expectAt := func(stage string) {
		t.Helper()
		_, err := tool.ExecContext(t.Context(), "BACKUP STAGE "+stage)
		must(t, err)
		code, f := checkFor(t, c, "backup")
		shown := f != nil && f.Grade == model.GradeShown && f.About == two.Address
		if code != program.ExitOK || !shown {
			t.Fatalf("%s: exit code %d, %+v", stage, code, f)
		}
	}
	end := func() {
		_, err := tool.ExecContext(t.Context(), "BACKUP STAGE END")
		must(t, err)
		must(t, two.WaitSynced(t.Context()))
	}
	labtest.Exec(t, two, "INSTALL SONAME 'metadata_lock_info'")
	expectAt("START")
	expectAt("BLOCK_DDL")
	expectAt("BLOCK_COMMIT")
	keepRunning(t, two, 200*time.Millisecond, "REPLACE INTO shop.t VALUES (2, 0)")
	time.Sleep(3 * time.Second)
	if code, _ := checkFor(t, c, "backup"); code != 1 && code != 2 {
		t.Errorf("a writer waits: exit code %d", code)
	}
	end()
	if code, f := checkFor(t, c, "backup"); code != program.ExitOK || f != nil {
		t.Errorf("afterwards: exit code %d, %+v", code, f)
	}
}

func TestTheRealBackupToolNeverEndsTheOK(t *testing.T) {
	tier.Nightly(t)
	c := clientsLab(t, 2)
	two := c.Node(2)
	keepRunning(t, c.Node(1), 200*time.Millisecond, "UPDATE shop.t SET v = v + 1")
	tool := two.Command(t.Context(), "mariadb-backup", "--no-defaults", "--backup", "--galera-info", "--stream=xbstream",
		"--user=root", "--socket="+two.Socket, "--target-dir="+t.TempDir())
	stream, err := tool.StdoutPipe()
	must(t, err)
	must(t, tool.Start())
	// The tool stands still while its stream is not read, as with a slow target. This server lists no locks.
	for _, state := range []string{"Synced", "Donor/Desynced"} {
		for now := ""; now != state; {
			_, err := io.CopyN(io.Discard, stream, 32<<10)
			must(t, err)
			status, err := two.Status(t.Context(), "wsrep_local_state_comment")
			must(t, err)
			now = status["wsrep_local_state_comment"]
		}
		if code, f := checkFor(t, c, "backup"); code != program.ExitOK || f == nil || f.Grade != model.GradePossible {
			t.Errorf("%s: exit code %d, %+v", state, code, f)
		}
	}
	_, err = io.Copy(io.Discard, stream)
	must(t, errors.Join(err, tool.Wait()))
}

func TestReadsBesideARealWriterAreCalledStale(t *testing.T) {
	tier.Nightly(t)
	c := clientsLab(t, 2)
	keepRunning(t, c.Node(1), 100*time.Millisecond, "UPDATE shop.t SET v = v + 1")
	if _, f := checkFor(t, c, "stale-reads"); f != nil {
		t.Errorf("without a reader: %+v", f)
	}
	keepRunning(t, c.Node(2), 100*time.Millisecond, "USE shop", "SELECT v FROM t")
	if code, f := checkFor(t, c, "stale-reads"); code != program.ExitOK || f == nil ||
		!slices.Equal(f.Nodes, c.Addresses()[1:]) {
		t.Errorf("exit code %d, %+v", code, f)
	}
	report := labtest.RunAs(t, "least", c.Addresses(), "report", "--format", "json")
	if !strings.Contains(report.Out, `"stale-reads"`) {
		t.Errorf("the report: %+v", report)
	}
}

func TestSnapshotIsolationIsNamedOnARealServer(t *testing.T) {
	tier.Nightly(t)
	c := clientsLab(t, 1, cluster.WithOption("innodb_snapshot_isolation", "ON"))
	for range 4 {
		keepRunning(t, c.Node(1), 0, "BEGIN", "SELECT v FROM shop.t", "DO SLEEP(0.02)", "UPDATE shop.t SET v = v + 1", "COMMIT")
	}
	time.Sleep(time.Second)
	_, f := checkFor(t, c, "statements-fail")
	if f == nil || f.Grade != model.GradePossible || !strings.Contains(f.Title, "1020") {
		t.Errorf("%+v", f)
	}
}

func TestCheckAllSeesARealSourceHangAndAKnownClusterDown(t *testing.T) {
	tier.Nightly(t)
	c := clientsLab(t, 2, cluster.WithOption("log_bin", "binlog"), cluster.WithOption("log_slave_updates", "ON"))
	source, err := c.Plain(t.Context())
	must(t, err)
	must(t, c.Node(1).Follow(t.Context(), source))
	labtest.Exec(t, c.Node(1), "GRANT SLAVE MONITOR ON *.* TO least")
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	expect := func(what, address, password string, want int) {
		t.Helper()
		path := program.File(t, "config.toml",
			fmt.Sprintf("[clusters.lab]\nseeds = [%q]\nuser = 'least'\npassword = %q\n", address, password))
		var out bytes.Buffer
		a := cli.New(cli.Setup{In: strings.NewReader(""), Out: &out, Err: &out})
		code := a.Run(t.Context(), []string{"check", "--all", "--no-defaults", "--config", path})
		if t.Log(out.String()); code != want {
			t.Errorf("%s: exit code %d", what, code)
		}
	}
	seed := c.Node(1).Address
	expect("all is well", seed, "...", program.ExitOK)
	expect("a mistyped password", seed, "..", program.ExitUnknown)
	must(t, source.Hang())
	expect("the source hangs", seed, "...", 1)
	for _, n := range append(c.Nodes(), source) {
		n.Crash()
	}
	expect("all are down", seed, "...", 2)
	expect("an address never seen", source.Address, "...", program.ExitUnknown)
}
