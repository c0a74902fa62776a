package errorlog

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

const (
	// retryGap is the longest pause between two starts that count as one series of attempts.
	retryGap = 10 * time.Minute
	// retryGrace is how much longer than a failed start the next one may take to fail the same way.
	retryGrace = 30 * time.Second
)

// Outage says why the node of this host is down or does not join. others are the hosts of the other nodes, by node name.
// member is when the node was last known to be in the group, or zero: what ended before that explains nothing.
func (h *Host) Outage(node string, others map[string]*Host, member, now time.Time) model.Outage {
	events := h.eventsWith(node, others)
	run, state := h.attempt()
	o := model.Outage{State: state, Unread: slices.Clone(h.Unread)}
	var r Reason
	if run != nil && !outdated(run, member) && state != model.OutageUnknown {
		r = Explain(node, run, events)
		o.Donor = run.Donor
	}
	if state == model.OutageRunning {
		o.State, r = h.whileRunning(node, r, events, now)
		o.Ready, o.Opened = run.serves(), run.servesSince()
	}
	if o.State == model.OutageStuck && r.is("no-donor") && awaitsItsTurn(node, run, others, now) {
		o.State, r = model.OutageRunning, Reason{}
	}
	if h.Running && witnessOf(r, node, h, others).refutation(r.Cause, r.Line) != "" {
		o.State, r = model.OutageRunning, Reason{}
	}
	if o.State == model.OutageFailed || o.State == model.OutageRetrying {
		o.Failures = max(h.failures(), 1)
	}
	if o.State == model.OutageRetrying {
		o.Donor = h.runs[len(h.runs)-2].Donor
	}
	if o.State == model.OutageEnded {
		o.Donor = ""
	}
	h.quote(&o, node, r, others)
	h.quoteFailedWrite(&o, r.Line)
	o.Meaning += h.sameLimit(node, r, events)
	if h.Gone {
		h.applyUnit(&o, node, r)
	}
	if mayBeTheDisk(&o, r) {
		blameDisk(&o, o.Donor, others[o.Donor])
		blameDisk(&o, node, h)
	}
	return o
}

// mayBeTheDisk reports whether a full disk would be a better explanation than the logs have.
func mayBeTheDisk(o *model.Outage, r Reason) bool {
	hasRoot := r.rank() == Root && !o.NeedsOnlyStart()
	return o.State != model.OutageRunning && !hasRoot && !r.is(model.CauseStopped)
}

// serves reports whether a run has joined, and is not shutting down. r may be nil.
func (r *Run) serves() bool { return r != nil && r.Joined && !r.Told }

// awaitsItsTurn reports whether a joiner may lack a donor only because that is busy with another node, or just was.
func awaitsItsTurn(node string, own *Run, others map[string]*Host, now time.Time) bool {
	if now.Sub(own.Start.At) < retryGrace {
		return true
	}
	for name, other := range others {
		if run := other.LastRun(); name != node && !other.Gone && run != nil && run.End == Unended && !run.Joined && run.Donor != "" {
			return true
		}
	}
	return false
}

// eventsWith returns the events of all hosts, by node name.
func (h *Host) eventsWith(node string, others map[string]*Host) map[string][]Event {
	events := map[string][]Event{}
	for name, other := range others {
		events[name] = other.events
	}
	events[node] = h.events
	return events
}

// quote makes a reason the outage's.
func (h *Host) quote(o *model.Outage, node string, r Reason, others map[string]*Host) {
	witness := witnessOf(r, node, h, others)
	o.Witness, o.File, o.At, o.Line = r.Node, cmp.Or(r.Line.File, witness.Log), r.Line.At, r.Line.Text
	setCause(o, r.Cause)
	if proof := witness.refutation(r.Cause, r.Line); proof != "" {
		refute(o, proof)
	}
}

// witnessOf returns the host whose log has a reason.
func witnessOf(r Reason, node string, own *Host, others map[string]*Host) *Host {
	if other := others[r.Node]; other != nil && r.Node != node {
		return other
	}
	return own
}

// quoteFailedWrite quotes the error that has led to a vote: the vote's own line names neither table nor error.
func (h *Host) quoteFailedWrite(o *model.Outage, vote Line) {
	if !FailedToApply(vote.Text) {
		return
	}
	var errors []Reason
	for _, e := range h.events {
		justBefore := e.Number < vote.Number && vote.At.Sub(e.At) <= windDown
		if justBefore && e.File == vote.File && e.Level == Error {
			errors = append(errors, Reason{Cause: e.Cause, Line: e.Line})
		}
	}
	r := strongest(errors)
	if r.Found() {
		o.At, o.Line = r.Line.At, r.Line.Text
	}
	if r.rank() == Likely {
		o.Difference = r.Cause.Meaning
	}
}

func setCause(o *model.Outage, c *Cause) {
	if c != nil {
		o.Cause, o.Meaning, o.Cure, o.Rivals = c.ID, c.Meaning, c.Cure, c.Rivals
		o.Effect, o.Otherwise = c.Effect, c.Otherwise
	}
}

// blameDisk makes a full disk the cause: a server often cannot log that it has one.
func blameDisk(o *model.Outage, node string, h *Host) {
	if h != nil && h.Full() {
		setCause(o, CauseByID(model.CauseSpace))
		o.Refuted = ""
		o.Witness, o.File, o.At = node, diskReading, time.Time{}
		o.Line = humanize.Bytes(h.Free) + " free of " + humanize.Bytes(h.Total)
	}
}

// outdated reports whether the node was a member after the run, so that it has logged elsewhere since.
func outdated(run *Run, member time.Time) bool {
	return run.End != Unended && run.End != EndVanished && member.After(run.Last.Add(maxSkew))
}

// attempt returns the run that counts now, or nil, and what has become of it.
func (h *Host) attempt() (*Run, model.OutageState) {
	run := h.LastRun()
	if h.Running {
		if run == nil || run.End != Unended {
			return nil, model.OutageRunning
		}
		return run, model.OutageRunning
	}
	u := &h.unit
	switch {
	case u.failed && u.follows(run):
		run = &u.Run
	case run == nil && h.Gone:
		return nil, model.OutageEnded
	case run == nil, run.End == Unended && !h.Gone:
		return nil, model.OutageUnknown
	case run.End == Unended:
		vanished := *run
		vanished.End = EndVanished
		run = &vanished
	}
	if run.Failed() || !run.Joined && u.failed && !u.Last.Before(run.Start.At) {
		return run, model.OutageFailed
	}
	return run, model.OutageEnded
}

// follows reports whether the unit was started after the last run of the error log, which may be nil.
func (u *unitStart) follows(run *Run) bool {
	return run == nil || (!u.Start.At.Before(run.Last) && run.Start.At.Before(u.Start.At))
}

// whileRunning judges a server that runs. A start that goes well logs errors too, so only a known cause counts.
func (h *Host) whileRunning(node string, r Reason, events map[string][]Event, now time.Time) (model.OutageState, Reason) {
	if run := h.LastRun(); run != nil && run.Joined {
		return h.afterJoining(node, run, r, now)
	}
	if r.Cause != nil && (r.Cause.Rank != Vague || r.Node != node) {
		return model.OutageStuck, r
	}
	if len(h.runs) < 2 {
		return model.OutageRunning, Reason{}
	}
	before, run := h.runs[len(h.runs)-2], h.LastRun()
	young := now.Sub(run.Start.At) < before.Last.Sub(before.Start.At)+retryGrace
	if before.Failed() && young && run.Start.At.Sub(before.Last) < retryGap {
		return model.OutageRetrying, Explain(node, before, events)
	}
	return model.OutageRunning, Reason{}
}

// failures counts the last starts that did not join.
func (h *Host) failures() (count int) {
	for _, run := range slices.Backward(h.runs) {
		if run.Joined {
			break
		}
		if run.Failed() || run.End == Unended && h.Gone {
			count++
		}
	}
	return count
}

func (h *Host) afterJoining(node string, run *Run, r Reason, now time.Time) (model.OutageState, Reason) {
	if r.Cause != nil && r.Cause.Lasting && r.Cause.Side == Own { // it has left the group, and runs on
		return model.OutageStuck, r
	}
	for _, e := range slices.Backward(h.events) {
		if run.suffers(&e) && e.Cause.Rank != Vague && now.Sub(e.At) < model.TroubleSpan {
			return model.OutageStuck, Reason{Node: node, Line: e.Line, Cause: e.Cause}
		}
	}
	return model.OutageRunning, Reason{}
}

// StoppedCleanly reports whether the last run that joined was shut down normally, whatever starts have failed since.
func (h *Host) StoppedCleanly() bool {
	for _, run := range slices.Backward(h.runs) {
		if run.Joined {
			return run.End == EndStopped
		}
		if run.End == Unended || run.End == EndVanished { // a power cut may have taken the rest of its log
			return false
		}
	}
	return false
}

// servesSince returns zero if the run takes no clients, or if its log does not say since when.
func (r *Run) servesSince() time.Time {
	if !r.serves() {
		return time.Time{}
	}
	return r.opened
}
