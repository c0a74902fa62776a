package starts

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli"
)

func TestRealNodesWithOneNameAreToldApart(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 3, cluster.WithPartitions(), cluster.WithOption("wsrep_node_name", "galera"),
		cluster.WithTimeouts(cluster.Short))
	for _, part := range []struct {
		name string
		run  func(*testing.T, *cluster.Cluster)
	}{
		{"check", namesakesAreChecked},
		{"one is down", aNamesakeIsDown},
		{"a split brain", namesakesAreSplit},
	} {
		if !t.Run(part.name, func(t *testing.T) { part.run(t, c) }) {
			t.FailNow()
		}
	}
}

// labelledByAddress reports whether all three nodes go by their addresses, and a finding says why.
func labelledByAddress(s *model.Snapshot) bool {
	found := slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "name-shared" && len(f.Nodes) == 3 })
	return found && !slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return !n.IsMember(n.Name) || n.SharedName != "galera" })
}

func namesakesAreChecked(t *testing.T, c *cluster.Cluster) {
	for _, user := range []string{"mon", "lab"} {
		var out, errs bytes.Buffer
		args := []string{"check", "--format", "json", "--no-defaults", "-u", user, "--password=" + user}
		code := cli.New(cli.Setup{In: strings.NewReader(""), Out: &out, Err: &errs}).
			Run(t.Context(), append(args, c.Addresses()...))
		if code != 0 || !strings.Contains(out.String(), `"name-shared"`) {
			t.Errorf("as %s: exit code %d: %s%s", user, code, &out, &errs)
		}
	}
}

func aNamesakeIsDown(t *testing.T, c *cluster.Cluster) {
	next, n := consoleOf(t, c), c.Node(3)
	await := func(up int) {
		for deadline := time.Now().Add(time.Minute); ; {
			s := next()
			if labelledByAddress(s) && len(slices.DeleteFunc(slices.Clone(s.Nodes), (*model.Node).Up)) == 3-up {
				return
			}
			if time.Now().After(deadline) {
				t.Fatalf("%d nodes are not up and labelled: %s", up, s.Headline.Text)
			}
		}
	}
	await(3)
	must(t, n.Stop(t.Context()))
	await(2)
	flight := &preflightTest{t, c, n}
	flight.expectVerdict(preflight.JoinIST, preflight.CodeSafe, "IST from 127.")
	flight.expectJoin("IST")
}

func namesakesAreSplit(t *testing.T, c *cluster.Cluster) {
	one, two, three := c.Node(1), c.Node(2), c.Node(3)
	labtest.Exec(t, two, "CREATE DATABASE split", "CREATE TABLE split.t (i INT PRIMARY KEY)")
	must(t, c.Partition(t.Context(), []*cluster.Node{two, three}, []*cluster.Node{one}))
	must(t, two.WaitStatus(t.Context(), "wsrep_cluster_size", "2", "wsrep_cluster_status", "Primary"))
	must(t, one.WaitStatus(t.Context(), "wsrep_cluster_status", "non-Primary"))
	labtest.Exec(t, one, "SET GLOBAL wsrep_provider_options='pc.bootstrap=1'")
	must(t, one.WaitSynced(t.Context()))
	labtest.Exec(t, one, "INSERT INTO split.t VALUES (1)")
	labtest.Exec(t, two, "INSERT INTO split.t VALUES (2)")
	must(t, c.Heal(t.Context()))
	p := &labtest.Person{Side: strings.TrimSuffix(two.Address, ":3306"), Again: 30}
	if err := p.Recovers(t, c, cli.RecoverOptions{}); err != nil {
		t.Fatalf("%v\n%s", err, p.Text())
	}
	labtest.AllSynced(t, c)
	var rows string
	if err := one.DB().QueryRowContext(t.Context(), "SELECT GROUP_CONCAT(i) FROM split.t").Scan(&rows); err != nil || rows != "2" {
		t.Errorf("%q, %v", rows, err)
	}
}
