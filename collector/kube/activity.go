package kube

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

const (
	// usualHealthyTimeout is how long mariadb-operator waits for a ready pod, unless the resource says otherwise.
	usualHealthyTimeout = 30 * time.Second
	// noticeSlack is how much later than that it may begin: it looks only every ten seconds.
	noticeSlack = time.Minute
	// stuckAfter is longer than each step of its recovery may take by default.
	stuckAfter = 6 * time.Minute
)

// operatorView is what tells what mariadb-operator does about one cluster.
type operatorView struct {
	*resource
	deployment *deployment // may be nil
	pods       []string
	ready      int
	changed    time.Time // when the readiness of a pod has last changed
	now        time.Time
}

// toldToRest reports whether the resource forbids a recovery.
func (r *resource) toldToRest() bool { return r.Spec.Suspend || isOff(r.Spec.Galera.Recovery.Enabled) }

// recovers reports whether a recovery runs, or may. The operator sets GaleraReady to False even while it is suspended.
// It says Suspended only between two of its passes, and a recovery is one pass.
func (r *resource) recovers() bool {
	_, needed := r.recoveringSince()
	rests := r.Spec.Suspend && conditionOf(r.Status.Conditions, "Ready").Reason == "Suspended"
	return needed && !rests
}

// activity returns what the operator does, and the rest of a sentence that begins with its name.
func (o *operatorView) activity() (model.ManagerActivity, string) {
	switch d := o.deployment; {
	case d != nil && d.Spec.Replicas == 0:
		return model.ManagerStopped, "does not run: the deployment " + d.name() + " is scaled to 0"
	case o.toldToRest() && !o.recovers():
		setting := map[bool]string{true: "spec.suspend", false: "spec.galera.recovery.enabled"}[o.Spec.Suspend]
		return model.ManagerSuspended, "is suspended by " + setting + ", so it recovers nothing"
	case o.ready == len(o.pods) && !o.recovers():
		return "", ""
	case d != nil && d.Status.ReadyReplicas == 0:
		return model.ManagerStuck, "has no pod that is ready, in the namespace " + model.Printable(d.Metadata.Namespace, 63)
	case o.recovers():
		return o.duringRecovery()
	case o.ready > 0 || conditionOf(o.Status.Conditions, "GaleraReady").Status == "":
		return "", ""
	}
	return o.beforeRecovery()
}

func (o *operatorView) duringRecovery() (model.ManagerActivity, string) {
	since, _ := o.recoveringSince()
	if o.ready == 0 && o.now.Sub(since) > stuckAfter {
		return model.ManagerStuck, "may be stuck: it began to recover " + o.ago(since) + ", and still " + o.step()
	}
	return model.ManagerRecovering, "began to recover the cluster " + o.ago(since) + ", and " + o.step()
}

func (o *operatorView) beforeRecovery() (model.ManagerActivity, string) {
	patience, err := time.ParseDuration(o.Spec.Galera.Recovery.ClusterHealthyTimeout)
	if err != nil {
		patience = usualHealthyTimeout
	}
	if !o.changed.IsZero() && o.now.Sub(o.changed) > patience+noticeSlack {
		return model.ManagerStuck, "has not begun to recover, although the last pod failed " + o.ago(o.changed) + ": it may not run"
	}
	return model.ManagerWaiting, "waits " + humanize.Span(patience) + " for a pod to become ready, and then recovers the cluster"
}

func (o *operatorView) ago(at time.Time) string {
	return humanize.Span(max(o.now.Sub(at), time.Second)) + " ago"
}

// step says how far a recovery has come, by the operator's notes.
func (o *operatorView) step() string {
	noted := &o.Status.GaleraRecovery
	lacking := func(in map[string]*position) string {
		return humanize.And(slices.DeleteFunc(slices.Clone(o.pods), func(pod string) bool { return in[pod] != nil }))
	}
	switch {
	case noted.PodsRestarted:
		return "waits until all pods are ready"
	case noted.Bootstrap.Pod != "":
		return "restarts the pods, " + model.Printable(noted.Bootstrap.Pod, 253) + " first"
	case len(noted.State) < len(o.pods) && len(noted.Recovered) == 0:
		return "reads the state of " + lacking(noted.State)
	case len(noted.Recovered) < len(o.pods):
		return "stops the pods to recover the position of " + lacking(noted.Recovered)
	}
	return "compares the positions"
}

// describeOperator fills in what mariadb-operator is doing. r is empty if it cannot be read.
func (c *Cluster) describeOperator(m *model.Manager, r *resource) {
	o := operatorView{resource: r, now: time.Now()}
	o.ready, o.changed = c.readyPods()
	c.mu.Lock()
	o.deployment, o.pods = c.around.operator, slices.Clone(c.names)
	c.mu.Unlock()
	m.Recovering = r.recovers()
	m.Suspended = r.toldToRest() && !m.Recovering
	m.Primary = r.Status.CurrentPrimary == m.Member
	if d := o.deployment; d != nil {
		m.Deployment = d.name()
	}
	if activity, doing := o.activity(); activity != "" {
		m.Activity, m.Doing = activity, c.kind.Name()+" "+doing
	}
}
