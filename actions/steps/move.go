package steps

import (
	"fmt"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
)

// Kind is the type of a move.
type Kind string

// The kinds of moves.
const (
	Ask     Kind = "ask"     // needs a reading or an answer first
	Act     Kind = "act"     // a plan to be confirmed
	Watch   Kind = "watch"   // something is under way, or is to be done by hand
	Done    Kind = "done"    // nothing is left to do
	Refused Kind = "refused" // nothing can be done from here
)

// Move is the next step and the evidence for it. All texts are safe to print.
type Move struct {
	Code      string // tells moves of one situation apart where their order or question does not
	Situation string // ID of the diagnosed situation
	Name      string // the situation's display name
	Kind      Kind
	Title     string           // the step in one line: "Bootstrap the cluster from db2"
	Node      string           // ID of the node it is about; "" when it is about several
	Found     []model.Evidence // what was found
	Sides     []Side           // of a split brain, the larger first
	Means     string           // what that means
	Will      []string         // what will happen
	Lost      []string         // what is lost or at risk, in sentences that need no label
	// Lossless is set if the step is known to lose no data. Anything in Lost overrules it.
	Lossless bool
	// Failed says why the last try of this very step came to nothing. Even the smallest screen shows it.
	Failed string
	// GivesUp lists the IDs of nodes that may lose writes, as described in Lost. When the user picks a side, that means
	// every node outside it.
	GivesUp []string
	// ByHand lists commands for the user to run: there is no host access, or they are those of the servers' manager.
	ByHand []ManualCommand

	Question *Question // for Ask, and for Refused if a typed phrase can override it
	Order    *Order    // for Act
	// Covers lists later steps that confirming this one also approves, as described in Will.
	Covers []Order
	// AlsoHolds is the sentence of Will that names the other nodes which this step holds. The smallest screen shows it.
	AlsoHolds string
	// Agreed says that the step was confirmed with an earlier one. It gives up no writes,
	// and runs without another confirmation. A reading of hosts needs none either.
	Agreed bool
	Plan   *actions.Plan // for Act: the plan for Order
	// Implied has those of the plan's declared words that nobody has typed, since an earlier answer covers them.
	Implied []string
	// Instead is the alternative, if any: when a Watch makes no progress, or to an Act that has a price.
	Instead *Move
	// Turns lists the nodes in processing order, if the procedure has one.
	Turns []Turn
	// Routine are those of Found that say no more than Turns or Sides do.
	Routine []model.Evidence
	// Then lists the steps that are expected after this one, for display. What is found on the way may change them.
	Then []string
	// Unattended means the procedure continues in the background until paused.
	Unattended bool
	// Recover means a recovery would remove the obstacle.
	Recover bool
	// Aborted marks a Done that ends the procedure before it is complete. Instead then undoes what is left, if anything.
	Aborted bool
	// Left has a sentence for each thing that stays out of service if the procedure goes no further.
	Left []string
}

// ID identifies a move by what it does or asks, whatever its wording. A confirmation or an answer counts only for the
// move with the ID that was shown.
func (m *Move) ID() string {
	parts := []any{m.Kind, m.Node}
	if q := m.Question; q != nil {
		parts = append(parts, q.Need, q.Nodes, q.Words, q.Answers, q.Attempt)
	}
	if m.Order != nil {
		parts = append(parts, *m.Order, m.Code) // a start by SST is not the start by IST that was confirmed
	}
	for i := 0; m.Plan != nil && i < len(m.Plan.Steps); i++ {
		parts = append(parts, m.Plan.Steps[i].Node, m.Plan.Steps[i].Target)
	}
	for _, c := range m.ByHand {
		parts = append(parts, c.Node, c.Line)
	}
	return fmt.Sprintln(parts...)
}

// Turn is the place of a node in the order.
type Turn struct {
	Name     string
	Address  string
	State    TurnState
	Status   string // of its server, in a few words; "" if irrelevant
	Position string // its replication position; "" if irrelevant
	Text     string // short outcome or forecast
}

// TurnState is a node's progress in a procedure.
type TurnState int

// The states of a turn.
const (
	Pending TurnState = iota
	Current
	Finished       // as planned
	FinishedAtCost // at a cost the plan tried to avoid
)

// ManualCommand is a command for the user to run.
type ManualCommand struct {
	Node string // name
	Line string // what to type on its host
	Why  string
	// Optional marks a command that is not part of the way out. Such commands come last.
	Optional bool
}

// Need is the type of a question.
type Need string

// The types of questions.
const (
	// NeedRead asks for a read-only inspection of the hosts through Guide.Read.
	NeedRead Need = "read"
	// NeedPosition asks to recover the positions of stopped servers, which briefly runs each in recovery mode. Call
	// Guide.Read once the user has typed one of Answers.
	NeedPosition Need = "position"
	NeedWords    Need = "words"  // the user types a phrase to declare something
	NeedSide     Need = "side"   // the user names a node on the side to keep
	NeedGo       Need = "go"     // start, resume or end a procedure
	NeedTransfer Need = "way"    // sst or ist: how a node comes back if no log shows where it was
	NeedMended   Need = "mended" // the user says that what made a start fail is dealt with, or takes another of Answers
)

// Question is a prompt whose answer goes to Guide.Answer.
type Question struct {
	Need    Need
	Text    string
	Nodes   []string // IDs of the nodes concerned
	Words   string   // for NeedWords: the exact phrase; "" if Answers applies
	Risk    string   // for NeedWords: what happens if the phrase is untrue; for NeedSide: an outage that may follow
	Dead    bool     // for NeedWords: the phrase declares a member dead
	Answers []string // what may be typed
	Attempt string   // ID of the failed start that the answer is about, if any
	// Does says what an answer does, for those that Text does not describe.
	Does map[string]string
}

// Side is one of several Primary Components.
type Side struct {
	Nodes     []string   `json:"nodes"`                 // IDs
	Names     string     `json:"names"`                 // "db1 and db2"
	History   string     `json:"history"`               // state UUID
	Seqno     model.Num  `json:"seqno"`                 // the highest committed on this side
	Writes    model.Real `json:"write_sets_per_second"` // of the whole side
	Clients   model.Num  `json:"clients"`               // connections, without galeratop's own and Monitors
	Monitors  int64      `json:"monitors,omitempty"`    // connections that look like those of another galeratop
	OwnWrites string     `json:"own_writes"`            // what is lost if another side is kept
	// Preferred is why this side counts as kept until a person has chosen; "" for the other sides.
	Preferred model.KeptBy `json:"preferred,omitempty"`
}

// Label returns the names of the side, with a mark if it is preferred.
func (s *Side) Label() string {
	switch s.Preferred {
	case "":
		return s.Names
	case model.KeptByDefault:
		return s.Names + " (preferred, a guess)"
	}
	return s.Names + " (preferred)"
}

// ClientsText returns the number of clients, and of the connections that were not counted as such.
func (s *Side) ClientsText() string {
	if s.Monitors == 0 {
		return s.Clients.Text()
	}
	return fmt.Sprintf("%s (and %d of galeratop's account)", s.Clients.Text(), s.Monitors)
}

// Order names an action and its node, before planning.
type Order struct {
	Node   string // ID
	Action string // the ID of an operation on the node's host, or of an action over SQL
}

// Blind is the situation in which too little is known. Its refusal may end with the next sample.
const Blind = "blind"

// NoLoss is what is said of a step that loses no data.
const NoLoss = "No data is lost in this step."

// LosesNothing reports whether the step is known to lose no data, and puts nothing else at risk.
func (m *Move) LosesNothing() bool { return m.Lossless && len(m.Lost) == 0 }

// Losses returns Lost, or NoLoss for a step that loses nothing.
func (m *Move) Losses() []string {
	if m.LosesNothing() {
		return []string{NoLoss}
	}
	return m.Lost
}
