package dialogs

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// proposal is an action awaiting confirmation. Its plan is rebuilt with every
// snapshot, so that what is confirmed is what is run.
type proposal interface {
	// Plan returns the current plan and what has changed since the selection, such as a thread that has ended.
	Plan(*model.Snapshot) (p *actions.Plan, changes []string)
	Demand() model.Subject
	// Run is called once the plan is confirmed.
	Run(*console.Console, *actions.Plan) tea.Cmd
}

// hostReader is a proposal that must read hosts before it has a plan.
type hostReader interface {
	proposal
	// Pending describes what the plan is waiting for, or returns "" once it is ready.
	Pending() string
	// Next reads whatever is missing or stale.
	Next(*console.Console) tea.Cmd
}

// chooser is a proposal with variants.
type chooser interface {
	choices() (labels []string, chosen *int)
}

// printer is a proposal that may have statements for a person to run.
type printer interface{ printed() []string }

// Annotator is a proposal that adds lines below the title of its plan.
type Annotator interface{ About(*console.Env) []string }

// Placer is a mode that knows where it stands in a series of steps, as in "step 4 of 7". Its plans and runs say so too.
type Placer interface{ Place() string }

func placeOf(under console.Mode) string {
	if p, ok := under.(Placer); ok {
		return p.Place()
	}
	return ""
}

// procedureStep is a proposal that is the next step of a procedure, whose screen stands around the box.
type procedureStep interface {
	Move() *steps.Move
	// Alternative returns the title of the step that can be taken instead, or "".
	Alternative() string
	ShowAlternative(*console.Console)
	Around(s *console.Console, box []string, width, height int) []string
	// Scroller scrolls the reasons below the box.
	Scroller() *console.Scroller
	Leave(*console.Console)
}

// titler is a proposal that redacts its own title.
type titler interface{ Title(*console.Env) string }

// DialogMode shows a plan and asks for confirmation. The default is no: only y or the required word runs the plan.
type DialogMode struct {
	console.Scroller
	console.Question
	Proposal     proposal
	under        console.Mode // the mode to return to
	Plan         *actions.Plan
	changes      []string
	InitialSteps int // number of steps when the dialog opened
	// The confirmation level never drops while the dialog is open, or a y in a half-typed word would confirm.
	level      actions.Level
	word       string
	typed      console.Input
	mistyped   string // what was typed instead of the word
	listAll    bool   // every check and statement is listed
	justOpened bool   // Tab has just listed them, so the next drawing scrolls there
	askedWord  bool   // it has asked for the word, which may still be typed after the plan is refused
	cramped    bool   // the screen has no room for the title, the question and a line of the plan
	staleFor   string // how long the feed has been silent
	pending    string // what the plan is waiting for; empty once it is ready
}

var (
	_ console.SnapshotListener = (*DialogMode)(nil)
	_ console.Demander         = (*DialogMode)(nil)
	_ console.Fetcher          = (*DialogMode)(nil)
)

// Propose opens the dialog for an action.
func Propose(s *console.Console, of proposal) {
	m := &DialogMode{Proposal: of, under: s.Mode}
	m.Ask(s.Now())
	m.OnSnapshot(s)
	m.InitialSteps = len(m.Plan.Steps)
	s.Mode = m
}

// OnSnapshot rebuilds the plan, even while the display is paused: actions always use the newest data.
func (m *DialogMode) OnSnapshot(s *console.Console) {
	m.Plan, m.changes = m.Proposal.Plan(s.Present())
	s.LearnPlan(m.Plan)
	if m.pending != "" {
		m.InitialSteps = len(m.Plan.Steps)
		m.Ask(s.Now()) // the user has not seen the plan yet
	}
	m.pending = ""
	if p, ok := m.Proposal.(hostReader); ok {
		m.pending = p.Pending()
	}
	if m.Plan.Level >= m.level {
		m.level, m.word = m.Plan.Level, m.Plan.Word
	}
	if m.waiver() != nil && m.level < actions.LevelNode {
		m.level, m.word = actions.LevelNode, m.Plan.Word
	}
	if m.pending == "" && m.level > actions.LevelYes && m.refusal() == "" {
		m.askedWord = true
	}
}

// Demand returns the data to poll while this is shown.
func (m *DialogMode) Demand() model.Subject { return m.Proposal.Demand() }

// Next reads what the plan still needs.
func (m *DialogMode) Next(s *console.Console) tea.Cmd {
	if p, ok := m.Proposal.(hostReader); ok {
		return p.Next(s)
	}
	return nil
}

// refusal returns why the plan cannot run now, or "".
func (m *DialogMode) refusal() string {
	switch why := m.Plan.Refusal(); {
	case why != "":
		return why
	case m.staleFor != "":
		return "no data from the cluster for " + m.staleFor + ": this may be outdated"
	case len(m.Plan.Steps) == 0:
		return "nothing left to do"
	case m.level > actions.LevelYes && m.word == "":
		return "there is no name to confirm with"
	case m.cramped:
		return "the screen is too small to show this plan"
	}
	return ""
}

// Press handles a key press.
func (m *DialogMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	m.staleFor = s.StaleFor()
	if m.navigate(s, k) {
		return nil
	}
	if k.String() != "esc" && m.TooSoon(s) && !m.isTyping(k) {
		return nil
	}
	switch why := m.refusal(); {
	case m.pending != "" && k.String() != "esc":
	case m.pending != "":
		m.Leave(s, "nothing was done")
	case why != "" && m.waiver() != nil && k.String() != "esc":
		m.typeWaiver(s, k)
	case why != "":
		return m.pressRefused(s, k, why)
	case k.String() == "esc":
		m.Leave(s, "nothing was done")
	case m.level > actions.LevelYes:
		return m.typeConfirmation(s, k)
	case k.String() == "y":
		return m.Run(s)
	case k.String() == "enter": // it is pressed by habit, and answers nothing here
	default: // text that was meant for something else must not get as far as its first y
		m.Leave(s, "nothing was done")
	}
	return nil
}

// pressRefused copies the statements that a person can run in place of the plan for y, and leaves for other keys.
func (m *DialogMode) pressRefused(s *console.Console, k tea.KeyPressMsg, why string) tea.Cmd {
	if p, prints := m.Proposal.(printer); prints && k.String() == "y" && len(p.printed()) > 0 && !s.Privacy {
		return s.CopyText("the statements", strings.Join(p.printed(), "\n")+"\n")
	}
	m.leaveRefused(s, k, why)
	return nil
}

// navigate handles the keys that answer nothing.
func (m *DialogMode) navigate(s *console.Console, k tea.KeyPressMsg) bool {
	step, isStep := m.Proposal.(procedureStep)
	if isStep && step.Alternative() != "" && len(m.typed.Text) == 0 && k.String() == strings.ToLower(m.alternativeKey()) {
		step.ShowAlternative(s)
		return true
	}
	switch k.String() {
	case "up", "down", "pgup", "pgdown", "home", "end":
		m.scroller().Press(s, k)
	case "tab":
		m.listAll, m.Top = !m.listAll, 0
		m.justOpened = m.listAll
	case "left":
		return m.choose(s, -1)
	case "right":
		return m.choose(s, 1)
	case "*", "+":
		if p, sweeps := m.Proposal.(*sweepProposal); !sweeps || !p.toggle(k.String()) {
			return false
		}
		m.OnSnapshot(s)
	default:
		return false
	}
	return true
}

// scroller returns what the keys scroll: the form, or the reasons of its step if the form is all in view.
func (m *DialogMode) scroller() *console.Scroller {
	if step, ok := m.Proposal.(procedureStep); ok && m.Lines <= m.Height {
		return step.Scroller()
	}
	return &m.Scroller
}

// alternativeKey returns the key that shows the alternative to a step. It cannot be the first letter of the answer.
func (m *DialogMode) alternativeKey() string {
	if m.level > actions.LevelYes && strings.HasPrefix(m.word, "i") {
		return "Right"
	}
	return "i"
}

func (m *DialogMode) choose(s *console.Console, by int) bool {
	c, offers := m.Proposal.(chooser)
	if offers {
		labels, chosen := c.choices()
		*chosen = max(min(*chosen+by, len(labels)-1), 0)
		m.OnSnapshot(s)
	}
	return offers
}

// leaveRefused closes a refused plan. The refusal to kill the query of an idle thread says to press X, so that goes on.
func (m *DialogMode) leaveRefused(s *console.Console, k tea.KeyPressMsg, why string) {
	if m.askedWord && k.String() != "esc" && k.String() != "enter" { // the rest of the word would act as keys
		return
	}
	if k.String() != "X" || m.Plan == nil || m.Plan.Action != "kill-query" {
		m.Leave(s, humanize.Join("Nothing was run.", s.RedactPlan(why)))
		return
	}
	s.Mode = m.under
	killConnection(s)
}

// isTyping reports whether k edits the confirmation word. Such keys are harmless, so they are accepted at once and a
// fast typist loses no letters.
func (m *DialogMode) isTyping(k tea.KeyPressMsg) bool {
	return m.level > actions.LevelYes && m.pending == "" && k.String() != "enter" && m.refusal() == ""
}

func (m *DialogMode) typeConfirmation(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	if k.String() != "enter" {
		m.mistyped = ""
		m.typed.Press(k)
		return nil
	}
	if text := string(m.typed.Text); text != m.word {
		m.mistyped, m.typed.Text = text, nil
		return nil
	}
	return m.Run(s)
}

// Run closes the dialog and runs the confirmed plan.
func (m *DialogMode) Run(s *console.Console) tea.Cmd {
	s.Mode = m.under
	return m.Proposal.Run(s, m.Plan)
}

// Leave closes the dialog and shows a message in the footer.
func (m *DialogMode) Leave(s *console.Console, say string) {
	s.Mode = m.under
	if step, ok := m.Proposal.(procedureStep); ok {
		step.Leave(s)
		return
	}
	s.Notify(say)
}
