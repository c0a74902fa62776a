package panes

import (
	"slices"
	"sort"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// quiet is the calm between two incidents. Causes and after-effects within it belong to the incident.
const quiet = 10 * time.Second

// incident is a stretch of time with warnings, all of which are over.
type incident struct{ from, to time.Time }

// incidents are those that are over at a snapshot, the oldest first.
func incidents(all []model.Event, s *model.Snapshot) (out []incident) {
	for i := range all {
		v := &all[i]
		if v.Kind != model.EventCleared || v.Peak < model.LevelWarning {
			continue
		}
		x := incident{v.At.Add(-v.Lasted - quiet), v.At.Add(quiet)}
		for ; len(out) > 0 && !out[len(out)-1].to.Before(x.from); out = out[:len(out)-1] {
			if before := out[len(out)-1].from; before.Before(x.from) {
				x.from = before
			}
		}
		out = append(out, x)
	}
	return slices.DeleteFunc(out, func(x incident) bool {
		return x.to.After(s.At) || slices.ContainsFunc(s.Findings, func(f model.Finding) bool {
			return f.Level >= model.LevelWarning && !f.Since.Before(x.from) && !f.Since.After(x.to)
		})
	})
}

// eventRow is an event, or the line that stands for an incident.
type eventRow struct {
	model.Event
	within time.Time // when its incident began; zero: it has none, or is always shown
}

// folds reports whether an event may be hidden in an incident. What people did and changed is not over when that is.
func folds(v *model.Event) bool {
	return v.Kind != model.EventAction && v.Kind != model.EventConfig && v.Kind != model.EventCheck
}

// outline puts a line before the events of each incident.
func outline(all []model.Event, s *model.Snapshot) []eventRow {
	rows := make([]eventRow, 0, len(all)+1)
	until := func(t time.Time) (some []model.Event) {
		n := sort.Search(len(all), func(i int) bool { return all[i].At.After(t) })
		some, all = all[:n], all[n:]
		return some
	}
	add := func(some []model.Event, within time.Time) {
		for i := range some {
			if rows = append(rows, eventRow{Event: some[i]}); folds(&some[i]) {
				rows[len(rows)-1].within = within
			}
		}
	}
	for _, x := range incidents(all, s) {
		add(until(x.from), time.Time{})
		some := until(x.to)
		head, worth := summarise(some)
		if worth {
			rows = append(rows, eventRow{head, head.At})
		}
		add(some, head.At)
	}
	add(all, time.Time{})
	return rows
}

// summarise names an incident after its worst finding. Two lines are not worth folding.
func summarise(events []model.Event) (head model.Event, worth bool) {
	n, peak := 0, model.LevelOK
	for i := range events {
		v := &events[i]
		if v.Kind == model.EventFinding && v.Level > head.Level {
			head = *v
		}
		if peak = max(peak, v.Peak); folds(v) {
			n++
		}
	}
	if n <= 2 || head.Text == "" {
		return model.Event{}, false
	}
	began := events[0].At
	lasted := events[len(events)-1].At.Sub(began)
	return model.Event{
		At: began, Kind: model.EventIncident, Level: peak, Nodes: head.Nodes, Lasted: lasted,
		Text: "over, " + phrase.Count(n, "event") + ": " + head.Text,
	}, true
}
