package dialogs

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/sweep"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// sweeps returns the runs that keep killing.
func sweeps(s *console.Console) []*console.Running {
	return slices.DeleteFunc(s.Unfinished(), func(r *console.Running) bool {
		status, _ := sweep.StatusOf(r.Plan)
		return status.Until.IsZero()
	})
}

// sweepKeys returns what can follow a sweep. The key a has the step that its effect calls for.
func sweepKeys(r *console.Running) (keys []console.Action) {
	status, is := sweep.StatusOf(r.Plan)
	keeps := !status.Until.IsZero()
	if !is || (!r.Over && !keeps) {
		return nil
	}
	offer := func(key, name string, p sweepProposal) {
		p.hint = status.Selector
		keys = append(keys, console.Do(name, func(s *console.Console) { proposeSweep(s, &p) }, key))
	}
	const limit = "limit the account's connections"
	switch effect := status.Effect; {
	case effect == sweep.AsksAgain:
		offer("a", "see the new cost, and decide again", sweepProposal{limits: status.Limits})
	case status.Limits:
	case effect == sweep.CameBack && !keeps && !status.Idle:
		offer("a", "keep killing it", sweepProposal{choice: keepKilling})
		offer("l", limit, sweepProposal{limits: true})
	case effect == sweep.StillFull && !keeps: // a killed statement frees no connection
		offer("a", limit, sweepProposal{limits: true})
		offer("x", "keep killing", sweepProposal{choice: keepKilling})
	case effect == sweep.CameBack, effect == sweep.StillFull:
		offer("a", limit, sweepProposal{limits: true})
	default:
		offer("l", limit, sweepProposal{limits: true})
	}
	return keys
}

// addSweep adds the statement of a sweep, and the keys that lead on.
func addSweep(e *console.Env, p *console.Page, r *console.Running) {
	status, is := sweep.StatusOf(r.Plan)
	if !is {
		return
	}
	p.Gap()
	for _, a := range sweepKeys(r) {
		p.Item(e.Line(4).To(1).Put(e.St.Key, a.Binding.Help().Key), e.St.Text, a.Name+"; asks first")
	}
	for _, line := range statementLines(e, status.Form) {
		p.Gap().Words(e.St.Text, "For a lasting fix, press 5, and e on this statement: it may lack an index.")
		p.Words(e.St.Accent, line)
	}
}

var effectWords = map[sweep.Effect]string{
	sweep.Helped: ", helps", sweep.CameBack: ", NOT ENOUGH", sweep.StillFull: ", NOT ENOUGH", sweep.Failed: ", FAILS",
}

func sweepBar(s *console.Console, r *console.Running) string {
	status, _ := sweep.StatusOf(r.Plan)
	what := "idle connections of " + s.User(status.User)
	if !status.Idle {
		what = formText(&s.Env, status.Form, s.Width)
	}
	left := draw.Duration(max(status.Until.Sub(s.Now()), 0).Round(time.Second))
	count := fmt.Sprintf("%d killed%s  Ctrl-E ends ", status.Killed, effectWords[status.Effect])
	return watchBar(s, s.St.Alert, left+" left", what, count)
}
