package bottleneck

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// kind is whose work is slow. What harms more comes first.
type kind uint8

const (
	ofAppliers kind = iota
	ofReplica
	ofClients
	ofMessages // of the group, which every commit waits for
	kinds
)

type suspect struct {
	node string
	kind kind
}

const (
	longQueue   = 50 // write-sets
	replicaLate = 60 // seconds

	// Clients pile up when so many run at once, several times as many as usual, and a statement takes this long on average.
	pile        = 8
	pileFactor  = 3
	slowSeconds = 0.02
)

// suspects returns the nodes that are slow now, the worst first. It reads only the status, and allocates nothing when all is calm.
func suspects(v *rule.View, calm *calmPast) (out []suspect) {
	paused := v.Flow != nil && v.Flow.Paused.V >= galera.PausedThreshold
	if v.Flow != nil {
		out = slowAppliers(v, paused)
	}
	var running int64
	for _, n := range v.Nodes {
		running += n.Status().ThreadsRunning.V
	}
	for _, n := range v.Whole.Nodes {
		if n.Up() && replicaLags(n) {
			out = append(out, suspect{n.ID, ofReplica})
		}
	}
	for _, n := range v.Nodes {
		// Clients also pile up as victims: everywhere while the group is paused, and on a node that is cut off.
		cutOff := n.Status().Galera() && !n.Status().InPrimary()
		if !paused && !cutOff && n.Up() && pilesUp(v, n, running, calm) {
			out = append(out, suspect{n.ID, ofClients})
		}
	}
	for _, n := range v.Nodes {
		if mayDelayMessages(v, n) {
			out = append(out, suspect{n.ID, ofMessages})
		}
	}
	return out
}

// mayDelayMessages finds a node that is so short of CPU that the writers wait before its queue can grow.
func mayDelayMessages(v *rule.View, n *model.Node) bool {
	host := n.HostUsage()
	if !host.CPU.Known || rule.HasSpareCPU(host) {
		return false
	}
	return v.Sluggish(n) && slices.ContainsFunc(v.Nodes, func(writer *model.Node) bool {
		delay, _ := v.Past.Node(writer.ID).Delivery.Median()
		return delay >= slowSeconds
	})
}

func slowAppliers(v *rule.View, paused bool) (out []suspect) {
	for i := range v.Flow.Nodes {
		f := &v.Flow.Nodes[i]
		behind := (paused && f.Brake != "") || f.Queue.V >= longQueue
		if behind && isOpen(v, f) && v.Node(f.ID).Synced() {
			out = append(out, suspect{f.ID, ofAppliers})
		}
	}
	return out
}

// isOpen is false where the threads or the host already show what holds a node back.
func isOpen(v *rule.View, f *model.FlowNode) bool {
	return f.Reason != model.BecauseJoined && !slices.ContainsFunc(groupstall.On(v, f.ID), (*stall.Stall).IsFinal)
}

// lags reports whether a node has more than half of the queue at which it pauses the group.
func lags(n *model.Node) bool {
	return float64(n.Status().RecvQueue.V) > min(galera.QueueLimit(n).Or(longQueue), 2*longQueue)/2
}

func replicaLags(n *model.Node) bool {
	links := n.Links()
	return len(links) > 0 && links[0].Running() && links[0].Lag().V >= replicaLate && links[0].Hold() == ""
}

func pilesUp(v *rule.View, n *model.Node, all int64, calm *calmPast) bool {
	st := n.Status()
	running := float64(st.ThreadsRunning.V - st.RowLockWaits.V)
	if running < pile || !n.Rates.Questions.Known || running < slowSeconds*n.Rates.Questions.V {
		return false
	}
	onPeers := float64(all-st.ThreadsRunning.V) / float64(max(len(v.Nodes)-1, 1))
	earlier := calm.of(n)
	unusual := running >= pileFactor*onPeers || earlier != nil && earlier.running.Known && running >= pileFactor*float64(earlier.running.V)
	if !unusual || threads.Held(n) {
		return false
	}
	clients := lookAt(n).threads[ofClients]
	if groupstall.AwaitedBy(v, n) != nil {
		return clients.busy-clients.committing >= pile
	}
	return clients.busy >= pile
}

// calmPast remembers how each node was when nothing was wrong with it.
type calmPast struct {
	at           time.Time
	older, newer map[string]*calmState // the newer one may already have the onset of the trouble
}

type calmState struct {
	usage   *model.Usage
	host    *model.HostUsage
	running model.Num
}

const calmEvery = 30 * time.Second

func (p *calmPast) update(v *rule.View, inquiryOf func(string) *inquiry) {
	if v.At.Sub(p.at).Abs() < calmEvery {
		return
	}
	next := make(map[string]*calmState, len(v.Nodes))
	for _, n := range v.Nodes {
		switch {
		case inquiryOf(n.ID) != nil:
			if old := p.older[n.ID]; old != nil {
				next[n.ID], p.newer[n.ID] = old, old
			}
		case n.Up():
			next[n.ID] = &calmState{n.Usage(), n.HostUsage(), n.Status().ThreadsRunning}
		}
	}
	p.at, p.older, p.newer = v.At, p.newer, next
}

// of returns nil if the node was not seen calm.
func (p *calmPast) of(n *model.Node) *calmState { return p.older[n.ID] }
