package cli

import (
	"cmp"
	"context"
	"net/url"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/ui/config"
	"github.com/galeratop/galeratop/ui/pager"
	"github.com/galeratop/galeratop/ui/serve"
)

const serveHelp = `serve answers load balancers and Prometheus from the newest samples, and changes nothing.

  /node/NAME     200 if the node may have clients, or 503 with the reason
  /writer/NAME   200 for exactly one node
  /health        200 while serve sees the cluster
  /metrics       for Prometheus

The same port speaks HAProxy's agent protocol: send the path and a newline. In a split brain only one side passes.`

// slowestServeRefresh keeps the answers fresh enough for a health check, whatever suits the console.
const slowestServeRefresh = time.Second

type serveOptions struct {
	serve.Options
	listen    string
	nodePorts []string
}

func newServeCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	var o serveOptions
	c := &cobra.Command{
		Use:     "serve [flags] [HOST[:PORT]... | CLUSTER]",
		Short:   "Answer the health checks of load balancers, and Prometheus",
		Long:    serveHelp,
		Example: "galeratop serve shop-prod\ngaleratop serve --listen 10.0.0.11:9567 --node-port db1=9200 shop-prod",
		Args:    cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error { return runServe(ctx, std, res, sessions, f, o) })
	fs := c.Flags()
	connectFlags(fs, &f)
	fs.StringVar(&o.listen, "listen", "127.0.0.1:9567", "where to answer, [HOST:]PORT; without a host, on loopback")
	fs.StringSliceVar(&o.nodePorts, "node-port", nil, "answer for one node on a port of its own, like clustercheck: NAME=[HOST:]PORT")
	fs.BoolVar(&o.Donors, "available-when-donor", false, "pass donors and desynced nodes")
	fs.BoolVar(&o.ReadOnly, "available-when-readonly", true, "pass nodes with read_only; =false fails them")
	fs.DurationVar(&o.MaxLag, "max-lag", judge.MaxLag, "fail a node that is further behind the others; 0 for no limit")
	fs.BoolVar(&o.RequireMajority, "require-majority", false, "also count unreachable members that were seen to leave")
	fs.StringVar(&o.DisableFile, "disable-file", judge.DisableFile,
		"fail a node while this file exists with .NAME appended")
	return c
}

func runServe(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, o serveOptions,
) error {
	if least := 2 * slowestServeRefresh; o.MaxLag != 0 && o.MaxLag < least {
		return usage("--max-lag %v: use at least %v, or 0 for no limit", o.MaxLag, least)
	}
	std.spoolOutput()
	t, err := res.target(ctx, f)
	if err != nil {
		return err
	}
	o.Ports, err = serve.Listen(ctx, o.listen, o.nodePorts)
	if err != nil {
		return usage("%v", err)
	}
	o.Log = std.out
	keepState(&o.Options, sessions.state(), t)
	t.Refresh = min(t.Refresh, slowestServeRefresh)
	on := sessions.watchingSession(std, t)
	col := on.Collector
	o.Paging = func() pager.Policy { return on.settings().Policy }
	col.Demand(model.SubjectLiveVariables)
	// Unlike other commands, it goes on whatever the servers say: a refused password may be put right on their side.
	done := make(chan struct{})
	safe.Go(func() {
		defer close(done)
		col.Run(ctx)
	})
	serve.New(o.Options).Run(ctx, col.Snapshots())
	<-done
	return nil
}

// keepState gives serve its files.
func keepState(o *serve.Options, state stateDir, t *config.Target) {
	o.Memory.Path, o.Apart = clusterFile(state.own, "writer-", t), state.partings
}

// clusterFile returns the path of a cluster's file in a state directory, or "".
func clusterFile(dir, prefix string, t *config.Target) string {
	if dir == "" {
		return ""
	}
	name := url.QueryEscape(cmp.Or(t.Cluster, strings.Join(t.Seeds, ",")))
	return filepath.Join(dir, prefix+name[:min(len(name), 200)]+".json")
}
