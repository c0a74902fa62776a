package actions

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/model"
)

// Hosts is how the hosts of a cluster's nodes are reached. The zero value reaches
// none.
type Hosts struct {
	Way host.Way
	// Name is the host of the node at an address; nil: the address without its port.
	Name func(address string) string
	// Own are the configured commands, which replace the usual ones.
	Own map[host.Operation][]string
	// DefaultsFile is where the server at an address reads its options instead of
	// the usual files; nil: nowhere else.
	DefaultsFile func(address string) string
	// User is the operating system's user who runs the servers; mysql if "".
	User string
}

// Known reports whether commands can be run on hosts at all.
func (h *Hosts) Known() bool { return h != nil && h.Way.Known() }

// Of is the host of a node, and what its server said of itself when it last
// answered.
func (h *Hosts) Of(n *model.Node) (name string, facts host.Facts) {
	if h.Name != nil {
		name = h.Name(n.Address)
	} else if bare, _, err := net.SplitHostPort(n.Address); err == nil {
		name = bare
	} else {
		name = n.Address
	}
	if n.Failure != nil && n.Failure.Kind == model.FailStranger {
		name = host.Stranger
	}
	facts.User, facts.Unit = h.User, host.StartedUnit(h.Own)
	if h.DefaultsFile != nil {
		facts.DefaultsFile = h.DefaultsFile(n.Address)
	}
	if n.Sample != nil {
		facts.Flavour = n.Sample.Server.Flavour
	}
	facts.DataDir, _ = n.Running("datadir")
	facts.LogError, _ = n.Running("log_error")
	facts.Provider, _ = n.Running("wsrep_provider")
	return name, facts
}

// Reading is what a node's host told at one time.
type Reading struct {
	Node string // ID
	At   time.Time
	// State is never nil; all its parts are unknown when Err is set.
	State *host.State
	// Recovered is the position that the stopped server recovered; nil: nobody
	// asked for it, or it cannot be told.
	Recovered *host.Position
	// Broken is what the stopped server said when it could not read its data; "" where it can, or
	// where nobody has tried.
	Broken string
	// Hindered is what has just kept the stopped server from recovering its position, other than broken data.
	Hindered *host.Failure
	Outdated string // why a position that was recovered before no longer counts
	Err      error  // why the host could not be asked
	// Flavour is the server's, from the server or from the host; "" if neither tells.
	Flavour model.Flavour
	// Service is what starts and stops the server; as far as it is configured where
	// ServiceErr says why the rest is not known.
	Service    *host.Service
	ServiceErr error
	// Installed is the version that the next start runs, for the reason in
	// InstalledErr not known.
	Installed    host.Version
	InstalledErr error
}

// Halfway reports whether a state transfer into the node never ended: its data is not whole,
// and nobody's.
func (r *Reading) Halfway() bool {
	// A server that has ended in order since had data of its own, whatever an old transfer left beside it.
	whole := r.State.Grastate.Value != nil && r.State.Grastate.Value.Exact()
	return slices.ContainsFunc(r.State.Leftovers.Value, func(f string) bool { return f == "sst_in_progress" || f == ".sst" && !whole })
}

// Position is where the node stands: as recovered, else as its grastate.dat says;
// the seqno is -1 where neither tells.
func (r *Reading) Position() host.Position {
	switch {
	case r.Recovered != nil:
		return *r.Recovered
	case r.State != nil && r.State.Grastate.Known() && r.State.Grastate.Value != nil:
		return r.State.Grastate.Value.Position
	}
	return host.Position{Seqno: -1}
}

// Torn reports whether grastate.dat has no history that the server could go on with.
func (r *Reading) Torn() bool {
	return r.State.Grastate.Value == nil || !r.State.Grastate.Value.History()
}

// Safe reports whether the server lets itself be the first of a cluster. It takes a
// missing grastate.dat for that of a new node.
func (r *Reading) Safe() bool {
	g := &r.State.Grastate
	return g.Known() && (g.Value == nil || g.Value.SafeToBootstrap)
}

// Build is what the next start of the server runs, as far as its host tells.
func (r *Reading) Build() galera.Build {
	b := galera.Build{Flavour: r.Flavour, Release: r.Installed.Release}
	if r.State.Library.Known() {
		b.Library = r.State.Library.Value
	}
	return b
}

// Look reads a node's host. What the server of a node that never answered is, is
// asked there first.
func (h *Hosts) Look(ctx context.Context, n *model.Node, now func() time.Time) *Reading {
	return h.Glance(ctx, n, nil, now)
}

// Glance reads a node's host while something is awaited there. It does not count the files of
// the data that an earlier reading has counted.
func (h *Hosts) Glance(ctx context.Context, n *model.Node, before *Reading, now func() time.Time) *Reading {
	name, facts := h.Of(n)
	if before != nil && before.State != nil && before.State.Data.Known() {
		facts.Counted = &before.State.Data.Value
	}
	r := &Reading{Node: n.ID}
	way := h.Way.Bundled()
	version := func() { r.Installed, r.InstalledErr = host.Installed(ctx, way, name) }
	parts := []func(){
		func() { r.State, r.Err = host.Look(ctx, way, name, facts) },
		func() { r.Service, r.ServiceErr = host.Detect(ctx, way, name, facts.Flavour, h.Own) },
	}
	if facts.Flavour != "" {
		parts = append(parts, version)
	} else if version(); host.OutOfReach(r.InstalledErr) {
		r.State, r.Err, r.ServiceErr = host.Unread(name, r.InstalledErr), r.InstalledErr, r.InstalledErr
		r.Service, parts = &host.Service{Own: h.Own}, nil
	}
	facts.Flavour = cmp.Or(facts.Flavour, r.Installed.Flavour)
	r.Flavour = facts.Flavour
	var all sync.WaitGroup
	for _, part := range parts {
		all.Go(part)
	}
	all.Wait()
	r.At = now()
	return r
}

// LookAll reads the hosts of several nodes side by side; the readings are in the
// order of the nodes.
func (h *Hosts) LookAll(ctx context.Context, nodes []*model.Node, now func() time.Time) []*Reading {
	out := make([]*Reading, len(nodes))
	var all sync.WaitGroup
	for i, n := range nodes {
		all.Go(func() { out[i] = h.Look(ctx, n, now) })
	}
	all.Wait()
	return out
}

// Log reads what the error logs on a node's host tell of its data.
func (h *Hosts) Log(ctx context.Context, n *model.Node) (*apart.Log, error) {
	told, err := h.read(ctx, n, host.ReadHistory)
	if err != nil {
		return nil, err
	}
	return apart.Read(told.Text, told.Zone), nil
}

// LogEnd is the end of the error log on a node's host, as it is.
func (h *Hosts) LogEnd(ctx context.Context, n *model.Node) (*host.History, error) {
	return h.read(ctx, n, host.ReadLog)
}

// read reads a log; what the server of a node that never answered is, is asked first.
func (h *Hosts) read(ctx context.Context, n *model.Node, log func(context.Context, host.Way, string, host.Facts) (*host.History, error)) (*host.History, error) {
	name, facts := h.Of(n)
	if facts.Flavour == "" {
		switch installed, err := host.Installed(ctx, h.Way, name); {
		case err == nil:
			facts.Flavour = installed.Flavour
		case !h.Way.Contained(): // a stopped container runs no command, and still has a log
			return nil, err
		}
	}
	return log(ctx, h.Way, name, facts)
}

// Size is how many bytes a node's data takes on its host. The flavour is for a node
// whose server never answered.
func (h *Hosts) Size(ctx context.Context, n *model.Node, flavour model.Flavour) (int64, error) {
	name, facts := h.Of(n)
	facts.Flavour = cmp.Or(facts.Flavour, flavour)
	size := host.DataSize(ctx, h.Way, name, facts)
	if !size.Known() {
		return 0, errors.New(size.Unknown)
	}
	return size.Value, nil
}
