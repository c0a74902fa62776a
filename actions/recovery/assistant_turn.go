package recovery

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions/steps"
)

// awaitTurn returns a confirmed move as it is now, or the move that has replaced it. A link that comes and goes must
// not cost a confirmation, so it waits for the confirmed move to be next again, unless another move stays.
func (a *Assistant) awaitTurn(ctx context.Context, confirmed *steps.Move) *steps.Move {
	const interval = 200 * time.Millisecond
	patience := a.patienceFor(confirmed)
	other, changed := "", time.Now()
	for end := changed.Add(2 * patience); ; time.Sleep(interval) {
		m := a.Next()
		if m.Instead != nil && m.Instead.ID() == confirmed.ID() {
			m = m.Instead
		}
		if m.ID() != other {
			other, changed = m.ID(), time.Now()
		}
		hasTurn := m.ID() == confirmed.ID()
		if hasTurn || time.Now().After(end) || time.Since(changed) > patience {
			a.noteTurn(confirmed, hasTurn)
			return m
		}
		if ctx.Err() != nil {
			return m
		}
		switch {
		case m.Situation == readingID: // each change of a link has the error logs read again
		case !a.linkMayFlap(m), confirmed.Agreed && m.Kind == steps.Act && bootstraps(*m.Order):
			return m
		case m.Kind == steps.Ask && m.Question.Need == steps.NeedRead:
			a.Read(ctx, m.Question, nil)
		case asksForDead(m), m.Kind == steps.Refused: // these rest on readings that nothing else renews
			a.reread(ctx, a.dependencies(m), strayPollInterval)
		default:
			a.Refresh(ctx)
		}
	}
}

// patienceFor returns how long another move must stay to replace a confirmed one. That grows with each confirmation
// that was lost: a link whose rhythm matched a fixed time would cost them all.
func (a *Assistant) patienceFor(confirmed *steps.Move) time.Duration {
	const least, mostDoublings = 20 * time.Second, 2
	if confirmed.Agreed {
		return least
	}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	return least << min(a.lostTurns, mostDoublings)
}

func (a *Assistant) noteTurn(confirmed *steps.Move, hadTurn bool) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	switch {
	case confirmed.Agreed: // it costs no answer
	case hadTurn:
		a.lostTurns = 0
	default:
		a.lostTurns++
	}
}

// linkMayFlap reports whether no node is Primary, and a confirmed move may have been replaced only for a moment: by a
// wait, because a member has just gone silent, or because one that was declared dead has shown up.
func (a *Assistant) linkMayFlap(next *steps.Move) bool {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	w := newWorld(a.evidence())
	mayPass := next.Kind == steps.Watch || asksForDead(next) || slices.ContainsFunc(w.members, (*node).isAbandoned)
	return len(w.primaries) == 0 && mayPass
}
