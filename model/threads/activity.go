package threads

import "github.com/galeratop/galeratop/model"

// This file counts a node's active sessions by what they wait for.

// LoadKind is what an active session does.
type LoadKind int

// The kinds, from the bottom of a graph.
const (
	Working LoadKind = iota
	WaitsForLocks
	WaitsForGalera
	LoadKinds // their number
)

// Load has the number of sessions of each kind.
type Load [LoadKinds]float64

// Total returns the number of all active sessions.
func (l Load) Total() float64 { return l[Working] + l[WaitsForLocks] + l[WaitsForGalera] }

// LoadIsBlind reports whether a node has no process list, so that Working includes all waits but those for rows.
func LoadIsBlind(n *model.Node) bool {
	return n.Up() && (n.Sample.Processes.OwnOnly || n.Sample.Processes.Error != "")
}

// LoadOf counts the sessions in the process list. If that is cut or late, the server's counters give the total, and the
// list only the proportions.
func LoadOf(n *model.Node) (load Load, known bool) {
	if n.Sample == nil || !n.Status().ThreadsRunning.Known {
		return load, false
	}
	list, rowWaits := &n.Sample.Processes, float64(max(n.Status().RowLockWaits.V, 0))
	load, endsIdle := listed(n)
	listedRowWaits := min(rowWaits, load[Working]) // no state shows them
	load[Working] -= listedRowWaits
	cut := list.Left > 0 && !endsIdle // idle clients are cut first
	if !cut && !LoadIsBlind(n) && list.Age == 0 {
		load[WaitsForLocks] += listedRowWaits
		return load, true
	}
	running := float64(n.Status().OthersRunning().V)
	rowWaits = min(rowWaits, running)
	if load.Total() == 0 {
		load[Working] = 1
	}
	scale := (running - rowWaits) / load.Total()
	return Load{load[Working] * scale, load[WaitsForLocks]*scale + rowWaits, load[WaitsForGalera] * scale}, true
}

func listed(n *model.Node) (load Load, endsIdle bool) {
	kinds := map[string]LoadKind{}
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if !p.Active() || OwnThread(p, n.Sample) {
			endsIdle = p.Idle()
			continue
		}
		endsIdle = false
		kind, seen := kinds[p.State]
		if !seen {
			kind = kindOf(&Thread{Node: n, Process: p})
			kinds[p.State] = kind
		}
		load[kind]++
	}
	return load, endsIdle
}

func kindOf(t *Thread) LoadKind {
	switch {
	case t.WaitsForGroup():
		return WaitsForGalera
	case WaitsForLock(t.Process), t.State == "User lock":
		return WaitsForLocks
	}
	return Working
}
