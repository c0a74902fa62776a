package kube

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// server returns the specification and the status of the server's container in a pod; each may be empty.
func (w *workload) server(p *pod) (spec container, status containerStatus) {
	if i := slices.IndexFunc(p.Spec.Containers, func(c container) bool { return c.Name == w.container.Name }); i >= 0 {
		spec = p.Spec.Containers[i]
	}
	if i := slices.IndexFunc(p.Status.ContainerStatuses, func(s containerStatus) bool { return s.Name == w.container.Name }); i >= 0 {
		status = p.Status.ContainerStatuses[i]
	}
	return spec, status
}

// describe returns what a pod says of its server.
func (w *workload) describe(p *pod) *model.Pod {
	spec, status := w.server(p)
	out := &model.Pod{Name: p.Metadata.Name, Restarts: status.RestartCount, MemoryLimit: quantity(spec.Resources.Limits.Memory)}
	out.Deleted = !p.Metadata.DeletionTimestamp.IsZero()
	out.Probe, out.ProbeLimit = killingProbe(&spec)
	if status.State.Running != nil {
		out.Started = status.State.Running.StartedAt
	} else {
		out.Waiting = model.Printable(whyWaiting(p, &status.State), 80)
	}
	if end := cmp.Or(status.State.Terminated, status.LastState.Terminated); end != nil {
		out.LastEnd = &model.PodEnd{
			Started: end.StartedAt, At: end.FinishedAt, ExitCode: end.ExitCode, OOMKilled: end.Reason == "OOMKilled",
		}
	}
	return out
}

// whyWaiting returns why the server's container does not run, as kubectl get pods would.
func whyWaiting(p *pod, state *containerState) string {
	if c := conditionOf(p.Status.Conditions, "PodScheduled"); c.Status == "False" && c.Reason != "" {
		return c.Reason
	}
	for _, init := range p.Status.InitContainerStatuses {
		if waiting := init.State.Waiting; waiting != nil && waiting.Reason != "PodInitializing" {
			return "Init:" + waiting.Reason
		}
	}
	switch {
	case p.Status.Reason != "":
		return p.Status.Reason // Evicted
	case state.Waiting != nil && state.Waiting.Reason != "":
		return state.Waiting.Reason
	case state.Terminated != nil && state.Terminated.Reason != "":
		return state.Terminated.Reason
	}
	return cmp.Or(p.Status.Phase, "Pending")
}

// killingProbe returns the probe that ends a container whose server does not answer, and after how long at the earliest.
// The liveness probe begins only once the startup probe has passed.
func killingProbe(c *container) (model.Probe, time.Duration) {
	for _, p := range []struct {
		kind model.Probe
		*probe
	}{{model.ProbeStartup, c.StartupProbe}, {model.ProbeLiveness, c.LivenessProbe}} {
		if p.probe != nil && !p.sparesSST() {
			failures, period := cmp.Or(p.FailureThreshold, 3), cmp.Or(p.PeriodSeconds, 10)
			return p.kind, time.Duration(p.InitialDelaySeconds+failures*period) * time.Second
		}
	}
	return "", 0
}

// sparesSST reports whether the probe looks for a running SST, as the script of Percona's operator does.
func (p *probe) sparesSST() bool {
	command := strings.Join(p.Exec.Command, " ")
	return strings.Contains(command, "sst_in_progress") || strings.Contains(command, "/liveness-check.sh")
}

// kill is what the events say of the end of one container.
type kill struct {
	at     time.Time
	by     model.Probe
	before time.Time // see model.PodEnd.KilledBefore
}

// explainEnd adds the probe that killed a container. The events are read once for each end. The caller holds c.mu.
func (c *Cluster) explainEnd(p *pod, end *model.PodEnd) {
	if end == nil || end.OOMKilled {
		return
	}
	if known := c.kills[p.Metadata.Name]; known != nil && known.at.Equal(end.At) {
		end.KilledBy, end.KilledBefore = known.by, known.before
		return
	}
	found := &kill{at: end.At}
	c.kills[p.Metadata.Name] = found
	c.lookups++
	c.spawn(func(ctx context.Context) {
		query := url.Values{"fieldSelector": {"reason=Killing,involvedObject.uid=" + p.Metadata.UID}}
		events, err := get[list[event]](ctx, c.kubectl, c.kubectl.path(coreGroup, "events?"+query.Encode()))
		if KindOf(err) == Forbidden {
			c.costs("it is unknown whether a probe killed a server")(err)
		}
		c.mu.Lock()
		if err == nil {
			found.by = killer(events.Items, c.container.Name, end)
		}
		if err == nil && found.by == "" {
			found.before = killedBefore(events.Items, c.container.Name, end)
		}
		c.mu.Unlock()
		c.update()
		c.mu.Lock()
		c.lookups--
		c.mu.Unlock()
	})
}

// killer returns the probe that the kubelet blamed while a container ran, or "". Repeated events are merged into one,
// which has the times of the first and the last.
func killer(events []*event, container string, end *model.PodEnd) model.Probe {
	during := func(at time.Time) bool { return at.After(end.Started) && !at.After(end.At.Add(time.Second)) }
	for _, e := range events {
		if !slices.ContainsFunc([]time.Time{e.FirstTimestamp, e.LastTimestamp, e.EventTime}, during) {
			continue
		}
		for _, probe := range []model.Probe{model.ProbeStartup, model.ProbeLiveness} {
			if e.blames(probe, container) {
				return probe
			}
		}
	}
	return ""
}

// longestPause is the most between a kill and the next start: the time to end, and the kubelet's longest back-off.
const longestPause = 6 * time.Minute

// killedBefore returns when the startup probe has killed a container shortly before one began, or zero.
func killedBefore(events []*event, container string, end *model.PodEnd) time.Time {
	for _, e := range events {
		at := cmp.Or(e.LastTimestamp, e.EventTime)
		if pause := end.Started.Sub(at); pause >= 0 && pause < longestPause && e.blames(model.ProbeStartup, container) {
			return at
		}
	}
	return time.Time{}
}

func (e *event) blames(probe model.Probe, container string) bool {
	return strings.Contains(e.Message, " "+container+" failed "+string(probe)+" probe")
}
