package checks

import (
	"cmp"
	"context"
	"net"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host/resources"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/collector/preflight/gather"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/collector/sqlerrors"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/dialect"
	"github.com/galeratop/galeratop/model/judge"
)

// following completes a source that is read on a host while a symptom lasts.
func following[T any](c *Site, symptom func(*model.Snapshot, *model.Node) bool, s *source.Of[T]) source.Source {
	s.Symptom = func(j source.Job) bool { return c.Hosts.Known() && symptom(j.Snapshot, j.Node) }
	s.Every, s.Timeout, s.Wait = 20*time.Second, timeout, 2*timeout
	return s
}

// failures are the rules that say that something is refused or fails. What fails on one member may use up another's
// resources, so the limits of all are checked.
var failures = []string{
	"statements-fail", "logins-refused", "connections-cut", "turns-away", "clients-unseen", "limit-reached",
	"logs-errors", "logs-unusual", "crashed",
}

func somethingFails(s *model.Snapshot, n *model.Node) bool {
	refuses := n.Failure != nil && judge.IsMember(n)
	if refuses || failsToJoin(s, n) || judge.DiskFull(s, n) {
		return true
	}
	return slices.ContainsFunc(s.Findings, func(f model.Finding) bool {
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

func silentButRuns(s *model.Snapshot, n *model.Node) bool {
	return judge.IsMember(n) && n.Link == model.LinkDown && n.Absent() && n.Pod == nil && !judge.ReceivesData(s, n)
}

func logsItsFailures(s *model.Snapshot, n *model.Node) bool {
	return dialect.TraceActive(n) && slices.ContainsFunc(s.Findings, func(f model.Finding) bool {
		return f.Rule == "statements-fail" && slices.Contains(f.Nodes, n.ID)
	})
}

func (c *Site) reachedLimits() source.Source {
	return following(c, somethingFails, &source.Of[[]model.ResourceLimit]{
		ID: "reached-limits", // hostLimits names the gap
		Read: func(ctx context.Context, j source.Job, all *[]model.ResourceLimit) error {
			n := j.Node
			server, dirs := resources.ServerOf(n, time.Now()), directories(n)
			if server.DataDir == "" { // it has never let us in
				state := c.Hosts.Inspect(ctx, n, time.Now).State
				server.DataDir, server.Running = state.DataDir.Value.Path, state.Server.Value.Running
				dirs = []model.Dir{{Variable: "datadir", Path: server.DataDir}}
			}
			server.Running = server.Running || judge.IsMember(n)
			return c.onHost(ctx, n, func(reader *resources.Reader) error {
				*all = reader.Limits(ctx, server, dirs)
				return nil
			})
		},
		Put: putReached,
	})
}

func putReached(j source.Job, all []model.ResourceLimit) {
	j.Node.Found.Limits = nil
	for _, l := range all {
		if l.Reached() {
			j.Node.Found.Limits = append(j.Node.Found.Limits, l)
		}
		if l.Of == model.Room && l.In.Variable == "datadir" {
			j.Node.Found.Largest = l.Largest
		}
	}
}

func (c *Site) failedStart() source.Source {
	return following(c, failsToJoin, &source.Of[*model.StartFault]{
		ID: "failed-start",
		Read: func(ctx context.Context, j source.Job, fault **model.StartFault) error {
			*fault = c.startFault(ctx, j)
			return nil
		},
		Put: func(j source.Job, fault *model.StartFault) { j.Node.Found.Start = fault },
	})
}

func (c *Site) startFault(ctx context.Context, j source.Job) *model.StartFault {
	v := gather.Node(ctx, &c.Hosts, j.Snapshot, j.Node)
	if v.Code != preflight.CodeDown {
		return nil
	}
	if v.Harm { // the fault may be all that keeps it from a harmful start
		const caution = "Do not start it before galeratop preflight agrees: a start that succeeds could do harm."
		v.Do = slices.Insert(v.Do, 0, caution)
	}
	return &model.StartFault{Text: v.Text, Do: v.Do}
}

func (c *Site) port() source.Source {
	return following(c, silentButRuns, &source.Of[model.Port]{
		ID: "port",
		Read: func(ctx context.Context, j source.Job, open *model.Port) error {
			_, port, err := net.SplitHostPort(j.Node.Address)
			if err != nil {
				return source.ErrNotApplicable
			}
			onHost := func(address string) func() bool {
				return func() bool { return c.answers(ctx, j.Node, address) }
			}
			here := func() bool { return c.answers(ctx, j.Node, "") }
			*open = whereOpen(here, onHost(j.Node.Address), onHost(net.JoinHostPort("127.0.0.1", port)))
			return nil
		},
		Put: func(j source.Job, open model.Port) { j.Node.Found.Port = open },
	})
}

// whereOpen counts only the logins that fail after another has worked: a joiner may open its port between any two.
func whereOpen(here, own, loopback func() bool) model.Port {
	atOwn := own()
	switch {
	case !atOwn && !loopback(), here():
		return model.PortUnknown
	case atOwn || own():
		return model.PortOwn
	}
	return model.PortLoopback
}

// answers logs in at an address from a node's own host, or without an address from here. To open the port and leave
// would count towards max_connect_errors.
func (c *Site) answers(ctx context.Context, n *model.Node, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	cfg, err := c.Driver(n.Address)
	if err != nil {
		return false
	}
	name, _ := c.Hosts.Of(n)
	pool.Detach(cfg)
	if address != "" {
		cfg.DialFunc = func(ctx context.Context, _, _ string) (net.Conn, error) {
			return c.Hosts.Transport.DialOn(ctx, name, "tcp", address)
		}
	}
	session, err := db.Open(ctx, cfg)
	if err == nil {
		session.Close()
	}
	return err == nil || db.KindOf(err) == model.FailAccess
}

// sqlErrors reads the site's own log of SQL errors. A recent trace takes its place.
func (c *Site) sqlErrors() source.Source {
	return following(c, logsItsFailures, &source.Of[*model.ClientErrors]{
		ID: "sql-error-log", What: "the SQL error log",
		Read: func(ctx context.Context, j source.Job, logged **model.ClientErrors) (err error) {
			*logged, err = sqlerrors.Of(&c.Hosts, j.Node).Watch(ctx, ctx.Done())
			return err
		},
		Put: func(j source.Job, logged *model.ClientErrors) {
			j.Node.Found.Errors = cmp.Or(c.Hosts.Traces.Of(j.Node.ID, j.At), logged)
		},
	})
}

// traceLeft goes by this machine's journal: nothing on the server tells a trace from the site's own use of the plugin.
func (c *Site) traceLeft() source.Source {
	return following(c, func(_ *model.Snapshot, n *model.Node) bool { return dialect.TraceActive(n) }, &source.Of[bool]{
		ID: "trace-left",
		Read: func(_ context.Context, j source.Job, left *bool) error {
			*left = c.TraceLeft(j.Snapshot, j.Node)
			return nil
		},
		Put: func(j source.Job, left bool) { j.Node.Found.TraceLeft = left },
	})
}
