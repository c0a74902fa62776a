package panes

import (
	"strconv"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/draw"
)

// causalReadAge is how long a measurement counts, besides the refresh interval. An older one is from an earlier visit.
const causalReadAge = 4 * time.Second

func causalReadFact() nodeFact {
	return measuredFact("causal read waits", formatMilliseconds, 50, causalWait).limits(100, 1000).unit("with wsrep_sync_wait=1")
}

// causalWait returns the milliseconds of the last measurement, or those so far of one that hangs.
func causalWait(n inspected) model.Real {
	rows, waited := n.Sample.Processes.Rows, time.Duration(-1)
	if last := n.Sample.Slow.CausalRead; last != nil && last.Error == "" && n.Sample.At.Sub(last.At) < causalReadAge+n.e.Snap.Interval {
		waited = last.Waited
	}
	for i := range rows {
		if p := &rows[i]; p.Query == threads.CausalRead && p.Time >= time.Second {
			waited = max(waited, p.Time)
		}
	}
	return model.Real{V: max(waited.Seconds()*1000, 0), Known: waited >= 0}
}

func formatMilliseconds(v model.Real) string {
	switch {
	case !v.Known:
		return draw.Unknown
	case v.V < 10:
		return strconv.FormatFloat(v.V, 'f', 1, 64) + " ms"
	}
	return strconv.FormatFloat(v.V, 'f', 0, 64) + " ms"
}
