package configuration

import (
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// findIdleEvents finds scheduled events that nobody has disabled, and that no member runs. In a cluster that replicates
// from a source, they run there.
func findIdleEvents(v *rule.View) []model.Finding {
	const fresh = 10 * time.Second // an event may have moved between two readings
	unread := func(n *model.Node) bool { return !n.Synced() || n.Sample.Slow.Events == nil || len(n.Links()) > 0 }
	if len(v.Nodes) == 0 || slices.ContainsFunc(v.Nodes, unread) {
		return nil
	}
	idle := slices.DeleteFunc(slices.Sorted(maps.Keys(v.Nodes[0].Sample.Slow.Events.Enabled)), func(name string) bool {
		return slices.ContainsFunc(v.Nodes, func(n *model.Node) bool {
			enabled, listed := n.Sample.Slow.Events.Enabled[name]
			return !listed || enabled == model.Off || enabled == model.On && schedules(n)
		})
	})
	if len(idle) == 0 {
		return nil
	}
	f, stale := model.Finding{Title: "Scheduled event " + idle[0] + " runs on no node"}, false
	for _, n := range v.Nodes {
		v.Want(n, model.SubjectEvents)
		stale = stale || v.At.Sub(n.Sample.Slow.Events.At) > max(fresh, 3*v.Interval)
		state := "SLAVESIDE_DISABLED"
		if n.Sample.Slow.Events.Enabled[idle[0]] == model.On {
			state = "ENABLED"
		}
		f.Evidence = append(f.Evidence, rule.Reported(n, idle[0], state+", event_scheduler is "+n.Setting("event_scheduler")))
	}
	if stale {
		return nil
	}
	if len(idle) > 1 {
		f.Title = "Scheduled events run on no node: " + humanize.Some(idle)
	}
	if !slices.ContainsFunc(v.Nodes, schedules) { // that may be meant
		f.Level, f.Kind = model.LevelNotice, model.KindStanding
	}
	f.Why = "An event is enabled only on the node where it was created. An SST to that node ends that. " +
		"Unless it is in the option files, event_scheduler lasts only as long as the server runs."
	f.Do = []string{
		"On one node, set event_scheduler = ON, in its option files too, and run ALTER EVENT name ENABLE there.",
	}
	return []model.Finding{f}
}

func schedules(n *model.Node) bool { return model.ParseFlag(n.Setting("event_scheduler")) == model.On }
