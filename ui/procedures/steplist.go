package procedures

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// doneStep is a step that was read, answered or run.
type doneStep struct {
	number int // 0 for an answer or a reading
	text   string
	stage  actions.Stage
	at     time.Time
}

// staleSteps is how long after the last step a procedure that is opened counts as a new one.
const staleSteps = time.Hour

// byTurns reports whether the table of nodes is the list of steps.
func byTurns(m *steps.Move) bool {
	return m != nil && (m.Situation == rolling.Name || m.Situation == rolling.UpgradeName || m.Situation == alter.Procedure)
}

// record adds the shown step to those that are done. One that is repeated counts once.
func (w *Walkthrough) record(s *console.Console, text string, stage actions.Stage) {
	if last := len(w.done) - 1; text == "" || byTurns(w.shown()) || last >= 0 && w.done[last].text == text {
		return
	}
	step := doneStep{text: text, stage: stage, at: s.Now()}
	if w.shown().Kind == steps.Act {
		step.number = w.stepsDone() + 1
	}
	w.done = append(w.done, step)
}

// stepsDone counts the plans that have run.
func (w *Walkthrough) stepsDone() (count int) {
	for _, d := range w.done {
		count = max(count, d.number)
	}
	return count
}

// Place says where the procedure stands, as in "step 4" or "server 2 of 3"; "" if no step is due.
func (w *Walkthrough) Place() string {
	m := w.shown()
	if m == nil || m.Kind == steps.Done || m.Kind == steps.Refused {
		return ""
	}
	if byTurns(m) {
		if at := slices.IndexFunc(m.Turns, func(t steps.Turn) bool { return t.State == steps.Current }); at >= 0 {
			return fmt.Sprintf("server %d of %d", at+1, len(m.Turns))
		}
		return ""
	}
	if m.Kind != steps.Act {
		return ""
	}
	return fmt.Sprintf("step %d", w.stepsDone()+1) // what is found on the way changes the total
}

func stepLabel(e *console.Env, st draw.Style, symbol string, number int) *draw.Line {
	if number == 0 {
		return e.Line(7).To(1).Put(st, symbol)
	}
	return e.Line(7).To(1).Put(st, symbol).Put(e.St.Dim, fmt.Sprintf("%3d", number))
}

// doneSteps adds the steps from one index up to another.
func (w *Walkthrough) doneSteps(e *console.Env, p *console.Page, from, to int) {
	for i := from; i < to; i++ {
		d, symbol := w.done[i], e.G.Level[0]
		if d.stage != actions.Done {
			symbol = e.G.Level[2]
		}
		p.Item(stepLabel(e, e.StageStyle(d.stage), symbol, d.number), e.St.Dim, d.text)
	}
}

// firstListed returns the index of the first done step that fits in some lines above the question.
func (w *Walkthrough) firstListed(e *console.Env, p *console.Page, lines int) int {
	first, trial := len(w.done), p.Part(p.Width)
	for ; first > 0; first-- {
		if w.doneSteps(e, trial, first-1, first); trial.Height() > lines {
			break
		}
	}
	return first
}

// nextSteps adds at most some of the steps to come.
func (w *Walkthrough) nextSteps(e *console.Env, p *console.Page, m *steps.Move, most int) {
	number := w.stepsDone() + 1
	if m.Kind == steps.Act {
		number++
	}
	for i, text := range m.Then[:min(most, len(m.Then))] {
		if i == most-1 && len(m.Then) > most {
			text += " (more steps follow)"
		}
		p.Item(stepLabel(e, e.St.Dim, e.G.Dot, number+i), e.St.Dim, text)
	}
}
