package kill

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model/threads"
)

// policy tells the sweeper of one node what to kill.
type policy interface {
	// covers reports whether a thread is part of the load, whether it can be killed or not.
	covers(*reading, *thread) bool
	// decide returns how a thread that is covered is ended, or why it is left alone.
	decide(*reading, *thread) (ending, reason)
	// due returns the threads that are still to be killed.
	due(read *reading, copies []*thread, earlier attempts) []*thread
	// order returns the victims as they are to be killed. It may leave some out.
	order(read *reading, due, victims []*thread) []*thread
	// isDone reports whether a pass has left nothing to be done or checked.
	isDone(p *pass, earlier attempts) bool
}

// once hits each connection once: the first ones that it saw with a copy, and any whose copy is older.
type once struct {
	*Survey
	first   map[uint64]bool
	firstAt time.Time
}

func (o *once) due(read *reading, copies []*thread, earlier attempts) []*thread {
	return slices.DeleteFunc(slices.Clone(copies), func(t *thread) bool { return !o.isDue(read, t, earlier[t.ID]) })
}

func (o *once) isDue(read *reading, t *thread, a *attempt) bool {
	const mostMisses = 10 // a statement may be too short for a distant console
	switch {
	case a == nil:
		olderThanKill := t.Active() && t.Time >= read.answered.Sub(o.firstAt)
		return o.first == nil || o.first[t.ID] || olderThanKill
	case a.hits > 0:
		return a.hits < MostHits && Sighting{&a.row, a.at}.Forgot(t.Process, read.answered)
	}
	return a.misses < mostMisses
}

// order has the youngest first. The oldest are about to end, and a KILL that meets an end can take seconds.
func (o *once) order(read *reading, due, victims []*thread) []*thread {
	if o.first == nil {
		o.first, o.firstAt = map[uint64]bool{}, read.asked
		for _, t := range due {
			o.first[t.ID] = t.Active()
		}
		for _, t := range victims {
			o.first[t.ID] = true
		}
	}
	victims = oldestFirst(victims)
	slices.Reverse(victims)
	return victims
}

func (*once) isDone(p *pass, _ attempts) bool { return !p.unfinished && len(p.sent) == 0 }

// repeated kills each copy that it sees.
type repeated struct {
	*Survey
	sparesOldest bool
}

func (repeated) due(_ *reading, copies []*thread, _ attempts) []*thread { return copies }

// order has the oldest first, so that a pass that is cut short is continued by the next.
func (r repeated) order(_ *reading, _, victims []*thread) []*thread {
	if r.sparesOldest && len(victims) > 0 {
		return oldestFirst(victims)[1:]
	}
	return oldestFirst(victims)
}

func (repeated) isDone(p *pass, earlier attempts) bool {
	clear(earlier) // a connection is hit again whenever it comes back
	return !p.unfinished
}

// surplus closes the connections of an account above its limit. A limit does not touch those that are open, so it
// also takes idle ones, which would send the statement next.
type surplus struct {
	repeated
	limit int
}

func (s surplus) decide(read *reading, t *thread) (ending, reason) {
	if t.Idle() && threads.Protected(t.Process, t.Node.Sample) == "" {
		return closeUnless(sparesIdle(t, time.Second))
	}
	how, why := s.repeated.decide(read, t)
	if how == byQuery {
		return whileRunning, none
	}
	return how, why
}

func (s surplus) covers(read *reading, t *thread) bool {
	return (t.User == s.User && t.Idle()) || s.repeated.covers(read, t)
}

func (s surplus) order(read *reading, _, victims []*thread) []*thread {
	above := -s.limit
	for i := range read.threads {
		if read.threads[i].User == s.User {
			above++
		}
	}
	running := slices.DeleteFunc(slices.Clone(victims), func(t *thread) bool { return t.Idle() })
	idle := slices.DeleteFunc(victims, func(t *thread) bool { return !t.Idle() })
	return slices.Concat(oldestFirst(running), oldestFirst(idle))[:min(len(victims), max(above, 0))]
}

func oldestFirst(all []*thread) []*thread {
	slices.SortStableFunc(all, func(a, b *thread) int { return cmp.Compare(b.Time, a.Time) })
	return all
}
