package errorlog

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/model"
)

// A container that Kubernetes kills logs nothing of it, or only what follows from the signal. So what the pod says of its
// end comes first, and the log says what the server was doing then.

// podFile stands for the pod's status where an outage names a file.
const podFile = "its pod"

const (
	// podSkew allows for Kubernetes' times being whole seconds.
	podSkew = 2 * time.Second
	// A probe kills up to a period before its limit, and the kubelet then waits for the end, by default for 30 seconds.
	probeEarly, probeLate = 15 * time.Second, 45 * time.Second
	// The exit codes of a process that a signal ended.
	exitKilled, exitTerminated = 137, 143
)

// PodOutage is Outage for a node in a pod. h is nil if its log was not read.
func (h *Host) PodOutage(node string, pod *model.Pod, others map[string]*Host, member, now time.Time) model.Outage {
	h = h.inPod(pod)
	if id := whyNoContainer(pod); id != "" {
		o := model.Outage{State: model.OutageEnded, Witness: node, File: podFile, Line: cmp.Or(pod.Waiting, pod.Refused, "deleted")}
		setCause(&o, CauseByID(id))
		return o
	}
	o := h.Outage(node, others, member, now)
	if pod.LastEnd == nil || o.State == model.OutageStuck {
		return o
	}
	last, failed := h.lastEnd(node, pod, others)
	run, lived := h.LastRun(), timeToFail(pod)
	joinedSince := run != nil && run.Joined && run.Start.At.After(pod.LastEnd.At)
	switch {
	case pod.Started.IsZero() && failed:
		last.State = model.OutageFailed
	case pod.Started.IsZero():
		last.State = model.OutageEnded
	case failed && !joinedSince && now.Sub(pod.Started) < lived+retryGrace:
		last.State = model.OutageRetrying
	default:
		return o
	}
	if last.Cause != model.CauseExited {
		return last
	}
	if o.Explained() && o.Cause != model.CauseKilled {
		return o // the log knows, though its times do not fit the pod's
	}
	blameDisk(&last, node, h)
	return last
}

// timeToFail returns how long a start took to fail. The one that a probe has killed may be the one before the last.
func timeToFail(pod *model.Pod) time.Duration {
	if pod.LastEnd.KilledBefore.IsZero() {
		return pod.LastEnd.Lived()
	}
	return max(pod.LastEnd.Lived(), pod.ProbeLimit)
}

// Restart says why the container before the present one ended. The pod must have a LastEnd; h may be nil.
func (h *Host) Restart(node string, pod *model.Pod, others map[string]*Host) model.Outage {
	o, _ := h.inPod(pod).lastEnd(node, pod, others)
	o.State = model.OutageRestarted
	return o
}

// inPod returns a copy that knows whether the server runs, even if no command could be run in the container.
func (h *Host) inPod(pod *model.Pod) *Host {
	in := *cmp.Or(h, &Host{})
	if stopped := pod.Started.IsZero(); stopped || in.Running == in.Gone {
		in.Running, in.Gone = !stopped, stopped
	}
	if len(in.runs) > 0 {
		in.Unread = nil // beside the log, there is nothing in a container that the pod does not tell
	}
	return &in
}

// whyNoContainer returns the cause if Kubernetes does not get as far as running the server, or "".
func whyNoContainer(pod *model.Pod) string {
	switch {
	case pod.Gone && pod.Refused != "":
		return model.CausePodRefused
	case pod.Gone:
		return model.CausePodDeleted
	case !pod.Started.IsZero(), pod.Waiting == "", pod.CrashLoops():
		return ""
	case pod.Waiting == "Unschedulable":
		return model.CauseUnschedulable
	case pod.LastEnd != nil && slices.Contains([]string{"Error", "Completed", "OOMKilled"}, pod.Waiting):
		return "" // it has only just ended
	}
	return model.CausePodWaits
}

// lastEnd explains the end of the container before, and reports whether its server had not joined yet.
func (h *Host) lastEnd(node string, pod *model.Pod, others map[string]*Host) (o model.Outage, failed bool) {
	end := pod.LastEnd
	run := h.runOf(end)
	probe := killingProbe(pod, run)
	r := Explain(node, run, h.eventsWith(node, others))
	failed = probe == model.ProbeStartup || end.Lived() < max(pod.ProbeLimit+probeLate, time.Minute)
	if run != nil {
		failed = !run.Joined
	}
	o = model.Outage{Unread: slices.Clone(h.Unread), Probe: probe}
	if run != nil && failed {
		o.Donor = run.Donor
	}
	var id string
	switch {
	case end.OOMKilled:
		id = model.CauseOOM
	case probe != "" && !precedesProbe(r, end):
		id = whyProbed(run)
	case r.is(model.CauseSameUUID) && !end.KilledBefore.IsZero(): // the group still remembered the killed server
		o.Probe, id = model.ProbeStartup, model.CauseProbe
		if o.Donor = donorBefore(node, end.KilledBefore, pod.ProbeLimit, others); o.Donor != "" {
			id = model.CauseProbeSST
		}
	case r.Found() && !r.is(model.CauseKilled):
		h.quote(&o, node, r, others)
		return o, failed
	default:
		id = model.CauseExited
	}
	setCause(&o, CauseByID(id))
	o.Witness, o.File, o.Line = node, podFile, "exit code "+strconv.Itoa(end.ExitCode)
	return o, failed
}

// donorBefore returns the donor that a node got in the time before it was killed, or "". Kubernetes no longer has the
// node's own log of that.
func donorBefore(node string, killed time.Time, limit time.Duration, others map[string]*Host) string {
	for _, other := range others {
		for _, e := range slices.Backward(other.events) {
			age := killed.Sub(e.At)
			if e.Kind == Requested && e.Transfer.Joiner.Name == node && age >= 0 && age <= limit+probeEarly {
				return e.Transfer.Donor.Name
			}
		}
	}
	return ""
}

// runOf returns the last run that a container has logged, or nil.
func (h *Host) runOf(end *model.PodEnd) *Run {
	for _, run := range slices.Backward(h.runs) {
		if run.Start.At.After(end.At) || run.Last.Before(end.Started.Add(-podSkew)) {
			continue
		}
		ended := *run
		ended.End = cmp.Or(ended.End, EndVanished)
		return &ended
	}
	return nil
}

// killingProbe returns the probe that ended the container before, or "". Events are kept for an hour, and not everybody
// may read them: a signal just when the probe's time was up counts too, unless the server served by then. run may be nil.
func killingProbe(pod *model.Pod, run *Run) model.Probe {
	end := pod.LastEnd
	lived := end.Lived()
	signalled := end.ExitCode == exitKilled || end.ExitCode == exitTerminated
	onTime := pod.ProbeLimit > 0 && lived >= pod.ProbeLimit-probeEarly && lived <= pod.ProbeLimit+probeLate
	served := run != nil && run.Joined && !run.CutOff
	switch {
	case end.OOMKilled:
		return ""
	case end.KilledBy == "" && signalled && onTime && !served:
		return pod.Probe
	}
	return end.KilledBy
}

// precedesProbe reports whether the log has a cause that more time would not have cured. What is only likely must be
// older than the signal: a donor cannot reach a joiner that is being killed.
func precedesProbe(r Reason, end *model.PodEnd) bool {
	return r.Cause != nil && (r.rank() == Root || (r.rank() == Likely && end.At.Sub(r.Line.At) > probeLate))
}

// whyProbed returns the cause for a server that a probe has killed. run may be nil.
func whyProbed(run *Run) string {
	switch {
	case run == nil:
		return model.CauseProbe
	case run.CutOff:
		return model.CauseProbeNonPrimary
	case !run.Joined && run.Donor != "":
		return model.CauseProbeSST
	}
	return model.CauseProbe
}
