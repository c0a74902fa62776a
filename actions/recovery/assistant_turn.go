package recovery

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
)

// lastTry is what came of the step that was confirmed last.
type lastTry struct {
	order  steps.Order
	at     time.Time
	result actions.Result
}

// explain adds the reason to a move that proposes the same step again, whichever way that has come to nothing.
func (t lastTry) explain(m *steps.Move) *steps.Move {
	if t.result.Stage != actions.Done && t.isRepeatedBy(m) {
		m.Failed = humanize.Join("The try at "+t.at.Local().Format(time.TimeOnly)+" did not succeed.", t.reason())
	}
	return m
}

// reason returns the text of the task that went wrong, short enough to leave room for what the step loses. Such a text
// has a command first and its error last, so the middle is cut.
func (t lastTry) reason() string {
	const head, tail = 40, 200
	text := []rune(t.result.Text)
	wentWrong := func(p actions.Progress) bool {
		return p.Text != "" && slices.Contains([]actions.Stage{actions.NotYet, actions.Stopped, actions.Wrong}, p.Stage)
	}
	if i := slices.IndexFunc(t.result.Steps, wentWrong); i >= 0 {
		text = []rune(t.result.Steps[i].Text)
	}
	if len(text) <= head+tail {
		return string(text)
	}
	return string(text[:head]) + " ... " + string(text[len(text)-tail:])
}

func (t lastTry) isRepeatedBy(m *steps.Move) bool {
	if m.Kind == steps.Ask && m.Question.Need == steps.NeedPosition {
		return t.order.Action == service.RecoverPosition && slices.Contains(m.Question.Nodes, t.order.Node)
	}
	return m.Kind == steps.Act && *m.Order == t.order
}

// noteNotRun remembers why a confirmed step was not started.
func (a *Assistant) noteNotRun(m *steps.Move, why string) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.lastTry = lastTry{*m.Order, a.now(), actions.Result{Stage: actions.Stopped, Text: why}}
}

// awaitTurn returns a confirmed move as it is now, or the move that has replaced it. A link that comes and goes must
// not cost a confirmation, so it waits for the confirmed move to be next again, unless another move stays.
func (a *Assistant) awaitTurn(ctx context.Context, confirmed *steps.Move) *steps.Move {
	const interval = 200 * time.Millisecond
	patience := a.patienceFor(confirmed)
	next, nextSince := "", time.Now()
	for end := nextSince.Add(2 * patience); ; time.Sleep(interval) {
		m := a.Next()
		if m.Instead != nil && m.Instead.ID() == confirmed.ID() {
			m = m.Instead
		}
		if m.ID() != next {
			next, nextSince = m.ID(), time.Now()
		}
		isNext := m.ID() == confirmed.ID()
		if isNext || time.Now().After(end) || time.Since(nextSince) > patience {
			a.countExpired(confirmed, isNext)
			return m
		}
		if ctx.Err() != nil || !a.lookAgain(ctx, confirmed, m) {
			return m
		}
	}
}

// lookAgain renews what the next move rests on. It reports whether the confirmed one is worth waiting for.
func (a *Assistant) lookAgain(ctx context.Context, confirmed, next *steps.Move) bool {
	switch {
	case next.Situation == readingID: // each change of a link has the error logs read again
	case !a.linkMayFlap(next):
		return false
	case confirmed.Agreed && next.Kind == steps.Act && bootstraps(*next.Order): // no answer is lost by going on
		return false
	case next.Kind == steps.Ask && next.Question.Need == steps.NeedRead:
		a.Read(ctx, next.Question, nil)
	case asksForDead(next), next.Kind == steps.Refused: // these rest on readings that nothing else renews
		a.reread(ctx, a.dependencies(next), strayPollInterval)
	default:
		a.Refresh(ctx)
	}
	return true
}

// patienceFor returns how long another move must stay to replace a confirmed one. That grows with each confirmation
// that was lost: a link whose rhythm matched a fixed time would cost them all.
func (a *Assistant) patienceFor(confirmed *steps.Move) time.Duration {
	patience := []time.Duration{20 * time.Second, 40 * time.Second, 80 * time.Second}
	if confirmed.Agreed { // an earlier answer covers it
		return patience[0]
	}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	return patience[min(a.expired, len(patience)-1)]
}

func (a *Assistant) countExpired(confirmed *steps.Move, isNext bool) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	switch {
	case confirmed.Agreed: // it costs no answer
	case isNext:
		a.expired = 0
	default:
		a.expired++
	}
}

// linkMayFlap reports whether a confirmed move may have been replaced only for a moment. No node is Primary then, and
// the next move waits, or asks about a silent member, or a member that was declared dead has shown up.
func (a *Assistant) linkMayFlap(next *steps.Move) bool {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	w := newWorld(a.evidence())
	passing := next.Kind == steps.Watch || asksForDead(next) || slices.ContainsFunc(w.members, (*node).isAbandoned)
	return len(w.primaries) == 0 && passing
}
