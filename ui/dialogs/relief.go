package dialogs

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// settles is how long it takes until a sample from after a run shows a rate.
const settles = 3 * time.Second

func writesStall(s *model.Snapshot) bool {
	return slices.ContainsFunc(s.Findings, func(f model.Finding) bool {
		stalls := f.Rule == "no-writes" || f.Rule == "unsteady-member"
		return stalls && f.Cluster == "" && !f.Blame.Fading && !f.Blame.Past
	})
}

// relief says what has become of the clients' writes since a run ended. That a step is done does not prove that it
// has helped: the thread that was killed may not have held the lock.
func relief(s *console.Console, r *console.Running) (draw.Style, string) {
	now := s.Present()
	var writes model.Real
	if head := galera.MostAdvanced(now.Members()); head != nil {
		writes = head.Rates.Committed
	}
	switch since := now.At.Sub(r.Until); {
	case since > 0 && writes.V > 0 && !writesStall(now):
		return s.St.Ok, "Writes go on again: " + humanize.Int(max(int64(writes.V), 1)) + " a second."
	case since < settles:
		return s.St.Dim, "Watching whether writes go on."
	case writesStall(now):
		return s.St.Crit, "Writes still stall " + humanize.Span(since) + " later. The verdict says why."
	case !writes.Known:
		return s.St.Warn, "Whether writes go on is unknown: no Synced node reports its commits."
	}
	return s.St.Warn, "Nothing is being written. Check that the clients reach a Synced node."
}

// lockWaiters returns the clients that have waited for a lock for long enough to be a finding.
func lockWaiters(s *model.Snapshot) (all []threads.Thread) {
	for _, n := range model.NodesWhere(s.Nodes, (*model.Node).Up) {
		for _, stall := range threads.Stalls(n, 0) {
			for i := 0; stall.Lock != "" && i < len(stall.Clients); i++ {
				all = append(all, (&threads.Thread{Node: n, Process: stall.Clients[i]}).Bare())
			}
		}
	}
	return all
}

// waitersRelief says whether the clients that waited when a run began have gone on.
func (m *RunMode) waitersRelief(s *console.Console) (draw.Style, string) {
	now, waiters, left := s.Present(), *m.waiters, 0
	rows := rowsByKey(now, waiters)
	for i := range waiters {
		if p := rows[waiters[i].Key()]; p != nil && p.Active() && p.Continues(waiters[i].Process) {
			left++
		}
	}
	switch {
	case left == 0:
		return s.St.Ok, "No client waits any more. " + humanize.Number(len(waiters), "client was", "clients were") +
			" waiting."
	case now.At.Sub(m.Run.Until) < settles:
		return s.St.Dim, "Watching whether the waiting clients go on."
	}
	return s.St.Crit, humanize.Number(left, "client still waits", "clients still wait") +
		". The verdict says why."
}
