package recovery

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

const riskOfSameStart = "If the cause is still there, " + service.RetryRisk + "."

// askMended asks for the cause of a failed start to be mended before an order repeats it; nil if there is no need.
func (w *world) askMended(o steps.Order) *steps.Move {
	n := w.find(o.Node)
	a := service.Unmended(w.Snapshot, w.hostOrder(o))
	if a == nil || w.Choices.Mended[n.ID] == a.ID {
		return nil
	}
	failed := n.Name + " failed to start"
	if a.Why.Donor != "" || a.Elsewhere() {
		failed = n.Name + " failed to join"
	}
	q := &steps.Question{
		Need: steps.NeedMended, Nodes: []string{n.ID}, Attempt: a.ID, Answers: []string{actions.Fixed},
		Risk: riskOfSameStart, Text: "say that " + n.Name + " may be started again",
	}
	m := &steps.Move{
		Kind: steps.Ask, Code: service.CodeStartFailed, Node: n.ID, Name: failed + ": " + a.Cause(), Question: q,
		Title: "Fix this first. " + failed + ": " + a.Cause(), Found: append(rowsOf([]*node{n}), w.diskRows()...),
		Means: humanize.Join(failed+": "+a.Cause(), riskOfSameStart),
		Will: append(cureOf(n, a), "When that is done, or if the cause has gone by itself, type "+
			quoted(actions.Fixed)+"."),
	}
	if a.Why.Cause == "" && a.Why.Line != "" {
		m.Means += " First, " + a.Why.Witness + " " + model.LogQuote + a.Why.Line
	}
	switch {
	case bootstraps(o):
		q.Answers = append(q.Answers, n.deadWords)
		m.Will = append(m.Will, declareIfBeyondRepair(n))
		m.Lost, m.GivesUp = []string{lostWithout(n)}, []string{n.ID}
	case mayBeItsData(a) && n.way != waySST:
		q.Answers = append(q.Answers, waySST)
		m.Will = append(m.Will, "If the data of "+n.Name+" may be the cause, type "+quoted(waySST)+
			" to let an SST replace it.")
	}
	if len(q.Answers) == 1 {
		q.Words = actions.Fixed
	}
	return m
}

// dataCauses may lie in the node's own files.
var dataCauses = []string{
	"", model.CauseCorrupt, model.CauseCrashed, model.CauseFiles, "gcache", "tc-log", "system-tables", "same-uuid", "ist-broken",
}

func mayBeItsData(a *actions.Attempt) bool {
	return !a.Elsewhere() && slices.Contains(dataCauses, a.Why.Cause)
}

// cureOf returns the cure of a failed start, and the commands for it that depend on the node.
func cureOf(n *node, a *actions.Attempt) []string {
	if a.Elsewhere() {
		return []string{a.Cure()}
	}
	return append([]string{a.Cure()}, commandsFor(n, a.Why.Cause)...)
}

// attemptRows returns the evidence of a failed start.
func attemptRows(n *node, a *actions.Attempt) []model.Evidence {
	text, why := "failed", &a.Why
	if why.Failures > 1 {
		text += ", " + strconv.Itoa(why.Failures) + " times in a row"
	}
	what := "last start"
	if why.Cause == model.CauseAwayTooLong { // its server ran all along
		what = "rejoin"
	}
	out := []model.Evidence{row(n.Name, what, text+": "+a.Cause())}
	if why.Line != "" {
		line := model.LogQuote + why.Line
		if !why.At.IsZero() {
			line = why.At.Local().Format(time.DateTime) + " " + line
		}
		out = append(out, row(why.Witness, why.File, line))
	}
	for _, what := range why.Unread {
		out = append(out, row(n.Name, "not read", what))
	}
	return out
}

// cannotJoin handles a server that runs, or is started over and over, although the logs show that it will not get in. It
// is not stopped unasked: if they mislead, that would throw a transfer away.
func cannotJoin(w *world) *steps.Move {
	if len(w.primaries) != 1 {
		return nil
	}
	for _, n := range w.members {
		if m := newManagers(w).podFault(n); m != nil && !n.Pod.Started.IsZero() {
			return m
		}
	}
	if splitbrain.Founded(w.Snapshot, w.Logs) != nil { // what a joiner is about to lose then matters more
		return nil
	}
	for _, n := range w.inState(isJoining, unresponsive) {
		if n.Pod != nil && !n.Up() {
			continue
		}
		o := n.outage
		if !o.Explained() || o.State != model.OutageStuck && o.State != model.OutageRetrying || w.finding("joiner-stuck", n.ID) != nil {
			continue
		}
		a := actions.AttemptOf(n.Node, o)
		name, means := n.Name+" cannot join: "+a.Cause(), "Its server runs, but waiting will probably not help: "
		if o.State == model.OutageRetrying {
			name, means = n.Name+" is starting again; the last attempt failed: "+a.Cause(),
				"Unless that was fixed, this one fails too: "
		}
		cost := "It serves no clients."
		if judge.RefusesLogins(n.Node, o) {
			name, means = n.Name+" lets nobody log in: "+a.Cause(), "It is still a member: "
			cost = "The stop disconnects the clients that are still connected."
		}
		m := &steps.Move{
			Kind: steps.Watch, Code: "cannot-join", Node: n.ID, Name: name, Title: name, Means: means + a.String(),
			Found: append(rowsOf([]*node{n}), w.diskRows()...), Will: []string{a.Cure()},
		}
		m.Instead = w.stopOrKill(n, steps.Move{
			Found: m.Found, Means: cost + " Once the cause is fixed, it is started again.", Will: m.Will,
		})
		return m
	}
	return nil
}

// restartNeeded matches what Galera logs when it has given up for good. newRun matches the start of a server.
var (
	restartNeeded = regexp.MustCompile(`(?i)\[ERROR\].*(WSREP|Galera).*(restart required|must be restarted|need to abort)`)
	newRun        = regexp.MustCompile(
		`(?i)starting .*as process|gcomm: connecting to group|Shifting .* -> (JOINED|SYNCED)`)
)

// asksForRestart reports whether a server has given up since it last started or joined. known is false if the lines
// tell of neither.
func asksForRestart(lines []string) (asks, known bool) {
	for _, line := range slices.Backward(lines) {
		if gaveUp := restartNeeded.MatchString(line); gaveUp || newRun.MatchString(line) {
			return gaveUp, true
		}
	}
	return false, false
}

// readEarlierLog looks further back where the end of a log does not tell whether a server has given up: one that has
// goes on logging.
func (a *Assistant) readEarlierLog(ctx context.Context, n *model.Node, r *inventory.Reading) {
	serves := n.Up() && n.Status().InPrimary() && !n.Absent()
	if serves || r.State == nil || !r.State.Server.Value.Running {
		return
	}
	if _, known := asksForRestart(r.State.Log.Value.Lines); known {
		return
	}
	name, facts := a.Hosts.Of(n)
	facts.Flavour = r.Flavour
	log, err := host.ReadHistory(ctx, a.Hosts.Transport, name, facts)
	if err != nil {
		return // the wait still offers the stop
	}
	if asks, _ := asksForRestart(strings.Split(log.Text, "\n")); asks {
		a.mutex.Lock()
		defer a.mutex.Unlock()
		gaveUp := map[string]*host.State{} // others may still be reading the old map
		maps.Copy(gaveUp, a.gaveUp)
		gaveUp[n.ID], a.gaveUp = r.State, gaveUp
	}
}

// failedStep is the last step that was run, if it went wrong.
type failedStep struct {
	order steps.Order
	cause string
	again bool // the try before had the same cause
}

func (f failedStep) after(o steps.Order, result actions.Result) failedStep {
	if result.Stage != actions.Wrong || result.Text == "" || slices.Contains(overtaken, result.Code) {
		return failedStep{}
	}
	return failedStep{order: o, cause: result.Text, again: f.order == o && f.cause == result.Text}
}

// apply refuses a step that has failed twice in the same way. One failure may be chance.
func (f failedStep) apply(m *steps.Move) *steps.Move {
	if !f.again || m.Kind != steps.Act || *m.Order != f.order {
		return m
	}
	return &steps.Move{
		Situation: m.Situation, Name: m.Name, Kind: steps.Refused, Code: "step-failed", Node: m.Node, Found: m.Found,
		Title: "This step failed twice: " + m.Title, Means: f.cause,
		Will: []string{fixAndRetry},
	}
}
