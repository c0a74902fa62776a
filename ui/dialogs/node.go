package dialogs

import (
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// NodePicker is a pane in which a node can be selected.
type NodePicker interface {
	// PickedNode returns the ID of the node under the cursor, or "".
	PickedNode() string
}

// NodeKeys returns the bindings for node actions, or nil if the pane cannot select a node. They also work in read-only
// mode, where the menu shows the refusals.
func NodeKeys(s *console.Console) []console.Action {
	p, ok := s.Pane().(NodePicker)
	if !ok {
		return nil
	}
	return []console.Action{
		console.Do("actions on the selected node", func(s *console.Console) {
			if id := p.PickedNode(); id != "" {
				openActions(s, id)
				return
			}
			openPick(s)
		}, "a").Detail("desync, drain, settings, stop, start, SST; shows the plan and asks first").InFooter("actions").Unless(func() string {
			if len(s.Snap.Nodes) == 0 {
				return "no nodes known yet"
			}
			return ""
		}),
		console.Act("preflight", func(s *console.Console) tea.Cmd {
			return openPreflight(s, s.Snap.Node(p.PickedNode()))
		}, "p").Detail("what starting or restarting the selected node would do, checked on its host").Unless(func() string {
			if s.Snap.Node(p.PickedNode()) == nil {
				return "no node selected"
			}
			return whyNoPreflight(s)
		}),
	}
}

// ActionDemand is the data of the servers that is needed to plan node actions.
const ActionDemand = model.SubjectVariables | model.SubjectMembers

// PlanDemand adds the hosts. With SubjectUsage they are read every second, and so are the links between them.
const PlanDemand = ActionDemand | model.SubjectUsage

// startAction prompts for the action's value or opens its plan. A refused plan opens too: it shows the reason and may
// become runnable.
func startAction(s *console.Console, node string, choice *actions.NodeChoice) {
	switch why := s.WhyReadOnly(); {
	case why != "":
		s.Notify(choice.Name + ": " + why)
	case choice.OnHost:
		Propose(s, &hostProposal{cache: &s.HostCache, hosts: s.Runner.Hosts(), node: node, id: choice.ID, allHosts: choice.AllHosts, session: s.Session()})
	case choice.NeedsValue:
		s.Mode = newActionPrompt(s, node, choice.ID)
	default:
		Propose(s, &ChangeProposal{Node: node, id: choice.ID, Session: s.Session(), changedAt: lastChange(s, node)})
	}
}

// choiceOf looks up a node action. It returns nil if the server does not support it.
func choiceOf(s *console.Console, node, id string) *actions.NodeChoice {
	all := append(nodes.Choices(s.Present(), s.Session(), node), s.HostChoices(node)...)
	if i := slices.IndexFunc(all, func(c actions.NodeChoice) bool { return c.ID == id }); i >= 0 {
		return &all[i]
	}
	return nil
}

// ChangeProposal is an action on a node awaiting confirmation.
type ChangeProposal struct {
	Node, id, value string
	Session         actions.Session
	// First is the plan to confirm; the values it changes must stay as they were when it was built. While it is
	// refused, every snapshot replaces it.
	First *actions.Plan
	last  *actions.Plan
	// initialChecks are the preconditions at the time the dialog opened.
	initialChecks []actions.Check
	// changedAt is the snapshot time at which this console last changed the plan's target; zero if never.
	changedAt   time.Time
	ExtraDemand model.Subject // in addition to PlanDemand
}

var _ declarer = (*ChangeProposal)(nil)

// Demand returns the data the plan needs.
func (c *ChangeProposal) Demand() model.Subject { return PlanDemand | c.ExtraDemand }

// Plan rebuilds the plan from a snapshot.
func (c *ChangeProposal) Plan(now *model.Snapshot) (*actions.Plan, []string) {
	p, changes := c.build(now)
	c.last = p
	return p, changes
}

func (c *ChangeProposal) build(now *model.Snapshot) (*actions.Plan, []string) {
	var p *actions.Plan
	switch {
	case c.First == nil:
		p = nodes.Plan(now, c.Session, c.Node, c.id, c.value)
	case c.First.Refusal() != "" && len(c.First.Declared) == 0:
		p = actions.PlanAfresh(now, c.Session, c.First)
	default:
		return c.replan(now)
	}
	c.First = p
	// A plan that may run is held too: from old values, a drain right after a resync would leave out its desync.
	if n := now.Node(c.Node); n != nil && n.Up() && c.settingsStale(n) {
		p.Refused = "the settings of " + n.Name + " have changed and are being reread; this takes a few seconds"
		return p, nil
	}
	if c.initialChecks == nil {
		c.initialChecks = p.Checks
	}
	return p, ChangedChecks(c.initialChecks, p.Checks)
}

// lastChange returns when a recent run of this console has set a variable of a node, or zero.
func lastChange(s *console.Console, node string) time.Time {
	sets := func(step actions.Step) bool { return step.Node == node && step.Sets.Name != "" }
	for _, r := range slices.Backward(s.Runs) {
		if slices.ContainsFunc(r.Plan.Steps, sets) {
			return r.Until
		}
	}
	return time.Time{}
}

// settingsStale reports whether the settings of a node were read before this console
// changed them.
func (c *ChangeProposal) settingsStale(n *model.Node) bool {
	read := n.Sample.Slow.Variables
	return !c.changedAt.IsZero() && (read == nil || !read.At.After(c.changedAt))
}

// replan rebuilds a plan that was runnable before.
func (c *ChangeProposal) replan(now *model.Snapshot) (*actions.Plan, []string) {
	p := actions.Replan(now, c.Session, c.First)
	p.Title = c.First.Title
	return p, ChangedChecks(c.initialChecks, p.Checks)
}

// ChangedChecks lists the preconditions whose result has changed.
func ChangedChecks(before, now []actions.Check) []string {
	var out []string
	for i := range now {
		c := &now[i]
		at := slices.IndexFunc(before, func(b actions.Check) bool { return b.ID == c.ID })
		switch met := c.Verdict == actions.Met; {
		case at < 0 || (before[at].Verdict == actions.Met) == met || c.Verdict == actions.Waived:
		case met:
			out = append(out, "now true: "+c.Summary())
		default:
			out = append(out, "no longer true: "+c.Summary())
		}
	}
	return out
}

// Run starts the plan and returns to where the menu was opened.
func (c *ChangeProposal) Run(s *console.Console, p *actions.Plan) tea.Cmd {
	s.Mode = baseMode(s.Mode)
	return Start(s, p)
}

// stacked is a menu or prompt that closes when the plan it leads to is run.
type stacked interface{ Below() console.Mode }

// baseMode returns the mode beneath a stack of menus and prompts.
func baseMode(m console.Mode) console.Mode {
	for {
		u, ok := m.(stacked)
		if !ok {
			return m
		}
		m = u.Below()
	}
}
