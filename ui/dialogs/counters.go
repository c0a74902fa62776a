package dialogs

import (
	"slices"

	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

const countersSetting = "performance_schema"

// countersCost is from docs/dev/performance.md.
const countersCost = "This counts calls, time and errors by statement. On MariaDB 10.11, it took about 100 MB more " +
	"memory, and a tenth more CPU for a mixed load."

// LacksCounters reports whether a node that answers runs without performance_schema.
func LacksCounters(s *model.Snapshot) bool {
	isOff := func(n *model.Node) bool { return n.Up() && n.Sample.Server.PerfSchema == model.Off }
	return slices.ContainsFunc(s.Nodes, isOff)
}

// OffersCounters reports whether there is a key that leads to performance_schema. A restart is no step for a cluster
// in a critical state.
func OffersCounters(e *console.Env) bool {
	return LacksCounters(e.Snap) && e.Snap.Headline.Level < model.LevelCritical && e.WhyNoFiles != console.IsRecording
}

// CountersKeys returns that key, if it is offered.
func CountersKeys(s *console.Console) []console.Action {
	if !OffersCounters(&s.Env) {
		return nil
	}
	propose := func(s *console.Console) { ProposeSetting(s, variables.Order{Name: countersSetting, Value: "ON"}) }
	return []console.Action{
		console.Do("count calls and errors by statement", propose, "a").
			Detail("performance_schema, by a rolling restart; shows the plan and asks first").
			InFooter("count calls").Unless(s.WhyReadOnly),
	}
}
