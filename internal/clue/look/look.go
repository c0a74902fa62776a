// Package look asks the next question: it says which read-only checks follow which symptom, and runs them.
package look

import (
	"cmp"
	"context"
	"net"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/host/resources"
	"github.com/galeratop/galeratop/actions/preflight"
	"github.com/galeratop/galeratop/actions/preflight/gather"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/logs/errorlog"
	"github.com/galeratop/galeratop/internal/logs/sqlerrors"
	"github.com/galeratop/galeratop/internal/logs/sqlerrors/plugin"
	"github.com/galeratop/galeratop/internal/process/safe"
	"github.com/galeratop/galeratop/internal/process/statefile"
	"github.com/galeratop/galeratop/internal/server/pool"
	"github.com/galeratop/galeratop/internal/sweep"
	"github.com/galeratop/galeratop/model"
	"github.com/go-sql-driver/mysql"
)

// followUps is the table. Each check sets its own part of what is found.
var followUps = []struct {
	check clue.Checks
	after func(*model.Snapshot, *model.Node) bool
	run   func(*Looker, context.Context, *model.Snapshot, *model.Node, *clue.Found)
}{
	{clue.CheckLimits, somethingFails, (*Looker).limits},
	{clue.CheckStart, failsToJoin, (*Looker).start},
	{clue.CheckPort, silentButRuns, (*Looker).port},
	{clue.CheckErrors, logsItsFailures, (*Looker).errors},
	{clue.CheckTrace, func(_ *model.Snapshot, n *model.Node) bool { return plugin.Active(n) }, (*Looker).traceLeft},
}

// failures are the rules that say that something is refused or fails. What fails on one member may use up another's
// resources, so the limits of all are checked.
var failures = []string{
	"statements-fail", "logins-refused", "connections-cut", "turns-away", "clients-unseen", "limit-reached",
	"logs-errors", "logs-unusual", "crashed",
}

func somethingFails(s *model.Snapshot, n *model.Node) bool {
	refuses := n.Failure != nil && n.Listed
	return refuses || failsToJoin(s, n) || slices.ContainsFunc(s.Findings, func(f model.Finding) bool {
		return f.Kind != model.KindStanding && slices.Contains(failures, f.Rule)
	})
}

// failsToJoin reports whether a node's last start has failed, and its log does not give the root cause.
func failsToJoin(s *model.Snapshot, n *model.Node) bool {
	o := s.OutageOf(n.ID)
	failed := []model.OutageState{model.OutageFailed, model.OutageRetrying, model.OutageStuck}
	if o == nil || !slices.Contains(failed, o.State) {
		return false
	}
	cause := errorlog.CauseByID(o.Cause)
	return cause == nil || cause.Rank != errorlog.Root || o.Rivals != nil
}

func silentButRuns(_ *model.Snapshot, n *model.Node) bool {
	return n.Listed && n.Link == model.LinkDown && n.Absent() && n.Pod == nil
}

func logsItsFailures(s *model.Snapshot, n *model.Node) bool {
	return plugin.Active(n) && slices.ContainsFunc(s.Findings, func(f model.Finding) bool {
		return f.Rule == "statements-fail" && slices.Contains(f.Nodes, n.ID)
	})
}

// Looker runs the checks on the hosts of one cluster.
type Looker struct {
	Hosts    actions.Hosts
	Driver   func(address string) (*mysql.Config, error)
	History  func(cluster string) *actions.History
	StateDir string

	disk statefile.Errand // a file cannot be given up on by a context
}

// Limited returns the limits of accounts that were set from this machine, and still stand.
func (l *Looker) Limited(ctx context.Context, s *model.Snapshot) []clue.AccountLimit {
	n := cmp.Or(lists.Find(s.Members().Nodes, (*model.Node).Synced), lists.Find(s.Nodes, (*model.Node).Up))
	var stored []clue.AccountLimit
	var err error
	if !l.disk.Try(statefile.Patience, func() { stored, err = sweep.StoredLimits(l.StateDir, s.Cluster) }) || err != nil {
		return n.Found.Limited
	}
	if len(stored) == 0 {
		return nil
	}
	session, err := ask.Dial(ctx, l.Driver, n.Address, model.Num{})
	if err != nil {
		return stored
	}
	defer session.Close()
	standing, prune := sweep.Standing(ctx, session, stored)
	if prune != nil {
		l.disk.Start(func() { sweep.Prune(l.StateDir, s.Cluster, prune) })
	}
	return standing
}

// Due returns the checks that the findings of a snapshot call for on a node.
func (l *Looker) Due(s *model.Snapshot, n *model.Node) (due clue.Checks) {
	for _, f := range followUps {
		if l.Hosts.Known() && f.after(s, n) {
			due |= f.check
		}
	}
	return due
}

// Look runs checks, all at once.
func (l *Looker) Look(ctx context.Context, s *model.Snapshot, n *model.Node, checks clue.Checks) (found clue.Found) {
	var all safe.Group
	for _, f := range followUps {
		if checks&f.check != 0 {
			all.Go(func() { f.run(l, ctx, s, n, &found) })
		}
	}
	all.Wait()
	return found
}

// Traced returns the result of a recent trace of a node, or nil.
func (l *Looker) Traced(n *model.Node, now time.Time) *clue.Errors {
	return l.Hosts.Traces.Of(n.ID, now)
}

func (l *Looker) limits(ctx context.Context, _ *model.Snapshot, n *model.Node, found *clue.Found) {
	server, dirs := resources.ServerOf(n, time.Now()), directories(n)
	if server.DataDir == "" { // it has never let us in
		state := l.Hosts.Inspect(ctx, n, time.Now).State
		server.DataDir, server.Running = state.DataDir.Value.Path, state.Server.Value.Running
		dirs = []clue.Dir{{Variable: "datadir", Path: server.DataDir}}
	}
	name, _ := l.Hosts.Of(n)
	reader, err := resources.Open(ctx, l.Hosts.Transport, name)
	if err != nil {
		found.LimitsUnread = true
		return
	}
	defer reader.Close()
	server.Running = server.Running || n.Listed
	found.Limits = reader.Reached(ctx, server, dirs)
}

// directories returns where a server writes, its data directory first.
func directories(n *model.Node) (dirs []clue.Dir) {
	for _, name := range []string{"datadir", "tmpdir", "innodb_log_group_home_dir", "log_bin_basename", "log_error"} {
		value, _ := n.Running(name)
		if strings.HasPrefix(name, "log_") {
			value = path.Dir(value)
		}
		for dir := range strings.SplitSeq(value, ":") {
			if path.IsAbs(dir) && !strings.HasPrefix(dir+"/", "/dev/") || strings.HasPrefix(dir, "/dev/shm") {
				dirs = append(dirs, clue.Dir{Variable: name, Path: path.Clean(dir)})
			}
		}
	}
	return dirs
}

func (l *Looker) start(ctx context.Context, s *model.Snapshot, n *model.Node, found *clue.Found) {
	v := gather.Node(ctx, &l.Hosts, s, n)
	if v.Code != preflight.CodeDown {
		return
	}
	found.Start = &clue.Start{Text: v.Text, Do: v.Do}
	if v.Harm { // the fault may be all that keeps it from a harmful start
		const caution = "Do not start it before galeratop preflight agrees: a start that succeeds could do harm."
		found.Start.Do = slices.Insert(v.Do, 0, caution)
	}
}

func (l *Looker) port(ctx context.Context, _ *model.Snapshot, n *model.Node, found *clue.Found) {
	_, port, err := net.SplitHostPort(n.Address)
	switch {
	case err != nil:
	case l.answers(ctx, n, n.Address):
		found.Port = clue.PortOwn
	case l.answers(ctx, n, net.JoinHostPort("127.0.0.1", port)):
		found.Port = clue.PortLoopback
	}
}

// answers logs in from a node's own host. To open the port and leave would count towards max_connect_errors.
func (l *Looker) answers(ctx context.Context, n *model.Node, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	cfg, err := l.Driver(n.Address)
	if err != nil {
		return false
	}
	name, _ := l.Hosts.Of(n)
	pool.Detach(cfg)
	cfg.DialFunc = func(ctx context.Context, _, _ string) (net.Conn, error) {
		return l.Hosts.Transport.DialOn(ctx, name, "tcp", address)
	}
	session, err := ask.Open(ctx, cfg)
	if err == nil {
		session.Close()
	}
	return err == nil || ask.KindOf(err) == model.FailAccess
}

func (l *Looker) errors(ctx context.Context, _ *model.Snapshot, n *model.Node, found *clue.Found) {
	found.Errors, _ = sqlerrors.Of(&l.Hosts, n).Watch(ctx, ctx.Done()) // without them, the finding says where to look
	found.ErrorsUnread = found.Errors == nil
}

// traceLeft goes by this machine's journal: nothing on the server tells a trace from the site's own use of the plugin.
func (l *Looker) traceLeft(_ context.Context, s *model.Snapshot, n *model.Node, found *clue.Found) {
	const longest = 15 * time.Second // between two entries of a trace that goes on
	for _, r := range l.History(s.Cluster).Runs {
		notRun := r.Stage == actions.Stopped.String()
		if r.Action == plugin.Action && len(r.Steps) > 0 && r.Steps[0].RanOn(n.Name, n.Address) && !notRun {
			found.TraceLeft = r.Stage != actions.Done.String() && s.At.Sub(r.Last) > longest
		}
	}
}
