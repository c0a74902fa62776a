//go:build linux

package exporter

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/haproxy"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

var must = cluster.Must

func run(t *testing.T, input []byte, argv ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), argv[0], argv[1:]...)
	cmd.Stdin = bytes.NewReader(input)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", argv, err, out)
	}
}

// background runs a program until stop is called or the test ends, and for 15 minutes at most.
func background(t *testing.T, home string, argv ...string) (stop func()) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "timeout", append([]string{"-k", "10", "900"}, argv...)...)
	var output bytes.Buffer
	cmd.Stdout, cmd.Stderr, cmd.Env = &output, &output, []string{"HOME=" + home, "PATH=" + os.Getenv("PATH")}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	must(t, cmd.Start())
	stop = sync.OnceFunc(func() {
		_ = cmd.Cancel()
		_ = cmd.Wait()
		if t.Failed() {
			t.Logf("%s said:\n%s", argv[0], &output)
		}
	})
	t.Cleanup(stop)
	return stop
}

func get(t *testing.T, address string) ([]byte, error) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+address, http.NoBody)
	must(t, err)
	answer, err := (&http.Client{Timeout: 30 * time.Second}).Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = answer.Body.Close() }()
	return io.ReadAll(answer.Body)
}

// monitoring is a real Prometheus with the shipped rules, and the galeratop serve that it scrapes.
type monitoring struct {
	serve, prometheus string // addresses
	stopServe         func()
}

const prometheusConfig = `rule_files: [%q]
scrape_configs:
  - { job_name: galeratop, honor_labels: true, scrape_interval: 2s, static_configs: [{ targets: [%q] }] }
`

func startMonitoring(t *testing.T, config string) *monitoring {
	t.Helper()
	home, m := t.TempDir(), &monitoring{serve: daemon.FreeAddress(t), prometheus: daemon.FreeAddress(t)}
	file := func(name, text string) string {
		must(t, os.WriteFile(filepath.Join(home, name), []byte(text), 0o600))
		return filepath.Join(home, name)
	}
	binary := filepath.Join(home, "galeratop")
	run(t, nil, "go", "build", "-ldflags=-s -w", "-o", binary, "../../..")
	m.stopServe = background(t, home, binary, "serve", "--config", file("config.toml", config), "--listen", m.serve, "shop")
	settings := file("prometheus.yml", fmt.Sprintf(prometheusConfig, file("alerts.yml", read(t, alertsFile)), m.serve))
	background(t, home, "prometheus", "--config.file", settings, "--storage.tsdb.path", filepath.Join(home, "data"),
		"--web.listen-address", m.prometheus)
	return m
}

// await waits until a query returns data. An alert outlasts its problem by a minute.
func (m *monitoring) await(t *testing.T, query string) {
	t.Helper()
	var text []byte
	for deadline := time.Now().Add(3 * time.Minute); time.Now().Before(deadline); time.Sleep(250 * time.Millisecond) {
		var answer struct {
			Data struct{ Result []json.RawMessage }
		}
		text, _ = get(t, m.prometheus+"/api/v1/query?query="+url.QueryEscape(query))
		if json.Unmarshal(text, &answer) == nil && len(answer.Data.Result) > 0 {
			return
		}
	}
	metrics, _ := get(t, m.serve+"/metrics")
	t.Fatalf("no data for %s: %s\n%s", query, text, metrics)
}

func (m *monitoring) lint(t *testing.T) {
	t.Helper()
	text, err := get(t, m.serve+"/metrics")
	must(t, err)
	run(t, text, "promtool", "check", "metrics")
}

func TestPrometheusRulesPassTheirTests(t *testing.T) {
	tier.Quick(t)
	run(t, nil, "promtool", "check", "rules", alertsFile)
	run(t, nil, "promtool", "test", "rules", alertTests)
}

func TestPrometheusAlertsOnARealSplitBrain(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 3, cluster.WithOption("log_bin", "binlog"), cluster.WithOption("log_slave_updates", "ON"),
		cluster.WithProvider("evs.suspect_timeout=PT8S;evs.inactive_timeout=PT15S"))
	takeBackup(t, c.Node(1))
	replica, err := c.Plain(t.Context())
	must(t, err)
	must(t, replica.Follow(t.Context(), c.Node(1)))
	_, err = c.Load(t.Context(), cluster.LoadOptions{Threads: 2, Nodes: c.Nodes()[:2], Reads: -1, Pause: 100 * time.Millisecond})
	must(t, err)
	fronts := []string{daemon.FreeAddress(t), daemon.FreeAddress(t)}
	lb1 := haproxy.Start(t, "lb1", haproxy.OneWriter(fronts[0], c.Addresses()))
	lb2 := haproxy.Start(t, "lb2", haproxy.OneWriter(fronts[1], c.Addresses()))
	config := fmt.Sprintf("[clusters.shop]\nseeds = [%q, %q]\nuser = \"mon\"\npassword = \"mon\"\n", c.Node(1).Address, replica.Address)
	m := startMonitoring(t, "incident_quiet = \"10s\"\n"+config+lb1.TOML("shop")+lb2.TOML("shop"))

	m.await(t, `count(galeratop_node_state{state="synced"} == 1) == 3 and on () galeratop_crashes_survived == 1`)
	m.await(t, `galeratop_balancer_writers == 1 and on () galeratop_split_brain == 0 and on () absent(ALERTS{alertstate="firing"})`)
	m.lint(t)
	everyMetricAndPanelHasData(t, m)
	balancersRaiseTheirAlerts(t, m, lb2, fronts)
	flowControlNamesItsSender(t, m, c.Node(3))

	three := c.Node(3)
	must(t, three.Isolate(t.Context()))
	m.await(t, `galeratop_node_state{node="db3", state="non_primary"} == 1`)
	must(t, c.Node(1).WaitStatus(t.Context(), "wsrep_cluster_size", "2", "wsrep_cluster_status", "Primary"))
	must(t, three.Exec(t.Context(), "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=1'"))
	split := time.Now()
	m.await(t, `ALERTS{alertname="GaleraSplitBrain", alertstate="firing", cluster="shop"}`)
	t.Logf("the alert fired %.1f s after pc.bootstrap", time.Since(split).Seconds())
	m.await(t, `count(ALERTS{severity="critical"}) == 1 and on () galeratop_data_diverged == 1 and on () galeratop_primary_components == 2`)
	m.lint(t)

	m.stopServe()
	m.await(t, `ALERTS{alertname="GaleratopDown", cluster="shop"} and on () absent(galeratop_verdict)`)
}

func takeBackup(t *testing.T, n *cluster.Node) {
	t.Helper()
	run(t, nil, "mariadb-backup", "--no-defaults", "--backup", "--history", "--user=root", "--socket="+n.Socket, "--target-dir="+t.TempDir())
	must(t, n.Exec(t.Context(), "GRANT SELECT ON mysql.mariadb_backup_history TO mon@'%'"))
}

func everyMetricAndPanelHasData(t *testing.T, m *monitoring) {
	t.Helper()
	for _, f := range families() {
		if f.name != "problem" { // a sound cluster has none
			m.await(t, f.fullName()+`{cluster="shop"}`)
		}
	}
	for _, query := range dashboardQueries(t) {
		m.await(t, strings.NewReplacer(`"$cluster"`, `"shop"`, "$__rate_interval", "1m").Replace(query))
	}
}

func balancersRaiseTheirAlerts(t *testing.T, m *monitoring, lb *haproxy.HAProxy, fronts []string) {
	t.Helper()
	lb.Do("set server galera/db1 state maint")
	for _, front := range fronts { // a client at each balancer, which now differ in their writer
		client, err := sql.Open("mysql", "shop:shop@tcp("+front+")/shop")
		must(t, err)
		t.Cleanup(func() { _ = client.Close() })
		must(t, client.PingContext(t.Context()))
	}
	m.await(t, `ALERTS{alertname="GaleraTwoWriters"}`)
	lb.Do("set server galera/db2 state maint; set server galera/db3 state maint")
	m.await(t, `ALERTS{alertname="GaleraNoNodeAtBalancer"} and on () galeratop_balancer_writers == 0`)
	m.lint(t)
	lb.Do("set server galera/db1 state ready; set server galera/db2 state ready; set server galera/db3 state ready")
	m.await(t, `absent(ALERTS{severity="critical"})`)
}

func flowControlNamesItsSender(t *testing.T, m *monitoring, n *cluster.Node) {
	t.Helper()
	conn, err := n.DB().Conn(t.Context())
	must(t, err)
	defer func() { _ = conn.Close() }()
	_, err = conn.ExecContext(t.Context(), "LOCK TABLES shop.orders READ")
	must(t, err)
	m.await(t, fmt.Sprintf(`galeratop_node_flow_control_sender{node=%q} == 1 and on () galeratop_flow_control_paused_ratio > 0.8`, n.Name))
	m.await(t, `sum(galeratop_node_flow_control_sender) == 1
		and on () ALERTS{alertname="GaleraCritical", rule=~"flow-control-standstill|no-writes"}`)
	m.lint(t)
	_, err = conn.ExecContext(t.Context(), "UNLOCK TABLES")
	must(t, err)
	m.await(t, `galeratop_flow_control_paused_ratio < 0.05`)
}
