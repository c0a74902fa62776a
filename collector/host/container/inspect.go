package container

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"net"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Status is what a container is doing.
type Status string

// The statuses. Whatever is not known to be at rest counts as Running.
const (
	Running    Status = "running"
	Paused     Status = "paused"
	Restarting Status = "restarting" // its restart policy is about to start it
	Stopped    Status = "stopped"
)

var statuses = map[string]Status{
	"paused": Paused, "restarting": Restarting,
	"exited": Stopped, "stopped": Stopped, "created": Stopped, "configured": Stopped, "dead": Stopped,
}

// Container is a container as its runtime describes it. Command and Env may hold passwords.
type Container struct {
	ID, Name string
	Image    string // its ID; "" if the container runs a directory
	Status   Status
	Started  string // when it last did; only to be compared
	// Restarts means that a policy starts it again when it ends by itself.
	Restarts bool
	// Retries is how often it has done so since a person started it.
	Retries int
	// Disposable is why the container is gone once it stops, or "".
	Disposable  string
	User        string
	Hostname    string
	UserMap     string // the mode of its user namespace
	Command     []string
	Env         map[string]string
	Mounts      []Mount
	Aliases     []string // its other names in its networks, such as that of a compose file's service
	HostNetwork bool     // it shares the network of its host

	ips   []string
	ports map[string][]binding
}

// Mount is a volume or a path of the host.
type Mount struct{ Type, Name, Source, Destination string }

type binding struct{ HostIP, HostPort string }

// inspection is the part of the runtimes' answer that both have in common.
type inspection struct {
	ID, Name, Image, Path string
	Args                  []string
	Mounts                []Mount
	RestartCount          int
	State                 struct{ Status, StartedAt string }
	Config                struct {
		User, Hostname string
		Env            []string
		Labels         map[string]string
	}
	HostConfig struct {
		AutoRemove              bool
		NetworkMode, UsernsMode string
		RestartPolicy           struct{ Name string }
	}
	NetworkSettings struct {
		Ports    map[string][]binding
		Networks map[string]struct {
			IPAddress, GlobalIPv6Address string
			Aliases                      []string
		}
	}
}

// Parse reads the output of "container inspect" for one container.
func Parse(text []byte) (*Container, error) {
	var all []inspection
	if json.Unmarshal(text, &all) != nil || len(all) != 1 || !isID(all[0].ID) || all[0].Image != "" && !isID(all[0].Image) {
		return nil, errors.New("the runtime printed no description of a container")
	}
	in := &all[0]
	c := &Container{
		ID: in.ID, Name: model.Printable(strings.TrimPrefix(in.Name, "/"), 253), Image: in.Image,
		Status: cmp.Or(statuses[in.State.Status], Running), Started: model.Printable(in.State.StartedAt, 64),
		Restarts: !slices.Contains([]string{"", "no"}, in.HostConfig.RestartPolicy.Name),
		Retries:  in.RestartCount,
		User:     in.Config.User, Hostname: in.Config.Hostname, UserMap: in.HostConfig.UsernsMode,
		Command: append([]string{in.Path}, in.Args...), Env: Environment(in.Config.Env), Mounts: in.Mounts,
		HostNetwork: in.HostConfig.NetworkMode == "host", ports: in.NetworkSettings.Ports,
	}
	switch {
	case in.HostConfig.AutoRemove:
		c.Disposable = "it was created with --rm"
	case in.Config.Labels["com.docker.swarm.task.id"] != "":
		c.Disposable = "it is a task of a swarm, which replaces it"
	}
	for _, name := range slices.Sorted(maps.Keys(in.NetworkSettings.Networks)) {
		network := in.NetworkSettings.Networks[name]
		c.Aliases = append(c.Aliases, network.Aliases...)
		if ip, err := netip.ParseAddr(cmp.Or(network.IPAddress, network.GlobalIPv6Address)); err == nil {
			c.ips = append(c.ips, ip.String())
		}
	}
	return c, nil
}

// IsCalled reports whether it has that name in one of its networks.
func (c *Container) IsCalled(name string) bool {
	return name == c.Name || name == c.Hostname || slices.Contains(c.Aliases, name)
}

// Loops reports whether it ends soon after each start, and is started again.
func (c *Container) Loops(now time.Time) bool {
	started, err := time.Parse(time.RFC3339Nano, c.Started)
	young := err == nil && now.Sub(started) < 2*time.Minute
	return c.Restarts && c.Status != Stopped && (c.Status == Restarting || (c.Retries >= 2 && young))
}

// IsAboutToEnd reports whether it has only just begun another turn of its loop.
func (c *Container) IsAboutToEnd(now time.Time) bool {
	const shortTurn = 5 * time.Second
	started, _ := time.Parse(time.RFC3339Nano, c.Started)
	return c.Status == Running && c.Loops(now) && now.Sub(started) < shortTurn
}

// IsName reports whether both runtimes accept a name for a container.
func IsName(name string) bool {
	const alphanumeric = "abcdefghijklmnopqrstuvwxyz0123456789"
	name = strings.ToLower(name)
	return name != "" && strings.Contains(alphanumeric, name[:1]) && strings.Trim(name, alphanumeric+"_.-") == ""
}

func isID(text string) bool {
	text = strings.TrimPrefix(text, "sha256:")
	return len(text) >= 12 && strings.Trim(text, "0123456789abcdef") == ""
}

// Environment turns NAME=VALUE lines into a map.
func Environment(lines []string) map[string]string {
	env := map[string]string{}
	for _, line := range lines {
		name, value, _ := strings.Cut(line, "=")
		env[name] = value
	}
	return env
}

// MountOf returns the mount that a path is in, or nil if the path is in the container's own files or in memory.
func (c *Container) MountOf(file string) *Mount {
	var best *Mount
	for i := range c.Mounts {
		m := &c.Mounts[i]
		inside := strings.HasPrefix(file+"/", path.Clean(m.Destination)+"/")
		if inside && (best == nil || len(m.Destination) > len(best.Destination)) {
			best = m
		}
	}
	if best != nil && best.Type == "tmpfs" {
		return nil
	}
	return best
}

// IPs returns the addresses that it has in its networks now.
func (c *Container) IPs() []string { return c.ips }

// Endpoint returns where the runtime's host reaches a port of the container, or "". A published port comes first: the
// container's own address is out of reach if the runtime is rootless or in a virtual machine.
func (c *Container) Endpoint(port string) string {
	if published := c.ports[port+"/tcp"]; len(published) > 0 {
		b := published[0]
		ip, err := netip.ParseAddr(b.HostIP)
		if err != nil || ip.IsUnspecified() {
			return net.JoinHostPort("127.0.0.1", b.HostPort)
		}
		return net.JoinHostPort(ip.String(), b.HostPort)
	}
	switch {
	case c.HostNetwork:
		return net.JoinHostPort("127.0.0.1", port)
	case len(c.ips) > 0:
		return net.JoinHostPort(c.ips[0], port)
	}
	return ""
}

// hostCommands keep a container alive while something else in it starts and stops the server.
var hostCommands = []string{"systemd", "init", "my_init", "supervisord", "sleep", "tail"}

// IsHost reports whether the container is used like a host: it runs whether its server does or not.
func (c *Container) IsHost() bool {
	last := path.Base(c.Command[len(c.Command)-1])
	named := slices.ContainsFunc(c.Command, func(word string) bool { return slices.Contains(hostCommands, path.Base(word)) })
	return serverIndex(c.Command) < 0 && (named || last == "sh" || last == "bash")
}
