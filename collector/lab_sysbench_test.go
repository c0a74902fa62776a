package collector

import (
	"context"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/topsql"
)

// mixSeconds is how long sysbench runs, in seconds.
const mixSeconds = 45

// mixOrder lists the reads of oltp_read_write with their count per transaction, costliest first. All but the last read
// a thousand rows, and each takes at least twice the time of the next. Writes are left out: their cost depends on the
// disk.
var mixOrder = []struct {
	statement, option string
	each              int64
}{
	{"SELECT DISTINCT c FROM sbtest1 WHERE id BETWEEN 1 AND 2 ORDER BY c", "--distinct-ranges=", 14},
	{"SELECT c FROM sbtest1 WHERE id BETWEEN 1 AND 2 ORDER BY c", "--order-ranges=", 5},
	{"SELECT SUM(k) FROM sbtest1 WHERE id BETWEEN 1 AND 2", "--sum-ranges=", 3},
	{"SELECT c FROM sbtest1 WHERE id = 1", "--point-selects=", 1},
}

func needsSysbench(t *testing.T) {
	t.Helper()
	if _, err := exec.LookPath("sysbench"); err != nil {
		testkit.Lacks(t, "sysbench is not installed")
	}
}

// sysbench is a running sysbench process.
type sysbench struct {
	done <-chan struct{}
	out  *strings.Builder
	err  error
}

// sysbenchOn builds a sysbench command. Each node gets its own schema, to avoid conflicts and retries.
func sysbenchOn(ctx context.Context, n *cluster.Node, schema string, args ...string) *exec.Cmd {
	host, port, _ := strings.Cut(n.Address, ":")
	args = append([]string{
		"oltp_read_write", "--db-driver=mysql", "--mysql-host=" + host, "--mysql-port=" + port, "--mysql-user=lab", "--mysql-password=lab",
		"--mysql-db=" + schema, "--tables=1", "--table-size=10000", "--threads=1",
	}, args...)
	return exec.CommandContext(ctx, "sysbench", args...)
}

func prepareMix(ctx context.Context, t *testing.T, n *cluster.Node) {
	t.Helper()
	must(t, n.Exec(ctx, "CREATE DATABASE mix_"+n.Name))
	if out, err := sysbenchOn(ctx, n, "mix_"+n.Name, "prepare").CombinedOutput(); err != nil {
		t.Fatalf("sysbench prepare: %v: %s", err, out)
	}
}

// runMix starts ten transactions a second, well below what the bad query takes.
func runMix(ctx context.Context, t *testing.T, n *cluster.Node, mode string) *sysbench {
	t.Helper()
	args := []string{
		mode, "--rate=10", "--time=" + strconv.Itoa(mixSeconds), "--range-size=1000", "--simple-ranges=0", "--rand-type=uniform",
	}
	for _, m := range mixOrder {
		args = append(args, m.option+strconv.FormatInt(m.each, 10))
	}
	s, done := &sysbench{out: &strings.Builder{}}, make(chan struct{})
	cmd := sysbenchOn(ctx, n, "mix_"+n.Name, append(args, "run")...)
	cmd.Stdout, cmd.Stderr = s.out, s.out
	s.done = done
	must(t, cmd.Start())
	go func() {
		defer close(done)
		s.err = cmd.Wait()
	}()
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		<-done
	})
	return s
}

// writeMix runs the default oltp_read_write on a node until the test ends.
func writeMix(ctx context.Context, t *testing.T, n *cluster.Node) {
	t.Helper()
	prepareMix(ctx, t, n)
	cmd := sysbenchOn(ctx, n, "mix_"+n.Name, "--rate=50", "--time=0", "--db-ps-mode=disable", "run")
	must(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
}

var transactionsLine = regexp.MustCompile(`transactions:\s+(\d+)`)

// transactions waits for the run to end and returns sysbench's transaction count.
func (s *sysbench) transactions(t *testing.T) int64 {
	t.Helper()
	<-s.done
	found := transactionsLine.FindStringSubmatch(s.out.String())
	if s.err != nil || found == nil {
		t.Fatalf("sysbench: %v: %s", s.err, s.out)
	}
	n, err := strconv.ParseInt(found[1], 10, 64)
	must(t, err)
	return n
}

// of returns a statement's figures on a node, or nil.
func (x *scene) of(t *testing.T, statement, node string, since bool) *topsql.Numbers {
	t.Helper()
	rows := x.top.Rows(since)
	for i := range rows {
		if rows[i].Text == sqltext.Normalise(statement) {
			return onNode(&rows[i], x.w.last, node)
		}
	}
	return nil
}

// mixInOrder expects the first kinds of the mix to rank by time, within their margins of error. One that was never
// sampled ranks last.
func (x *scene) mixInOrder(t *testing.T, node string, kinds int) {
	t.Helper()
	last, doubt := 2.0, 0.0
	for _, m := range mixOrder[:kinds] {
		share, own := 0.0, 0.0
		if n := x.of(t, m.statement, node, true); n != nil {
			share, own = n.Share.V, n.Margin.V
		}
		t.Logf("%s: %.3f of the time: %s", node, share, m.statement)
		testkit.AtMost(t, "share by which a cheaper statement ranks above a dearer one", max(share-own-last-doubt, 0), 0)
		last, doubt = share, own
	}
}
