//go:build linux

package faults

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// Each command must show a warning or name the gap. Those that list findings must do so for each fault.
func TestEachCommandFindsAFaultOrNamesTheGap(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 1)
	member := c.Node(1)
	plain, err := c.Plain(t.Context())
	must(t, err)
	for _, n := range []*cluster.Node{member, plain} {
		labtest.Exec(t, n, program.DocumentedGrants(t, "../../../README.md", "MariaDB")...)
		labtest.Exec(t, n, "GRANT PROCESS, SLAVE MONITOR, BINLOG MONITOR ON *.* TO watch IDENTIFIED BY 'choose a password'",
			"CREATE DATABASE d", "CREATE TABLE d.t (id INT AUTO_INCREMENT PRIMARY KEY)", "INSERT INTO d.t VALUES (2147480000)")
	}
	for kind, n := range map[string]*cluster.Node{"a member": member, "a server without Galera": plain} {
		for user, sees := range map[string]bool{"galeratop": true, "watch": false} {
			hosted := fmt.Sprintf("host_command = []\nservice.defaults_file = %q", n.DefaultsFile)
			for access, setting := range map[string]string{"SQL": "", "its host": hosted} {
				t.Run(strings.Join([]string{kind, user, access}, ", "), func(t *testing.T) {
					const text = "[clusters.shop]\nseeds = [%q]\nuser = %q\npassword = 'choose a password'\n%s\n"
					everyCommandTells(t, program.File(t, "config.toml", fmt.Sprintf(text, n.Address, user, setting)), sees)
				})
			}
		}
	}
}

func everyCommandTells(t *testing.T, config string, sees bool) {
	process := func(args ...string) *exec.Cmd {
		return program.Process(t, t.TempDir(), append(args, "--no-defaults", "--config", config)...)
	}
	shown, row, metric := `(not seen|cannot check).*AUTO_INCREMENT`, "not seen", `source_complete.*source="ids".* 0\n`
	if sees {
		shown, row, metric = `d\.t is running out`, "running out", `limit_used_ratio.*resource="ids".* 0\.99`
	}
	recording := filepath.Join(t.TempDir(), "shop.gtr")
	must(t, process("record", "--for", "4s", "-o", recording, "shop").Run())
	program.OnScreen(t, process("check", "--details", "shop")).Shows(shown)
	program.OnScreen(t, process("check", "--all", "--details")).Shows(shown)
	program.OnScreen(t, process("check", "--watch", "shop")).Shows(shown)
	program.OnScreen(t, process("fleet")).Shows(row)
	for _, cmd := range []*exec.Cmd{process("shop"), program.Process(t, t.TempDir(), "replay", recording)} {
		console := program.OnScreen(t, cmd)
		console.Shows("Overview")
		console.Press("9")
		console.Shows(shown)
		console.Shows(`(?s)Headroom.*open files`)
	}
	serve := program.OnScreen(t, process("serve", "--listen", "127.0.0.1:0", "shop"))
	serve.Shows(`127\.0\.0\.1:\d+`)
	awaitMetric(t, regexp.MustCompile(`127\.0\.0\.1:\d+`).FindString(serve.Text()), regexp.MustCompile(metric))
}

func awaitMetric(t *testing.T, address string, want *regexp.Regexp) {
	for range 100 {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+address+"/metrics", http.NoBody)
		must(t, err)
		response, err := http.DefaultClient.Do(request)
		must(t, err)
		text, err := io.ReadAll(response.Body)
		must(t, errors.Join(err, response.Body.Close()))
		if want.Match(text) {
			return
		}
		time.Sleep(200 * time.Millisecond)
	}
	t.Errorf("serve exports no %s", want)
}

// BenchmarkManyTables compares the server's CPU time for a cold check with 30,000 tables and with 100.
func BenchmarkManyTables(b *testing.B) {
	n := cluster.Start(b, 1, cluster.WithPerformanceSchema(), cluster.WithOption("sync_frm", "0"),
		cluster.WithOption("innodb_file_per_table", "0"), cluster.WithOption("innodb_buffer_pool_size", "1G"),
		cluster.WithOption("innodb_log_file_size", "256M"), cluster.WithLifetime(time.Hour)).Node(1)
	addSchemas := func(from, to int) {
		for i := from; i < to; i++ {
			must(b, n.Exec(b.Context(), "SET wsrep_on = OFF", fmt.Sprint("CREATE DATABASE s", i), fmt.Sprint("USE s", i),
				`FOR i IN 1..100 DO EXECUTE IMMEDIATE CONCAT('CREATE TABLE t', i, '(id INT AUTO_INCREMENT PRIMARY KEY)');
				EXECUTE IMMEDIATE CONCAT('INSERT INTO t', i, ' VALUES ()'); END FOR`))
		}
	}
	cost := func() float64 {
		const checks = 15
		time.Sleep(20 * time.Second) // for the purge and the statistics
		before := cpuTicks(b, n.PID())
		for range checks {
			program.Run(b, "check", "--no-defaults", "-ulab", "-plab", n.Address)
		}
		return 10 * (cpuTicks(b, n.PID()) - before) / checks
	}
	addSchemas(0, 1)
	few := cost()
	addSchemas(1, 300)
	b.ReportMetric(few, "ms/check")
	b.ReportMetric(cost()/few, "many/few")
}

func cpuTicks(tb testing.TB, pid int) float64 {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	must(tb, err)
	fields := strings.Fields(string(stat))
	return float64(model.ParseNum(fields[13]).V + model.ParseNum(fields[14]).V)
}
