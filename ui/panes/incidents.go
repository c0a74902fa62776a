package panes

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
)

// incidentGap is the margin before and after an incident. Causes and after-effects within it belong to the incident.
const incidentGap = 10 * time.Second

// A non-critical finding that lasts longer than this is background, not an incident.
const backgroundAfter = 10 * time.Minute

// incident is a period with findings, all of which have cleared.
type incident struct{ from, to time.Time }

// incidents returns the incidents that have ended by s, oldest first.
func incidents(all []model.Event, s *model.Snapshot) (out []incident) {
	for i := range all {
		v := &all[i]
		if v.Kind != model.EventCleared || v.Peak < model.LevelCritical && v.Lasted > backgroundAfter {
			continue
		}
		x := incident{v.At.Add(-v.Lasted - incidentGap), v.At.Add(incidentGap)}
		for ; len(out) > 0 && !out[len(out)-1].to.Before(x.from); out = out[:len(out)-1] {
			if before := out[len(out)-1].from; before.Before(x.from) {
				x.from = before
			}
		}
		out = append(out, x)
	}
	return slices.DeleteFunc(out, func(x incident) bool {
		return x.to.After(s.At) || slices.ContainsFunc(s.Findings, func(f model.Finding) bool {
			return f.Kind != model.KindStanding && !f.Since.Before(x.from) && !f.Since.After(x.to)
		})
	})
}

// eventRow is an event or the summary row of an incident.
type eventRow struct {
	model.Event
	incidentStart time.Time // zero if the row is never folded
}

// groupIncidents inserts a summary row before the events of each incident.
func groupIncidents(all []model.Event, s *model.Snapshot) []eventRow {
	rest := make([]eventRow, len(all))
	for i := range all {
		rest[i].Event = all[i]
	}
	until := func(t time.Time) (some []eventRow) {
		n := sort.Search(len(rest), func(i int) bool { return rest[i].At.After(t) })
		some, rest = rest[:n], rest[n:]
		return some
	}
	var rows []eventRow
	for _, x := range incidents(all, s) {
		rows = append(rows, until(x.from)...)
		rows = append(rows, x.fold(until(x.to))...)
	}
	return append(rows, rest...)
}

// fold marks the rows that can be hidden and prepends a summary of the worst finding. Two rows or fewer are not worth
// folding.
func (x incident) fold(rows []eventRow) []eventRow {
	var worst model.Event
	ended := map[string]time.Time{} // by rule
	for i := range rows {
		if v := &rows[i].Event; x.contains(v) {
			ended[v.Rule] = v.At
			if cmp.Or(cmp.Compare(v.Peak, worst.Peak), cmp.Compare(v.Lasted, worst.Lasted)) > 0 {
				worst = *v
			}
		}
	}
	var hidden []*eventRow
	for i := range rows {
		if v := &rows[i]; x.hides(&v.Event, &worst, ended) {
			hidden = append(hidden, v)
		}
	}
	if len(hidden) <= 2 || worst.Peak < model.LevelWarning {
		return rows
	}
	began := rows[0].At
	lasted := hidden[len(hidden)-1].At.Sub(began)
	for _, v := range hidden {
		v.incidentStart = began
	}
	lead := humanize.Count(len(hidden), "event") + " in " + humanize.Span(lasted) + "; "
	return append([]eventRow{{model.Event{
		At: began, Kind: model.EventIncident, Level: worst.Peak, Nodes: worst.Nodes, Lasted: lasted,
		Text: lead + worst.Text, Marks: mark.Shift(worst.Marks, len(lead)),
	}, began}}, rows...)
}

// contains reports whether v clears a finding that began during the incident.
func (x incident) contains(v *model.Event) bool {
	return v.Kind == model.EventCleared && !v.At.Add(-v.Lasted).Before(x.from)
}

// hides reports whether v is folded away. User actions, other critical findings and anything that outlasts the incident
// stay visible.
func (x incident) hides(v, worst *model.Event, ended map[string]time.Time) bool {
	switch v.Kind {
	case model.EventAction, model.EventCheck, model.EventConfig, model.EventRestart, model.EventLogged:
		return false
	case model.EventFinding:
		return !ended[v.Rule].Before(v.At)
	case model.EventCleared:
		return x.contains(v) && (v.Peak < model.LevelCritical || v.Rule == worst.Rule)
	}
	return true
}
