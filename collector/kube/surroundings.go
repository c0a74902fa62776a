package kube

import (
	"context"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// The surroundings matter only in an incident, so they are not worth a process that watches each.
const (
	lookInTrouble = 10 * time.Second
	lookInCalm    = 5 * time.Minute
)

// surroundings are the objects beside a cluster that can keep its pods from coming back. What may not be read is empty.
type surroundings struct {
	events   []*event    // of the StatefulSet, and the starts of the pods that it has failed to make
	jobPods  []*pod      // those that have ended
	operator *deployment // nil unless there is exactly one
}

type deployment struct {
	Metadata struct{ Name, Namespace string }
	Spec     struct {
		Replicas int
		Template struct{ Spec podSpec }
	}
	Status struct{ ReadyReplicas int }
}

func (d *deployment) name() string {
	return model.Printable(d.Metadata.Namespace+"/"+d.Metadata.Name, 320)
}

// ignores reports whether the operator is confined to other namespaces.
func (d *deployment) ignores(namespace string) bool {
	return slices.ContainsFunc(d.Spec.Template.Spec.Containers, func(c container) bool {
		watched := c.variable("WATCH_NAMESPACE").Value
		return watched != "" && !slices.Contains(strings.Split(watched, ","), namespace)
	})
}

func itemsAt[T any](ctx context.Context, k *kubectl, path string, query url.Values, failed func(error)) []*T {
	found, err := get[list[T]](ctx, k, path+"?"+query.Encode())
	if err != nil {
		failed(err)
		return nil
	}
	return found.Items
}

func (c *Cluster) lookAround(ctx context.Context) {
	var found surroundings
	var reading safe.Group
	k := c.kubectl
	reading.Go(func() {
		eventsOf := func(selector string) []*event {
			query := url.Values{"fieldSelector": {selector}}
			return itemsAt[event](ctx, k, k.path(coreGroup, "events"), query, c.costs("it is unknown why a pod is not made"))
		}
		found.events = eventsOf("involvedObject.kind=StatefulSet,involvedObject.name=" + c.set.Metadata.Name)
		// Kubernetes drops the events of an object that has many, so the set's success may be missing. A new pod has few.
		for _, pod := range found.refusedPods() {
			found.events = append(found.events, eventsOf("reason=Started,involvedObject.kind=Pod,involvedObject.name="+pod)...)
		}
	})
	if c.kind == model.ManagerMariaDBOperator {
		reading.Go(func() {
			ended := url.Values{"labelSelector": {"job-name"}, "fieldSelector": {"status.phase!=Running,status.phase!=Pending"}}
			found.jobPods = itemsAt[pod](ctx, k, k.path(coreGroup, "pods"), ended, c.costs("it is unknown what holds a volume claim"))
		})
		named := url.Values{"labelSelector": {"app.kubernetes.io/name=mariadb-operator"}}
		all := itemsAt[deployment](ctx, k, appsGroup+"/deployments", named, func(error) {}) // a Role does not reach that far
		all = slices.DeleteFunc(all, func(d *deployment) bool { return d.ignores(k.namespace) })
		if len(all) == 1 {
			found.operator = all[0]
		}
	}
	reading.Wait()
	c.mu.Lock()
	c.around = found
	c.mu.Unlock()
	c.update()
}

func (c *Cluster) keepLookingAround(ctx context.Context) {
	for last := time.Now(); ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(lookInTrouble):
		}
		if ready, _ := c.readyPods(); ready < len(c.Pods().Members) || time.Since(last) >= lookInCalm {
			c.lookAround(ctx)
			last = time.Now()
		}
	}
}

// readyPods returns how many pods pass their readiness probe, and when that has last changed for any.
func (c *Cluster) readyPods() (ready int, changed time.Time) {
	pods, _ := c.pods.get()
	for _, p := range pods {
		state := conditionOf(p.Status.Conditions, "Ready")
		if state.Status == "True" {
			ready++
		}
		if state.LastTransitionTime.After(changed) {
			changed = state.LastTransitionTime
		}
	}
	return ready, changed
}

// pod returns the name of the pod that an event is about, or "".
func (e *event) pod() string {
	if e.InvolvedObject.Kind == "Pod" {
		return e.InvolvedObject.Name
	}
	_, rest, _ := strings.Cut(e.Message, " Pod ")
	name, _, _ := strings.Cut(rest, " ")
	return name
}

// refusedPods returns those that have a refusal.
func (s *surroundings) refusedPods() (names []string) {
	for _, e := range s.events {
		if name := e.pod(); IsName(name) && !slices.Contains(names, name) && s.refusal(name) != "" {
			names = append(names, name)
		}
	}
	return names
}

// refusal returns why the StatefulSet's last attempt to make a pod has failed, or "".
func (s *surroundings) refusal(pod string) string {
	var last *event
	for _, e := range s.events {
		if e.pod() == pod && (last == nil || e.LastTimestamp.After(last.LastTimestamp) || e.supersedes(last)) {
			last = e
		}
	}
	if last == nil || last.Reason != "FailedCreate" {
		return ""
	}
	_, why, _ := strings.Cut(last.Message, "failed error: ")
	return model.Printable(why, 300)
}

// supersedes reports whether a pod was made in the same second in which an attempt failed.
func (e *event) supersedes(other *event) bool {
	return e.LastTimestamp.Equal(other.LastTimestamp) && e.Reason == "SuccessfulCreate"
}

// holders returns the ended pods that name the claim of a pod's data. Kubernetes does not delete it before them.
func (s *surroundings) holders(pod string) string {
	var names []string
	namesClaim := func(v volume) bool { return v.PersistentVolumeClaim.ClaimName == "storage-"+pod }
	for _, p := range s.jobPods {
		ended := p.Status.Phase == "Succeeded" || p.Status.Phase == "Failed"
		if ended && IsName(p.Metadata.Name) && slices.ContainsFunc(p.Spec.Volumes, namesClaim) {
			names = append(names, p.Metadata.Name)
		}
	}
	return strings.Join(names, " ")
}
