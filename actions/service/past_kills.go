package service

import (
	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/timeline"
)

// KillsIn returns the servers that these runs have killed. Their error logs have no word of that.
func KillsIn(runs []actions.PastRun) (kills []timeline.Kill) {
	for _, r := range runs {
		if r.Action == Kill && r.Stage == actions.Done.String() && len(r.Steps) > 0 {
			kills = append(kills, timeline.Kill{Node: r.Steps[0].Node, Done: r.Last})
		}
	}
	return kills
}
