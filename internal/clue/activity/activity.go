// Package activity counts a node's active sessions by what they wait for.
package activity

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
)

// Kind is what an active session does.
type Kind int

// The kinds, from the bottom of a graph.
const (
	Working Kind = iota
	Locks
	Galera
	Kinds // their number
)

// Load has the number of sessions of each kind.
type Load [Kinds]float64

// Total returns the number of all active sessions.
func (l Load) Total() float64 { return l[Working] + l[Locks] + l[Galera] }

// Blind reports whether a node has no process list, so that Working includes all waits but those for rows.
func Blind(n *model.Node) bool {
	return n.Up() && (n.Sample.Processes.OwnOnly || n.Sample.Processes.Error != "")
}

// Of counts the sessions in the process list. If that is cut or late, the server's counters give the total, and the
// list only the proportions.
func Of(n *model.Node) (load Load, known bool) {
	if n.Sample == nil || !n.Status().ThreadsRunning.Known {
		return load, false
	}
	list, rowWaits := &n.Sample.Processes, float64(max(n.Status().RowLockWaits.V, 0))
	load, endsIdle := listed(n)
	listedRowWaits := min(rowWaits, load[Working]) // no state shows them
	load[Working] -= listedRowWaits
	cut := list.Left > 0 && !endsIdle // idle clients are cut first
	if !cut && !Blind(n) && list.Age == 0 {
		load[Locks] += listedRowWaits
		return load, true
	}
	running := float64(n.Status().OthersRunning().V)
	rowWaits = min(rowWaits, running)
	if load.Total() == 0 {
		load[Working] = 1
	}
	scale := (running - rowWaits) / load.Total()
	return Load{load[Working] * scale, load[Locks]*scale + rowWaits, load[Galera] * scale}, true
}

func listed(n *model.Node) (load Load, endsIdle bool) {
	kinds := map[string]Kind{}
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if !p.Active() || threads.OwnThread(p, n.Sample) {
			endsIdle = p.Idle()
			continue
		}
		endsIdle = false
		kind, seen := kinds[p.State]
		if !seen {
			kind = kindOf(&threads.Thread{Node: n, Process: p})
			kinds[p.State] = kind
		}
		load[kind]++
	}
	return load, endsIdle
}

func kindOf(t *threads.Thread) Kind {
	switch {
	case t.WaitsForGroup():
		return Galera
	case threads.WaitsForLock(t.Process), t.State == "User lock":
		return Locks
	}
	return Working
}
