package rolling

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// Demand is what a restart needs to tell which settings it changes.
const Demand = model.SubjectSettings

// codeReverted ends a restart whose setting has kept a server from starting.
const codeReverted = "setting-reverted"

// awaitsSettings reports whether the first question should wait a moment, so that it lists what changes.
func (a *Assistant) awaitsSettings(s *model.Snapshot) bool {
	const patience = 3 * time.Second
	if a.opened.IsZero() {
		a.opened = a.now()
	}
	unread := func(n *model.Node) bool { return n.Up() && !settings.AreRead(n) }
	return a.Requested.Index == nil && a.now().Sub(a.opened) < patience && slices.ContainsFunc(s.Members().Nodes, unread)
}

// forecastSettings returns what the restarts change, the order's own setting included.
func (o *Order) forecastSettings(s *model.Snapshot, readings []*inventory.Reading) *actions.SettingsForecast {
	nodes := model.NodesWhere(s.Nodes, func(n *model.Node) bool {
		return slices.ContainsFunc(o.Nodes, func(m Member) bool { return m.in(s) == n })
	})
	f := actions.ForecastSettings(nodes, readings)
	if o.Setting == nil {
		return f
	}
	for _, n := range nodes {
		a, _, _ := settings.AssignmentOf(n, o.Setting.Name)
		own := settings.Change{Name: o.Setting.Name, Now: a.Value, Next: o.Setting.Value}
		others := slices.DeleteFunc(f.Changes[n.Name], func(c settings.Change) bool { return c.Name == own.Name })
		f.Changes[n.Name] = append([]settings.Change{own}, others...)
	}
	return f
}

// viewReadings returns the readings that the current move rests on, even if they are due to be read again.
func (a *Assistant) viewReadings() []*inventory.Reading {
	if a.view == nil {
		return nil
	}
	return a.view.Readings
}

// describeSettings adds to the first question what the restarts change.
func (a *Assistant) describeSettings(out *steps.Move, s *model.Snapshot, o *Order) {
	f := o.forecastSettings(s, a.viewReadings())
	out.Lost, out.Will = append(f.Risks(), out.Lost...), append(f.Effects(), out.Will...)
	if o.Setting != nil {
		out.Will = slices.Insert(out.Will, 1, "Each node gets the value in its option files just before its restart. "+
			"If it fails to start, it gets its old file back, and no further node is touched.")
	}
}

// lastDone returns the member's newest run of an action that has succeeded, or nil.
func (t *progress) lastDone(m Member, id string) *actions.PastRun {
	for _, r := range slices.Backward(t.runsOf(m, id)) {
		if r.Stage == actions.Done.String() {
			return &r
		}
	}
	return nil
}

// hasNewFile reports whether the procedure has given a member the setting, and not taken it back.
func (t *progress) hasNewFile(m Member) bool {
	written, restored := t.lastDone(m, variables.WriteFile), t.lastDone(m, variables.RestoreFile)
	return written != nil && (restored == nil || restored.Began.Before(written.Began))
}

// writeFile returns the move that gives the current node the setting, or nil if none is needed.
func (t *progress) writeFile() *Move {
	if t.order.Setting == nil || t.hasNewFile(t.member) {
		return nil
	}
	return new(t.fileAction(variables.WriteFile))
}

func (t *progress) fileAction(id string) Move {
	return t.act(variables.PlanFile(t.Snapshot, t.Session, id, t.node.ID, *t.order.Setting))
}

// mustRestore reports whether the current node has failed to start with its new file, and nothing was tried since.
func (t *progress) mustRestore() bool {
	failed := t.last != nil && t.last.Action == service.Start && t.hasFailed(t.last)
	return failed && t.isDown() && t.hasNewFile(t.member)
}

// isRestored reports whether the current node has got its old file back since its last start.
func (t *progress) isRestored() bool {
	runs := t.runsOf(t.member, service.Start, variables.RestoreFile)
	return len(runs) > 0 && runs[len(runs)-1].Action == variables.RestoreFile && !t.hasNewFile(t.member)
}

// reverted returns the end of the procedure once a node is back with its old file, or nil.
func (t *progress) reverted() *Move {
	done := t.order.Nodes[:len(t.done)]
	failed := slices.IndexFunc(done, func(m Member) bool { return !t.hasNewFile(m) })
	if t.order.Setting == nil || failed < 0 {
		return nil
	}
	name := done[failed].Name
	why := name + " did not start with " + t.order.Setting.Name + " = " + t.order.Setting.Value +
		", and runs with its old option file again."
	others := "No other node was touched."
	if failed > 0 {
		others = "The nodes before it keep the new value."
	}
	return &Move{
		Kind: Finished, Code: codeReverted, Node: name, Why: humanize.Join(why, others),
		result: "The error log of " + name + " has the cause. In the console, L shows it.",
	}
}

// withSettings adds to the end of a restart the values that the nodes now run with, once those are read.
func (t *progress) withSettings(end Move) Move {
	if end.Kind != Finished {
		return end
	}
	name := t.order.Changes.Awaited(t.Snapshot)
	if name != "" && t.last != nil && t.Now.Sub(t.last.Last) < service.SettingsWait {
		return t.wait("reading-settings", "reading the settings of "+name)
	}
	end.result, end.unexpected = t.order.Changes.Result(t.Snapshot)
	return end
}
