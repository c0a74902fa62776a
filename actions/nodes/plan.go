package nodes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// NameOf returns the menu name of an action; "" if the ID is unknown.
func NameOf(id string) string {
	if row := rowOf(id); row != nil {
		return row.name
	}
	return ""
}

// appliesTo reports whether the node's server supports the action. A server that never answered may be of any flavour.
func (row *nodeRow) appliesTo(n *model.Node) bool {
	if n.Sample == nil {
		return !row.needsLinks && !row.onlyPlain
	}
	server := &n.Sample.Server
	outside := server.Flavour == model.FlavourPlain || n.Plain()
	if outside && !row.allowsPlain || row.needsLinks && len(n.Links()) == 0 || row.onlyPlain && !n.WithoutGalera() {
		return false
	}
	return row.flavours == nil || slices.Contains(row.flavours, server.Flavour)
}

// Plan returns the plan for an action on a node. value comes from ValueOf, or is "" if the action takes none. Recent
// host readings can prove that unreachable members are stopped.
func Plan(
	s *model.Snapshot, session actions.Session, node, id, value string, told ...*inventory.Reading,
) *actions.Plan {
	row := rowOf(id)
	if row == nil {
		p := &actions.Plan{Action: id, Title: id, Session: session}
		p.Reject(actions.NewRefusal("unknown-action", "there is no node action "+id))
		return p
	}
	return planRow(s, session, &nodeSubject{row: row, node: node, value: value, before: s.Node(node), readings: told})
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
	if subject.row.undoWith != nil && s.Node(subject.node) != nil {
		var id string
		id, value = subject.row.undoWith(&Case{Snapshot: s, node: s.Node(subject.node), value: subject.value, before: subject.before})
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
	next := &nodeSubject{row: row, node: subject.node, value: value, before: s.Node(subject.node), readBack: subject.readBack}
	next.drain = subject.reversed()
	s = next.withReadBack(s)
	undo := planRow(s, session, next)
	undo.Reject(subject.changedAfterRun(s))
	return undo
}

// changedAfterRun refuses an undo if a setting is known to have been changed since the run.
func (t *nodeSubject) changedAfterRun(s *model.Snapshot) *actions.Refusal {
	for i := range t.targets {
		target := &t.targets[i]
		n := s.Node(target.node)
		if n == nil || target.spec.isCommand {
			continue
		}
		if now, ok := target.spec.setting.value(n); ok && !equal(now, target.to) && !equal(now, target.was) {
			name := target.spec.setting.name(n)
			return actions.NewRefusal(actions.CodeChangedByOther, fmt.Sprintf("%s on %s is now %s, this had set it to %s: someone else has changed it since", name, n.Name, now, target.to))
		}
	}
	return nil
}

// planNode builds a plan. If old is not nil, it rebuilds that plan starting at step from.
func planNode(s *model.Snapshot, session actions.Session, subject *nodeSubject, old *actions.Plan, from int) *actions.Plan {
	s = galera.ClusterOf(subject.withReadBack(s), subject.node)
	c := &rowCase{&Case{
		Snapshot: s, node: s.Node(subject.node), value: subject.value, before: subject.before,
		readings: subject.readings, sentAt: subject.sentAt,
	}, subject.row}
	if old != nil {
		c.declared = old.Declared
	}
	return c.plan(session, subject, old, from)
}

func (c *rowCase) plan(session actions.Session, subject *nodeSubject, old *actions.Plan, from int) *actions.Plan {
	row := c.row
	if row.does.Elects() && c.Members().Node(subject.node) != nil {
		c.Snapshot = c.Members()
	}
	p := &actions.Plan{
		Action: row.id, Cluster: cmp.Or(session.Cluster, c.Cluster), Level: session.Raise(row.level),
		Verify: row.verify, Declared: c.declared,
		Subject: subject, Tick: c.Tick, Session: session,
	}
	p.AddUnknown(row.unknowns...)
	if c.node == nil {
		p.Title = row.formatTitle(subject.node, subject.value)
		p.Reject(actions.NewRefusal(actions.CodeNodeGone, actions.ErrNodeGone.Error()))
		return p
	}
	p.Title = row.formatTitle(c.node.Name, c.value)
	if leaves := slices.Contains(row.does, effect.QuorumStays); leaves && !actions.Serves(subject.before) {
		p.Outside = []string{c.node.ID}
	}
	if p.Word = actions.ConfirmName(c.Snapshot, c.node); p.Level == actions.LevelCluster {
		p.Word = p.Cluster
	}
	switch {
	case session.ReadOnly:
		p.Reject(actions.NewRefusal(actions.CodeReadOnly, actions.ReadOnly))
	case !row.appliesTo(c.node):
		p.Reject(actions.NewRefusal("unsupported", c.node.Name+" does not support this"))
	}
	if row.atBalancers != nil {
		c.planShift(&subject.drain)
	}
	reactions := c.addManager(p)
	c.addChecks(p)
	if old == nil {
		needed, leftOut := c.targets()
		subject.targets, subject.leftOut, subject.peers = c.withBalancers(needed), leftOut, c.peerNames()
		p.Steps = c.steps(subject)
	} else {
		p.Steps = old.Steps[min(from, len(old.Steps)):]
		p.Reject(cmp.Or(c.membershipChanged(subject), c.changed(subject, p.Steps), c.shiftChanged(subject, p.Steps)))
		p.Reject(c.neededAgain(subject, from))
	}
	p.Reject(c.unquotable)
	p.CheckPrivileges(c.Snapshot, p.Steps)
	if p.Refusal() == "" && len(p.Steps) == 0 {
		p.Reject(actions.NewRefusal(actions.CodeNothingToDo, c.nothingToDo()))
	}
	c.describe(p)
	p.AddRisk(reactions...)
	p.Undo = c.undoText(subject)
	p.Split()
	return p
}

// describe adds the row's effects and risks.
func (c *rowCase) describe(p *actions.Plan) {
	p.AddUnknownRisk(c.row.unknownRisks...)
	if c.node.Sample == nil {
		return
	}
	if c.row.effects != nil {
		p.AddEffect(c.row.effects(c.Case)...)
	}
	if c.row.risks != nil {
		p.AddRisk(c.row.risks(c.Case)...)
	}
}

// formatTitle fills in the placeholders of the title.
func (row *nodeRow) formatTitle(node, value string) string {
	return strings.NewReplacer("{node}", node, "{value}", value).Replace(row.title)
}

// addChecks evaluates the preconditions. It stops if the first one fails: the last sample of an unreachable node proves
// nothing.
func (c *rowCase) addChecks(p *actions.Plan) {
	for _, check := range c.row.allChecks() {
		found := check(c.Case)
		p.Add(found)
		if len(c.row.checks) > 0 && len(p.Checks) == 1 && found.Verdict != actions.Met {
			return
		}
	}
	if c.row.atBalancers != nil {
		c.row.atBalancers(c, p)
	}
}

// targets returns the statements needed, and those whose setting has the wanted value already.
func (c *rowCase) targets() (needed, leftOut []nodeTarget) {
	for i := range c.row.statements {
		t := &c.row.statements[i]
		if !t.applies(c.Case) {
			continue
		}
		nodes := []*model.Node{c.node}
		if t.runOn != nil {
			nodes = t.runOn(c.Case)
		}
		for _, n := range nodes {
			target := nodeTarget{spec: t, node: n.ID, to: cmp.Or(t.to, c.value)}
			if t.compute != nil {
				target.to = t.compute(c.Case)
			}
			if t.script != nil {
				target.script = t.script(c.Case)
			}
			if !t.isCommand && t.sql == "" {
				target.was, _ = t.setting.value(n)
				if equal(target.was, target.to) {
					leftOut = append(leftOut, target)
					continue
				}
			}
			needed = append(needed, target)
		}
	}
	return needed, leftOut
}

// steps returns a step for each target, preceded by any session setup that it needs.
func (c *Case) steps(subject *nodeSubject) []actions.Step {
	var out []actions.Step
	for i := range subject.targets {
		t := &subject.targets[i]
		n := c.Node(t.node)
		if st := t.balancer; st != nil {
			out = append(out, actions.Step{Node: n.ID, Name: n.Name, Balancer: st.Balancer, Text: st.Text, About: st.About, Target: i})
			continue
		}
		if isShutdown(t) && actions.RejectsQueries(n) {
			out = append(out, actions.Step{
				Node: n.ID, Name: n.Name, Text: db.DirtyReads, Target: -1,
				About: n.Name + " refuses statements now, even SHUTDOWN. This lets the session run them.",
			})
		}
		step := actions.Step{Node: n.ID, Name: n.Name, Text: t.statement(c, n), About: t.about(n), Target: i}
		if t.spec.setting.names != nil {
			step.Sets = actions.Assignment{Name: t.spec.setting.name(n), Value: t.to}
		}
		out = append(out, step)
	}
	return out
}

func isShutdown(t *nodeTarget) bool { return t.spec.sql == shutdown }

func (t *nodeTarget) statement(c *Case, n *model.Node) string {
	if t.spec.sql != "" {
		return t.spec.sql
	}
	if t.spec.script != nil {
		return strings.Join(t.script, "; ")
	}
	to := t.to
	if t.spec.setting.option == evsEvict.option && to == memberUUID {
		to = c.node.Status().GcommUUID
	}
	if t.spec.setting.option == pcBootstrap.option && t.spec.setting.plugin(n) != "" {
		to = "ON"
	}
	return t.spec.setting.set(n, to)
}

// about describes the current value of the setting.
func (t *nodeTarget) about(n *model.Node) string {
	if t.was == "" || t.spec.isCommand {
		return ""
	}
	name := t.spec.setting.name(n)
	return fmt.Sprintf("%s is %s now.", name, t.was)
}

// membershipChanged refuses the plan if the node has rejoined the group, or its component has changed, since the plan
// was made.
func (c *Case) membershipChanged(subject *nodeSubject) *actions.Refusal {
	if subject.sentAt.IsZero() && subject.before != nil {
		was, is := subject.before.Status().GcommUUID, c.node.Status().GcommUUID
		if was != "" && history.IsSet(is) && was != is {
			return actions.NewRefusal("rejoined", c.node.Name+" has left and rejoined the cluster since this was chosen: start over")
		}
	}
	if with := c.peerNames(); subject.row.rereadMembers && with != subject.peers {
		return actions.NewRefusal("component-changed", fmt.Sprintf("%s saw %s when this was chosen and now sees %s: start over", c.node.Name, subject.peers, with))
	}
	return nil
}

// peerNames lists the other nodes of the node's component.
func (c *Case) peerNames() string {
	home := c.component()
	if home == nil || len(home.Nodes) < 2 {
		return "no other node"
	}
	return c.JoinNames(slices.DeleteFunc(slices.Clone(home.Nodes), func(id string) bool { return id == c.node.ID }))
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
		case t.spec.compute != nil && t.spec.compute(c) != t.to:
			return actions.NewRefusal("outdated", "the cluster has moved on since this was chosen: start over")
		case t.spec.script != nil && !slices.Equal(t.spec.script(c), t.script):
			return actions.NewRefusal("outdated", "this is no longer what was chosen: start over")
		case t.spec.isCommand || t.spec.sql != "":
			continue
		}
		if refusal := t.changedOn(n); refusal != nil {
			return refusal
		}
	}
	return nil
}

// neededAgain refuses to begin a plan that has left out a step for a value that is gone. A snapshot's settings may be
// seconds old.
func (c *Case) neededAgain(subject *nodeSubject, step int) *actions.Refusal {
	if step > 0 {
		return nil
	}
	for _, t := range subject.leftOut {
		if n := c.Node(t.node); n != nil && t.changedOn(n) != nil {
			return t.changedOn(n)
		}
	}
	return nil
}

// changedOn returns a refusal if the setting is no longer what it was when the plan was made.
func (t *nodeTarget) changedOn(n *model.Node) *actions.Refusal {
	now, ok := t.spec.setting.value(n)
	if !ok || equal(now, t.was) {
		return nil
	}
	const text = "%s on %s is now %s, it was %s when this was chosen: someone else has changed it"
	return actions.NewRefusal(actions.CodeChangedByOther, fmt.Sprintf(text, t.spec.setting.name(n), n.Name, now, t.was))
}

// nothingToDo explains why the plan has no steps.
func (c *rowCase) nothingToDo() string {
	if c.shift != nil && c.shift.Reaches() {
		return "there is nothing to do. " + traffic.Whereabouts(c.Snapshot, c.node.ID)
	}
	for i := range c.row.statements {
		t := &c.row.statements[i]
		if t.sql != "" || t.isCommand || !t.applies(c.Case) {
			continue
		}
		if now, ok := t.setting.value(c.node); ok {
			name := t.setting.name(c.node)
			return fmt.Sprintf("%s on %s is already %s", name, c.node.Name, now)
		}
	}
	return "nothing to do"
}

// undoText describes how to undo the action.
func (c *rowCase) undoText(subject *nodeSubject) string {
	opposite := rowOf(c.row.opposite)
	if opposite == nil {
		return c.row.undo
	}
	if c.row.undoWith != nil {
		now := *c.Case
		now.before = c.node
		if id, _ := c.row.undoWith(&now); id == "" {
			return c.row.undo
		}
	}
	var all []string
	for i := range subject.targets {
		t := &subject.targets[i]
		if n := c.Node(t.node); n != nil && t.was != "" {
			all = append(all, t.spec.setting.set(n, t.was))
		}
		if st := t.balancer; st != nil && st.Undo != "" {
			all = append(all, st.Undo+" at "+st.Balancer)
		}
	}
	text := "The action \"" + opposite.name + "\" undoes this"
	if len(all) == 0 {
		return text + "."
	}
	return text + " with " + humanize.And(all) + "."
}
