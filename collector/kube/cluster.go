package kube

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// maxPods bounds how many pods are followed, since each takes a process.
const maxPods = 32

// Cluster is the pods of one Galera cluster. Its methods may be called from several goroutines.
type Cluster struct {
	*workload
	kubectl   *kubectl
	pods      *watched[pod]
	sets      *watched[statefulSet] // listed only where no resource says how many pods there should be
	resources *watched[resource]    // listed only under an operator

	spawn func(func(context.Context)) // runs work in the background until Close
	stop  func()

	mu       sync.Mutex
	names    []string // of the pods that exist or should
	seen     model.Pods
	around   surroundings
	forwards map[string]*forward // by address
	kills    map[string]*kill    // by pod
	lookups  int                 // of events, in flight
}

// IsName reports whether Kubernetes could have given a name to a namespace, a pod or the like. Such a name is safe as an
// argument and in a path.
func IsName(name string) bool {
	const alphanumeric = "abcdefghijklmnopqrstuvwxyz0123456789"
	return name != "" && len(name) <= 253 && strings.Contains(alphanumeric, name[:1]) && strings.Trim(name, alphanumeric+"-.") == ""
}

// Open finds a cluster by the name of its MariaDB, PerconaXtraDBCluster or StatefulSet. An empty kubeContext is the current
// one, which stays in use even if the user switches to another meanwhile. ctx bounds the search only; Close ends the rest.
func Open(ctx context.Context, kubeContext, namespace, name string) (*Cluster, error) {
	program, err := exec.LookPath("kubectl")
	if err != nil {
		return nil, &Error{Misconfigured, "kubectl is not in PATH: install it, or connect to the servers by their addresses"}
	}
	k := &kubectl{program: program, context: kubeContext, namespace: namespace}
	if k.context == "" {
		k.context, _ = k.output(ctx, "config", "current-context") // there is none inside a pod
	}
	w, err := find(ctx, k, name)
	if err != nil {
		return nil, err
	}
	c := newCluster(ctx, k, w)
	if err := c.begin(ctx); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

func newCluster(ctx context.Context, k *kubectl, w *workload) *Cluster {
	c := &Cluster{workload: w, kubectl: k, forwards: map[string]*forward{}, kills: map[string]*kill{}}
	life, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var running safe.Workers
	c.spawn = func(work func(context.Context)) { running.Go(func() { work(life) }) }
	c.stop = func() {
		cancel()
		running.Wait()
	}
	named := func(name string) url.Values { return url.Values{"fieldSelector": {"metadata.name=" + name}} }
	c.pods = &watched[pod]{
		kubectl: k, path: k.path(coreGroup, "pods"), query: w.selector(), changed: c.update,
		metadata: func(p *pod) *metadata { return &p.Metadata },
	}
	c.sets = &watched[statefulSet]{
		kubectl: k, path: k.path(appsGroup, "statefulsets"), query: named(w.set.Metadata.Name), changed: c.update,
		metadata: func(s *statefulSet) *metadata { return &s.Metadata },
	}
	c.resources = &watched[resource]{
		kubectl: k, query: named(w.name), changed: c.update,
		metadata: func(r *resource) *metadata { return &r.Metadata },
	}
	switch w.kind {
	case model.ManagerMariaDBOperator:
		c.resources.path = k.path("/apis/k8s.mariadb.com/v1alpha1", "mariadbs")
	case model.ManagerPerconaOperator:
		c.resources.path = k.path("/apis/pxc.percona.com/v1", "perconaxtradbclusters")
	}
	return c
}

// begin reads the pods and what says how many there should be, and keeps following both.
func (c *Cluster) begin(ctx context.Context) error {
	var reading safe.Group
	reading.Go(func() { c.beginOwner(ctx) })
	reading.Go(func() { c.lookAround(ctx) })
	err := c.pods.list(ctx)
	reading.Wait()
	if err != nil {
		return err
	}
	if len(c.Pods().Members) == 0 {
		return &Error{Failed, fmt.Sprintf("%s/%s has no pods: its StatefulSet is scaled to 0", c.kubectl.namespace, c.name)}
	}
	c.spawn(func(ctx context.Context) { c.pods.follow(ctx, c.costs("changes of pods are noticed late")) })
	c.spawn(c.keepLookingAround)
	return nil
}

func (c *Cluster) beginOwner(ctx context.Context) {
	if c.resources.path != "" {
		err := c.resources.list(ctx)
		if err != nil {
			c.costs("it is unknown whether " + c.kind.Name() + " is suspended")(err)
		}
		if KindOf(err) != Forbidden {
			c.spawn(func(ctx context.Context) {
				c.resources.follow(ctx, c.costs("changes of the resource are noticed late"))
			})
			return
		}
	}
	if c.fromPods {
		c.costs("a pod that is missing now goes unnoticed")(c.kubectl.forbidden("list", "statefulsets"))
		return
	}
	c.spawn(func(ctx context.Context) {
		_ = c.sets.list(ctx) // follow goes on from its error
		c.sets.follow(ctx, c.costs("scaling is noticed late"))
	})
}

// Close ends every kubectl, and waits for that.
func (c *Cluster) Close() { c.stop() }

// costs returns a function that notes, once, what is lost through an error.
func (c *Cluster) costs(loss string) func(error) {
	return func(err error) {
		c.mu.Lock()
		defer c.mu.Unlock()
		const maxNotes = 20
		if line := err.Error() + ": " + loss; !slices.Contains(c.seen.Notes, line) && len(c.seen.Notes) < maxNotes {
			c.seen.Notes = append(slices.Clip(c.seen.Notes), line)
		}
	}
}

// Pods returns the pods that exist or should, as last known. It never waits.
func (c *Cluster) Pods() model.Pods {
	c.mu.Lock()
	defer c.mu.Unlock()
	seen := c.seen
	seen.Looking = c.lookups > 0
	return seen
}

// HostCommand returns the words that run a command in the server's container of the pod {host}.
func (c *Cluster) HostCommand() []string {
	return slices.Concat([]string{"kubectl"}, c.kubectl.options(), []string{"exec", "{host}", "-c", c.container.Name, "--"})
}

// wanted returns how many pods there should be, and the number of the first. An operator's resource knows better than
// its StatefulSet, which is scaled to 0 for a recovery or a pause.
func (c *Cluster) wanted() (first, count int) {
	sets, _ := c.sets.get()
	set := cmp.Or(sets[c.set.Metadata.Name], c.set)
	count = set.Spec.Replicas
	if resources, _ := c.resources.get(); resources[c.name] != nil {
		count = cmp.Or(resources[c.name].Spec.Replicas, resources[c.name].Spec.PXC.Size, count)
	}
	return set.Spec.Ordinals.Start, min(count, maxPods)
}

// update works out the members anew after any change.
func (c *Cluster) update() {
	c.mu.Lock()
	defer c.mu.Unlock()
	pods, err := c.pods.get()
	if pods == nil {
		return // not listed yet
	}
	c.seen.Stale = ""
	if err != nil {
		c.seen.Stale = err.Error()
	}
	first, count := c.wanted()
	if count > 0 {
		c.names = nil // otherwise a pod that vanishes stays, as gone
	}
	for i := range count {
		c.names = append(c.names, c.set.Metadata.Name+"-"+strconv.Itoa(first+i))
	}
	for name, p := range pods {
		ours := p.Metadata.ownedBy("StatefulSet") == c.set.Metadata.Name && IsName(name)
		if ours && !slices.Contains(c.names, name) && len(c.names) < maxPods {
			c.names = append(c.names, name)
		}
	}
	slices.Sort(c.names)
	c.seen.Members = nil
	for _, name := range c.names {
		m := model.PodMember{Address: net.JoinHostPort(name, strconv.Itoa(c.port())), Pod: &model.Pod{Name: name, Gone: true}}
		m.Pod.Refused = c.around.refusal(name)
		if p := pods[name]; p != nil {
			m.Pod = c.describe(p)
			c.explainEnd(p, m.Pod.LastEnd)
			for _, ip := range p.Status.PodIPs {
				m.IPs = append(m.IPs, ip.IP)
			}
		}
		m.Pod.Holders = c.around.holders(name)
		m.Pod.ForcedBootstrap = c.forcedBootstrap(name, pods[name])
		c.seen.Members = append(c.seen.Members, m)
	}
	c.dropForwards(pods)
}

// CheckRights notes the missing rights that would otherwise show only in an incident.
func (c *Cluster) CheckRights(ctx context.Context) {
	var asking safe.Group
	for _, right := range []struct{ verb, subresource, loss string }{
		{"create", "exec", "files, CPU, memory and disks of the pods cannot be read"},
		{"get", "log", "the servers' logs cannot be read"},
	} {
		asking.Go(func() {
			answer, _ := c.kubectl.output(ctx, "auth", "can-i", right.verb, "pods", "--subresource="+right.subresource)
			if strings.HasPrefix(answer, "no") {
				c.costs(right.loss)(c.kubectl.forbidden(right.verb, "pods/"+right.subresource))
			}
		})
	}
	asking.Wait()
}
