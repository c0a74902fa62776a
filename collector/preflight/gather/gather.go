package gather

import (
	"cmp"
	"context"
	"errors"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/container"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/member"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// Options configures Collect.
type Options struct {
	Transport    transport.Transport
	Host         string // "" for this host
	DefaultsFile string // --defaults-file
	Unit         string // the server's service unit; "" for the defaults
	// Environ is this process's environment if it runs inside that unit; otherwise nil.
	Environ []string
	// ByHand means that nothing is configured to start the server; see host.Facts.
	ByHand bool
	// Names lists a remote node's host names and addresses; nil for a local node.
	Names []string
	// Known lists members' SQL addresses (host:port), in addition to wsrep_cluster_address.
	Known         []string
	Recover       bool // recover the stopped server's position
	Bootstrapping bool
	AcceptSST     bool
	Guard         bool
	// Query, if set, queries the members over SQL, starting from the seeds. It returns a snapshot or the reason there
	// is none.
	Query func(ctx context.Context, seeds []string) (s *model.Snapshot, unasked string)
	// Read, if set, inspects the host of a member that is down, given its group address.
	Read func(ctx context.Context, address string, flavour model.Flavour) *host.State
	// Dial connects to an IP address and port over TCP; nil: from this host.
	Dial func(ctx context.Context, address string) error
	// Hosts, if set, reaches the hosts of possible donors, and Driver their servers.
	Hosts  *inventory.Hosts
	Driver func(address string) (*mysql.Config, error)
}

// Collect gathers all facts.
func Collect(ctx context.Context, o Options) *preflight.Facts {
	f := &preflight.Facts{Bootstrapping: o.Bootstrapping, AcceptSST: o.AcceptSST, Guard: o.Guard}
	facts := host.Facts{DefaultsFile: o.DefaultsFile, Unit: o.Unit, Environ: o.Environ, ByHand: o.ByHand}
	installed, err := host.Installed(ctx, o.Transport, o.Host)
	if err != nil {
		f.Options.Unknown = err.Error()
	} else {
		facts.Flavour, f.MissingPackage = installed.Flavour, installed.MissingPackage
		facts = o.withUnit(ctx, facts)
		f.Options = host.ReadEffective(ctx, o.Transport, o.Host, facts)
	}
	// Each unreadable part carries its own reason.
	f.State, _ = host.Inspect(ctx, o.Transport, o.Host, facts)
	values := f.Options.Value.Values
	f.Name = cmp.Or(values["wsrep_node_name"], o.Host, "this node")
	o.dataDir(ctx, f)
	me := preflight.MemberOf(values, o.Names)
	o.peers(ctx, f, me)
	serves := slices.ContainsFunc(f.Peers, func(p preflight.Peer) bool { return p.Answer == preflight.Serves })
	f.Chosen = o.Guard && !serves && preflight.IsChosen(f.State.Server.Value.Holder, time.Now())
	o.past(ctx, f, facts, me)
	o.readStopped(ctx, f, facts.Flavour)
	o.around(ctx, f, &preflight.Host{
		Transport: o.Transport, Name: o.Host, Facts: facts, Release: installed.Release, Remote: o.Names != nil,
	})
	o.manager(ctx, f)
	if o.Recover && f.NotRecovered == "" {
		o.recover(ctx, f, facts)
	}
	return f
}

// withUnit adds the service unit's settings. The server reads option files as the unit's user, so it never sees
// root-only files.
func (o *Options) withUnit(ctx context.Context, facts host.Facts) host.Facts {
	unit := host.ReadUnit(ctx, o.Transport, o.Host, facts)
	if !unit.Known() {
		return facts // State.Bootstraps will be unknown for the same reason
	}
	facts = facts.WithUnit(&unit.Value)
	if o.DefaultsFile == "" && o.Transport.Local() && o.Transport.Through == nil && os.Geteuid() == 0 && unit.Value.User != "root" {
		facts.ReadAs = unit.Value.User
	}
	return facts
}

func (o *Options) dataDir(ctx context.Context, f *preflight.Facts) {
	if !f.State.DataDir.Known() {
		f.Empty.Unknown, f.OwnSize.Unknown = f.State.DataDir.Unknown, f.State.DataDir.Unknown
		return
	}
	dir := f.State.DataDir.Value.Path
	entries := host.Entries(ctx, o.Transport, o.Host, dir)
	f.Empty.Unknown = entries.Unknown
	f.Empty.Value = entries.Known() && !slices.ContainsFunc(entries.Value, func(name string) bool { return name != "lost+found" })
	f.OwnSize = host.SizeOf(ctx, o.Transport, o.Host, dir)
}

// recover asks the stopped server for its position if grastate.dat lacks it.
func (o *Options) recover(ctx context.Context, f *preflight.Facts, facts host.Facts) {
	g := f.State.Grastate
	if !g.Known() || g.Value == nil || g.Value.Exact() || f.State.Server.Value.Running {
		return
	}
	lock, err := operations.TakeLock(ctx, o.Transport, o.Host, facts, f.State.DataDir.Value.Path, "recover-position")
	switch {
	case err == nil:
		defer lock.Release()
	case errors.Is(err, operations.ErrLocked):
		f.NotRecovered = err.Error()
		return
	}
	at, err := operations.Recover(ctx, o.Transport, o.Host, facts, nil)
	if err != nil {
		f.NotRecovered = err.Error()
		return
	}
	f.Recovered = &at
}

// peers discovers and probes the other members.
func (o *Options) peers(ctx context.Context, f *preflight.Facts, me *member.Member) {
	port := strconv.Itoa(me.Port)
	seeds := o.seeds(ctx, f, me)
	switch {
	case o.Query == nil:
		f.NotQueried = "not requested"
	case len(seeds) == 0:
		f.NotQueried = "no member is known"
	default:
		f.Snapshot, f.NotQueried = o.Query(ctx, seeds)
	}
	for _, n := range nodesOf(f.Snapshot) {
		if me.HasClientAddress(ctx, n.Address) || isConfigured(n, f, strconv.Itoa(me.SQLPort)) {
			f.Self = n.ID
			continue
		}
		seeds = append(seeds, n.Address)
	}
	// A member's group port is not available over SQL.
	for _, seed := range seeds {
		bare, _, err := net.SplitHostPort(seed)
		if err == nil && !me.HasClientAddress(ctx, seed) && !o.isContainerName(seed) {
			f.Peers = add(f.Peers, preflight.Peer{Address: net.JoinHostPort(bare, port), From: "its address for clients"})
		}
	}
	preflight.ProbeAll(ctx, o.dial(), f.Peers)
	o.probeContainers(ctx, f.Peers)
	o.otherPorts(ctx, f, seeds)
}

// probeContainers asks the runtime about peers whose names resolve only inside their network.
func (o *Options) probeContainers(ctx context.Context, peers []preflight.Peer) {
	unreached := func(p preflight.Peer) bool { return p.Answer == preflight.Unresolved || p.Answer == preflight.Silent }
	if o.Hosts == nil || !o.Hosts.Transport.NamesContainers() || !slices.ContainsFunc(peers, unreached) {
		return
	}
	for _, address := range slices.Compact(slices.Sorted(slices.Values(o.Known))) {
		name, _ := o.Hosts.Of(&model.Node{Address: address})
		c, err := transport.InspectContainer(ctx, o.Hosts.Transport, name)
		for i := 0; err == nil && i < len(peers); i++ {
			p := &peers[i]
			bare, port, _ := net.SplitHostPort(p.Address)
			switch {
			case !unreached(*p) || !c.IsCalled(bare):
			case c.Status == container.Stopped:
				p.Answer, p.Text = preflight.Closed, "its container is stopped"
			case c.Endpoint(port) != "":
				p.Answer, p.Text = preflight.Probe(ctx, o.dial(), c.Endpoint(port))
			}
		}
	}
}

// isContainerName reports whether a node's address is only the name of its container.
func (o *Options) isContainerName(address string) bool {
	if o.Hosts == nil || !o.Hosts.Transport.NamesContainers() {
		return false
	}
	name, _ := o.Hosts.Of(&model.Node{Address: address})
	return strings.HasPrefix(address, name+":")
}

// seeds returns the SQL addresses known before any query, including the node's own if it is running. It also adds the
// members of wsrep_cluster_address as peers.
func (o *Options) seeds(ctx context.Context, f *preflight.Facts, me *member.Member) []string {
	values := f.Options.Value.Values
	f.Peers = preflight.Listed(ctx, me, values)
	var seeds []string
	for _, p := range f.Peers {
		bare, _, _ := net.SplitHostPort(p.Address)
		seeds = append(seeds, me.ClientAddress(bare))
	}
	for _, known := range o.Known {
		seed := hostport.Complete(known, strconv.Itoa(me.SQLPort))
		if !slices.Contains(seeds, seed) && !me.HasClientAddress(ctx, seed) {
			seeds = append(seeds, seed)
		}
	}
	if f.State.Server.Known() && f.State.Server.Value.Running && !o.Transport.InContainer() {
		seeds = append(seeds, preflight.ClientAddress(me, values))
	}
	return seeds
}

// readStopped reads the positions and the cluster's name on the hosts of members that are down.
func (o *Options) readStopped(ctx context.Context, f *preflight.Facts, flavour model.Flavour) {
	if o.Read == nil {
		return
	}
	peers, names := f.Peers, make([]string, len(f.Peers))
	var all safe.Group
	for i := range peers {
		if peers[i].Answer != preflight.Closed {
			continue
		}
		all.Go(func() {
			state := o.Read(ctx, peers[i].Address, flavour)
			names[i] = state.Options.Value.Values["wsrep_cluster_name"]
			if g := state.Grastate; g.Known() && g.Value != nil {
				peers[i].Position = &g.Value.Position
			}
		})
	}
	all.Wait()
	f.ClusterNames = slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

func nodesOf(s *model.Snapshot) []*model.Node {
	if s == nil {
		return nil
	}
	return s.Nodes
}

func add(peers []preflight.Peer, p preflight.Peer) []preflight.Peer {
	if slices.ContainsFunc(peers, func(q preflight.Peer) bool { return q.Address == p.Address }) {
		return peers
	}
	return append(peers, p)
}

func (o *Options) dial() func(context.Context, string) error {
	if o.Dial == nil {
		return preflight.DialLocal
	}
	return o.Dial
}

// otherPorts probes the SQL port of peers whose default group port is closed, since they may use another. Peers that
// answered over SQL are skipped.
func (o *Options) otherPorts(ctx context.Context, f *preflight.Facts, seeds []string) {
	var all safe.Group
	for i := range f.Peers {
		p := &f.Peers[i]
		bare, _, _ := net.SplitHostPort(p.Address)
		for _, seed := range seeds {
			name, _, err := net.SplitHostPort(seed)
			told := slices.ContainsFunc(nodesOf(f.Snapshot), func(n *model.Node) bool { return n.Address == seed && n.Up() })
			if err != nil || name != bare || p.Answer != preflight.Closed || told {
				continue
			}
			all.Go(func() {
				if answer, _ := preflight.Probe(ctx, o.dial(), seed); answer == preflight.Listens {
					p.Answer = preflight.Serves
				}
			})
			break
		}
	}
	all.Wait()
}

// isConfigured reports whether a server that answers at an unfamiliar address, such as a socket or a tunnel, runs with
// this host's options. Its name is not enough: the others may have it too.
func isConfigured(n *model.Node, f *preflight.Facts, sqlPort string) bool {
	values := f.Options.Value.Values
	if n.Sample == nil || n.Sample.Server.NodeName == "" || n.Sample.Server.NodeName != values["wsrep_node_name"] {
		return false
	}
	if port := n.Sample.Server.Port; port.Known && port != model.ParseNum(sqlPort) {
		return false
	}
	if address := n.Setting("wsrep_node_address"); address != "" {
		return address == values["wsrep_node_address"]
	}
	stopped := f.State != nil && f.State.Server.Known() && !f.State.Server.Value.Running
	return !stopped && n.SharedName == ""
}
