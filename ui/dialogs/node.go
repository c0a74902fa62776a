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
		console.Do("actions on the selected node: desync, drain, settings, stop, start, SST; shows the plan and asks first", func(s *console.Console) {
			if id := p.PickedNode(); id != "" {
				openActions(s, id)
				return
			}
			openPick(s)
		}, "a").Footed("actions").Unless(func() string {
			if len(s.Snap.Nodes) == 0 {
				return "no nodes known yet"
			}
			return ""
		}),
		console.Act("preflight: what starting or restarting the selected node would do, checked on its host", func(s *console.Console) tea.Cmd {
			return openPreflight(s, s.Snap.Node(p.PickedNode()))
		}, "p").Unless(func() string {
			if s.Snap.Node(p.PickedNode()) == nil {
				return "no node selected"
			}
			return unasked(s)
		}),
	}
}

// ActionDemand is the data needed to plan node actions.
const ActionDemand = model.SubjectVariables | model.SubjectMembers

// startAction prompts for the action's value or opens its plan. A refused plan opens too: it shows the reason and may
// become runnable.
func begin(s *console.Console, node string, choice *actions.NodeChoice) {
	switch why := s.Powerless(); {
	case why != "":
		s.Say(choice.Name + ": " + why)
	case choice.OnHost:
		Propose(s, &hosting{desk: &s.Desk, hosts: s.Runner.Hosts(), node: node, id: choice.ID, all: choice.Everywhere, session: s.Session()})
	case choice.Asks:
		s.Mode = newAsk(s, node, choice.ID)
	default:
		Propose(s, &Changing{Node: node, id: choice.ID, Session: s.Session()})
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

// Changing is an action on a node awaiting confirmation.
type Changing struct {
	Node, id, value string
	Session         actions.Session
	// First is the plan to confirm; the values it changes must stay as they were when it was built. While it is
	// refused, every snapshot replaces it.
	First *actions.Plan
	last  *actions.Plan
	// initialChecks are the preconditions at the time the dialog opened.
	shown []actions.Check
	// changedAt is the snapshot time at which this console last changed the plan's target; zero if never.
	since time.Time
	Also  model.Subject // in addition to ActionDemand
}

var _ declarer = (*Changing)(nil)

// Demand returns the data the plan needs.
func (c *Changing) Demand() model.Subject { return ActionDemand | c.Also }

// Plan rebuilds the plan from a snapshot.
func (c *Changing) Plan(now *model.Snapshot) (*actions.Plan, []string) {
	p, changes := c.work(now)
	c.last = p
	return p, changes
}

func (c *Changing) work(now *model.Snapshot) (*actions.Plan, []string) {
	var p *actions.Plan
	switch {
	case c.First == nil:
		p = nodes.Plan(now, c.Session, c.Node, c.id, c.value)
	case c.First.Refuse() != "" && len(c.First.Declared) == 0:
		p = actions.Anew(now, c.Session, c.First)
	default:
		return c.again(now)
	}
	c.First = p
	if n := now.Node(c.Node); n != nil && n.Up() && p.Refuse() != "" && c.outdated(n) {
		p.Refused = "the settings of " + n.Name + " have changed and are being reread; this takes a few seconds"
		return p, nil
	}
	if c.shown == nil {
		c.shown = p.Checks
	}
	return p, Turned(c.shown, p.Checks)
}

// outdated reports whether the settings of a node were read before this console
// changed them.
func (c *Changing) outdated(n *model.Node) bool {
	read := n.Sample.Slow.Variables
	return !c.since.IsZero() && (read == nil || !read.At.After(c.since))
}

// again rebuilds a plan that was runnable before.
func (c *Changing) again(now *model.Snapshot) (*actions.Plan, []string) {
	p := actions.Replan(now, c.Session, c.First)
	p.Title = c.First.Title
	return p, Turned(c.shown, p.Checks)
}

// Turned lists the preconditions whose result has changed.
func Turned(before, now []actions.Check) []string {
	var out []string
	for i := range now {
		c := &now[i]
		at := slices.IndexFunc(before, func(b actions.Check) bool { return b.Text == c.Text })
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
func (c *Changing) Run(s *console.Console, p *actions.Plan) tea.Cmd {
	s.Mode = surface(s.Mode)
	return Start(s, p)
}

// stacked is a menu or prompt that closes when the plan it leads to is run.
type stacked interface{ Below() console.Mode }

// baseMode returns the mode beneath a stack of menus and prompts.
func surface(m console.Mode) console.Mode {
	for {
		u, ok := m.(stacked)
		if !ok {
			return m
		}
		m = u.Below()
	}
}
