package inventory

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/history"
)

// Hosts is how the hosts of a cluster's nodes are reached. The zero value reaches
// none.
type Hosts struct {
	Transport transport.Transport
	// Name maps a node's address to its host. If nil, the port is stripped.
	Name func(address string) string
	// Custom holds configured commands that replace the defaults.
	Custom map[operations.Operation][]string
	// DefaultsFile returns the --defaults-file of the server at an address. It may be nil.
	DefaultsFile func(address string) string
	// User is the OS user the servers run as; mysql if empty.
	User string
	// CopyDir takes the copies of data directories; if empty, their parents do.
	CopyDir string
	// Manager tells who manages a node, where the configuration or Kubernetes knows that. It may be nil, or return nil.
	Manager func(ctx context.Context, n *model.Node) *model.Manager
	// Dial connects to a group port, to see whether a server runs on a host that cannot be read. It may be nil.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Traces takes the errors that traces have read on the hosts. It may be nil.
	Traces *model.Traces

	arguments []string // see InspectWith
}

// Known reports whether commands can be run on hosts at all.
func (h *Hosts) Known() bool { return h != nil && h.Transport.Known() }

// Of returns a node's host name and the facts its server last reported.
func (h *Hosts) Of(n *model.Node) (name string, facts host.Facts) {
	name = hostport.Host(n.Address)
	if h.Name != nil {
		name = h.Name(n.Address)
	}
	if n.Failure != nil && n.Failure.Kind == model.FailNotAccepted {
		name = transport.Stranger
	}
	facts.User, facts.Unit, facts.CopyDir = h.User, operations.StartedUnit(h.Custom), h.CopyDir
	facts.Arguments = h.arguments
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

// Reading is the result of one inspection of a node's host.
type Reading struct {
	Node string // ID
	At   time.Time
	// State is never nil; all its parts are unknown when Err is set.
	State *host.State
	// Recovered is the position recovered from the stopped server; nil if recovery was not tried or failed.
	Recovered *history.Position
	// Broken is the server's error if position recovery found its data unreadable.
	Broken string
	// StartFailure is any other error that kept the server from recovering its position.
	StartFailure *host.Failure
	Outdated     string // why an earlier recovered position is no longer valid
	Err          error  // why the host could not be inspected
	// Flavour comes from the server or else the host; "" if unknown.
	Flavour model.Flavour
	// Service starts and stops the server. If ServiceErr is set, it has only the configured commands.
	Service    *operations.Service
	ServiceErr error
	// Installed is the version the next start runs, unless InstalledErr is set.
	Installed    host.Version
	InstalledErr error
	// Manager is who manages the server at the time of the reading; nil if that is unknown.
	Manager *model.Manager
	// Start is what its host says about the next start, beyond State; nil if that was not read. It is not to be changed.
	Start *preflight.Facts
	// NoLock is why the data directory cannot be locked; nil if it can.
	NoLock error
	// NoHold is why the server cannot be kept from starting; nil if it can.
	NoHold error
	// CanSetMethod says that one start can be given another SST method.
	CanSetMethod bool
	// Saved says that the stopped server's own writes need not be read again. Unsaved is what that has missed.
	Saved   bool
	Unsaved string
}

// IncompleteSST reports whether a state transfer to the node never finished, leaving its data unusable.
func (r *Reading) IncompleteSST() bool {
	// A clean shutdown proves the data was complete, whatever an old transfer left behind.
	whole := r.State.Grastate.Value != nil && r.State.Grastate.Value.Exact()
	return slices.ContainsFunc(r.State.Leftovers.Value, func(f string) bool {
		return f == "sst_in_progress" || (!whole && (f == ".sst" || f == "sst-xb-tmpdir"))
	})
}

// Position returns the recovered position, or else the one in grastate.dat. The seqno is -1 if unknown.
func (r *Reading) Position() history.Position {
	switch {
	case r.Recovered != nil:
		return *r.Recovered
	case r.State != nil && r.State.Grastate.Known() && r.State.Grastate.Value != nil:
		return r.State.Grastate.Value.Position
	}
	return history.Position{Seqno: -1}
}

// LacksHistory reports whether grastate.dat is missing or has no history UUID.
func (r *Reading) LacksHistory() bool {
	return r.State.Grastate.Value == nil || !r.State.Grastate.Value.HasHistory()
}

// SafeToBootstrap reports whether the server would agree to bootstrap. Without a grastate.dat it considers itself a new
// node, and agrees.
func (r *Reading) SafeToBootstrap() bool {
	g := &r.State.Grastate
	return g.Known() && (g.Value == nil || g.Value.SafeToBootstrap)
}

// Build returns the server and library versions the next start runs, as far as known.
func (r *Reading) Build() galera.Build {
	b := galera.Build{Flavour: r.Flavour, Release: r.Installed.Release}
	if r.State.Library.Known() {
		b.Library = r.State.Library.Value
	}
	return b
}

// Inspect reads a node's host. If the node never answered, it detects the server's flavour first.
func (h *Hosts) Inspect(ctx context.Context, n *model.Node, now func() time.Time) *Reading {
	return h.Poll(ctx, n, nil, now)
}

// Poll is like Inspect, but reuses an earlier reading's scan of the data directory and its facts of a start.
func (h *Hosts) Poll(ctx context.Context, n *model.Node, before *Reading, now func() time.Time) *Reading {
	name, facts := h.Of(n)
	if before != nil && before.State != nil && before.State.Data.Known() {
		facts.CachedData, facts.Earlier = &before.State.Data.Value, before.State
	}
	r, ctx := &Reading{Node: n.ID}, access.SharingAnswers(ctx)
	way := h.Transport.Bundled()
	version := func() { r.Installed, r.InstalledErr = host.Installed(ctx, way, name) }
	detected := make(chan struct{})
	service := func() *operations.Service {
		<-detected
		return r.Service
	}
	parts := []func(){
		func() { r.State, r.Err = host.Inspect(ctx, way, name, facts) },
		func() {
			defer close(detected)
			r.Service, r.ServiceErr = operations.Detect(ctx, way, name, facts.Flavour, h.Custom)
		},
		func() { r.Manager = h.manager(ctx, way, n, service) },
	}
	isRecent := before.hasRecentStart(now())
	if isRecent {
		r.Installed = before.Installed
	} else if facts.Flavour != "" {
		parts = append(parts, version)
	} else if version(); transport.IsUnreachable(r.InstalledErr) {
		r.State, r.Err, r.ServiceErr = host.UnknownState(name, r.InstalledErr), r.InstalledErr, r.InstalledErr
		r.Service, parts = &operations.Service{Custom: h.Custom}, nil
		r.Manager = h.manager(ctx, transport.Transport{}, n, nil) // without waiting for the host again
	}
	facts.Flavour = cmp.Or(facts.Flavour, r.Installed.Flavour)
	r.Flavour = facts.Flavour
	var all safe.Group
	for _, part := range parts {
		all.Go(part)
	}
	all.Wait()
	r.Service.Complete(r.State)
	if !n.Up() && r.State.Server.Value.Running {
		readBehindRetries(ctx, way, name, facts, &r.State.Log.Value)
	}
	switch {
	case r.Err != nil || r.Flavour == "":
	case isRecent && r.sameServer(before):
		r.Start, r.NoLock, r.NoHold = before.Start, before.NoLock, before.NoHold
		r.CanSetMethod = before.CanSetMethod && len(r.State.Unit.Value.Arguments) == 0
	default:
		if isRecent { // a new package may have started the server
			version()
		}
		own := preflight.Host{Transport: way, Name: name, Facts: facts, Release: r.Installed.Release}
		r.readStart(ctx, own, before, now())
	}
	r.At = now()
	return r
}

// hasRecentStart reports whether a poll may reuse the version and the facts of a start. Reading them runs the server's
// binary, and the start itself reads them again: see ForNewStart. r may be nil.
func (r *Reading) hasRecentStart(now time.Time) bool {
	const lasts = 20 * time.Second
	if r == nil || r.Start == nil || r.InstalledErr != nil {
		return false
	}
	return now.Sub(r.Start.Around.At) < lasts
}

// readStart adds the facts of the next start.
func (r *Reading) readStart(ctx context.Context, own preflight.Host, before *Reading, now time.Time) {
	wasRead := before != nil && before.Start != nil
	var probe safe.Group
	if !wasRead || cmp.Or(before.NoLock, before.NoHold) != nil { // a right that is withdrawn shows when it is used
		probe.Go(func() { r.NoLock = operations.CanLock(ctx, own.Transport, own.Name, own.Facts) })
		probe.Go(func() { r.NoHold = r.Service.CanHold(ctx, own.Transport, own.Name) })
	}
	if own.TakesMethod(r.State, r.Service) {
		probe.Go(func() { r.CanSetMethod = (wasRead && before.CanSetMethod) || own.MaySetMethod(ctx) })
	}
	r.Start = own.Read(ctx, r.State)
	r.Start.Around.At = now
	probe.Wait()
}

// ForNewStart returns the reading from which a poll takes the scan of the data, and no facts of a start. r may be nil.
func (r *Reading) ForNewStart() *Reading {
	if r == nil || r.Start == nil {
		return nil
	}
	old := *r // readings are shared
	old.Start = &preflight.Facts{Around: new(preflight.Around)}
	return &old
}

// sameServer reports whether the options and the process, which holds the ports, are those of before.
func (r *Reading) sameServer(before *Reading) bool {
	return before.State.Server.Value.SameRun(&r.State.Server.Value) &&
		maps.Equal(before.State.Options.Value.Values, r.State.Options.Value.Values)
}

// Changed cheaply checks whether a node's process or state files have changed since a reading.
func (h *Hosts) Changed(ctx context.Context, n *model.Node, since *Reading) bool {
	name, facts := h.Of(n)
	return host.Changed(ctx, h.Transport.Bundled(), name, facts, since.State)
}

// InspectAll inspects the nodes' hosts concurrently and returns the readings in node order.
func (h *Hosts) InspectAll(ctx context.Context, nodes []*model.Node, now func() time.Time) []*Reading {
	out := make([]*Reading, len(nodes))
	var all safe.Group
	for i, n := range nodes {
		all.Go(func() { out[i] = h.Inspect(ctx, n, now) })
	}
	all.Wait()
	return out
}

// Log parses the history of a node's data from its error logs, and adds what its host tells about starts that failed. If
// only the logs are unreadable, that is returned with the error.
func (h *Hosts) Log(ctx context.Context, n *model.Node) (*splitbrain.Log, error) {
	var evidence *errorlog.Host
	told, err := h.readLog(ctx, n, func(ctx context.Context, w transport.Transport, name string, f host.Facts) (told *host.History, err error) {
		told, evidence, err = host.ReadEvidence(ctx, w, name, f, n.Absent())
		return told, err
	})
	switch {
	case err != nil && evidence == nil:
		return nil, err
	case err != nil:
		return &splitbrain.Log{Host: evidence}, err
	}
	log := splitbrain.ParseLog(told.Text, told.Zone)
	log.Host, log.Notes = evidence, evidence.Notes
	return log, nil
}

// LogTail returns the unfiltered end of a node's error log.
func (h *Hosts) LogTail(ctx context.Context, n *model.Node) (*host.History, error) {
	return h.readLog(ctx, n, host.ReadLog)
}

// readLog calls log, first detecting the flavour if the node never answered.
func (h *Hosts) readLog(ctx context.Context, n *model.Node, log func(context.Context, transport.Transport, string, host.Facts) (*host.History, error)) (*host.History, error) {
	name, facts := h.Of(n)
	if facts.Flavour == "" {
		switch installed, err := host.Installed(ctx, h.Transport, name); {
		case err == nil:
			facts.Flavour = installed.Flavour
		case !h.Transport.InContainer(): // a stopped container runs no commands, but still has a log
			return nil, err
		}
	}
	return log(ctx, h.Transport, name, facts)
}

// Size returns the size of a node's data in bytes. flavour is used if the node never answered.
func (h *Hosts) Size(ctx context.Context, n *model.Node, flavour model.Flavour) (int64, error) {
	name, facts := h.Of(n)
	facts.Flavour = cmp.Or(facts.Flavour, flavour)
	size := host.DataSize(ctx, h.Transport, name, facts)
	if !size.Known() {
		return 0, errors.New(size.Unknown)
	}
	return size.Value, nil
}

var retryLine = regexp.MustCompile(`Failed to establish connection|reconnecting to|connection to peer .* timed out`)

// readBehindRetries puts the last lines that matter in place of a flood of retries. A server that waits for its group
// fills the end of its log with them within a minute.
func readBehindRetries(ctx context.Context, way transport.Transport, name string, facts host.Facts, log *host.Log) {
	count, others := len(log.Lines), slices.DeleteFunc(slices.Clone(log.Lines), retryLine.MatchString)
	if 2*len(others) >= count || !retryLine.MatchString(log.Lines[count-1]) {
		return
	}
	if history, err := host.ReadHistory(ctx, way, name, facts); err == nil { // otherwise its state stays unknown
		lines := slices.DeleteFunc(strings.Split(model.PrintableLines(history.Text, 0), "\n"), retryLine.MatchString)
		log.Lines = lines[max(len(lines)-count, 0):]
	}
}
