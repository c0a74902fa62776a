package cli

import (
	"cmp"
	"context"
	"os"
	"regexp"
	"slices"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

// fileName matches what is meant as a file, so that a mistyped one is not taken for a host.
var fileName = regexp.MustCompile(`/|^-$|\.(log|txt|gtr|gtw|jsonl?|gz|bz2|zst|xz|cache)([.-]\d+)?$`)

// namesFiles reports whether the arguments are files, rather than hosts or a cluster.
func namesFiles(env config.Env, f *config.Flags) bool {
	if f.Kube != "" || f.SSH || namesCluster(env, f) {
		return false
	}
	return slices.ContainsFunc(f.Args, func(argument string) bool {
		_, path := timeline.SplitArgument(argument)
		if info, err := os.Stat(path); err == nil {
			return info.Mode()&os.ModeSocket == 0
		}
		return fileName.MatchString(path)
	})
}

// quietCollector returns a collector that reads no logs.
func (b sessionBuilder) quietCollector(t *config.Target) *collector.Collector {
	o := b.collectorOptions(t, inventory.Hosts{})
	o.Identify = identifier(t, HostsOf(t))
	return b.newSession(t, inventory.Hosts{}, o, readsLogs).Collector
}

// membersWithHosts finds the nodes and their variables, for a command that fetches files from their hosts.
func (b sessionBuilder) membersWithHosts(
	ctx context.Context, t *config.Target, files string,
) (*inventory.Hosts, *model.Snapshot, error) {
	hosts := HostsOf(t)
	if !hosts.Known() {
		const text = "%s has no host_command, so its %s cannot be fetched: add --ssh, or name copies of them"
		return nil, nil, usage(text, cmp.Or(t.Cluster, "the cluster"), files)
	}
	s, err := b.findMembers(ctx, t)
	return &hosts, s, err
}

func (b sessionBuilder) findMembers(ctx context.Context, t *config.Target) (*model.Snapshot, error) {
	col := b.quietCollector(t)
	col.Demand(model.SubjectVariables)
	first, stop, err := Start(ctx, col, t, true)
	if err != nil {
		return nil, err
	}
	defer stop()
	return awaitMembers(ctx, col, first), nil
}

func filesOf(hosts *inventory.Hosts, n *model.Node) *host.Files {
	name, facts := hosts.Of(n)
	return &host.Files{Transport: hosts.Transport, Host: name, Facts: facts}
}
