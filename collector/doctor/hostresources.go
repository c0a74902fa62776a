package doctor

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/host/resources"
	"github.com/galeratop/galeratop/model"
)

const (
	hostFigures   = "the host's CPU, memory and disk"
	serverFigures = "the server's own CPU and memory, and the limits of its cgroup"
	// df answers in the background, so a host is read a few times.
	spaceLooks, spaceWait = 10, 200 * time.Millisecond
)

// hostGaps says what each gap hides, and how to close it.
var hostGaps = map[resources.Gap]struct{ id, text, without, advice string }{
	resources.NoProcess: {
		"host-process", "the server's process: not visible on the host", serverFigures,
		"if /proc is mounted with hidepid, add the user who logs in to the group of its gid= option; otherwise check host_names",
	},
	resources.OtherServers: {
		"host-process", "the server's process: none on the host is known to be this node's", serverFigures,
		"allow readlink of /proc/PID/cwd in sudoers, as docs/hosts.md does; with containers, let host_command enter the node's",
	},
	resources.NoDevice: {
		"host-device", "the data directory's device: it has no single one, as on btrfs, ZFS, NFS or overlay",
		"the disk's utilisation and latency", "",
	},
	resources.NoSpace: {
		"host-space", "free space: df does not answer", "the disk's free space",
		"the host needs df and timeout, and the data directory's file system must respond",
	},
	resources.NoPressure: {
		"host-pressure", "pressure: the kernel does not track it", "how long tasks wait for CPU, disk and memory",
		"Linux 4.20 or later has it; on Red Hat, add psi=1 to the kernel's command line",
	},
}

// hostResources reads a host as the console does.
func (d *Doctor) hostResources(ctx context.Context, n *model.Node) []Check {
	if !n.Up() {
		return nil
	}
	all := Check{ID: "host-resources", Status: OK, Text: hostFigures}
	gaps, err := d.readResources(ctx, n)
	if err != nil {
		all.Status, all.Text = Optional, all.Text+": "+model.Printable(err.Error(), 300)
		all.Without = []string{"their meters, and the findings that need them"}
		all.Fix.Advice = "the user who logs in must be able to run sh, without sudo and with input: see docs/hosts.md"
	}
	checks := []Check{all}
	for _, gap := range gaps {
		g := hostGaps[gap]
		checks = append(checks, Check{ID: g.id, Status: Optional, Text: g.text, Without: []string{g.without}, Fix: Fix{Advice: g.advice}})
	}
	return checks
}

func (d *Doctor) readResources(ctx context.Context, n *model.Node) ([]resources.Gap, error) {
	name, _ := d.Hosts.Of(n)
	reader, err := resources.Open(ctx, d.Hosts.Transport, name)
	if err != nil {
		return nil, err
	}
	defer reader.Close()
	for range spaceLooks {
		hasSpace := !slices.Contains(reader.Gaps(), resources.NoSpace) // which may name the device for this round
		if _, err := reader.Read(ctx, resources.ServerOf(n, time.Now())); err != nil {
			return nil, err
		}
		if hasSpace || len(reader.Gaps()) == 0 {
			break
		}
		time.Sleep(spaceWait)
	}
	return reader.Gaps(), nil
}
