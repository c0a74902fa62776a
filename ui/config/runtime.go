package config

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"

	"github.com/galeratop/galeratop/collector/host/container"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/remote"
	"github.com/galeratop/galeratop/internal/humanize"
)

var runtimes = []string{"docker", "podman"}

// checkRuntime validates runtime and containers.
func (d *document) checkRuntime(name string, c *clusterConfig) error {
	where := func(key string) string { return d.where("clusters", name, key) }
	addresses, way := c.addresses(), transport.Transport{Prefix: c.HostCommand}
	switch {
	case c.Runtime == nil && c.Containers == nil:
		return nil
	case c.Runtime == nil:
		return &Error{Where: where("containers"), What: "means nothing without runtime", Hint: `add runtime = "docker" or "podman"`}
	case !slices.Contains(runtimes, *c.Runtime):
		return &Error{Where: where("runtime"), What: fmt.Sprintf("%q is not a runtime", *c.Runtime), Hint: humanize.Hint(*c.Runtime, runtimes)}
	case len(c.Containers) == 0:
		return &Error{Where: where("runtime"), What: "needs the names of the containers", Hint: `add containers = ["db1", "db2", "db3"]`}
	case c.Kube != nil:
		return &Error{Where: where("runtime"), What: "cannot be combined with kube"}
	case way.InContainer():
		return &Error{Where: where("host_command"), What: "must lead to the containers' host if runtime is set", Hint: "remove exec from it"}
	case way.PerHost() && len(addresses) == 0:
		return &Error{Where: where("containers"), What: "are on other hosts", Hint: "name those in seeds"}
	case len(addresses) > 0 && len(addresses) != len(c.Containers) && (!way.PerHost() || len(c.Containers) > 1):
		return &Error{Where: where("containers"), What: "must have one name for each address of nodes or seeds, in their order"}
	}
	return checkContainerNames(where("containers"), c.Containers, !way.PerHost())
}

func checkContainerNames(where string, names []string, oneHost bool) error {
	for i, one := range names {
		if !container.IsName(one) {
			return &Error{Where: where, What: fmt.Sprintf("%q is not the name of a container", one)}
		}
		if oneHost && slices.Contains(names[:i], one) {
			return &Error{Where: where, What: "has " + one + " twice"}
		}
	}
	return nil
}

// addresses returns those that containers belong to.
func (c *clusterConfig) addresses() []string {
	if len(c.Nodes) > 0 {
		return c.Nodes
	}
	return c.Seeds
}

// hostCommand returns the prefix of commands for a node, which leads into its container if there is one.
func (c *clusterConfig) hostCommand() []string {
	if c.Runtime == nil {
		return slices.Clone(c.HostCommand)
	}
	target := "{host}" // on one host, the containers' names stand for the hosts'
	if (transport.Transport{Prefix: c.HostCommand}).PerHost() {
		target = transport.ContainerMark
		if len(c.Containers) == 1 {
			target = c.Containers[0]
		}
	}
	return append(slices.Clone(c.HostCommand), *c.Runtime, "exec", target)
}

// containers ties each node to its container.
func (r *resolver) containers() error {
	t, c := r.target, r.cluster
	if c.Runtime == nil {
		return nil
	}
	addresses, err := joinAll(c.Nodes, t.port)
	if len(c.Nodes) == 0 {
		addresses = t.Seeds
	}
	if len(c.addresses()) == 0 {
		addresses, err = joinAll(c.Containers, t.port)
		t.Seeds = addresses
		t.located = remote.NewContainers(transport.Transport{Prefix: t.HostCommand}, addresses)
	}
	if err != nil || len(addresses) != len(c.Containers) {
		return err // one name for all hosts
	}
	t.Expected, t.Containers = addresses, map[string]string{}
	names := map[string]string{}
	for i, address := range addresses {
		t.Containers[t.HostOf(address)], names[address] = c.Containers[i], c.Containers[i]
	}
	switch {
	case !(transport.Transport{Prefix: c.HostCommand}).PerHost():
		maps.Copy(names, t.HostNames)
		t.HostNames, t.Containers = names, nil
	case len(t.Containers) < len(addresses):
		where := r.doc.where("clusters", r.name, "containers")
		return &Error{Where: where, What: "two of them are on one host", Hint: "see docs/hosts.md"}
	}
	return nil
}

// dialer returns how to connect to an address; nil for the network.
func (t *Target) dialer(address string) func(ctx context.Context, network, address string) (net.Conn, error) {
	if t.located == nil || !t.located.Has(address) {
		return t.Dial
	}
	return t.located.Dial
}

// Announced returns the addresses that containers were last seen at, each with that of its node. It is nil if the nodes
// are not known by the names of containers.
func (t *Target) Announced() func() map[string]string {
	if t.located == nil {
		return nil
	}
	return t.located.Announced
}
