package commands

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/slowlog"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/ui/cli/top"
)

const night = 1773284400 // 2026-03-12 03:00 UTC

func entry(second int, took float64, text string) string {
	return fmt.Sprintf("# User@Host: app[app] @  [10.0.0.1]\n# Thread_id: 13  Schema: shop  QC_hit: No\n"+
		"# Query_time: %f  Lock_time: 0.000059  Rows_sent: 1  Rows_examined: 70\n"+
		"# Rows_affected: 0  Bytes_sent: 112\nSET timestamp=%d;\n%s;\n", took, night+second, text)
}

func logOf(tb testing.TB, bytes int, next func(i int) string) string {
	file, err := os.Create(filepath.Join(tb.TempDir(), "slow.log"))
	program.Must(tb, err)
	out := bufio.NewWriter(file)
	for i := 0; bytes > 0; i++ {
		n, _ := out.WriteString(next(i))
		bytes -= n
	}
	program.Must(tb, errors.Join(out.Flush(), file.Close()))
	return file.Name()
}

func TestASlowLogIsCutToAPeriodAndCompared(t *testing.T) {
	file := logOf(t, 1, func(int) string {
		return entry(-600, 1, "SELECT a FROM t WHERE id = 1") + entry(-500, 9, "SELECT b FROM t") +
			entry(-60, 90, "SELECT c FROM t") + entry(100, 5, "select a from t where id = 'Alice'") +
			entry(200, 9, "SELECT b FROM t") + entry(600, 2, "CREATE USER bob IDENTIFIED BY 'hunter2'")
	})
	ranked := func(args ...string) []*top.Statement {
		return program.JSON[top.Ranking](t, append([]string{"top", "--zone=UTC", file}, args...)...).Statements
	}
	if got := ranked("--since=03:00", "--until=03:01"); len(got) != 1 || got[0].Seconds != 90 {
		t.Errorf("what still ran at 03:00: %v", got)
	}
	got := ranked("--compare=03:00")
	changed := func(s *top.Statement, want top.Change) bool { return s.Change == want }
	if !slices.EqualFunc(got, []top.Change{top.Slower, top.New, ""}, changed) {
		t.Errorf("%v", got)
	}
	for _, format := range []string{"text", "md", "json"} {
		open := program.Run(t, "top", "--format", format, file).Out
		private := program.Run(t, "top", "--privacy", "--format", format, file).Out
		if !strings.Contains(open, "Alice") || strings.Contains(open, "hunter2") {
			t.Error(open)
		}
		if regexp.MustCompile("Alice|bob|hunter2").MatchString(private) {
			t.Error(private)
		}
	}
	for _, wrong := range []string{"--for=5s", "--compare=2020-01-01", "--since=soon", "absent.log"} {
		if got := program.Run(t, "top", file, wrong); got.Code != 2 || strings.Count(got.Err, "\n") != 1 {
			t.Errorf("%s: %+v", wrong, got)
		}
	}
}

func TestALateStatementIsFoundAmongMoreThanFitInMemory(t *testing.T) {
	const many = 30_000
	var sum top.Entries
	for i := range many {
		sum.Add("db1", &slowlog.Entry{Took: time.Millisecond, Text: fmt.Sprintf("SELECT a%d FROM t", i)})
	}
	sum.Add("db1", &slowlog.Entry{Took: time.Minute, Text: "COMMIT"})
	r := sum.Ranking()
	if first := r.Statements[0]; first.Text != "commit" || r.Distinct > many/2 || math.Round(r.Seconds) != 90 {
		t.Errorf("%d statements, %f s: %+v", r.Distinct, r.Seconds, first)
	}
	if !r.AtLeast {
		t.Errorf("%d statements pass for exact", r.Distinct)
	}
}

const query = "SELECT a FROM t"

// series is count calls of query, the first at from and the others every step seconds.
func series(from, step, count int, took float64) string {
	var log strings.Builder
	for i := range count {
		log.WriteString(entry(from+i*step, took, query))
	}
	return log.String()
}

func TestChangesInASparseLog(t *testing.T) {
	const hour = 3600
	frame := entry(-10*hour, 0.001, "DO 1") + entry(hour, 0.001, "DO 1")
	for name, c := range map[string]struct {
		log  string
		want top.Change
	}{
		"surge":      {entry(-hour, 2, query) + series(0, 15, 200, 2), top.Busier},
		"hourly":     {series(-9*hour-1800, hour, 11, 12), ""},
		"not yet":    {series(-9*hour, 3*hour, 3, 12), ""},
		"gone":       {series(-hour, 15, 200, 2), top.Gone},
		"faster":     {entry(-hour, 9, query) + entry(60, 2, query), top.Faster},
		"quieter":    {series(-hour, 15, 200, 2) + entry(60, 2, query), top.Quieter},
		"next table": {entry(-hour, 2, query+"_1") + entry(60, 2, query+"_2"), ""},
	} {
		var got top.Change
		file := program.File(t, "slow.log", frame+c.log)
		for _, s := range program.JSON[top.Ranking](t, "top", "--compare=2026-03-12T03:00Z", file).Statements {
			if strings.HasPrefix(s.Text, "select") {
				got = s.Change
			}
		}
		if got != c.want {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestNumberedTablesAreOneStatement(t *testing.T) {
	var sum top.Entries
	add := func(took time.Duration, text string, args ...any) {
		sum.Add("db1", &slowlog.Entry{Took: took, Text: fmt.Sprintf(text, args...)})
	}
	for i := range 60 {
		add(time.Second, "SELECT site_%d_meta.md5 FROM `db%[1]d`.`Site_%[1]d_meta`", i)
	}
	add(3*time.Second, "SELECT line1 FROM oauth2")
	add(2*time.Second, "SELECT line2 FROM oauth2")
	var got []string
	for _, s := range sum.Ranking().Statements {
		got = append(got, fmt.Sprint(s.Calls.V, s.Numbered, " "+s.Text))
	}
	want := []string{
		"60 true select site_N_meta.md5 from dbN.site_N_meta",
		"1 false select line1 from oauth2", "1 false select line2 from oauth2",
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

func traffic(i int) string {
	texts := []string{
		"SELECT c, pad FROM orders_%c WHERE id BETWEEN %d AND 99 ORDER BY c",
		"UPDATE stock_%c SET note = 'reserved for %d', amount = amount - 1 WHERE sku = 'A-%[2]d'",
		"SELECT /* page %[2]d */ " + repeated("c.attribute_%d, ", 20) + "id FROM customers_%[1]c c WHERE id = %[2]d",
		"INSERT INTO events_%c VALUES (%d, 'view')" + repeated(", (%d, 'click')", i%9),
	}
	return entry(i/100, float64(i%977)/1000, fmt.Sprintf(texts[i%len(texts)], 'a'+i%23, i))
}

func BenchmarkAgainstPtQueryDigest(b *testing.B) {
	if _, err := exec.LookPath("pt-query-digest"); err != nil {
		b.Skip(err)
	}
	const size = 30 << 20
	file, begin := logOf(b, size, traffic), time.Now()
	out, err := exec.CommandContext(b.Context(), "pt-query-digest", "--no-version-check", "--output=json", file).Output()
	program.Must(b, err)
	peer := time.Since(begin)
	b.SetBytes(size)
	for b.Loop() {
		var calls int64
		for _, s := range program.JSON[top.Ranking](b, "top", "--limit=0", file).Statements {
			calls += s.Calls.V
		}
		if !bytes.Contains(out, fmt.Appendf(nil, `"query_count":%d`, calls)) {
			b.Fatalf("pt-query-digest does not count %d calls", calls)
		}
	}
	b.ReportMetric(peer.Seconds()*float64(b.N)/b.Elapsed().Seconds(), "times-its-speed")
}

func BenchmarkMemoryForAGigabyte(b *testing.B) {
	file := logOf(b, 1<<30, func(i int) string {
		if i%50 == 0 { // no end of different statements
			return entry(i/100, 0.001, fmt.Sprint("SAVEPOINT s_", i))
		}
		return traffic(i)
	})
	for b.Loop() {
		c := program.Process(b, b.TempDir(), "top", file)
		program.Must(b, c.Run())
		b.ReportMetric(float64(c.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)/1024, "peak-MB")
	}
}
