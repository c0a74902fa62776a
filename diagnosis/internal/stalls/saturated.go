package stalls

import (
	"math"
	"slices"
	"time"

	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/internal/stall"
	"github.com/galeratop/galeratop/model"
)

// A node is saturated when more clients are at work than it has cores, for some time, and the cores are what they lack.
const (
	crowdedLooks = 3 // process lists in a row
	perCore      = 2.5
	FullCPU      = 0.9
	// Without the host's figures, clients must be seen to get through rows, and not to wait for pages.
	rowsPerCore     = 20_000 // a second
	missesPerClient = 20     // a second: a client that a slow disk holds up still reads more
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
	if host := n.HostUsage(); host.Cores.Known && host.CPU.Known && v.At.Sub(host.At) < HostFresh {
		s.Host, s.Cores = host, host.Cores.V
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
	if s.Host != nil {
		const some = 0.05 // clients that use less are stuck, whatever their state says
		return s, s.Host.CPU.V >= FullCPU && (!s.Host.ServerCPU.Known || s.Host.ServerCPU.V >= some)
	}
	return s, s.computes(n.Usage())
}

// coresBySQL asks for the settings that tell a node's cores, and returns 0 until they do.
func coresBySQL(v *rule.View, n *model.Node) float64 {
	if n.Sample.Slow.Settings == nil {
		v.Want(n, model.SubjectSettings)
		if looks, _ := v.Past.Node(n.ID).Work.Crowded(stall.Crowd); looks <= crowdedLooks {
			v.Suspect(model.LevelNotice)
		}
	}
	return lookup.CoresBySQL(n)
}

// computes reports whether the clients work through rows that are in memory.
func (s *Saturation) computes(u *model.Usage) bool {
	reading := u.PoolMisses.V >= missesPerClient*s.Working || float64(u.PendingReads.V) >= s.Working/4
	flushing := u.PoolWaits.V > 0 || u.RedoWaits.V > 0
	return u.PoolMisses.Known && !reading && !flushing && u.RowsRead.V >= rowsPerCore*s.Cores
}
