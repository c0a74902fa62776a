package commands

import (
	"bytes"
	"encoding/hex"
	"math"
	"math/bits"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/collector/writeset/sides"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/witness"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func logging(tb testing.TB, nodes int, gcache string) *cluster.Cluster {
	c := cluster.Start(tb, nodes, cluster.WithOption("log_bin", "bin"), cluster.WithOption("log_slave_updates", "ON"),
		cluster.WithProvider("gcache.size="+gcache))
	columns, _ := witness.AllColumns()
	program.Must(tb, c.Node(1).Exec(tb.Context(), "CREATE DATABASE s", "CREATE TABLE s.kinds (id SERIAL, "+columns+")",
		"CREATE TABLE s.orders (id SERIAL, n INT, total DECIMAL(9,2), at DATETIME, note VARCHAR(900))"))
	return c
}

func mariadbBinlog(tb testing.TB, n *cluster.Node) *exec.Cmd {
	files, _ := filepath.Glob(n.DataDir + "/bin.0*")
	return exec.CommandContext(tb.Context(), "mariadb-binlog", append([]string{"--no-defaults", "-v"}, files...)...)
}

var escaped = regexp.MustCompile(`\\x[0-9a-f]{2}`)

// agrees knows how mariadb-binlog spells values.
func agrees(v writeset.Value, theirs string) bool {
	own, bare := v.Text(false), strings.TrimSuffix(strings.TrimPrefix(theirs, "'"), "'")
	switch {
	case v.Null:
		return theirs == "NULL"
	case v.Class() == writeset.String:
		return own == escaped.ReplaceAllStringFunc(bare,
			func(x string) string { b, _ := hex.DecodeString(x[2:]); return string(b) })
	case v.Class() == writeset.Temporal && bare != theirs:
		return strings.ReplaceAll(own, "-", ":") == strings.ReplaceAll(bare, "-", ":")
	case v.Class() == writeset.Temporal:
		at, _ := time.Parse(time.DateTime, own)
		return theirs == strconv.FormatInt(max(at.Unix(), 0), 10)+own[len(time.DateTime):]
	case strings.HasPrefix(theirs, "b'"): // a SET is printed byte by byte
		n, _ := strconv.ParseUint(bare[2:], 2, 64)
		return own == strconv.FormatUint(n, 10) || own == strconv.Itoa(int(bits.ReverseBytes16(uint16(n))))
	case strings.Contains(own, "e"):
		a, _ := strconv.ParseFloat(own, 64)
		b, _ := strconv.ParseFloat(strings.TrimSpace(theirs), 64)
		return math.Abs(a-b) <= math.Abs(a)/1e5
	}
	yearZero := own == "0" && theirs == "1900"
	return own == theirs || own+" ("+v.Text(true)+")" == theirs || yearZero
}

func TestRowsAgreeWithMariaDBBinlog(t *testing.T) {
	tier.Gate(t)
	n, random := logging(t, 1, "16M").Node(1), rand.New(rand.NewPCG(1, 0))
	for range 30 {
		program.Must(t, n.Exec(t.Context(), "INSERT INTO s.kinds SET "+witness.AnyValues(random),
			"UPDATE s.kinds SET "+witness.AnyValues(random), "DELETE FROM s.kinds"))
	}
	out, err := mariadbBinlog(t, n).Output()
	program.Must(t, err)
	theirs := regexp.MustCompile(`(?m)^###   @\d+=(.*)$`).FindAllStringSubmatch(string(out), -1)
	binlogs, _ := filepath.Glob(n.DataDir + "/bin.0*")
	for _, files := range [][]string{{n.DataDir + "/galera.cache"}, binlogs} {
		source, err := sides.Copies(files...)
		program.Must(t, err)
		var values []writeset.Value
		for _, transaction := range readAll(t, source) {
			for _, c := range transaction.Changes {
				rows, err := c.Rows()
				program.Must(t, err)
				values = slices.Concat(values, c.Values(rows[0].Before), c.Values(rows[0].After))
			}
		}
		if len(values) != len(theirs) {
			t.Fatalf("%s: %d values, not %d", files, len(values), len(theirs))
		}
		for i, v := range values {
			if !agrees(v, theirs[i][1]) {
				t.Fatalf("%s: %q, not %q", files, v.Text(false), theirs[i][1])
			}
		}
	}
}

func readAll(t *testing.T, source *sides.Source) []*writeset.Transaction {
	nothing, _ := sides.Copies()
	return sides.Compare(t.Context(), 1, source, nothing)[0].Transactions
}

func TestOnlyCommittedWritesAreCountedAndBinaryLogsFillTheRest(t *testing.T) {
	tier.Gate(t)
	c := logging(t, 2, "256K")
	program.Must(t, c.Node(1).Exec(t.Context(), "INSERT INTO s.orders (id, n) VALUES (1, 0)"))
	var clients sync.WaitGroup
	for _, n := range c.Nodes() {
		clients.Go(func() {
			for range 1000 {
				_ = n.Exec(t.Context(), "UPDATE s.orders SET n = n + 1") // many fail certification
			}
		})
	}
	clients.Wait()
	for i, node := range []int{1, 2, 1} { // the nodes share a server_id, so the gcache has to show that both are logged
		program.Must(t, c.Node(node).Exec(t.Context(), "INSERT INTO s.kinds (id) VALUES ("+strconv.Itoa(i+1)+")"))
	}
	program.Must(t, c.Equal(t.Context(), "s.kinds"))
	program.Must(t, c.Equal(t.Context(), "s.orders"))
	for _, n := range c.Nodes() {
		var want int
		program.Must(t, n.DB().QueryRowContext(t.Context(), "SELECT n FROM s.orders").Scan(&want))
		ring := program.JSON[writeset.Summary](t, "writes", n.DataDir)
		all := program.JSON[writeset.Summary](t, "writes", "--from-seqno=1", n.DataDir)
		if all.Updated != want || ring.Updated >= want || len(ring.Has) != 1 {
			t.Errorf("%s: %d updates, not %d; the ring has %d, in %s", n.Name, all.Updated, want, ring.Updated, ring.Has)
		}
		written := writeset.Range{First: all.Largest[0].Seqno, Last: all.Has.Span().Last}
		if lacks := all.Has.Lacking(written); lacks != nil {
			t.Errorf("%s: the failed certifications %s are gaps", n.Name, lacks)
		}
	}
}

func BenchmarkAGigabyteAgainstMariaDBBinlog(b *testing.B) {
	n := logging(b, 1, "1100M").Node(1)
	program.Must(b, n.Exec(b.Context(), "USE s",
		"INSERT INTO orders SELECT seq, 0, 9.5, NOW(), REPEAT('x', 200) FROM seq_1_to_50",
		"FOR i IN 1..45000 DO UPDATE orders SET n = i; END FOR"))
	begin := time.Now()
	program.Must(b, mariadbBinlog(b, n).Run())
	peer := time.Since(begin)
	for b.Loop() {
		c := program.Process(b, b.TempDir(), "writes", n.DataDir+"/galera.cache")
		if out, err := c.Output(); err != nil || !bytes.Contains(out, []byte(" 2250000 ")) {
			b.Fatalf("%v: %s", err, out)
		}
		b.ReportMetric(float64(c.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)/1024, "peak-MB")
	}
	b.ReportMetric(peer.Seconds()*float64(b.N)/b.Elapsed().Seconds(), "times-its-speed")
}
