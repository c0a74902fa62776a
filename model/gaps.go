package model

import (
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
)

// Gaps names what a snapshot has not seen, each thing once.
func (s *Snapshot) Gaps() []string {
	names := make([]string, len(s.NotSeen))
	for i, u := range s.NotSeen {
		names[i] = u.What
	}
	return slices.Compact(names)
}

// GapsByReason joins the gaps that have the same reason on the same nodes. What then names the nodes, unless it is all.
func (s *Snapshot) GapsByReason() (joined []Unseen) {
	for _, u := range s.NotSeen {
		i := slices.IndexFunc(joined, func(o Unseen) bool { return o.Why == u.Why && slices.Equal(o.Nodes, u.Nodes) })
		if i < 0 {
			joined = append(joined, u)
		} else {
			joined[i].What += ", " + u.What
		}
	}
	for i, u := range joined {
		if len(u.Nodes) > 0 && len(u.Nodes) < len(s.Nodes) {
			joined[i].What += " on " + humanize.Some(s.NamesOf(u.Nodes))
		}
	}
	return joined
}
