package balancers

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/haproxy"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli"
	"github.com/galeratop/galeratop/ui/config"
	"github.com/galeratop/galeratop/ui/serve"
)

// startServedFront starts two HAProxy as docs/balancers.md has them, each with a serve of its own.
func startServedFront(t *testing.T, c *cluster.Cluster) *labtest.Front {
	t.Helper()
	page, err := os.ReadFile("../../../docs/balancers.md")
	must(t, err)
	_, sections, _ := strings.Cut(string(page), "```haproxy\n")
	sections, _, _ = strings.Cut(sections, "```")
	ctx, cancel := context.WithCancel(t.Context())
	var serving sync.WaitGroup
	t.Cleanup(func() { cancel(); serving.Wait() })
	f := &labtest.Front{}
	for _, name := range []string{"lb1", "lb2"} {
		path := program.File(t, "config.toml",
			fmt.Sprintf("[clusters.%s]\nseeds = [%q]\nuser = 'mon'\npassword = 'mon'\n", name, c.Node(1).Address))
		listen := daemon.FreeAddress(t)
		flags := config.Flags{ConfigFile: path, Args: []string{name}, NoDefaults: true}
		var o serve.Options
		o.ReadOnly = true
		a := cli.New(cli.Setup{Out: io.Discard, Err: io.Discard})
		serving.Go(func() {
			if err := a.Serve(ctx, flags, listen, o); err != nil {
				t.Error(err)
			}
		})
		bind := daemon.FreeAddress(t)
		_, port, _ := net.SplitHostPort(listen)
		here := strings.NewReplacer("127.0.0.1:3306", bind, "127.0.0.1:3307", daemon.FreeAddress(t), "9567", port,
			"10.0.0.11:3306", c.Node(1).Address, "10.0.0.12:3306", c.Node(2).Address, "10.0.0.13:3306", c.Node(3).Address)
		f.Binds, f.Proxies = append(f.Binds, bind), append(f.Proxies, haproxy.Start(t, name, here.Replace(sections)))
	}
	return f
}

func TestBehindHAProxyServeAndARollingRestartWorkTogether(t *testing.T) {
	tier.Nightly(t, tier.Alone)
	c := labtest.RoomyCluster(t)
	labtest.Exec(t, c.Node(1), "CREATE USER haproxy@'%'")
	labtest.PrepareSysbench(t, c)
	f := startServedFront(t, c)
	path := program.File(t, "config.toml",
		fmt.Sprintf("[clusters.shop]\nseeds = [%q]\nuser = 'mon'\npassword = 'mon'\n", c.Node(1).Address)+f.TOML())
	calm := func() {
		t.Helper()
		got := labtest.Command(t, "check", "--config", path, "shop")
		t.Log(got.Out)
		if got.Code != program.ExitOK {
			t.Error("a false alarm")
		}
	}
	calm()
	load := labtest.StartTransactions(t, f.Binds...)
	calm()
	rollLab(t, c, f.TOML())
	load.AwaitMore(t)
	calm()
	load.Stop()
	results := load.Results()
	t.Logf("transactions: %v", results)
	const perChange, changes = 6, 3 // a change of the writer cuts the clients that are in a transaction
	failed := -results["ok"]
	for _, count := range results {
		failed += count
	}
	if failed > perChange*changes {
		t.Errorf("%d transactions have failed, more than the changes of the writer explain", failed)
	}
	if results["1047"] > 0 {
		t.Error("clients were sent to a node that was not ready")
	}
}
