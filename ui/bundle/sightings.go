package bundle

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// sightings has the periods in which the recording shows each node Synced, by name. A log that breaks off leaves
// hours of doubt, in which other incidents may lie. The recording narrows them.
type sightings map[string][]period

// add takes the next snapshot. before is nil for the first.
func (all sightings) add(s, before *model.Snapshot) {
	follows := before != nil && s.At.After(before.At) && s.At.Sub(before.At) < incidentGap
	for _, n := range model.NodesWhere(s.Nodes, (*model.Node).Synced) {
		own := all[n.Name]
		if last := len(own) - 1; follows && last >= 0 && own[last].ended.Equal(before.At) {
			own[last].ended = s.At
			continue
		}
		all[n.Name] = append(own, period{began: s.At, ended: s.At})
	}
}

// lastUntil returns when one of some nodes was last seen Synced up to a moment; zero if never.
func (all sightings) lastUntil(nodes []string, until time.Time) (at time.Time) {
	for _, name := range nodes {
		for _, p := range all[name] {
			if !p.began.After(until) {
				at = latest(at, slices.MinFunc([]time.Time{p.ended, until}, time.Time.Compare))
			}
		}
	}
	return at
}

// backAfter returns by when each of some nodes had become Synced again after a moment.
func (all sightings) backAfter(nodes []string, after time.Time) (at time.Time, seen bool) {
	for _, name := range nodes {
		i := slices.IndexFunc(all[name], func(p period) bool { return p.began.After(after) })
		if i < 0 {
			return time.Time{}, false
		}
		at = latest(at, all[name][i].began)
	}
	return at, len(nodes) > 0
}
