package serve_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// findings runs check as the instance's user.
func (i *instance) findings(config string) []model.Finding {
	i.t.Helper()
	check := exec.CommandContext(i.t.Context(), os.Args[0], "check", "--config", config, "--format", "json", "lab")
	check.Env = i.process.Env
	out, _ := check.Output() // its exit code is the verdict
	var result struct{ Findings []model.Finding }
	if err := json.Unmarshal(out, &result); err != nil {
		i.t.Fatalf("%v: %s", err, out)
	}
	return result.Findings
}

func (i *instance) passing() string {
	return strings.Join(slices.DeleteFunc(strings.Fields(all), func(name string) bool {
		return i.status("/node/"+name) != http.StatusOK
	}), " ")
}

// splitBrain cuts the cluster in two, makes the side without quorum Primary, and waits until that is on record.
func splitBrain(t *testing.T, c *cluster.Cluster, i *instance, kept, lost []*cluster.Node) {
	t.Helper()
	must(t, c.Partition(t.Context(), kept, lost))
	testkit.AwaitValue(t, "the lighter side", "non-Primary "+strconv.Itoa(len(lost)), func() string {
		status, err := lost[0].Status(t.Context(), "wsrep_cluster_status", "wsrep_cluster_size")
		must(t, err)
		return status["wsrep_cluster_status"] + " " + status["wsrep_cluster_size"]
	})
	set(t, "wsrep_provider_options='pc.bootstrap=1'", lost[0])
	testkit.AwaitValue(t, "the record", "true", func() string {
		record, _ := os.ReadFile(filepath.Join(i.home, ".local/state/galeratop/apart.json"))
		return strconv.FormatBool(bytes.Contains(record, []byte(model.KeptByMajority)))
	})
}

func TestOnRealNodesTheHeavySideIsKeptAfterTheOthersHaveRejoined(t *testing.T) {
	tier.Gate(t)
	c := startCluster(t, cluster.WithPartitions())
	heavy, light := c.Nodes()[:1], c.Nodes()[1:]
	write := func(n *cluster.Node, rows int) {
		must(t, n.Exec(t.Context(), slices.Repeat([]string{"INSERT INTO app.writes (node) VALUES (@@wsrep_node_name)"}, rows)...))
	}
	set(t, "wsrep_provider_options='pc.weight=3'", heavy...)
	write(heavy[0], 1500) // so that the gcache reaches back far enough for an IST
	serve := startInstance(t, c)
	splitBrain(t, c, serve, heavy, light)
	write(heavy[0], 50)
	for id := range 5 { // with keys that the other side does not use, or the IST would fail
		must(t, light[0].Exec(t.Context(), fmt.Sprintf("INSERT INTO app.writes (id) VALUES (%d)", -1-id)))
	}

	must(t, c.Heal(t.Context())) // two Primary Components stay two
	must(t, light[1].Stop(t.Context()))
	must(t, light[0].Stop(t.Context()))
	must(t, light[0].Start(t.Context()))
	must(t, light[1].Start(t.Context()))
	if way := light[0].Transfer(); way != "IST" {
		t.Fatalf("db2 rejoined by %s, so no rows differ", way)
	}
	holds(t, "the nodes", "db1", 3*time.Second, serve.passing)
	serve.kill()
	serve.start()
	holds(t, "the writer after a restart", "db1", 3*time.Second, serve.writer)

	findings := serve.findings(serve.home + "/config.toml")
	at := slices.IndexFunc(findings, func(f model.Finding) bool { return f.Rule == "apart" })
	if at < 0 || findings[at].About == serve.wires[0].address || findings[at].About == heavy[0].Address {
		t.Errorf("check does not blame the lighter side: %+v", findings)
	}
}

func TestOnRealNodesARestartForgetsNoSplitBrain(t *testing.T) {
	tier.Gate(t)
	c := startCluster(t, cluster.WithPartitions())
	serve := startInstance(t, c)
	splitBrain(t, c, serve, c.Nodes()[1:], c.Nodes()[:1])
	serve.wires[1].cut.Store(true)
	serve.wires[2].cut.Store(true)
	serve.kill()
	serve.start()
	holds(t, "the minority", "503", 5*time.Second, func() string { return strconv.Itoa(serve.status("/writer/db1")) })
}

func TestOnRealNodesANodeKeepsItsNameAtANewAddress(t *testing.T) {
	tier.Nightly(t)
	c := startCluster(t)
	serve, moved := startInstance(t, c), c.Node(3)
	testkit.AwaitValue(t, "the nodes", all, serve.passing)
	must(t, moved.Stop(t.Context()))
	must(t, moved.Move())
	must(t, moved.Start(t.Context()))
	// The new address is not trusted with the password, but its writes arrive.
	testkit.AwaitValue(t, "the nodes", all, func() string {
		must(t, moved.Exec(t.Context(), "INSERT INTO app.writes (node) VALUES (@@wsrep_node_name)"))
		return serve.passing()
	})
}

func TestBehindHAProxyThePoolOfLastResortIsNotBlamed(t *testing.T) {
	tier.Nightly(t)
	c := startCluster(t)
	serve := startInstance(t, c)
	lastResort := []string{"backend unchecked", "balance first", "option mysql-check user haproxy"}
	for i, address := range c.Addresses() {
		lastResort = append(lastResort, fmt.Sprintf("server db%d %s check inter 1s", i+1, address))
	}
	p := startProxy(t, c, serve, strings.Join(lastResort, "\n  ")+"\n")
	config, err := os.ReadFile(serve.home + "/config.toml")
	must(t, err)
	config = fmt.Appendf(config, "[[clusters.lab.balancers]]\nkind = \"haproxy\"\nname = \"lb1\"\naddress = %q\n", p.Socket)
	must(t, os.WriteFile(serve.home+"/balancer.toml", config, 0o600))

	set(t, "wsrep_reject_queries=ALL", c.Node(1))
	testkit.AwaitValue(t, "the readers", "db2 db3", p.up("readers"))
	var rules []string
	for _, f := range serve.findings(serve.home + "/balancer.toml") {
		rules = append(rules, f.Rule)
	}
	atBalancer := func(rule string) bool {
		return slices.Contains([]string{"misrouted", "check-fails", "balancer-unread"}, rule)
	}
	if !slices.Contains(rules, "rejects-queries") || slices.ContainsFunc(rules, atBalancer) {
		t.Errorf("the findings are %v", rules)
	}
}
