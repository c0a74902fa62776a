package stall

import (
	"fmt"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// StuckAfter is how long a node must have applied nothing, with write-sets queued, to count as standing still.
const StuckAfter = 3 * time.Second

// Explain says in a node's part in flow control why it lags, given its stalls.
func Explain(f *model.FlowNode, n *model.Node, stalls []*Stall) {
	f.Reason, f.Cause, f.Because, f.Holder, f.Runs = byRates(n, f), "", "", 0, 0
	if busy := threads.Busiest(n); busy != nil {
		f.Runs = busy.ID
	}
	if len(stalls) == 0 || !stalls[0].Cause.Decided() {
		return
	}
	s := stalls[0]
	found := &ladder[rank(s.Cause)]
	f.Reason, f.Cause, f.Because = found.reason, s.Cause, found.because
	if s.Guess {
		f.Because = "possibly " + f.Because
	}
	if len(s.Threads) > 0 {
		f.Runs = s.Threads[0].ID
	}
	if s.Lock.Holder != nil {
		f.Holder = s.Lock.Holder.ID
	}
	if p := s.Lock.Likely; p != nil {
		f.Runs, f.Because = p.ID, fmt.Sprintf("waits for a lock that thread %d may hold", p.ID)
	}
}

// byRates is the reason where no thread shows one.
func byRates(n *model.Node, f *model.FlowNode) model.Reason {
	const worthParallel = 4 // the wsrep_cert_deps_distance from which more appliers help
	switch {
	case n.Status().State() == model.StateJoined:
		return model.BecauseJoined
	case evidenceDue(n, f):
		return model.BecauseUnknown
	case f.Trend.Frozen >= StuckAfter && f.Queue.V > 0:
		return model.BecauseStuck
	case f.Appliers.Known && f.Appliers.V == 1 && f.Parallel.V >= worthParallel:
		return model.BecauseAppliers
	}
	return model.BecauseSlow
}

// evidenceDue reports whether it is too early to say why a node lags. Only one that was seen to apply can be called
// slow, and an applier that seeks rows may lack a key, which the next reading of transactions tells.
func evidenceDue(n *model.Node, f *model.FlowNode) bool {
	stands := f.Queue.V > 0 && n.Rates.Committed.V == 0
	if stands && f.Trend.Frozen < StuckAfter {
		return true
	}
	if !threads.ShowsSeeking(n.Sample) {
		return false
	}
	t := n.Sample.Slow.Transactions
	return t == nil || stands && n.Sample.At.Sub(t.At) >= f.Trend.Frozen
}
