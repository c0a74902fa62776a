package cli

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"sync"

	"github.com/spf13/pflag"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

// fleetConfig is some clusters of config.toml.
type fleetConfig struct {
	res       *resolver
	flags     config.Flags
	names     []string
	file      *config.Fleet
	addresses map[string][]string // of all clusters in the file, as they are dialled
	owners    map[string][]string // the clusters that have each of those addresses
}

// fleetOf returns the clusters that the arguments name, or all.
func fleetOf(ctx context.Context, res *resolver, fs *pflag.FlagSet, f config.Flags) (*fleetConfig, error) {
	file := new(config.Fleet)
	all, err := file.Names(res.env, f.ConfigFile)
	fs.Visit(func(flag *pflag.Flag) {
		if _, connects := flag.Annotations[connectionKey]; connects && flag.Name != "config" && flag.Name != "no-defaults" {
			err = usage("--%s would go to every cluster: set it for each in config.toml", flag.Name)
		}
	})
	switch i := slices.IndexFunc(f.Args, func(name string) bool { return !slices.Contains(all, name) }); {
	case err != nil:
		return nil, err
	case len(all) == 0:
		return nil, usage("config.toml names no cluster; galeratop config init writes an example")
	case i >= 0:
		return nil, usage("argument %d is no cluster of config.toml; %s", i+1, humanize.Hint(f.Args[i], all))
	}
	c := &fleetConfig{res: res, flags: f, file: file, addresses: map[string][]string{}, owners: map[string][]string{}}
	for _, name := range all {
		if len(f.Args) == 0 || slices.Contains(f.Args, name) {
			c.names = append(c.names, name)
		}
		c.addresses[name] = c.configuredAddresses(ctx, name)
		for _, address := range c.addresses[name] {
			c.owners[address] = append(c.owners[address], name)
		}
	}
	return c, nil
}

func (c *fleetConfig) configuredAddresses(ctx context.Context, name string) (all []string) {
	env := c.res.env
	env.Run = func(context.Context, []string) ([]byte, error) { return []byte("not asked for"), nil }
	t, err := c.file.Resolve(ctx, c.flags, env, name)
	if err != nil || t.Kube != nil {
		return nil
	}
	t.SetPassword("")
	for _, address := range slices.Concat(t.Seeds, t.Expected) {
		if cfg, err := t.Driver(address); err == nil {
			all = append(all, cfg.Addr)
		}
	}
	return all
}

var errNeedsPassword = errors.New("it asks for a password: open it, or set password_command in config.toml")

// open resolves a cluster. It shares nothing with the others, as if it had a process of its own. Close the App
// afterwards.
func (c *fleetConfig) open(ctx context.Context, name string, prompt bool) (*App, *config.Target, error) {
	env := c.res.env
	get := env.Get
	env.Get = func(variable string) string {
		if variable == "MYSQL_PWD" { // nothing says which cluster it is for
			return ""
		}
		return get(variable)
	}
	if !prompt {
		env.Run = config.RunUnattended
	}
	t, err := c.file.Resolve(ctx, c.flags, env, name)
	switch {
	case err != nil:
		return nil, nil, err
	case t.NeedsPassword() && !prompt:
		return nil, nil, errNeedsPassword
	case t.NeedsPassword():
		c.res.std.warn("cluster " + name + ", user " + t.User)
		password, err := c.res.std.askPassword()
		if err != nil {
			return nil, nil, err
		}
		t.SetPassword(password)
	}
	own := New(Setup{In: c.res.std.in, Out: c.res.std.out, Err: io.Discard, Env: &env})
	own.sessions.inFleet = true
	var members sync.Map
	t.Dial = c.dialer(name, t, &members)
	own.sessions.onMember = func(address string) {
		if cfg, err := t.Driver(address); err == nil {
			members.Store(cfg.Addr, true)
		}
	}
	return own, t, own.res.openWays(ctx, t, prompt)
}

// otherClusterError refuses an address that replication or a stale member list has led to.
type otherClusterError string

func (e otherClusterError) Error() string { return e.Reason() }

// FailureKind keeps a server that was not asked from counting as one that hangs.
func (otherClusterError) FailureKind() model.FailureKind { return model.FailOtherCluster }

func (e otherClusterError) Reason() string {
	return "not asked, since it belongs to " + string(e) + " in config.toml, which has its own password"
}

// dialer keeps a cluster's login from the servers of the others. Entries that share an address are one cluster, and
// so are those whose addresses the cluster's own group lists as members.
func (c *fleetConfig) dialer(name string, t *config.Target, members *sync.Map) func(context.Context, string, string) (net.Conn, error) {
	own := func(address string) bool { return slices.Contains(c.addresses[name], address) }
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		_, member := members.Load(address)
		for _, other := range c.owners[address] {
			if !member && !slices.ContainsFunc(c.addresses[other], own) {
				return nil, otherClusterError(other)
			}
		}
		if c.res.dial != nil {
			return c.res.dial(ctx, network, address)
		}
		return t.Tunnel.Dial(ctx, network, address)
	}
}

// each calls do for the clusters, some at a time, and returns their errors in the order of the names.
func (c *fleetConfig) each(ctx context.Context, atOnce int, do func(i int, own *App, t *config.Target) error) []error {
	errs, slots := make([]error, len(c.names)), make(chan struct{}, atOnce)
	var all safe.Group
	for i, name := range c.names {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			own, t, err := c.open(ctx, name, false)
			if err == nil {
				defer own.Close()
				err = do(i, own, t)
			}
			errs[i] = err
		})
	}
	all.Wait()
	return errs
}
