package dialogs

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

func writesStall(s *model.Snapshot) bool {
	return slices.ContainsFunc(s.Findings, func(f model.Finding) bool {
		stalls := f.Rule == "no-writes" || f.Rule == "unsteady-member"
		return stalls && f.Cluster == "" && !f.Blame.Fading
	})
}

// relief says what has become of the clients' writes since a run ended. That a step is done does not prove that it
// has helped: the thread that was killed may not have held the lock.
func relief(s *console.Console, r *console.Running) (draw.Style, string) {
	const settles = 3 * time.Second // until a sample from after the run shows a rate
	now := s.Present()
	var writes model.Real
	if head := galera.MostAdvanced(now.Members()); head != nil {
		writes = head.Rates.Committed
	}
	switch since := now.At.Sub(r.Until); {
	case since > 0 && writes.V > 0 && !writesStall(now):
		return s.St.Ok, "Writes go on again: " + phrase.Int(max(int64(writes.V), 1)) + " a second."
	case since < settles:
		return s.St.Dim, "Watching whether writes go on."
	case writesStall(now):
		return s.St.Crit, "Writes still stall " + phrase.Span(since) + " later. Go back: the verdict has the next step."
	case !writes.Known:
		return s.St.Warn, "Whether writes go on is unknown: no Synced node reports its commits."
	}
	return s.St.Warn, "Nothing is being written. Check that the clients reach a Synced node."
}
