package actions

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// Attempt is a start of a node's server that failed.
type Attempt struct {
	// ID differs for every further attempt, so that what was said about one does not count for the next.
	ID     string
	Action string       // the operation that made it; "" if it was found in the logs
	Ended  time.Time    // zero if it was found in the logs
	Why    model.Outage // without a cause or a line if nothing tells
	name   string       // the node's own
	cure   string       // that of Why, as the judge allows it
	logs   string       // the LogMark that it left
}

// LastAttempt returns the last start of a stopped server if it failed, and otherwise nil. own is this console's last
// failed one, or nil: a start may fail without a trace in any log.
func LastAttempt(s *model.Snapshot, n *model.Node, r *inventory.Reading, own *Attempt) *Attempt {
	if r == nil || r.State == nil || !r.State.Server.Known() || r.State.Server.Value.Running {
		return nil
	}
	a := &Attempt{name: n.OwnName(), logs: r.LogMark()}
	if own != nil && !n.Member.After(own.Ended) {
		a.Action, a.Ended, a.Why = own.Action, own.Ended, own.Why
	}
	a.ID = fmt.Sprint(a.logs, a.Ended.UnixNano())
	made := a.Action != ""
	if !a.findCause(s.OutageOf(n.ID), r, made && own.logs == a.logs) && !made {
		return nil
	}
	if !a.hasFullDisk(s, n, r) {
		errorlog.RefuteFullDisk(&a.Why)
		s = withRoom(s, a.sufferer(s, n).ID)
	}
	a.cure = judge.Cure(s, a.sufferer(s, n).ID, a.Why.Effect, a.Why.Cure, a.Why.Otherwise)
	return a
}

// findCause sets Why from the best witness, and reports whether there is one. remembered says that no log has changed
// since this console's own start. The snapshot has the donor's side too, but may be half a minute behind the reading.
func (a *Attempt) findCause(o *model.Outage, r *inventory.Reading, remembered bool) bool {
	f := r.State.Failed.Value
	if remembered && a.Why.Explained() && !a.isRefutedBy(o, f) {
		return true
	}
	snapshotTells := tellsOfFailure(o, a.name) && !isOutdated(o, a.name, f)
	if snapshotTells && (o.Explained() || f.Text == "") {
		a.Why = *o
		return true
	}
	if f.Text == "" {
		return false
	}
	a.Why = model.Outage{Cause: string(f.Cause), Witness: a.name, File: r.State.Log.Value.Source, Line: f.Text}
	if c := errorlog.CauseByID(a.Why.Cause).For(f.Text); c != nil {
		a.Why.Meaning, a.Why.Cure, a.Why.Effect, a.Why.Otherwise = c.Meaning, c.Cure, c.Effect, c.Otherwise
	}
	return true
}

// isRefutedBy reports whether the hosts show that a remembered cause is gone. They do not count if they showed the same
// when the start had just failed.
func (a *Attempt) isRefutedBy(o *model.Outage, f host.Failure) bool {
	switch {
	case a.Why.Cause == "" || a.Why.Refuted != "":
		return false
	case a.Elsewhere():
		return o != nil && o.Refuted == a.Why.Cause && o.At.Equal(a.Why.At)
	}
	return f.Cause == model.CauseGone
}

// isOutdated reports whether a snapshot and a newer reading of the node's host disagree on whether the cause is gone.
func isOutdated(o *model.Outage, name string, f host.Failure) bool {
	return f.Text != "" && o.Witness == name && (o.Cause == model.CauseGone) != (f.Cause == model.CauseGone)
}

// hasFullDisk reports whether the disk of the node with the evidence may be full now.
func (a *Attempt) hasFullDisk(s *model.Snapshot, n *model.Node, r *inventory.Reading) bool {
	if a.Elsewhere() {
		return judge.DiskFull(s, a.sufferer(s, n))
	}
	return !r.State.Disk.Known() || r.State.Disk.Value.Full()
}

// withRoom returns a snapshot without the full disk of a node, of which a newer reading knows better.
func withRoom(s *model.Snapshot, id string) *model.Snapshot {
	if len(s.Whole().FullDisks) == 0 {
		return s
	}
	now := *s.Whole()
	now.FullDisks = slices.DeleteFunc(slices.Clone(now.FullDisks), func(d model.FullDisk) bool { return d.Node == id })
	return &now
}

// tellsOfFailure reports whether the outage of a server that no longer runs is a start that failed. One that was stopped
// while it was stuck has failed too.
func tellsOfFailure(o *model.Outage, name string) bool {
	if o == nil {
		return false
	}
	if o.State == model.OutageEnded {
		return o.Explained() && o.Witness != name
	}
	return o.State == model.OutageFailed || o.State == model.OutageStuck || o.State == model.OutageRetrying
}

// AttemptOf describes the outage of a node that is still trying to join.
func AttemptOf(n *model.Node, o *model.Outage) *Attempt { return &Attempt{Why: *o, name: n.OwnName()} }

// Elsewhere reports whether the evidence is on the host of the donor, or of another member.
func (a *Attempt) Elsewhere() bool { return a.Why.Witness != "" && a.Why.Witness != a.name }

// Interrupted reports whether the server was ended from outside, without any error before.
func (a *Attempt) Interrupted() bool {
	return slices.Contains([]string{
		model.CauseKilled, model.CauseStopped, model.CauseSSTKilled, model.CauseSSTEnded,
	}, a.Why.Cause)
}

// Cause says in a clause why it failed.
func (a *Attempt) Cause() string {
	switch {
	case !a.Why.Explained():
		return "no log says why"
	case a.Why.Cause == "":
		return "the cause is not known"
	case a.Elsewhere() && a.Why.Witness == a.Why.Donor:
		return "donor " + a.Why.Witness + " says " + a.Why.Meaning
	case a.Elsewhere():
		return a.Why.Witness + " says " + a.Why.Meaning
	}
	return a.Why.Meaning
}

// String returns the cause and the line that shows it. It has to end a sentence, for the sake of privacy mode.
func (a *Attempt) String() string {
	if a.Why.Line == "" {
		return a.Cause()
	}
	return a.Cause() + "; on " + a.Why.Witness + ", " + a.Why.File + " " + model.LogQuote + a.Why.Line
}

// sufferer returns the node that the cure is about.
func (a *Attempt) sufferer(s *model.Snapshot, own *model.Node) *model.Node {
	i := slices.IndexFunc(s.Nodes, func(n *model.Node) bool { return n.OwnName() == a.Why.Witness })
	if i < 0 || !a.Elsewhere() {
		return own
	}
	return s.Nodes[i]
}

// Cure says in sentences what to do before the next start.
func (a *Attempt) Cure() string {
	switch cure := cmp.Or(a.cure, a.Why.Cure); {
	case cure != "" && a.Elsewhere():
		return "About " + a.Why.Witness + " and " + a.name + ": " + cure
	case cure != "":
		return cure
	case a.Why.Line != "":
		return "Correct what that error names: it is the first, and the rest may only follow from it."
	}
	return "Read the error log and the journal on " + a.name + ", and the error log and the backup tool's log on " +
		cmp.Or(a.Why.Donor, "its donor") + "."
}

// Attempts returns the last start that failed from this console, by node ID.
func (r *Runner) Attempts() map[string]*Attempt {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return maps.Clone(r.attempts)
}

// explainTimeout limits the search for the cause of a failed start.
const explainTimeout = 15 * time.Second

// RecordAttempt remembers that a start has just failed, and reads the logs of the node and its possible donors for the
// cause. after is the reading of its host, and said the error of the command, if any.
func (r *Runner) RecordAttempt(ctx context.Context, n *model.Node, action string, after *inventory.Reading, said string) *Attempt {
	var why model.Outage
	if o := r.explain(ctx, n); tellsOfFailure(o, n.OwnName()) {
		why = *o
		errorlog.Reinstate(&why)
	}
	return r.record(n, action, after, why, said)
}

// RecordRefusal remembers a start whose command did not even run, so that no log can tell of it.
func (r *Runner) RecordRefusal(n *model.Node, action string, after *inventory.Reading, said string) {
	r.record(n, action, after, model.Outage{}, said)
}

func (r *Runner) record(
	n *model.Node, action string, after *inventory.Reading, why model.Outage, said string,
) *Attempt {
	a := &Attempt{Action: action, Ended: r.Options.Clock(), Why: why, name: n.OwnName(), logs: after.LogMark()}
	if !a.Why.Explained() && said != "" {
		a.Why.Witness, a.Why.File, a.Why.Line, a.Why.At = a.name, "the command", model.Printable(said, 500), time.Time{}
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.attempts[n.ID] = a
	return a
}

// explain reads why a node is absent, without waiting for the collector to do so. It returns nil if its host is unreadable.
func (r *Runner) explain(ctx context.Context, n *model.Node) *model.Outage {
	ctx, cancel := context.WithTimeout(ctx, explainTimeout)
	defer cancel()
	nodes := []*model.Node{n}
	for _, other := range r.Latest().Members().Nodes {
		if other.ID != n.ID && other.Up() {
			nodes = append(nodes, other)
		}
	}
	found := make([]*errorlog.Host, len(nodes))
	var all safe.Group
	for i, node := range nodes {
		all.Go(func() {
			if log, _ := r.Options.Hosts.Log(ctx, node); log != nil { // the rest of the evidence comes with the error
				found[i] = log.Host
			}
		})
	}
	all.Wait()
	if found[0] == nil {
		return nil
	}
	others := map[string]*errorlog.Host{}
	for i, h := range found[1:] {
		if h != nil {
			others[nodes[i+1].OwnName()] = h
		}
	}
	o := found[0].Outage(n.OwnName(), others, n.Member, r.Options.Clock())
	return &o
}
