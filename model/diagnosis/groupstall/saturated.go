package groupstall

import (
	"math"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// A node is saturated when more clients are at work than it has cores, for some time, and the cores are what they lack.
const (
	crowdedLooks = 3 // process lists in a row
	perCore      = 2.5
	FullCPU      = 0.9
	// Without the host's figures, clients must not wait for pages, and get through rows or show no other wait.
	rowsPerCore     = 20_000 // a second
	missesPerClient = 20     // a second: a client that a slow disk holds up still reads more
	diskRequests    = 20     // a second, for each pending one: a disk that completes fewer is slow or hangs
	HostFresh       = 30 * time.Second
)

// Saturation is the proof that a node's clients queue for its cores.
type Saturation struct {
	Node    *model.Node
	Working float64
	Cores   float64
	Host    *model.HostUsage // nil if the proof is from SQL alone
}

// Saturated returns the nodes that are.
func Saturated(v *rule.View) []Saturation { return rule.Once(v, findSaturations) }

// SaturationOf returns nil if the node is not saturated.
func SaturationOf(v *rule.View, n *model.Node) *Saturation {
	all := Saturated(v)
	if i := slices.IndexFunc(all, func(s Saturation) bool { return s.Node == n }); i >= 0 {
		return &all[i]
	}
	return nil
}

func findSaturations(v *rule.View) (all []Saturation) {
	for _, n := range v.Nodes {
		if !n.Up() {
			continue
		}
		if s, ok := measure(v, n); ok {
			all = append(all, s)
		}
	}
	return all
}

func measure(v *rule.View, n *model.Node) (s Saturation, proven bool) {
	work := &v.Past.Node(n.ID).Work
	if looks, _ := work.Crowded(stall.Crowd); looks == 0 {
		return s, false
	}
	s.Node = n
	s.Host = freshHost(v, n)
	if s.Host != nil {
		s.Cores = s.Host.Cores.V
	} else {
		s.Cores = coresBySQL(v, n)
	}
	looks, working := work.Crowded(max(stall.Crowd, int(math.Ceil(perCore*s.Cores))))
	if s.Cores == 0 || looks == 0 {
		return s, false
	}
	s.Working = working
	v.Want(n, model.SubjectUsage|model.SubjectProcesses) // the cheap list counts whole seconds
	if looks < crowdedLooks {
		v.Suspect(model.LevelWarning)
		return s, false
	}
	return s, UsesCPU(v, n, working)
}

// freshHost returns nil unless the node's host has lately told its cores and their use.
func freshHost(v *rule.View, n *model.Node) *model.HostUsage {
	host := n.HostUsage()
	if !host.Cores.Known || !host.CPU.Known || v.At.Sub(host.At) >= HostFresh {
		return nil
	}
	return host
}

// coresBySQL asks for the settings that tell a node's cores, and returns 0 until they do.
func coresBySQL(v *rule.View, n *model.Node) float64 {
	if n.Sample.Slow.Settings == nil {
		v.Want(n, model.SubjectSettings)
		if looks, _ := v.Past.Node(n.ID).Work.Crowded(stall.Crowd); looks <= crowdedLooks {
			v.Suspect(model.LevelNotice)
		}
	}
	return n.CoresBySQL()
}

// UsesCPU reports whether so many clients in a working state use a node's cores, and are not stuck in a wait that their
// state hides. It needs model.SubjectUsage.
func UsesCPU(v *rule.View, n *model.Node, working float64) bool {
	if host := freshHost(v, n); host != nil {
		const some = 0.05 // clients that use less are stuck, whatever their state says
		serverWorks := !host.ServerCPU.Known || host.ServerCPU.V >= some
		return host.CPU.V >= FullCPU && serverWorks
	}
	u := n.Usage()
	reading := u.PoolMisses.V >= missesPerClient*working || float64(u.PendingReads.V) >= working/4
	flushing := u.PoolWaits.V > 0 || u.RedoWaits.V > 0
	if !u.PoolMisses.Known || reading || flushing {
		return false
	}
	return u.RowsRead.V >= rowsPerCore*n.CoresBySQL() || !mayWait(n, working)
}

// mayWait reports whether anything but the CPU could hold up clients that get through few rows.
func mayWait(n *model.Node, working float64) bool {
	const pausedShare, stuckCommit = 0.5, 5 * time.Second
	u, status := n.Usage(), n.Status()
	if !u.PendingReads.Known || u.PendingReads.V > 0 { // all clients can wait for one page
		return true
	}
	lags := func(pending model.Num, done model.Real) bool { return done.V < diskRequests*float64(pending.V) }
	if lags(u.PendingWrites, u.Writes) || lags(u.PendingFsyncs, u.Fsyncs) {
		return true
	}
	if float64(status.RowLockWaits.V) >= working/2 { // a stored function can lock rows in what looks like a plain read
		return true
	}
	asksForPauses := n.Rates.FCSent.V > 0 || status.Pausing() // as a node does that lacks CPU
	if n.Rates.Paused.V >= pausedShare && !asksForPauses {
		return true
	}
	// No counter shows a write to the binary log or the redo log that hangs.
	return slices.ContainsFunc(n.Sample.Processes.Rows, func(p model.Process) bool {
		return p.Time >= stuckCommit && threads.PhaseOf(p.State, p.System()) == threads.PhaseCommitting
	})
}
