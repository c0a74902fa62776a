package cli

import (
	"cmp"
	"context"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/accountlimit"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/salvage"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/handover"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/collector/source/backups"
	"github.com/galeratop/galeratop/collector/source/checks"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
	"github.com/galeratop/galeratop/ui/pager"
)

// session is a command's work on one cluster, real or simulated. It owns the collector, the runner, the state
// directory and the shutdown.
type session struct {
	*collector.Collector
	target  *config.Target
	hosts   inventory.Hosts
	options collector.Options
	state   stateDir
	// balancers returns the clients for actions. The collector closes its own.
	balancers func() []balancer.Client
	// settings returns those of config.toml as it is now.
	settings func() pager.Settings

	first *model.Snapshot // once it has started
	stop  func()
}

// hostReads is how much a collector reads on the hosts.
type hostReads int

const (
	readsLogs      hostReads = iota // for a command that only needs the members: error logs, managers and certificates
	readsWork                       // for a procedure: also the progress of long steps
	readsResources                  // for a procedure that needs the links too
	readsAll                        // for every command that gives a verdict
)

// sessionBuilder makes the sessions and collectors of a run.
type sessionBuilder struct {
	state    func() stateDir      // opens the directory on its first call
	apart    *splitbrain.Store    // of a dry run; nil for that of the state directory
	inFleet  bool                 // it serves one cluster of several
	onMember func(address string) // set in a fleet; see collector.Options
}

func (b sessionBuilder) newSession(
	t *config.Target, hosts inventory.Hosts, o collector.Options, reads hostReads,
) *session {
	if hosts.Known() || hosts.Manager != nil {
		o.Manager = hosts.ManagerOf
	}
	if hosts.Known() {
		o.Log, o.Presented, o.NextStart = hosts.Log, hosts.Presented, hosts.NextStart
	}
	if hosts.Known() && reads >= readsResources {
		o.Resources = hosts.Resources
	}
	if reads != readsAll { // it would hand over less than it has got
		o.Handover = nil
	}
	state := b.state()
	o.Sources = append(sourcesOf(&hosts, &o, state, reads), o.Sources...)
	balancers := func() []balancer.Client { return balancersOf(t) }
	return &session{
		Collector: collector.New(o), target: t, hosts: hosts, options: o, state: state, balancers: balancers,
	}
}

// sourcesOf returns the sources that depend on host access, or on how much a command reads.
func sourcesOf(hosts *inventory.Hosts, o *collector.Options, state stateDir, reads hostReads) (all []source.Source) {
	site := &checks.Site{
		Hosts: *hosts, Driver: o.Driver, StateDir: state.path, Balancers: o.Balancers,
		Aftermath: []source.Source{
			accountlimit.Source(state.path, o.Driver),
			salvage.Tracker{Store: o.Apart, Hosts: hosts, Driver: o.Driver}.Source(),
		},
		RetireLeft: func(s *model.Snapshot, n *model.Node) bool {
			return service.RetireLeft(state.history(s.Cluster), n, s.At)
		},
		TraceLeft: func(s *model.Snapshot, n *model.Node) bool {
			return nodes.TraceLeft(state.history(s.Cluster), n, s.At)
		},
	}
	switch {
	case reads == readsAll:
		all = site.Sources()
	case reads >= readsWork:
		all = site.Work()
	}
	if hosts.Known() {
		all = append(all, source.Transfers(hosts.Size))
	}
	if hosts.Known() && reads == readsAll {
		all = append(all, source.Aborts(hosts.LogNews))
	}
	return all
}

func (b sessionBuilder) session(t *config.Target, hosts inventory.Hosts, reads hostReads) *session {
	return b.sessionTelling(t, hosts, reads, func(string) {}) // a line would break the screen, or a check's output
}

// watchingSession is for a command that runs for months, and says on standard error what it has read again.
func (b sessionBuilder) watchingSession(std *streams, t *config.Target) *session {
	return b.sessionTelling(t, HostsOf(t), readsAll, func(text string) { std.warn(model.Printable(text, 500)) })
}

func (b sessionBuilder) sessionTelling(
	t *config.Target, hosts inventory.Hosts, reads hostReads, tell func(string),
) *session {
	o, settings := b.collectorOptions(t, hosts), t.Follow(tell)
	o.Apart, o.InFleet, o.OnMember = cmp.Or(b.apart, o.Apart), b.inFleet, b.onMember
	o.Limits = func() model.Limits { return settings().Limits }
	s := b.newSession(t, hosts, o, reads)
	s.settings = settings
	return s
}

func (b sessionBuilder) collectorOptions(t *config.Target, hosts inventory.Hosts) collector.Options {
	backups := backups.Sources{
		Driver: t.Driver, Hosts: hosts, Dir: t.BackupDir, Stamp: t.BackupStamp, Operator: t.OperatorBackups,
		Expected: t.BackupMaxAge > 0,
	}
	o := collector.Options{
		Cluster: t.Cluster, Seeds: t.Seeds, Expected: t.Expected, Named: slices.Sorted(maps.Keys(t.AddressMap)),
		Interval: t.Refresh, Driver: t.Driver,
		Roster: b.state().roster(), Apart: b.state().partings, Announced: t.Announced(),
		Limits:    func() model.Limits { return t.Limits },
		Balancers: balancersOf(t),
		Sources: []source.Source{
			source.Backups(backups.Read, t.BackupMaxAge), source.Journal(b.state().unfinishedIndex, b.state().desyncs),
		},
		Tunnel: t.Tunnel, Identify: identifier(t, hosts),
		Handover: handover.New(clusterFile(b.state().path, "handover-"+wayTo(t), t)),
	}
	if t.Site != nil {
		o.Resolve = t.Site.Resolve
	}
	if t.Pods != nil {
		o.Pods, o.Seeds, o.Roster = t.Pods, nil, roster.File{} // Kubernetes remembers the members
	}
	return o
}

// wayTo tells apart the clusters that have no name, and the same addresses behind different bastions or in Kubernetes.
func wayTo(t *config.Target) string {
	way := t.Via
	if t.Kube != nil {
		way += t.Kube.String()
	}
	if t.Cluster != "" || way == "" {
		return ""
	}
	return fmt.Sprintf("%08x-", crc32.ChecksumIEEE([]byte(way)))
}

// start polls until stop is called. Once it has returned, that outlives any signal: a process that ends may still have
// to finish a step, or to return a node to its clients.
func (s *session) start(ctx context.Context, wait bool) (err error) {
	polling, started := pastSignals(ctx)
	defer started()
	s.first, s.stop, err = Start(polling, s.Collector, s.target, wait)
	return err
}

// runner returns one that has seen the first snapshot. End it with closeRunner.
func (s *session) runner(audit *actions.Audit) *actions.Runner {
	t := s.target
	r := actions.NewRunner(actions.Options{
		Session: actions.Session{Cluster: clusterName(t, s.first), Production: t.Production, ReadOnly: t.ReadOnly},
		Driver:  s.options.Driver, Hosts: s.hosts, Balancers: s.balancers(), Audit: audit, Apart: s.options.Apart,
		Roster: s.options.Roster,
	})
	r.Observe(s.first)
	return r
}

// closeLimit is how long running actions may delay the exit. It exceeds the timeout of their slowest statement.
const closeLimit = actions.ApplyTimeout + 5*time.Second

// closeRunner ends the actions that still run. The error says, in several lines, what is left of them.
func closeRunner(ctx context.Context, std *streams, r *actions.Runner) error {
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeLimit)
	defer cancel()
	text := "waiting up to " + closeLimit.String() + " for a step to end"
	notice := time.AfterFunc(time.Second, func() { std.warn(text) })
	defer notice.Stop()
	return r.Close(limited)
}
