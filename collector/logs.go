package collector

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/internal/logs/errorlog"
	"github.com/galeratop/galeratop/model"
)

// logReader reads each node's error log at startup and a few seconds after its membership changes, the only time that
// the log says anything new about its data. outages.go has it read more often while a node is absent.
type logReader struct {
	read    func(context.Context, *model.Node) (*apart.Log, error) // nil without host access
	nodes   map[string]*logState                                   // by node
	latest  *model.Snapshot
	since   time.Time // start of the current wait for logs, or zero
	earlier earlier
}

type logState struct {
	membership string // the node's last membershipKey
	errand            // its due is zero if no read is scheduled
	traced     bool   // the last read showed the node's views
	unreadable bool   // the last read failed, so nothing waits for the next
	routine    bool   // the next or present read only refreshes, so nothing waits for it

	took time.Duration // the last read

	host     *errorlog.Host // nil if it was not reached
	examined bool           // host was read while the node was absent, and it has been ever since
	listed   bool           // the node, at the last tick
	lastLine time.Time      // of its log
	changed  time.Time      // when that was seen to move
}

type logResult struct {
	id     string
	log    *apart.Log // nil if unreadable
	host   *errorlog.Host
	absent bool // the node, when the read began
}

// A log is read logSettle after a change, to let the server finish logging it.
const (
	logSettle     = 3 * time.Second
	logTimeout    = 5 * time.Second
	absentTimeout = 10 * time.Second // there is more to read on the host of an absent node
	logRetry      = 15 * time.Second // after a failed read
	// maxLogWait bounds how long a verdict waits for logs, since nodes may keep flapping.
	maxLogWait = 12 * time.Second
)

// membershipKey changes whenever a node's log is worth rereading.
func membershipKey(n *model.Node) string {
	s := n.Status()
	switch {
	case !n.Up() && n.Pod != nil && n.Pod.LastEnd != nil: // each end of a container leaves last words
		return "silent since " + n.Pod.LastEnd.At.String()
	case !n.Up():
		return "silent"
	}
	return s.GcommUUID + " " + s.ClusterStatus + " " + s.IncomingAddrs
}

// updateLogs starts the reads that are due. Logs may change the verdict and the advice, so the snapshot is marked
// incomplete for up to maxLogWait.
func (a *assembler) updateLogs(s *model.Snapshot) {
	r := &a.logs
	for _, n := range s.Nodes {
		if l := r.nodes[n.ID]; l == nil || !l.traced {
			s.Untraced = append(s.Untraced, n.ID)
		}
	}
	s.Earlier = r.earlier.events
	if r.latest = s; r.read == nil {
		return
	}
	waiting := false
	for _, n := range s.Nodes {
		r.refresh(s, n)
		waiting = a.readLogIfDue(s.At, n) || waiting
	}
	switch {
	case !waiting:
		r.since = time.Time{}
	case r.since.IsZero():
		r.since = s.At
	}
	s.Looking = s.Looking || waiting && s.At.Sub(r.since) < maxLogWait
}

// readLogIfDue reports whether a read is pending that is worth waiting for.
func (a *assembler) readLogIfDue(now time.Time, n *model.Node) (waiting bool) {
	r := &a.logs
	l := r.nodes[n.ID]
	switch {
	case l == nil && (n.Link == model.LinkConnecting || n.Up() && n.Sample.Slow.Variables == nil):
		return true // the variables say where the log is
	case l == nil:
		l = &logState{errand: errand{due: now}}
		r.nodes[n.ID] = l
	case l.membership != membershipKey(n) && (l.due.IsZero() || l.unreadable || l.routine):
		l.due, l.unreadable, l.routine = now.Add(l.settling(n)), false, false
	}
	l.membership = membershipKey(n)
	waiting = !l.unreadable && !l.routine && (l.busy || !l.due.IsZero())
	if !l.due.IsZero() && l.isDue(now) {
		l.due = time.Time{}
		a.send("error logs", &l.errand, now, logTimeoutOf(n), func(ctx context.Context) func() {
			got := r.fetch(ctx, n)
			return func() { a.handleLog(got) }
		})
	}
	return waiting
}

// settling returns how long a node's server may still be logging a change. A start that has ended is logged.
func (l *logState) settling(n *model.Node) time.Duration {
	if l.membership == "silent" && n.Synced() {
		return logSettle / 6
	}
	return logSettle
}

func logTimeoutOf(n *model.Node) time.Duration {
	if n.Absent() || n.Pod != nil { // kubectl logs in anew for each command
		return absentTimeout
	}
	return logTimeout
}

func (r *logReader) fetch(ctx context.Context, n *model.Node) logResult {
	got := logResult{id: n.ID, absent: n.Absent()}
	l, err := r.read(ctx, n)
	if l != nil {
		got.host, l.Host = l.Host, nil
	}
	if err == nil {
		got.log = l
		// The last sample of a node that does not answer may be of data that an SST has replaced since.
		if at := n.Status().LastCommitted; at.Known && (n.Up() || n.Sample.At.After(l.Copied)) {
			l.SetPosition(n.Status().ClusterStateUUID, at.V)
		}
	}
	return got
}

func (a *assembler) handleLog(r logResult) {
	l := a.logs.nodes[r.id]
	l.traced = r.log.Traced()
	l.took = time.Since(l.began)
	l.takeHost(r.host, r.absent)
	if l.unreadable = r.log == nil; l.unreadable && l.due.IsZero() {
		l.due = time.Now().Add(logRetry)
	}
	if r.log == nil || a.logs.latest == nil {
		return
	}
	for _, n := range a.nodes {
		if n.id == r.id && n.name == "" {
			n.name = r.log.Name // for a server that has been down since the console started
		}
	}
	a.addEarlier(r.id, r.log)
	a.c.options.Apart.AddLog(a.logs.latest, r.id, r.log)
}

// fillUnreached adds the members to which a log has shown no connection for longer than a reconnect takes.
func (r *logReader) fillUnreached(s *model.Snapshot) {
	for _, n := range s.Nodes {
		if l := r.nodes[n.ID]; l != nil && l.host != nil && n.Up() {
			n.Unreached = l.host.Unreached(l.began.Add(-logSettle))
		}
	}
}
