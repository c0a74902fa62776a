package gather

import (
	"context"
	"errors"
	"net"
	"syscall"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/model"
)

// Node predicts what starting or restarting a remote node would do, from a snapshot and the node's host. It changes
// nothing and takes a few seconds.
func Node(ctx context.Context, hosts *inventory.Hosts, s *model.Snapshot, n *model.Node) *preflight.Verdict {
	if n.Pod != nil { // and its peers cannot be probed from here
		return &preflight.Verdict{
			Kind: preflight.Unknown, Code: preflight.CodeUnknown, Reason: "pod", Harm: true,
			Text: "its options cannot be read: those of a pod are written as it starts",
		}
	}
	name, facts := hosts.Of(n)
	bare, _, err := net.SplitHostPort(n.Address)
	if err != nil {
		bare = n.Address
	}
	o := Options{
		Transport: hosts.Transport.Visiting(), Host: name, DefaultsFile: facts.DefaultsFile, Unit: facts.Unit,
		Names: []string{bare, name}, Dial: dialForRemote, Hosts: hosts,
		Query: func(context.Context, []string) (*model.Snapshot, string) { return s, "" },
	}
	for _, other := range s.Nodes {
		if other.ID != n.ID {
			o.Known = append(o.Known, other.Address)
		}
	}
	return preflight.Decide(Collect(ctx, o))
}

// dialForRemote probes on behalf of a remote node. A refusal proves nothing, since the peer may still accept that node.
func dialForRemote(ctx context.Context, address string) error {
	err := preflight.DialLocal(ctx, address)
	if errors.Is(err, syscall.ECONNREFUSED) {
		return errors.New("it refuses this host; what it would answer the node is not known")
	}
	return err
}
