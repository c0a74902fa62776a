package history

import (
	"slices"
	"time"
)

// This file says when a node has served, and what its server does now.

// Downtime lasts from the end of a node's service until it served again.
type Downtime struct {
	Index  int       // of the fact that ended the service
	CutOff bool      // its server lived, outside the Primary Component
	Ended  time.Time // zero if the log shows no end
}

// Downtimes returns those of one log.
func Downtimes(facts []Fact) (all []Downtime) {
	// A log that begins in the middle of a run does not show that its node became Synced.
	serves := len(facts) > 0 && facts[0].Kind != Started
	last := &Downtime{}
	for i, f := range facts {
		cutOff := f.Kind == Viewed && !f.View.Primary
		switch fails := cutOff || f.Kind == Leaving || f.Kind == Ended; {
		case serves && fails:
			serves, all = false, append(all, Downtime{Index: i, CutOff: cutOff})
			last = &all[len(all)-1]
		case !serves && last.isEndedBy(&f):
			serves, last.Ended = true, f.At
		case serves && f.Kind == Ready: // A server may be Synced before it lets clients in.
			last.Ended = f.At
		}
	}
	return all
}

// isEndedBy knows that a node which was cut off, and has missed nothing, logs no new state.
func (d *Downtime) isEndedBy(f *Fact) bool {
	return f.Kind == Synced || d.CutOff && f.Kind == Viewed && f.View.Primary
}

// SignOfDeath returns the first fact after a moment that the named node would have logged too, had it lived: a view
// without it, or the start of any server. It is nil if there is none.
func SignOfDeath(logs [][]Fact, name string, after time.Time) (sign *Fact) {
	isNode := func(m Member) bool { return m.Name != "" && m.Name == name }
	for _, facts := range logs {
		i := slices.IndexFunc(facts, func(f Fact) bool {
			if !f.At.After(after) {
				return false
			}
			return f.Kind == Started || f.Kind == Viewed && !f.View.FromSST && !slices.ContainsFunc(f.View.Members, isNode)
		})
		if i >= 0 && (sign == nil || facts[i].At.Before(sign.At)) {
			sign = &facts[i]
		}
	}
	return sign
}

// CurrentView returns the last view of the server that runs where the log ends, or nil.
func CurrentView(facts []Fact) *Membership {
	for _, f := range slices.Backward(facts) {
		if f.Kind == Started || f.Kind == Ended {
			return nil
		}
		if f.Kind == Viewed {
			return f.View
		}
	}
	return nil
}

// Untouched returns where a server has last found its data, unless that may have changed since.
func Untouched(facts []Fact) Position {
	for _, f := range slices.Backward(facts) {
		switch {
		case f.Kind == Recovered, f.Kind == Loaded && f.Position.Known():
			return f.Position
		case f.Kind == Ready, f.Kind == Founding, f.Kind == Behind, f.Kind == Viewed && f.View.Primary:
			return Position{}
		}
	}
	return Position{}
}

// Unaccounted returns the first view in which a node was cut off, unless its log shows that it came no further until it
// was back or replaced. If lines are missing there, it may have been made Primary. It is nil if there is none.
func Unaccounted(facts []Fact) (cutOff *Fact) {
	for i, f := range facts {
		isOutside := f.Kind == Viewed && !f.View.Primary
		showsData := slices.Contains([]Kind{Closed, Recovered, Loaded, Positioned, Behind}, f.Kind) && f.Position.Seqno >= 0
		switch {
		case cutOff == nil && isOutside && f.View.Own >= 0 && f.View.Exact():
			cutOff = &facts[i]
		case cutOff == nil:
		case f.Kind == ReceivedSST, showsData && f.Position.Seqno > cutOff.View.Seqno:
			return cutOff
		case showsData, f.Kind == Viewed && f.View.Primary && !f.View.FromSST:
			cutOff = nil
		}
	}
	return cutOff
}
