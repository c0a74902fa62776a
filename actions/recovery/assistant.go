package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/form"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// Assistant is the steps.Guide of a recovery. It keeps the host readings and the operator's choices, and takes the
// snapshot from the runner. It is safe for concurrent use; Read, Refresh and Start block on hosts.
type Assistant struct {
	Runner  *actions.Runner
	Hosts   *inventory.Hosts
	Session actions.Session
	Clock   func() time.Time // nil: time.Now

	mutex      sync.Mutex
	readings   map[string]*inventory.Reading
	positioned map[string]*inventory.Reading // of each host, the last successful one, if that has a recovered position
	entries    []entry                       // replaced or appended to, never changed
	listening  []string                      // see Evidence
	hindrance  string                        // likewise
	gaveUp     map[string]*host.State        // likewise
	progress   map[string]stageSince         // likewise
	garbds     map[string][]host.Arbitrator  // likewise
	garbdsRead time.Time
	failed     failedStep
	lastTry    lastTry
	expired    int // confirmations in a row whose step has not become the next one again
	own        ownWrites
	vote       afterVote
	left       actions.LeftList
	holdsDone  bool                     // a step of this console has acted on the last choice
	holding    map[string]chan struct{} // by node ID; closed when its hold is placed
}

func (a *Assistant) now() time.Time {
	if a.Clock != nil {
		return a.Clock()
	}
	return time.Now()
}

// Evidence returns everything known right now.
func (a *Assistant) Evidence() (*Evidence, error) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if err := a.Runner.DivergenceErr(); err != nil {
		return nil, err
	}
	e := a.evidence()
	if s := e.Snapshot; s != nil {
		// The same limit as the runner applies to plans.
		if age := a.now().Sub(s.At); age > max(3*s.Interval, 3*time.Second) {
			e.Stale = "The last sample of the cluster is " + humanize.Span(age) + " old, which is too old to act on."
		}
		e.endedLosses = a.Runner.EndedLosses()
		mayBeOut := len(s.Balancers) > 0 || slices.ContainsFunc(s.Nodes, judge.Rejects)
		if audit := a.Runner.Options.Audit; audit != nil && mayBeOut {
			// Without the journal nothing can be run, and each run says so.
			e.History, _ = audit.History(cmp.Or(a.Session.Cluster, s.Cluster))
		}
	}
	return e, nil
}

// evidence is Evidence without what takes a file to be read. The caller holds the mutex.
func (a *Assistant) evidence() *Evidence {
	s := a.Runner.Latest()
	e := &Evidence{
		Snapshot: s, Session: a.Session, Hosts: a.Hosts, Readings: maps.Clone(a.readings), Logs: a.Runner.Logs(),
		Attempts: a.Runner.Attempts(), Choices: choicesOf(withObserved(a.entries, s)),
		listening: a.listening, hindrance: a.hindrance, ownLines: a.own.lines, gaveUp: a.gaveUp, left: a.left,
	}
	a.vote.update(e)
	e.vote = a.vote
	a.progress = withProgress(a.progress, e)
	e.Choices.Losers, e.progress, e.garbds = s.GivenUpIDs(), a.progress, a.garbds
	return e
}

// remember adds what happens now to the entries. The caller holds the mutex.
func (a *Assistant) remember(e event) { a.entries = append(a.entries, entry{a.now(), e}) }

// Next returns the next step for the current state.
func (a *Assistant) Next() *steps.Move {
	e, err := a.Evidence()
	if err != nil {
		return &steps.Move{
			Situation: "memory", Name: "Earlier choices cannot be read", Kind: steps.Refused, Code: "choices-unreadable", Title: "Cannot read which side was given up before", Means: err.Error(),
			Will: []string{"Make that file readable. It records which side of a split brain was given up."},
		}
	}
	m := Next(e)
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if m.Kind == steps.Done {
		a.lastTry = lastTry{}
	}
	if m.Order != nil && m.Order.Action != service.RemoveCopy && e.Choices.removesACopy() {
		a.remember(needsNoRoom{})
	}
	if !a.holdsDone && e.Choices.Keep == "" { // otherwise the question has said so
		announceHolds(e, m)
	}
	return a.lastTry.explain(a.failed.apply(m))
}

// Answer records the answer to the move's question. Declarations must be typed exactly; the error says what is
// expected.
func (a *Assistant) Answer(m *steps.Move, text string) error {
	q := m.Question
	if q == nil {
		return errors.New("there is no question to answer here")
	}
	text = strings.TrimSpace(text)
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if (q.Words == "" || text != q.Words) && !slices.Contains(q.Answers, text) {
		expected := form.Answers(q.Words, q.Answers)
		return fmt.Errorf("%q is not a valid answer here; expected: %s", model.Printable(text, 80), expected)
	}
	a.failed = failedStep{} // the answer changes what the step rests on
	switch q.Need {
	case steps.NeedWords:
		return a.declare(m, text)
	case steps.NeedTransfer:
		a.remember(choseWay{q.Nodes[0], text})
	case steps.NeedMended:
		a.answerFixed(q, text)
	case steps.NeedSide:
		return a.choose(m, text)
	}
	return nil
}

func (a *Assistant) declare(m *steps.Move, text string) error {
	q, phrases := m.Question, []string{text}
	switch {
	case m.Code == codeRepair && text == repairedWords:
		return a.markRepaired(m.Node)
	case q.Dead && len(q.Answers) > 1 && text == q.Answers[0] && q.Words != "":
		phrases = q.Answers[1:] // see declareTogether
	}
	seqno := int64(-1)
	for _, n := range a.Runner.Latest().Nodes {
		seqno = max(seqno, n.Status().LastCommitted.Or(-1))
	}
	for _, words := range phrases {
		a.remember(declared{words, q.Dead, seqno})
	}
	return nil
}

// answerFixed lets the node be started again, with its data or by SST, or leaves it out.
func (a *Assistant) answerFixed(q *steps.Question, text string) {
	id := q.Nodes[0]
	switch text {
	case waySST:
		a.remember(choseWay{id, waySST})
	case actions.Fixed:
	default:
		a.remember(declared{words: text, dead: true})
		return
	}
	a.remember(fixedStart{id, q.Attempt})
}

// choose keeps a side, and records which nodes were given up.
func (a *Assistant) choose(asked *steps.Move, answer string) error {
	w := newWorld(a.evidence().asShown())
	name := strings.TrimPrefix(answer, keepOnly)
	keep, losers := w.resolveChoice(name)
	if keep == "" {
		return fmt.Errorf("%s is no longer on any side", model.Printable(name, 80))
	}
	if !slices.Equal(w.askSide(w.open).Question.Nodes, asked.Question.Nodes) {
		return errors.New("the sides have changed since the question was shown; read it again")
	}
	if err := a.Runner.GiveUp(losers); err != nil {
		return err
	}
	kept := w.where(func(n *node) bool { return !slices.Contains(losers, n.ID) })
	outside := kept.where(func(n *node) bool { return n.ID != keep && n.state != inPrimary })
	a.remember(choseSide{named: keep, kept: ids(kept), losers: losers, outside: ids(outside)})
	a.own.read, a.holdsDone = "", false
	return nil
}

// Start runs the plan of a confirmed move, after rereading everything it depends on. If the next step has changed by
// then, it runs nothing and returns that step.
func (a *Assistant) Start(ctx context.Context, m *steps.Move) (steps.Run, *steps.Move) {
	if m.Kind != steps.Act {
		return nil, m
	}
	a.startHolds(ctx, m)
	if a.Hosts.Known() && !movesClients(*m.Order) { // a host that hangs must not keep clients on the wrong side
		a.awaitHolds(ctx, m.Order.Node) // a late hold would outlast the node's start
		var recent time.Duration
		if m.Agreed && m.Order.Action == service.Start { // the run reads its own host again, under the lock
			recent = recentReading
		}
		a.reread(ctx, a.dependencies(m), recent)
		a.readArbitrators(ctx, 0)
	}
	now := a.awaitTurn(ctx, m)
	if ctx.Err() != nil {
		return nil, now
	}
	if now.ID() != m.ID() {
		a.noteNotRun(m, "Something else came first: "+now.Title)
		return nil, now
	}
	if err := a.recordGivenUp(now); err != nil {
		a.noteNotRun(m, err.Error())
		return nil, &steps.Move{Situation: m.Situation, Name: m.Name, Kind: steps.Refused, Code: "choices-unwritable", Title: m.Title, Means: err.Error(), Found: m.Found}
	}
	plan := now.Plan
	if !slices.EqualFunc(plan.Steps, m.Plan.Steps, func(a, b actions.Step) bool { return a.Text == b.Text }) {
		plan = m.Plan // file names contain the time: run exactly what was shown
	}
	run := a.Runner.Start(ctx, plan)
	if n := a.Runner.Latest().Node(m.Order.Node); m.Order.Action == service.Stop && n != nil && !n.Up() {
		time.AfterFunc(stopTimeout, run.Cancel)
	}
	return run, nil
}

// recentReading is the age up to which a reading serves a start that follows straight on an earlier step.
const recentReading = 15 * time.Second

// stopTimeout is how long an unresponsive server gets to react to a stop. One that is looking for its group ignores it;
// once that is known, it can be killed.
const stopTimeout = 20 * time.Second

// dependencies returns the nodes whose hosts a move depends on: its own, all unreachable ones, and their donors.
func (a *Assistant) dependencies(m *steps.Move) []*model.Node {
	s := a.Runner.Latest()
	if s == nil {
		return nil
	}
	needed := func(n *model.Node) bool { return !n.Up() || m.Order != nil && n.ID == m.Order.Node }
	return actions.WithDonors(s, model.NodesWhere(s.Nodes, needed))
}

// Ended records the result of a run and the host readings taken during it. The reading of its node expires if the run
// has failed, or has changed what a poll does not measure again.
func (a *Assistant) Ended(m *steps.Move, result actions.Result, told []*inventory.Reading) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	o, before := *m.Order, a.readings[m.Order.Node]
	wasHeld := before != nil && before.State != nil && before.State.Hold != ""
	a.store(told)
	ended := stepEnded{Order: o, covers: m.Covers, result: result, givenUp: a.Runner.Latest().GivenUp(o.Node)}
	ended.ownHold = !wasHeld && !asksForSide(m.Instead)
	if replaces(o) || o.Action == service.Start {
		ended.name, ended.copies = m.Plan.Steps[0].Name, service.Copies(m.Plan)
	}
	if o.Action == service.RemoveCopy {
		ended.copyDir = service.CopyOf(m.Plan)
	}
	a.remember(ended)
	a.failed, a.lastTry = a.failed.after(o, result), lastTry{o, a.now(), result}
	a.left = a.left.With(result.Left...)
	switch {
	case result.Stage != actions.Done, o.Action == service.RemoveCopy, o.Action == service.TakeBack:
		a.expire(o.Node)
	case replaces(o):
		a.own.read, a.own.lines = "", nil
	}
}

// recordGivenUp persists whose writes a move gives up, before it runs: a node of the losing side that is stopped, or
// one that was declared lost.
func (a *Assistant) recordGivenUp(m *steps.Move) error {
	e, err := a.Evidence()
	if err != nil {
		return err
	}
	w := newWorld(e)
	lost := slices.Concat(w.givenUpBy(*m.Order), w.joinedLosers())
	if w.startsHistory(*m.Order) {
		a.mutex.Lock()
		a.remember(startedHistory{w.containedIn(m.Order.Node)})
		a.mutex.Unlock()
	}
	if len(m.Sides) > 1 && m.Order.Action == service.Stop {
		lost = append(lost, m.Order.Node)
	}
	losers := e.Choices.Losers
	for _, id := range lost {
		losers = lists.AppendNew(losers, id)
	}
	if len(losers) == len(e.Choices.Losers) {
		return nil
	}
	return a.Runner.GiveUp(losers)
}
