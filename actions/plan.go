package actions

import (
	"cmp"
	"errors"
	"slices"

	"github.com/galeratop/galeratop/model"
)

// ErrNodeGone refuses plans for a node that the snapshot no longer has.
var ErrNodeGone = errors.New("this node is no longer known")

// Level is how strict the confirmation is.
type Level int

// The levels of confirmation.
const (
	LevelNone    Level = iota // changes nothing
	LevelYes                  // y; no is the default
	LevelNode                 // the node's name, typed
	LevelCluster              // the cluster's name, typed
)

// Verdict is the result of checking a precondition.
type Verdict int

// The verdicts. Unknown refuses like Failed: unreachable is not dead.
const (
	Unknown Verdict = iota
	Met
	Failed
	Waived // not met, but overridden by a typed phrase
)

// CheckID identifies a precondition within a plan.
type CheckID struct {
	Name   string // for one that may come and go ahead of others
	Number int    // for the rest: its position among them, from 1
}

// Check is one precondition with what was found.
type Check struct {
	// ID is the same for this precondition each time its plan is rebuilt; see Plan.Add.
	ID       CheckID
	Text     string // the requirement: "no Primary Component exists anywhere"
	Evidence string // what was found: "db1, db2 and db3 answer non-Primary"
	Verdict  Verdict
	// Waivers override the precondition once all their phrases are typed. If nil, it cannot be overridden.
	Waivers []Waiver
	// Code identifies why the precondition is not met; see RefusedAs.
	Code string
}

// Summary returns the precondition followed by its evidence, if any.
func (c *Check) Summary() string {
	if c.Evidence == "" {
		return c.Text
	}
	return c.Text + ": " + c.Evidence
}

// Require returns a check that is Met if ok, and Failed otherwise.
func Require(ok bool, text, evidence string) Check {
	if ok {
		return Check{Text: text, Evidence: evidence, Verdict: Met}
	}
	return Check{Text: text, Evidence: evidence, Verdict: Failed}
}

// Unproven returns a check that could not be decided, which also blocks the plan.
func Unproven(text, evidence string) Check {
	return Check{Text: text, Evidence: evidence, Verdict: Unknown}
}

// Step is one statement or command on one node.
type Step struct {
	Node  string // ID
	Name  string // the node's display name
	Text  string // exactly what is run, secrets left out
	About string // its purpose; "" if obvious from Text
	// Balancer names the load balancer that Text is sent to; "" if it goes to the node.
	Balancer string
	// Sets is the global variable that Text changes. Only the actions of package nodes say so.
	Sets Assignment

	Target int // index in the plan's subject; -1 for a preparatory step
}

// Assignment is the new value of a global variable.
type Assignment struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Where returns the name of what the step is sent to.
func (s *Step) Where() string { return cmp.Or(s.Balancer, s.Name) }

// Place is a pool of a load balancer.
type Place struct {
	Balancer string `json:"balancer"`
	Pool     string `json:"pool"`
}

// Exclusion is a selected target that the plan leaves out.
type Exclusion struct {
	Code   string // identifies the Reason
	What   string // "thread 7 on db1 (system user)"
	Reason string
	IsNode bool // What is the name of a node, and not a thread

	Target int // index in the plan's subject
}

// Plan is an action applied to one snapshot. The same plan is printed by a dry run, shown in the dialog and written to
// the audit log. It is plain data; Action names the code that runs it.
type Plan struct {
	Action   string // names the action in the audit log: "kill-query"
	Title    string // "Kill the query of thread 42 on db1"
	Part     string // ID of its procedure, if any
	Cluster  string
	Level    Level  // already raised for production
	Word     string // what has to be typed at LevelNode and LevelCluster
	Route    string // for host commands: the node's address and the transport
	Checks   []Check
	Steps    []Step
	Excluded []Exclusion
	// Predictions say what follows from the plan; see AddEffect.
	Predictions []Prediction
	Verify      string // how the effect is verified
	Undo        string // how it is undone; "" when it cannot be
	// Declared lists the phrases typed to override preconditions.
	Declared []string
	// By is the WatchLog.Name of the rule that ordered the plan; "" if a user did.
	By string
	// GivenUp are the names of nodes whose side of a split brain this plan gives up.
	GivenUp []string
	// Outside are the IDs of the nodes that the plan takes to be outside any Primary Component; see Run.Recheck.
	Outside []string
	// Places are where the plan takes its node out, or returns it. Those where somebody has done so before are not among them.
	Places []Place
	// Refused says why the plan may not be run; "" when it may.
	Refused string
	// Marks has, by their text, the sentences in which all that comes from clients and servers is marked; see Split.
	Marks map[string][]model.Mark

	Subject any // what the action works on; the type depends on the action
	// Host is the ID of the node whose host the plan works on. Replaces means an SST will replace its data.
	Host     string
	Replaces bool
	Tick     uint64
	Session  Session

	refusedCode string // set by Reject
}

// Refusal returns why the plan may not run: Refused, or the first precondition that is neither met nor waived. It
// returns "" if the plan may run.
func (p *Plan) Refusal() string {
	if p.Refused != "" {
		return p.Refused
	}
	for _, c := range p.Checks {
		if c.Verdict != Met && c.Verdict != Waived {
			return c.refusal()
		}
	}
	return ""
}

// CertainRefusal is like Refusal, but ignores preconditions that are merely unproven.
func (p *Plan) CertainRefusal() string {
	i := slices.IndexFunc(p.Checks, func(c Check) bool { return c.Verdict == Failed })
	if p.Refused != "" || i < 0 {
		return p.Refused
	}
	return p.Checks[i].refusal()
}

// ShortRefusal is like Refusal, but returns only the evidence, to fit in a list.
func (p *Plan) ShortRefusal() string {
	if i := p.RefusingCheck(); i >= 0 {
		return p.Checks[i].Evidence
	}
	return p.Refused
}

// RefusingCheck returns the index of the precondition that Refusal names. It is -1 if the plan may run, or is Refused.
func (p *Plan) RefusingCheck() int {
	if p.Refused != "" {
		return -1
	}
	return slices.IndexFunc(p.Checks, func(c Check) bool { return c.Verdict != Met && c.Verdict != Waived })
}

// refusal says what is wrong, and then what to do. So the evidence of an unmet precondition must be clear without its Text.
func (c *Check) refusal() string {
	return RemedyAfter(cmp.Or(c.Evidence, "it is not so that "+c.Text), c.Code)
}

// Stage is the state of a step or a whole run.
type Stage int

// The stages of a step. The last four are final.
const (
	Waiting Stage = iota
	Running
	Verifying // the server said OK, which proves nothing
	Done      // seen in new samples
	NotYet    // not seen in time; it may still come
	Stopped   // not run: the cluster changed, or the user cancelled
	Wrong     // the server refused, or the effect was not the expected one
)

// Progress is an update from a run.
type Progress struct {
	Step  int // index in the plan; -1 for the whole run
	Stage Stage
	Text  string // "gone after 0.4 s", "rolling back, about 20 s left"
	// Alarm marks the news that something is gone on which the step depends. Even a brief display shows that at once.
	Alarm bool
}

// Session describes the console that starts a run.
type Session struct {
	Cluster    string
	Production bool // every confirmation one level stricter
	ReadOnly   bool // all actions are refused
}

// Raise makes a level stricter for production.
func (s *Session) Raise(l Level) Level {
	if s.Production && l > LevelNone && l < LevelCluster {
		return l + 1
	}
	return l
}
