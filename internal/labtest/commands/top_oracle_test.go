package commands

import (
	"context"
	"database/sql"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli/top"
)

const tenants, clients, columns = 300, 4, 60

// client repeats one statement, which is known by the alias of its table.
type client struct {
	kind  string
	tag   string
	rate  int // calls per second
	sleep float64
}

var kinds = []string{"plain", "orm", "orm", "prepared", "prepared once", "tenants", "procedure", "job", "long list"}

// draw gives the first client a clear lead. Statements sleep, so that their cost does not depend on the machine.
func draw(seed uint64) (all []client) {
	random := rand.New(rand.NewPCG(seed, 0))
	lead := 0.1 + 0.3*random.Float64()
	for i := range clients {
		c := client{kind: kinds[random.IntN(len(kinds))], tag: fmt.Sprint("tag_", i), rate: 10 + random.IntN(50)}
		if c.kind == "job" {
			c.rate = 1
		}
		c.sleep = lead / float64(c.rate)
		if i > 0 {
			c.sleep *= 0.35 * random.Float64()
		}
		all = append(all, c)
	}
	return all
}

func repeated(format string, times int) string {
	var text strings.Builder
	for i := range times {
		fmt.Fprintf(&text, format, i)
	}
	return text.String()
}

func (c client) text() string {
	list, condition := "", ""
	switch c.kind {
	case "procedure":
		return "CALL " + c.tag + "(?)"
	case "orm":
		list = repeated("customer_attribute_%02d, ", columns)
	case "long list":
		condition = " AND 5 IN (" + repeated("%d, ", 600) + "0)"
	}
	return "SELECT " + list + "SLEEP(?) FROM shop.wide AS " + c.tag + " WHERE id = 1" + condition
}

func (c client) run(ctx context.Context, n *cluster.Node) error {
	db, err := sql.Open("mysql", "lab:lab@tcp("+n.Address+")/shop")
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	prepared, err := db.PrepareContext(ctx, c.text())
	if err != nil {
		return err
	}
	defer func() { _ = prepared.Close() }()
	whole := context.WithoutCancel(ctx) // the slow log must see the last call end
	for i, begin := 0, time.Now(); ctx.Err() == nil && err == nil; i++ {
		switch c.kind {
		case "prepared":
			_, err = prepared.ExecContext(whole, c.sleep)
		case "prepared once":
			_, err = db.ExecContext(whole, c.text(), c.sleep)
		case "tenants":
			_, _ = db.ExecContext(whole, fmt.Sprint("USE tenant", i%tenants))
			fallthrough
		default:
			_, err = db.ExecContext(whole, strings.Replace(c.text(), "?", fmt.Sprintf("%f", c.sleep), 1))
		}
		time.Sleep(time.Until(begin.Add(time.Duration(i+1) * time.Second / time.Duration(c.rate))))
	}
	return err
}

func server(t *testing.T, performanceSchema string) *cluster.Node {
	n := cluster.Start(t, 1, cluster.WithOption("performance_schema", performanceSchema)).Node(1)
	setup := "CREATE DATABASE IF NOT EXISTS shop;" + repeated("CREATE DATABASE tenant%d;", tenants) +
		"CREATE TABLE shop.wide (" + repeated("customer_attribute_%02d INT, ", columns) + "id INT PRIMARY KEY);" +
		repeated("CREATE PROCEDURE shop.tag_%d(s DOUBLE) SELECT SLEEP(s) FROM shop.wide AS tag_%[1]d;", clients) +
		"INSERT INTO shop.wide (id) VALUES (1);" +
		"SET GLOBAL log_output = 'FILE,TABLE', long_query_time = 0"
	program.Must(t, n.Exec(t.Context(), strings.Split(setup, ";")...))
	return n
}

// logged returns what the server's own table of slow queries has of a client in a period.
func logged(t *testing.T, n *cluster.Node, c client, from, to time.Time) (calls, seconds float64) {
	query := fmt.Sprintf("SELECT COUNT(*), SUM(TIME_TO_SEC(query_time)) FROM mysql.slow_log WHERE "+
		"LOCATE('%s', sql_text) AND UNIX_TIMESTAMP(start_time) * 1000 BETWEEN %d AND %d",
		c.tag, from.UnixMilli(), to.UnixMilli())
	program.Must(t, n.DB().QueryRowContext(t.Context(), query).Scan(&calls, &seconds))
	return calls, seconds
}

func rowsOf(r *top.Ranking, c client) []*top.Statement {
	return slices.DeleteFunc(slices.Clone(r.Statements), func(s *top.Statement) bool {
		return !strings.Contains(s.Text, c.tag)
	})
}

// play reports whether the costliest statement was ranked first.
func play(t *testing.T, n *cluster.Node, seed uint64) bool {
	file, all := filepath.Join(n.DataDir, fmt.Sprint("slow", seed, ".log")), draw(seed)
	program.Must(t, n.Exec(t.Context(), "TRUNCATE mysql.slow_log",
		"SET GLOBAL slow_query_log_file = '"+file+"', slow_query_log = ON"))
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	for _, c := range all {
		running.Go(func() {
			if err := c.run(ctx, n); err != nil {
				t.Error(err)
			}
		})
	}
	live := program.JSON[*top.Ranking](t, "top", "--no-defaults", "-umon", "-pmon", "--for=20s", n.Address)
	stop()
	running.Wait()
	program.Must(t, n.Exec(t.Context(), "SET GLOBAL slow_query_log = OFF"))
	fromFile := program.JSON[*top.Ranking](t, "top", "--limit=0", file)
	for _, c := range all {
		calls, seconds := logged(t, n, c, live.From, live.To)
		for _, s := range rowsOf(live, c) {
			t.Logf("seed %d: %+v: %.0f calls in %.2f s; shown %v (at least: %t) in %.2f s, margin %.2f",
				seed, c, calls, seconds, s.Calls.V, s.AtLeast, s.Seconds, s.Margin)
			checkFigures(t, s, calls, seconds, live.To.Sub(live.From))
		}
		calls, seconds = logged(t, n, c, time.Unix(0, 0), time.Now())
		rows := rowsOf(fromFile, c)
		if len(rows) != 1 || float64(rows[0].Calls.V) != calls || math.Abs(rows[0].Seconds-seconds) > 0.001 {
			t.Errorf("seed %d: %+v: the file does not give %.0f calls in %f s: %d rows", seed, c, calls, seconds, len(rows))
		}
	}
	return len(live.Statements) > 0 && strings.Contains(live.Statements[0].Text, all[0].tag)
}

func checkFigures(t *testing.T, s *top.Statement, calls, seconds float64, span time.Duration) {
	check := func(what string, shown, truth float64) {
		if shown > 1.1*truth || (shown < 0.9*truth && !s.AtLeast) {
			t.Errorf("want %.2f %s within a tenth, got %.2f", truth, what, shown)
		}
	}
	if s.Calls.Known {
		check("calls", float64(s.Calls.V), calls)
		check("rate", s.Rate.V, calls/span.Seconds())
	}
	if s.Margin == 0 {
		const logging = 0.0005 // performance_schema also times the writing of the slow log
		check("seconds", max(s.Seconds-calls*logging, min(s.Seconds, seconds)), seconds)
	}
}

func TestTopAgreesWithTheSlowLog(t *testing.T) {
	tier.Nightly(t, tier.Alone)
	var missed atomic.Int64
	seeds := program.Seeds(t, 4)
	t.Cleanup(func() {
		right := len(seeds) - int(missed.Load())
		testkit.AtLeast(t, "% of workloads whose dearest statement is first", testkit.Percent(right, len(seeds)), 93)
	})
	for i, performanceSchema := range []string{"ON", "OFF"} {
		t.Run(performanceSchema, func(t *testing.T) {
			t.Parallel()
			n := server(t, performanceSchema)
			for _, seed := range seeds {
				if int(seed%2) == i && !play(t, n, seed) {
					missed.Add(1)
					t.Logf("seed %d: another statement is first", seed)
				}
			}
		})
	}
}

func TestTopReadsRotatedLogsOnTheHost(t *testing.T) {
	tier.Nightly(t)
	n := cluster.Start(t, 1).Node(1)
	const on, off = "SET GLOBAL slow_query_log_file = 's.log', slow_query_log = ON", "SET GLOBAL slow_query_log = OFF"
	program.Must(t, n.Exec(t.Context(), on, "SET slow_query_log = ON, long_query_time = 0.1", "DO SLEEP(0.2)", off))
	program.Must(t, exec.CommandContext(t.Context(), "gzip", "-S", ".1.gz", n.DataDir+"/s.log").Run())
	program.Must(t, n.Exec(t.Context(), on, "SET slow_query_log = ON, long_query_time = 0.1", "DO SLEEP(0.3)", off))
	config := filepath.Join(t.TempDir(), "config.toml")
	text := "[clusters.lab]\nseeds = ['" + n.Address + "']\nhost_command = []\n"
	program.Must(t, os.WriteFile(config, []byte(text), 0o600))
	line := []string{"top", "--no-defaults", "-umon", "-pmon", "--since=1m", "--config", config, "lab"}
	r := program.JSON[top.Ranking](t, line...)
	_, printed, _ := strings.Cut(r.Notes[len(r.Notes)-1], ": ")
	program.Must(t, n.Exec(t.Context(), printed))
	if after := program.JSON[top.Ranking](t, line...); len(after.Notes) >= len(r.Notes) {
		t.Errorf("the log is still off: %q", after.Notes)
	}
	if r.Distinct == 0 || r.Statements[0].Calls.V != 2 || r.Statements[0].Nodes[n.Name] < 0.5 {
		t.Errorf("%+v", r)
	}
}

func TestTopReadsTheTableAndKnowsItsRateLimit(t *testing.T) {
	tier.Nightly(t)
	n := cluster.Start(t, 1).Node(1)
	program.Must(t, n.Exec(t.Context(), "GRANT SELECT ON mysql.slow_log TO mon"))
	program.Must(t, n.Exec(t.Context(), "SET GLOBAL log_output = 'TABLE', slow_query_log = ON",
		"SET slow_query_log = ON, long_query_time = 0.1", "DO SLEEP(0.2)", "SET GLOBAL log_slow_rate_limit = 20"))
	r := program.JSON[top.Ranking](t, "top", "--no-defaults", "-umon", "-pmon", "--since=1m", n.Address)
	if r.Distinct != 1 || r.Statements[0].Seconds < 0.2 || !r.Statements[0].AtLeast {
		t.Errorf("%+v", r)
	}
}
