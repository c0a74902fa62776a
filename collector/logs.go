package collector

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// logReader reads each node's error log at startup and a few seconds after its membership changes, the only time that
// the log says anything new about its data. outages.go has it read more often while a node is absent.
type logReader struct {
	read    func(context.Context, *model.Node) (*splitbrain.Log, error) // nil without host access
	nodes   map[string]*logState                                        // by node
	latest  *model.Snapshot
	since   time.Time // start of the current wait for logs, or zero
	earlier earlier
}

type logState struct {
	membership string    // the node's last source.MembershipKey
	due        time.Time // zero if no read is scheduled
	began      time.Time // of the last read
	busy       bool
	traced     bool // the last read showed the node's views
	unreadable bool // the last read failed, so nothing waits for the next
	routine    bool // the next or present read only refreshes, so nothing waits for it

	took time.Duration // the last read

	log      *splitbrain.Log // nil if the last read failed
	host     *errorlog.Host  // nil if it was not reached
	examined bool            // host was read while the node was absent, and it has been ever since
	listed   bool            // the node, at the last tick
	lastLine time.Time       // of its log
	changed  time.Time       // when that was seen to move
}

type logResult struct {
	id     string
	log    *splitbrain.Log // nil if unreadable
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

// update schedules the reads. Logs may change the verdict and the advice, so the snapshot is marked
// incomplete for up to maxLogWait.
func (r *logReader) update(s *model.Snapshot) {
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
		waiting = r.schedule(s.At, n) || waiting
	}
	switch {
	case !waiting:
		r.since = time.Time{}
	case r.since.IsZero():
		r.since = s.At
	}
	s.Looking = s.Looking || waiting && s.At.Sub(r.since) < maxLogWait
}

// schedule reports whether a read is pending that is worth waiting for.
func (r *logReader) schedule(now time.Time, n *model.Node) (waiting bool) {
	l := r.nodes[n.ID]
	switch {
	case l == nil && (n.Link == model.LinkConnecting || n.Up() && n.Sample.Slow.Variables == nil):
		return true // the variables say where the log is
	case l == nil:
		l = &logState{due: now}
		r.nodes[n.ID] = l
	case l.membership != source.MembershipKey(n) && (l.due.IsZero() || l.unreadable || l.routine):
		l.due, l.unreadable, l.routine = now.Add(l.settling(n)), false, false
	}
	l.membership = source.MembershipKey(n)
	return !l.unreadable && !l.routine && (l.busy || !l.due.IsZero())
}

// source reads the logs when update has scheduled that, which is after the diagnosis.
func (r *logReader) source(take func(logResult)) source.Source {
	return &source.Of[*logResult]{
		ID: "error-log", What: "the error log", Timeout: absentTimeout,
		Symptom: func(j source.Job) bool { return r.nodes[j.Node.ID] != nil },
		Due: func(j source.Job, _ **logResult) bool {
			l := r.nodes[j.Node.ID]
			if l.due.IsZero() || j.At.Before(l.due) {
				return false
			}
			l.due, l.began, l.busy = time.Time{}, j.At, true
			return true
		},
		Read: func(ctx context.Context, j source.Job, got **logResult) error {
			*got = &logResult{id: j.Node.ID, absent: j.Node.Absent()}
			return r.fetch(ctx, j.Node, *got)
		},
		Took: func(_ source.Job, got *logResult) {
			take(*got)
			got.log = nil // it may be large
		},
	}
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

func (r *logReader) fetch(ctx context.Context, n *model.Node, got *logResult) error {
	ctx, cancel := context.WithTimeout(ctx, logTimeoutOf(n))
	defer cancel()
	l, err := r.read(ctx, n)
	if l != nil {
		got.host, l.Host = l.Host, nil
	}
	if err == nil {
		got.log = l
		// The last sample of a node that does not answer may be of data that an SST has replaced since.
		if at := n.Status().LastCommitted; at.Known && (n.Up() || n.Sample.At.After(l.Copied)) {
			l.SetPosition(history.Position{UUID: n.Status().ClusterStateUUID, Seqno: at.V})
		}
	}
	return err
}

func (a *assembler) handleLog(r logResult) {
	l := a.logs.nodes[r.id]
	l.busy, l.traced = false, r.log.Traced()
	l.log, l.took = r.log, time.Since(l.began)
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
