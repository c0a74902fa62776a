package rule

import (
	"maps"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Average is how often something has happened on a server, in how many seconds and among how many statements.
type Average struct{ Events, Seconds, Statements float64 }

// Exceeds reports whether something happens far more often than it usually does.
func (a Average) Exceeds(usual Average) bool {
	const bySecond, byStatement = 5, 3 // the load of a day varies less
	return a.Events*usual.Seconds >= bySecond*usual.Events*a.Seconds ||
		a.Events*usual.Statements >= byStatement*usual.Events*a.Statements
}

// Baseline is how often a symptom usually happens. A server's average since its start takes in a fault that lasts,
// so it is frozen once the symptom exceeds it.
type Baseline struct {
	frozen map[string]frozenAverage // by node ID; a restart of the server does not end it
	// habit is the last average that excused the symptom. It also counts on a node that has only just got the clients.
	habit Average
}

type frozenAverage struct {
	Average
	exceeded time.Time // when it last was
}

// frozenFor outlasts the pauses of a fault.
const frozenFor = time.Hour

// IsExceeded reports whether a node has the symptom far more often now than usually. ever is its own average.
func (b *Baseline) IsExceeded(node string, now, ever Average) bool {
	if frozen, ok := b.frozen[node]; ok {
		ever = frozen.Average
	}
	return now.Exceeds(ever) && now.Exceeds(b.habit)
}

// Note takes the figures of a node on which the symptom is proven.
func (b *Baseline) Note(node string, at time.Time, now, ever Average) {
	frozen, isFrozen := b.frozen[node]
	if !b.IsExceeded(node, now, ever) {
		if len(b.frozen) == 0 && !now.Exceeds(ever) {
			b.habit = ever
		}
		return
	}
	if !isFrozen {
		frozen.Average = ever
		frozen.Events *= 2.0 / 3 // a rate that wavers around the threshold must not end the finding
	}
	if b.frozen == nil {
		b.frozen = map[string]frozenAverage{}
	}
	frozen.exceeded = at
	b.frozen[node] = frozen
}

func (b *Baseline) expire(now time.Time) {
	maps.DeleteFunc(b.frozen, func(_ string, f frozenAverage) bool { return now.Sub(f.exceeded) > frozenFor })
}

// Shift is a statement that was shown to have become harmful. The digests and Usual get used to it, so the
// proof is kept.
type Shift struct {
	Form, Subject string
	Level         model.Level
	Threads       float64 // that ran it then
	Since         time.Time
	Evidence      []model.Evidence
}
