package nodes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/model"
)

// NameOf returns the menu name of an action; "" if the ID is unknown.
func NameOf(id string) string {
	if row := rowOf(id); row != nil {
		return row.name
	}
	return ""
}

// appliesTo reports whether the node's server supports the action. A server that never answered may be of any flavour.
func (row *nodeRow) fits(n *model.Node) bool {
	if n.Sample == nil {
		return !row.links && !row.outside
	}
	server := &n.Sample.Server
	outside := server.Flavour == model.FlavourPlain || n.Plain()
	if outside && !row.plain || row.links && len(n.Links()) == 0 || row.outside && !n.WithoutGalera() {
		return false
	}
	return row.flavours == nil || slices.Contains(row.flavours, server.Flavour)
}

// Plan returns the plan for an action on a node. value comes from ValueOf, or is "" if the action takes none. Recent
// host readings can prove that unreachable members are stopped.
func Plan(s *model.Snapshot, session actions.Session, node, id, value string, told ...*actions.Reading) *actions.Plan {
	row := rowOf(id)
	if row == nil {
		p := &actions.Plan{Action: id, Title: id, Session: session}
		p.Reject(actions.NewRefusal("unknown-action", "there is no node action "+id))
		return p
	}
	return planRow(s, session, &nodeSubject{row: row, node: node, value: value, before: s.Node(node), told: told})
}

// planRow makes the first plan for a subject.
func planRow(s *model.Snapshot, session actions.Session, subject *nodeSubject) *actions.Plan {
	row, value := subject.row, subject.value
	p := planNode(s, session, subject, nil, 0)
	if row.ask != nil && value == "" {
		p.Reject(actions.NewRefusal("no-value", "no value was given"))
	}
	return p
}

// replan rebuilds the remaining steps against a newer snapshot.
func replan(s *model.Snapshot, session actions.Session, p *actions.Plan, from int) *actions.Plan {
	return planNode(s, session, p.Subject.(*nodeSubject), p, from)
}

// undo plans the opposite action with the old value. It uses the settings that the run read back, which snapshots show
// only later.
func undo(s *model.Snapshot, session actions.Session, p *actions.Plan) *actions.Plan {
	subject := p.Subject.(*nodeSubject)
	row, value := rowOf(subject.row.opposite), ""
	if subject.row.back != nil && s.Node(subject.node) != nil {
		var id string
		id, value = subject.row.back(&Case{Snapshot: s, node: s.Node(subject.node), value: subject.value, before: subject.before})
		row = rowOf(id)
	}
	if row == nil {
		return nil
	}
	if row.ask != nil && value == "" {
		if len(subject.targets) == 0 || subject.targets[0].was == "" {
			return nil
		}
		value = subject.targets[0].was
	}
	next := &nodeSubject{row: row, node: subject.node, value: value, before: s.Node(subject.node), read: subject.read}
	s = next.newest(s)
	undo := planRow(s, session, next)
	undo.Reject(subject.overtaken(s))
	return undo
}

// changedAfterRun refuses an undo if a setting is known to have been changed since the run.
func (t *nodeSubject) overtaken(s *model.Snapshot) *actions.Refusal {
	for i := range t.targets {
		target := &t.targets[i]
		n := s.Node(target.node)
		if n == nil || target.turn.order {
			continue
		}
		if now, ok := target.turn.lever.value(n); ok && !equal(now, target.to) && !equal(now, target.was) {
			name := target.turn.lever.name(n)
			return actions.NewRefusal(actions.CodeChangedByOther, fmt.Sprintf("%s on %s is now %s, this had set it to %s: someone else has changed it since", name, n.Name, now, target.to))
		}
	}
	return nil
}

// planNode builds a plan. If old is not nil, it rebuilds that plan starting at step from.
func planNode(s *model.Snapshot, session actions.Session, subject *nodeSubject, old *actions.Plan, from int) *actions.Plan {
	s = galera.Around(subject.newest(s), subject.node)
	c := &rowCase{&Case{Snapshot: s, node: s.Node(subject.node), value: subject.value, before: subject.before, told: subject.told}, subject.row}
	if old != nil {
		c.declared = old.Declared
	}
	return c.plan(session, subject, old, from)
}

func (c *rowCase) plan(session actions.Session, subject *nodeSubject, old *actions.Plan, from int) *actions.Plan {
	row := c.row
	p := &actions.Plan{
		Action: row.id, Cluster: cmp.Or(session.Cluster, c.Cluster), Level: session.Raise(row.level),
		Unknowns: row.unknowns, Verify: row.verify, Declared: c.declared, Subject: subject, Tick: c.Tick, Session: session,
	}
	if c.node == nil {
		p.Title = row.words(subject.node, subject.value)
		p.Reject(actions.NewRefusal(actions.CodeNodeGone, actions.ErrNodeGone.Error()))
		return p
	}
	p.Title = row.words(c.node.Name, c.value)
	if p.Word = actions.Called(c.Snapshot, c.node); p.Level == actions.LevelCluster {
		p.Word = p.Cluster
	}
	switch {
	case session.ReadOnly:
		p.Reject(actions.NewRefusal(actions.CodeReadOnly, actions.ReadOnly))
	case !row.fits(c.node):
		p.Reject(actions.NewRefusal("unsupported", c.node.Name+" does not support this"))
	}
	c.checks(p)
	if old == nil {
		subject.targets, subject.company = c.targets(), c.others()
		p.Steps = c.steps(subject)
	} else {
		p.Steps = old.Steps[min(from, len(old.Steps)):]
		p.Reject(cmp.Or(c.moved(subject), c.changed(subject, p.Steps)))
	}
	if p.Refuse() == "" && len(p.Steps) == 0 {
		p.Reject(actions.NewRefusal(actions.CodeNothingToDo, c.already()))
	}
	if row.effects != nil && c.node.Sample != nil {
		p.Effects = row.effects(c.Case)
	}
	p.Undo = c.undoing(subject)
	return p
}

// formatTitle fills in the placeholders of the title.
func (row *nodeRow) words(node, value string) string {
	return strings.NewReplacer("{node}", node, "{value}", value).Replace(row.title)
}

// addChecks evaluates the preconditions. It stops if the first one fails: the last sample of an unreachable node proves
// nothing.
func (c *rowCase) checks(p *actions.Plan) {
	for _, check := range c.row.checks {
		found := check(c.Case)
		p.Add(found)
		if len(p.Checks) == 1 && found.Verdict != actions.Met {
			return
		}
	}
}

// targets returns the statements needed, given the current settings.
func (c *rowCase) targets() []nodeTarget {
	if c.node.Sample == nil {
		return nil
	}
	var out []nodeTarget
	for i := range c.row.turns {
		t := &c.row.turns[i]
		if t.flavours != nil && !slices.Contains(t.flavours, c.node.Sample.Server.Flavour) {
			continue
		}
		nodes := []*model.Node{c.node}
		if t.agents != nil {
			nodes = t.agents(c.Case)
		}
		for _, n := range nodes {
			target := nodeTarget{turn: t, node: n.ID, to: cmp.Or(t.to, c.value)}
			if t.reckon != nil {
				target.to = t.reckon(c.Case)
			}
			if t.script != nil {
				target.all = t.script(c.Case)
			}
			if !t.order && t.sql == "" {
				target.was, _ = t.lever.value(n)
				if equal(target.was, target.to) {
					continue
				}
			}
			out = append(out, target)
		}
	}
	return out
}

// steps returns a step for each target, preceded by any session setup that it needs.
func (c *Case) steps(subject *nodeSubject) []actions.Step {
	var out []actions.Step
	for i := range subject.targets {
		t := &subject.targets[i]
		n := c.Node(t.node)
		if shuts(t) && actions.Refuses(n) {
			out = append(out, actions.Step{
				Node: n.ID, Name: n.Name, Text: actions.DirtyReads, Target: -1,
				About: n.Name + " refuses statements now, even SHUTDOWN; this lets the session run it",
			})
		}
		out = append(out, actions.Step{Node: n.ID, Name: n.Name, Text: t.statement(c, n), About: t.about(n), Target: i})
	}
	return out
}

func shuts(t *nodeTarget) bool { return t.turn.sql == shutdown }

func (t *nodeTarget) statement(c *Case, n *model.Node) string {
	if t.turn.sql != "" {
		return t.turn.sql
	}
	if t.turn.script != nil {
		return strings.Join(t.all, "; ")
	}
	to := t.to
	if t.turn.lever.option == evicting.option && to == memberUUID {
		to = c.node.Status().GcommUUID
	}
	if t.turn.lever.option == bootstrapping.option && t.turn.lever.plugin(n) != "" {
		to = "ON"
	}
	return t.turn.lever.set(n, to)
}

// about describes the current value of the setting.
func (t *nodeTarget) about(n *model.Node) string {
	if t.was == "" || t.turn.order {
		return ""
	}
	name := t.turn.lever.name(n)
	return fmt.Sprintf("%s is %s now", name, t.was)
}

// membershipChanged refuses the plan if the node has rejoined the group, or its component has changed, since the plan
// was made.
func (c *Case) moved(subject *nodeSubject) *actions.Refusal {
	if subject.asked.IsZero() && subject.before != nil {
		was, is := subject.before.Status().GcommUUID, c.node.Status().GcommUUID
		if was != "" && strings.Trim(is, "0-") != "" && was != is {
			return actions.NewRefusal("rejoined", c.node.Name+" has left and rejoined the group since this was chosen: start over")
		}
	}
	if with := c.others(); subject.row.members && with != subject.company {
		return actions.NewRefusal("component-changed", fmt.Sprintf("%s saw %s when this was chosen and now sees %s: start over", c.node.Name, subject.company, with))
	}
	return nil
}

// peerNames lists the other nodes of the node's component.
func (c *Case) others() string {
	home := c.home()
	if home == nil || len(home.Nodes) < 2 {
		return "no other node"
	}
	return c.Named(slices.DeleteFunc(slices.Clone(home.Nodes), func(id string) bool { return id == c.node.ID }))
}

// changed refuses the plan if a setting or statement differs from when the plan was made.
func (c *Case) changed(subject *nodeSubject, rest []actions.Step) *actions.Refusal {
	for i := range rest {
		if rest[i].Target < 0 {
			continue
		}
		t := &subject.targets[rest[i].Target]
		n := c.Node(t.node)
		switch {
		case n == nil:
			return actions.NewRefusal(actions.CodeNodeGone, rest[i].Name+" is no longer known")
		case t.turn.reckon != nil && t.turn.reckon(c) != t.to:
			return actions.NewRefusal("outdated", "the cluster has moved on since this was chosen: start over")
		case t.turn.script != nil && !slices.Equal(t.turn.script(c), t.all):
			return actions.NewRefusal("outdated", "this is no longer what was chosen: start over")
		case t.turn.order || t.turn.sql != "":
			continue
		}
		name := t.turn.lever.name(n)
		if now, ok := t.turn.lever.value(n); ok && !equal(now, t.was) {
			return actions.NewRefusal(actions.CodeChangedByOther, fmt.Sprintf("%s on %s is now %s, it was %s when this was chosen: someone else has changed it", name, n.Name, now, t.was))
		}
	}
	return nil
}

// nothingToDo explains why the plan has no steps.
func (c *rowCase) already() string {
	for i := range c.row.turns {
		t := &c.row.turns[i]
		if t.sql != "" || t.order {
			continue
		}
		if now, ok := t.lever.value(c.node); ok {
			name := t.lever.name(c.node)
			return fmt.Sprintf("%s on %s is already %s", name, c.node.Name, now)
		}
	}
	return "nothing to do"
}

// undoText describes how to undo the action.
func (c *rowCase) undoing(subject *nodeSubject) string {
	opposite := rowOf(c.row.opposite)
	if opposite == nil {
		return c.row.undo
	}
	if c.row.back != nil {
		now := *c.Case
		now.before = c.node
		if id, _ := c.row.back(&now); id == "" {
			return c.row.undo
		}
	}
	var all []string
	for i := range subject.targets {
		t := &subject.targets[i]
		if n := c.Node(t.node); n != nil && t.was != "" {
			all = append(all, t.turn.lever.set(n, t.was))
		}
	}
	if len(all) == 0 {
		return opposite.name
	}
	return opposite.name + ": " + strings.Join(all, "; ")
}
