package diagnosis

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/configuration"
	"github.com/galeratop/galeratop/model/diagnosis/routing"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
)

// eventsKept bounds how many events a snapshot carries.
const eventsKept = 300

// emit appends an event. Published snapshots share the slice, so it is append-only and is copied to drop old events.
func (d *Diagnosis) emit(e model.Event) {
	d.number++
	e.Number = d.number
	e.Marks = mark.Split(&e.Text)
	if len(d.events) >= 2*eventsKept {
		d.events = append([]model.Event(nil), d.events[len(d.events)-eventsKept:]...)
	}
	d.events = append(d.events, e)
}

// Note adds an event about the console itself, for the next snapshot.
func (d *Diagnosis) Note(at time.Time, text string) {
	d.emit(model.Event{At: at, Kind: model.EventConsole, Level: model.LevelNotice, Text: text})
}

// emitChanges emits an event for each change between two snapshots.
func (d *Diagnosis) emitChanges(before, now *model.Snapshot) {
	d.episodes.follow(d, now)
	if before == nil {
		return
	}
	for _, e := range routing.Changes(before, now) {
		d.emit(e)
	}
	views := make(map[groupView][]*model.Node)
	defer func() { d.emitViews(now.At, views) }()
	for _, n := range now.Nodes {
		old := before.Node(n.ID)
		if old == nil {
			d.emit(model.Event{At: now.At, Kind: model.EventView, Text: n.Name + " is new: " + n.Address, Nodes: []string{n.ID}})
			continue
		}
		for _, w := range changeDetectors {
			if level, text := w.detect(old, n); text != "" {
				d.emit(model.Event{At: now.At, Kind: w.kind, Level: level, Text: n.Name + " " + text, Nodes: []string{n.ID}})
			}
		}
		if view, changed := newView(old, n); changed {
			views[view] = append(views[view], n)
		}
	}
}

// groupView is a node's view of the group, as events show it.
type groupView struct {
	status string
	size   int64
	confID string
}

func (v groupView) compare(o groupView) int {
	return cmp.Or(cmp.Compare(v.status, o.status), cmp.Compare(v.size, o.size), cmp.Compare(v.confID, o.confID))
}

// newView returns the node's view if it has changed since the last snapshot.
func newView(old, now *model.Node) (view groupView, changed bool) {
	a, b := old.Status(), now.Status()
	if !old.Up() || !now.Up() || (a.ClusterStatus == b.ClusterStatus && a.ClusterSize == b.ClusterSize && a.ConfID == b.ConfID) {
		return groupView{}, false
	}
	return groupView{b.ClusterStatus, b.ClusterSize.Or(0), rule.ConfID(b.ConfID)}, true
}

// emitViews emits one event per new view, however many nodes are in it.
func (d *Diagnosis) emitViews(at time.Time, views map[groupView][]*model.Node) {
	for _, view := range slices.SortedFunc(maps.Keys(views), groupView.compare) {
		nodes := views[view]
		e := model.Event{At: at, Kind: model.EventView, Level: model.LevelNotice, Nodes: model.IDs(nodes)}
		verb, component := humanize.Agree(len(nodes), "sees", "see"), view.status+" component"
		if s := nodes[0].Status(); s.State() == model.StateJoining { // a joiner reports non-Primary until it has joined
			verb = humanize.Agree(len(nodes), "joins", "join")
			if view.status == model.NonPrimary {
				component = "component"
			}
		} else if !s.InPrimary() {
			e.Level = model.LevelWarning
		}
		e.Text = fmt.Sprintf("%s %s a %s of %d, conf_id %s", humanize.Some(model.Names(nodes)), verb, component, view.size, view.confID)
		d.emit(e)
	}
}

// changeDetector turns one kind of change in a node into an event.
type changeDetector struct {
	kind   model.EventKind
	detect func(old, now *model.Node) (model.Level, string)
}

var changeDetectors = []changeDetector{
	{model.EventLink, func(old, now *model.Node) (model.Level, string) {
		switch {
		case old.Link == now.Link || now.Link == model.LinkConnecting:
			return model.LevelOK, ""
		case now.Link == model.LinkUp:
			return model.LevelOK, "answers"
		case now.Failure != nil && now.Failure.Kind == model.FailLost:
			return model.LevelWarning, "does not answer: connection lost"
		case now.Failure != nil && now.Failure.Kind == model.FailRefused:
			return model.LevelWarning, "is down: port closed"
		case now.Failure != nil && now.Failure.Kind != model.FailOther:
			return model.LevelWarning, "does not answer: " + string(now.Failure.Kind)
		}
		return model.LevelWarning, "does not answer"
	}},
	{model.EventRestart, func(old, now *model.Node) (model.Level, string) {
		if now.Restart.After(old.Restart) {
			return model.LevelWarning, "restarted: its counters were reset"
		}
		return model.LevelOK, ""
	}},
	{model.EventState, func(old, now *model.Node) (model.Level, string) {
		if !old.Up() || !now.Up() || old.Status().State() == now.Status().State() {
			return model.LevelOK, ""
		}
		level := model.LevelNotice
		if now.Status().State() == model.StateSynced {
			level = model.LevelOK
		}
		return level, fmt.Sprintf("is %s, was %s", now.Status().State(), old.Status().State())
	}},
	{model.EventConfig, configuration.Changed},
}
