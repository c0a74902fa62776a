package load

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// ShowsStall reports whether a sample has stalled threads, so that querying for the cause is worthwhile.
func ShowsStall(s *model.Sample) bool {
	return slices.ContainsFunc(s.Processes.Rows, func(p model.Process) bool {
		if !p.Active() || p.Time < time.Second {
			return stall.WaitsForSpace(&p) || p.System() && threads.WaitsForLock(&p)
		}
		phase := threads.PhaseOf(p.State, false)
		commits := phase >= threads.PhaseIsolation && phase <= threads.PhaseCommitting
		return commits || threads.WaitsForLock(&p) || stall.WaitsForSpace(&p)
	})
}

// ShowsFullDisk reports whether a thread of a sample waits for space.
func ShowsFullDisk(s *model.Sample) bool {
	return slices.ContainsFunc(s.Processes.Rows, func(p model.Process) bool { return stall.WaitsForSpace(&p) })
}
