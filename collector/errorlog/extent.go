package errorlog

import "time"

// Extent is what a log covers, events or not.
type Extent struct {
	First, Last time.Time // the earliest and the latest time
	Stamped     bool      // it has a line in the form of a server's
	BySST       bool      // it has a line of an SST script
	Zoneless    bool      // such a line had no zone; not noticed if the zone given for them is time.UTC itself
	Rewound     bool      // a run follows one that began later
	Tally       *Tally    // of its warnings and errors
}

func (x *Extent) add(l *Line) {
	if x.Tally != nil {
		x.Tally.add(l, 1)
	}
	x.BySST = x.BySST || l.bySST
	if l.Stamped {
		x.Stamped, x.Zoneless = true, x.Zoneless || l.At.Location() != time.UTC
	}
	if x.First.IsZero() || l.At.Before(x.First) {
		x.First = l.At
	}
	if l.At.After(x.Last) {
		x.Last = l.At
	}
}

// Explains reports whether the line of an event is a trace, or an error that is neither harmless nor a consequence.
func Explains(e *Event) bool { return explains(e.Line, e.Cause) }
