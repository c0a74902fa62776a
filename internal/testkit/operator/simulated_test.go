package operator

import (
	"cmp"
	"context"
	"io"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/model"
)

// simulated is a testbed on the simulator.
type simulated struct {
	*demo.Cluster
	site      Site
	destroyed map[string]bool // by node name
	began     bool            // the program was started
}

var threeNodes = []string{"db1", "db2", "db3"}

func simulate(t *testing.T, i *Incident) *simulated { return simulateAs(t, i, model.FlavourMariaDB) }

func simulateAs(t *testing.T, i *Incident, flavour model.Flavour) *simulated {
	return simulateWith(t, i, demo.Options{Flavour: flavour})
}

// simulateWith takes the flavour, the release and the balancers from server.
func simulateWith(t *testing.T, i *Incident, server demo.Options) *simulated {
	sim, err := demo.Start(t.Context(), demo.Options{
		Flavour: server.Flavour, Portless: true, Ledger: true, SST: 4 * time.Second, Threads: 1, Seed: i.Seed, Respawn: i.Traits.Respawn,
		NodeName: i.Traits.NodeName, Release: server.Release, Balancing: server.Balancing, Arbitrator: server.Arbitrator,
		Nodes: server.Nodes,
	})
	if err != nil {
		t.Fatal(err)
	}
	_ = sim.Do(demo.Action{Do: demo.Load, Value: 0.03}) // a few writes per second prove as much as hundreds
	a := &simulated{Cluster: sim, destroyed: map[string]bool{}}
	a.site = Site{
		Names:     map[string]string{},
		Addresses: sim.Addresses(), State: t.TempDir(),
		Hosts:  inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: sim.RunOnHost}, Name: sim.HostOf},
		Driver: sim.Driver, Resolve: demo.NoSuchHost, Balancers: sim.Balancers(),
	}
	for i, address := range sim.Addresses() {
		a.site.Names[address] = "db" + strconv.Itoa(i+1)
	}
	return a
}

func (a *simulated) Nodes() []string { return threeNodes }

// commandTimeout bounds a manual start or stop.
const commandTimeout = 40 * time.Second

func (a *simulated) run(ctx context.Context, node, line string) {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	_, _ = a.RunLocally(ctx, node, strings.Fields(line)...)
}

func (a *simulated) Do(ctx context.Context, d Operation, node string) {
	if a.destroyed[node] {
		return
	}
	act := map[Operation]demo.Action{
		Kill: {Do: demo.Crash}, Hang: {Do: demo.Hang}, Resume: {Do: demo.Resume}, Cut: {Do: demo.Lose}, Heal: {Do: demo.Regain},
		Bootstrap: {Do: demo.Bootstrap}, MarkSafe: {Do: demo.MarkSafe},
		EmptyAddress: {Do: demo.Configure, Text: "wsrep_cluster_address=gcomm://"}, RestoreAddress: {Do: demo.Configure, Text: "wsrep_cluster_address"},
	}
	if what, ok := act[d]; ok {
		what.Node = node
		_ = a.Cluster.Do(what)
		return
	}
	forget := "rm -f /var/lib/mysql-" + node + "/grastate.dat"
	switch d {
	case Stop:
		a.run(ctx, node, "systemctl stop mariadb")
	case Start:
		a.run(ctx, node, "systemctl start --no-block mariadb")
	case NewCluster:
		a.run(ctx, node, "galera_new_cluster")
	case RemoveGrastate:
		a.run(ctx, node, forget)
	case InterruptSST:
		a.run(ctx, node, forget)
		a.run(ctx, node, "systemctl start --no-block mariadb")
		sleep(ctx, 6*time.Second)
		_ = a.Cluster.Do(demo.Action{Do: demo.Crash, Node: node})
	case Destroy:
		a.destroyed[node] = true
		_ = a.Cluster.Do(demo.Action{Do: demo.Lose, Node: node})
		_ = a.Cluster.Do(demo.Action{Do: demo.Crash, Node: node})
	}
}

func (a *simulated) Type(ctx context.Context, node, line string) {
	_, _ = a.RunOnHost(ctx, cmp.Or(a.site.Names[node], node), strings.Fields(line), io.Discard, io.Discard)
}

func (a *simulated) Console(ctx context.Context) (*Console, error) {
	if !a.began {
		a.began = true
		a.Checkpoint()
	}
	return Open(ctx, &a.site)
}

func (a *simulated) Judge(ctx context.Context, nodes []string) Outcome {
	_ = a.Cluster.Do(demo.Action{Do: demo.Load, Value: 0})
	sleep(ctx, 8*time.Second) // until the group has dropped dead members
	out := Outcome{Broken: a.Unhealthy(nodes)}
	out.Differ, out.Missing = a.CompareRows(nodes)
	return out
}
