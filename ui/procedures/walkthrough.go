package procedures

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
)

// Walkthrough shows a procedure step by step. Running work continues after its screen is closed.
type Walkthrough struct {
	console.Scroller
	guide         steps.Guide
	title         string
	returnHint    string          // how to return to it
	demand        model.Subject   // beyond that of any action
	statement     string          // the one that an index is for, in normal form
	open          bool            // visible, or beneath its plan dialog
	move          *steps.Move     // the next step; nil until known
	shownAt       time.Time       // when that step was first shown
	changed       string          // title of the step that a cluster change replaced while it was shown
	instead       bool            // the alternative to waiting is shown
	polledSnap    *model.Snapshot // the newest snapshot that the guide has seen
	polledStale   bool            // the feed was stale at the last poll
	polling       bool
	read          []string // IDs of nodes whose hosts the user asked to read
	rereading     bool     // hosts are being read again in the background
	busy          string   // the pending work; "" if there is none
	began         time.Time
	output        []string         // server output of the pending work
	run           *console.Running // the running step, or nil
	typed         console.Input
	errText       string
	keyNote       string             // why the last key did nothing
	cancelStart   context.CancelFunc // nil unless a confirmed step is being checked again
	held          bool               // Esc was pressed: nothing starts automatically until the next confirmation
	done          []doneStep
	marked        int  // index of the manual command to copy
	markedLine    int  // its line in the body
	scrollPending bool // scroll it into view
	unseen        bool // it stopped while the screen was closed
	keepsOut      bool // it has a node out of service, which clients may come to need
}

var (
	_ console.Demander = (*Walkthrough)(nil)
	_ dialogs.Holder   = (*Walkthrough)(nil)
	_ dialogs.Placer   = (*Walkthrough)(nil)
)

// Continuation is a message that applies the result of background work on the UI goroutine.
type Continuation func(*console.Console) tea.Cmd

func (w *Walkthrough) show(s *console.Console) {
	w.open, w.polledSnap, w.Top, w.unseen = true, nil, 0, false
	if w.busy == "" && !w.unattended() {
		w.move, w.changed = nil, ""
	}
	if last := len(w.done) - 1; last >= 0 && !w.stepRunning() && s.Now().Sub(w.done[last].at) > staleSteps {
		w.done = nil
	}
	s.Mode = w
}

// Demand returns the data that steps are derived from, while they are shown or go on in the background.
func (w *Walkthrough) Demand() model.Subject {
	if !w.follows() {
		return 0
	}
	return dialogs.PlanDemand | w.demand
}

// shown returns the step on the screen.
func (w *Walkthrough) shown() *steps.Move {
	if w.instead && w.move != nil && w.move.Instead != nil {
		return w.move.Instead
	}
	return w.move
}

func (w *Walkthrough) stepRunning() bool { return w.run != nil }

// unattended reports whether the procedure continues without the user.
func (w *Walkthrough) unattended() bool { return w.move != nil && w.move.Unattended }

// follows reports whether the next step is of interest.
func (w *Walkthrough) follows() bool { return w.open || w.unattended() || w.keepsOut }

// Poll asks the guide for the next step after each snapshot, and when the feed goes stale. It follows every message,
// so it is also where the form of a step opens.
func (w *Walkthrough) Poll(s *console.Console) tea.Cmd {
	w.propose(s)
	if w.polling || w.busy != "" || w.stepRunning() {
		return nil
	}
	if !w.follows() {
		if s.Latest != nil && !slices.ContainsFunc(s.Latest.Findings, Recoverable) {
			w.done = nil // the incident has ended while the screen was closed
		}
		return nil
	}
	quiet := s.StaleFor() != ""
	if s.Latest == nil || s.Latest == w.polledSnap && quiet == w.polledStale {
		return nil
	}
	w.polling, w.polledSnap, w.polledStale = true, s.Latest, quiet
	g, ctx := w.guide, s.Ctx
	return func() tea.Msg {
		g.Refresh(ctx)
		m := g.Next()
		//nolint:contextcheck // the console has ctx
		return Continuation(func(s *console.Console) tea.Cmd { return w.applyPoll(s, m) })
	}
}

// applyPoll shows a step that came from polling rather than from user input.
func (w *Walkthrough) applyPoll(s *console.Console, m *steps.Move) tea.Cmd {
	w.polling = false
	if w.busy != "" || w.stepRunning() {
		return nil // work started since the poll determines the next step
	}
	if cmd := w.RereadStaleHosts(s, m); cmd != nil {
		return cmd
	}
	w.SetMove(s, m, true)
	return w.autoStart(s)
}

// advance shows the step that follows from user input.
func (w *Walkthrough) advance(s *console.Console, m *steps.Move) tea.Cmd {
	w.busy = ""
	w.SetMove(s, m, false)
	return w.autoStart(s)
}

// autoStartDelay is how long a step is shown before it starts automatically.
const autoStartDelay = 2 * time.Second

// autoStart runs a step that an earlier confirmation covers. Unless the step is unattended, the user first gets time to
// read it and press Esc.
func (w *Walkthrough) autoStart(s *console.Console) tea.Cmd {
	m := w.shown()
	if m.Agreed && m.Kind == steps.Ask {
		if s.Mode != console.Mode(w) {
			return nil
		}
		return w.readHosts(s, m.Question, "reading hosts")
	}
	if !m.Agreed || !m.Unattended && (w.changed != "" || s.Mode != console.Mode(w) || s.Now().Sub(w.shownAt) < autoStartDelay) {
		return nil
	}
	return w.startStep(s, m.Plan)
}

// Hold keeps steps from starting automatically.
func (w *Walkthrough) Hold() {
	if w.held = !w.unattended(); w.held && w.move != nil {
		w.move = w.applyHold(w.move)
	}
}

// applyHold returns m, with its earlier confirmation revoked if the user has pressed Esc since.
func (w *Walkthrough) applyHold(m *steps.Move) *steps.Move {
	if !w.held || !m.Agreed || m.Unattended {
		return m
	}
	out := *m
	out.Agreed = false
	return &out
}

// beginStep clears what belonged to the step before, which may be nil.
func (w *Walkthrough) beginStep(s *console.Console, before *steps.Move, news bool) {
	w.shownAt, w.errText, w.marked, w.Top = s.Now(), "", 0, 0
	w.typed.Text, w.keyNote = nil, ""
	switch {
	case !news, isPassive(w.shown()), w.startsSoon(): // a step that is confirmed already takes no answer
		w.changed = ""
	case before != nil && needsDecision(before):
		w.changed = before.Title
	}
}

// SetMove shows a step. Input typed for the previous one must not be taken
// as an answer to this one.
func (w *Walkthrough) SetMove(s *console.Console, m *steps.Move, news bool) {
	before := w.shown()
	w.unseen = w.unseen || !w.open && w.unattended() && !m.Unattended
	if w.move != nil && w.move.Kind == steps.Done && m.Kind != steps.Done {
		w.done = nil // this is another incident
	}
	w.move = w.applyHold(m)
	if m.Situation == alter.Procedure { // an answer can turn it into the opposite change
		w.title = m.Name
	}
	if m.Turns != nil {
		w.keepsOut = len(m.Left) > 0
	}
	w.instead = w.instead && keepsAlternative(m, before)
	same := before != nil && StepID(before) == StepID(w.shown())
	if !same {
		w.beginStep(s, before, news)
	}
	d, ok := s.Mode.(*dialogs.DialogMode)
	if !ok {
		return
	}
	if _, ok := d.Proposal.(*stepProposal); ok && same {
		d.OnSnapshot(s)
	} else if ok {
		s.Mode = w
	}
}

// keepsAlternative reports whether the alternative that was shown is still offered. After an abort there is nothing else
// to go back to, so the undo stays on screen when its step changes.
func keepsAlternative(m, shown *steps.Move) bool {
	return shown != nil && m.Instead != nil && (m.Aborted || StepID(m.Instead) == StepID(shown))
}

// RereadStaleHosts silently rereads hosts whose readings expire while the user is deciding on a step, so that the step
// stays on the screen. It changes nothing on the hosts.
func (w *Walkthrough) RereadStaleHosts(s *console.Console, next *steps.Move) tea.Cmd {
	now := w.shown()
	if now == nil || !needsDecision(now) || next.Kind != steps.Ask || next.Question.Need != steps.NeedRead {
		return nil
	}
	if slices.ContainsFunc(next.Question.Nodes, func(id string) bool { return !slices.Contains(w.read, id) }) {
		return nil
	}
	if w.rereading {
		return func() tea.Msg { return nil }
	}
	w.rereading = true
	g, ctx := w.guide, s.Ctx
	return func() tea.Msg {
		g.Read(ctx, next.Question, nil)
		m := g.Next()
		return Continuation(func(s *console.Console) tea.Cmd {
			if w.rereading = false; w.busy == "" && !w.stepRunning() {
				w.SetMove(s, m, true)
			}
			return nil
		})
	}
}

// needsDecision reports whether a key pressed for this step could mean something
// else for another step.
func needsDecision(m *steps.Move) bool {
	switch m.Kind {
	case steps.Ask:
		return m.Question.Need != steps.NeedRead
	case steps.Act:
		return !m.Agreed
	}
	return m.Question != nil || len(m.ByHand) > 0
}

// isPassive reports whether a step neither takes an answer nor runs anything, so that no key can be mistaken.
func isPassive(m *steps.Move) bool {
	ends := m.Kind == steps.Done && m.Instead == nil
	return ends || (m.Kind == steps.Watch && !needsDecision(m))
}

// StepID identifies a step; its texts can change while it stays the same step.
func StepID(m *steps.Move) string { return m.Situation + " " + m.ID() }
