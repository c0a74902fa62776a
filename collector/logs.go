package collector

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/model"
)

// logReader reads the error logs of all nodes when the console starts, and again some
// seconds after a node's place in the group has changed: only then there is something
// new in them about its data.
type logReader struct {
	read    func(context.Context, *model.Node) (*apart.Log, error) // nil: nobody can
	spawn   spawner
	results chan logResult
	nodes   map[string]*logState // by node
	latest  *model.Snapshot
	since   time.Time // when logs were first waited for; zero: none are
}

// logState is how far the log of one node is known.
type logState struct {
	place  string    // of the node in the group, when the log was last asked for
	due    time.Time // when to ask for it; zero: not
	busy   bool
	traced bool // when it was last read, it showed the node's views
	mute   bool // its host did not tell it: nobody waits for that
}

type logResult struct {
	id  string
	log *apart.Log // nil: it cannot be read
}

// Logs are read logSettle after a change, when the lines about it are written, and for
// as long as logLimit.
const (
	logSettle = 3 * time.Second
	logLimit  = 5 * time.Second
	logAgain  = 15 * time.Second // after a host did not tell
	// logPatience is how long a verdict waits for logs: nodes may come and go all the time.
	logPatience = 12 * time.Second
)

// place is what changes when a node's log has news of its data.
func place(n *model.Node) string {
	s := n.Status()
	if !n.Up() {
		return "silent"
	}
	return s.GcommUUID + " " + s.ClusterStatus + " " + s.IncomingAddrs
}

// follow asks for the logs that are due. Their content may change the verdict and the
// advice, so decisions on a snapshot wait for them, but not forever.
func (r *logReader) follow(s *model.Snapshot) {
	for _, n := range s.Nodes {
		if l := r.nodes[n.ID]; l == nil || !l.traced {
			s.Untraced = append(s.Untraced, n.ID)
		}
	}
	if r.latest = s; r.read == nil {
		return
	}
	waiting := false
	for _, n := range s.Nodes {
		waiting = r.due(s.At, n) || waiting
	}
	switch {
	case !waiting:
		r.since = time.Time{}
	case r.since.IsZero():
		r.since = s.At
	}
	s.Looking = s.Looking || waiting && s.At.Sub(r.since) < logPatience
}

// due reads a node's log if that is due; it reports whether there is news to wait for.
func (r *logReader) due(now time.Time, n *model.Node) (waiting bool) {
	l := r.nodes[n.ID]
	switch {
	case l == nil && (n.Link == model.LinkConnecting || n.Up() && n.Sample.Slow.Variables == nil):
		return true // the variables say where the log is
	case l == nil:
		l = &logState{due: now}
		r.nodes[n.ID] = l
	case l.place != place(n) && (l.due.IsZero() || l.mute):
		l.due, l.mute = now.Add(logSettle), false
	}
	l.place = place(n)
	waiting = !l.mute && (l.busy || !l.due.IsZero())
	if !l.busy && !l.due.IsZero() && !now.Before(l.due) {
		l.busy, l.due = true, time.Time{}
		r.spawn(func(ctx context.Context) { r.ask(ctx, n) })
	}
	return waiting
}

func (r *logReader) ask(ctx context.Context, n *model.Node) {
	reading, cancel := context.WithTimeout(ctx, logLimit)
	defer cancel()
	got := logResult{id: n.ID}
	if l, err := r.read(reading, n); err == nil {
		got.log = l
		if at := n.Status().LastCommitted; at.Known {
			l.Stands(n.Status().ClusterStateUUID, at.V)
		}
	}
	select {
	case r.results <- got:
	case <-ctx.Done():
	}
}

func (a *assembler) takeLog(r logResult) {
	l := a.logs.nodes[r.id]
	l.busy, l.traced = false, r.log.Traced()
	if l.mute = r.log == nil; l.mute && l.due.IsZero() {
		l.due = time.Now().Add(logAgain)
	}
	if r.log == nil || a.logs.latest == nil {
		return
	}
	for _, n := range a.nodes {
		if n.id == r.id && n.name == "" {
			n.name = r.log.Name // of a server that was down when the console was started
		}
	}
	a.c.options.Apart.Learn(a.logs.latest, r.id, r.log)
}
