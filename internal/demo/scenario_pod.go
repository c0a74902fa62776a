package demo

import (
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/model"
)

var probeKillsSST = Scenario{
	Name: "probe-kills-sst", About: "in Kubernetes, the startup probe kills a pod during its SST, again and again",
	RestartAfter: 10 * second, SST: 8 * time.Minute, Probe: 20 * second, Config: fromDB2,
	Steps: joining(),
}

// kubelet keeps the pods of a scenario with a Probe, and kills a server that has not joined in time.
type kubelet struct {
	limit time.Duration
	pods  map[*group.Node]model.Pod
}

func (k *kubelet) step(e *group.Engine) {
	for _, n := range e.Nodes {
		p := k.pods[n]
		runs := !p.Started.IsZero()
		switch {
		case !runs && !stopped(n):
			if p.LastEnd != nil {
				p.Restarts++
			}
			p.Started, p.Waiting = e.Clock().Add(n.Started-e.Now), ""
		case runs && stopped(n): // for another reason than the probe, so its pod is made anew
			p = model.Pod{Waiting: "ContainerCreating"}
		case runs && n.Join != nil && e.Clock().Sub(p.Started) >= k.limit:
			n.Crash()
			e.Narrate(n.Name + ": its startup probe has failed, and the kubelet kills it")
			p.LastEnd = &model.PodEnd{Started: p.Started, At: e.Clock(), ExitCode: 137, KilledBy: model.ProbeStartup}
			p.Started, p.Waiting = time.Time{}, "CrashLoopBackOff"
		}
		k.pods[n] = p
	}
}

// InPods reports whether the scenario runs in Kubernetes.
func (c *Cluster) InPods() bool { return c.kubelet != nil }

// Pods returns what Kubernetes would say of the nodes. It requires InPods.
func (c *Cluster) Pods() (pods model.Pods) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.engine.Nodes {
		if n.Arbitrator {
			continue
		}
		p := c.kubelet.pods[n]
		p.Name, p.MemoryLimit, p.Probe, p.ProbeLimit = n.Name, model.N(group.Memory), model.ProbeStartup, c.kubelet.limit
		pods.Members = append(pods.Members, model.PodMember{Address: n.Address, Pod: &p})
	}
	return pods
}

// runInPods gives the cluster a kubelet, which acts after each step of the scenario.
func (c *Cluster) runInPods(limit time.Duration) {
	c.kubelet = &kubelet{limit: limit, pods: map[*group.Node]model.Pod{}}
	play := c.engine.Script
	c.engine.Script = func(e *group.Engine) {
		play(e)
		c.kubelet.step(e)
	}
	c.kubelet.step(c.engine)
}
