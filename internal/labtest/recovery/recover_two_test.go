package recovery

import (
	"context"
	"errors"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli"
)

// serviceByFiles returns hosts whose commands are real processes, so that they can be locked. A start asks the test
// through a file, and takes a while, as a real one does. started returns what was asked for.
func serviceByFiles(t *testing.T, c *cluster.Cluster) (hosts inventory.Hosts, started func() []string) {
	t.Helper()
	dir := t.TempDir()
	const ask = `echo "$1 $2" >>"$0/asked"; while [ ! -e "$0/$2" ]; do sleep 0.2; done`
	hosts = labtest.Hosts(c)
	hosts.Transport, hosts.Custom = transport.Transport{Prefix: []string{}}, map[operations.Operation][]string{}
	for _, op := range []operations.Operation{operations.Start, operations.Bootstrap} {
		hosts.Custom[op] = []string{"sh", "-c", ask, dir, string(op), "{host}"}
	}
	started = func() []string {
		text, _ := os.ReadFile(dir + "/asked") // there is none before the first
		return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' })
	}
	var all sync.WaitGroup
	t.Cleanup(all.Wait)
	for _, n := range c.Nodes() {
		ip, _, _ := net.SplitHostPort(n.Address)
		starts := map[string]func(context.Context) error{"start " + ip: n.Start, "bootstrap " + ip: n.Bootstrap}
		all.Go(func() {
			for ; t.Context().Err() == nil; time.Sleep(100 * time.Millisecond) {
				for _, line := range started() {
					if start := starts[line]; start != nil {
						time.Sleep(5 * time.Second)
						if err := errors.Join(start(t.Context()), os.WriteFile(dir+"/"+ip, nil, 0o600)); err != nil {
							t.Error(err)
						}
						return
					}
				}
			}
		})
	}
	return hosts, started
}

// Two people with nothing in common but the hosts recover the same crash at the same moment.
func TestTwoRecoveriesAtOnceStartEachServerOnce(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short))
	for _, n := range c.Nodes() {
		n.Crash()
	}
	hosts, started := serviceByFiles(t, c)
	people := []*labtest.Person{
		{Again: 30, Hosts: &hosts, State: t.TempDir()},
		{Again: 30, Hosts: &hosts, State: t.TempDir()},
	}
	var both sync.WaitGroup
	for _, p := range people {
		both.Go(func() {
			if err := p.Recovers(t, c, cli.RecoverOptions{}); err != nil {
				t.Errorf("%v\n%s", err, p.Text())
			}
		})
	}
	both.Wait()
	seen := people[0].Text() + "\n\nThe other:\n" + people[1].Text()
	bootstraps := strings.Count(strings.Join(started(), "\n"), "bootstrap")
	if len(started()) != 3 || bootstraps != 1 {
		t.Fatalf("started: %q\n%s", started(), seen)
	}
	if machine, _ := os.Hostname(); !strings.Contains(seen, "@"+machine) {
		t.Errorf("nobody was told of the other:\n%s", seen)
	}
	labtest.AllSynced(t, c)
}
