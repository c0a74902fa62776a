package variables

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge/effect"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/model/secret"
	"github.com/galeratop/galeratop/model/settings"
)

// Plan returns the plan to change a setting on one node, or on each node of the Primary Component in turn.
func Plan(s *model.Snapshot, session actions.Session, o Order) *actions.Plan {
	if o.Move && len(o.Files) == 1 {
		return (&fileTarget{node: o.Node, edit: o.Files[0].edit, shown: o.Files[0]}).plan(s, session, WriteFile)
	}
	return planSetting(s, session, o.subject(), nil, 0)
}

// Check validates a typed value, as far as possible without a plan.
func Check(s *model.Snapshot, o Order) error {
	name := canonical(o.Name)
	for _, n := range settingNodes(s, &settingSubject{name: name, node: o.Node}) {
		if a, _, ok := settings.AssignmentOf(n, name); ok {
			if _, err := normalize(name, o.Value, a.Value); err != nil {
				return err
			}
		}
	}
	return wellFormed(name, strings.TrimSpace(o.Value))
}

func replan(s *model.Snapshot, session actions.Session, p *actions.Plan, from int) *actions.Plan {
	return planSetting(s, session, p.Subject.(*settingSubject), p, from)
}

// planAfresh plans the change from scratch, against the nodes' current values.
func planAfresh(s *model.Snapshot, session actions.Session, p *actions.Plan) *actions.Plan {
	of := p.Subject.(*settingSubject)
	if of.undo {
		return actions.Replan(s, session, p)
	}
	fresh := *of
	fresh.targets, fresh.edits = nil, nil
	return planSetting(s, session, &fresh, nil, 0)
}

// anchorNode returns a node that identifies the cluster to change; "" means the snapshot's main cluster.
func (t *settingSubject) anchorNode() string {
	if t.node == "" && t.undo && len(t.targets) > 0 {
		return t.targets[0].node
	}
	return t.node
}

// settingNodes returns the nodes to change: the selected one, those of an undo, or the whole Primary Component.
func settingNodes(s *model.Snapshot, subject *settingSubject) []*model.Node {
	var ids []string
	switch {
	case subject.node != "":
		ids = []string{subject.node}
	case subject.undo:
		for i := range subject.targets {
			ids = append(ids, subject.targets[i].node)
		}
		for _, edit := range subject.edits {
			ids = lists.AppendNew(ids, edit.node)
		}
	default:
		ids = s.PrimaryIDs()
	}
	var out []*model.Node
	for _, id := range ids {
		if n := s.Node(id); n != nil {
			out = append(out, n)
		}
	}
	return out
}

func planSetting(s *model.Snapshot, session actions.Session, subject *settingSubject, old *actions.Plan, from int) *actions.Plan {
	s = galera.ClusterOf(s, subject.anchorNode())
	c := &settingCase{Snapshot: s, subject: subject, nodes: settingNodes(s, subject)}
	p := &actions.Plan{
		Action: setVariableID, Cluster: cmp.Or(session.Cluster, s.Cluster), Subject: subject, Tick: s.Tick, Session: session,
		Verify: "The value is read back. The first node that does not take it as typed keeps the old one, and ends the run.",
	}
	if old != nil {
		p.Declared = old.Declared
	}
	if old == nil {
		subject.restarts = c.needsRestart()
	}
	p.Title = c.titleOn(c.nodes)
	c.rejectImpossible(p)
	dangers := c.check(p)
	switch {
	case old == nil && subject.restarts:
		c.addRestartSteps(p)
	case old == nil:
		c.addSteps(p)
		c.addFileSteps(p)
	default:
		p.Steps, p.Excluded = old.Steps[min(from, len(old.Steps)):], old.Excluded
		if p.Refusal() == "" || p.Waivers() != nil {
			p.Reject(cmp.Or(c.joined(), c.changed(p.Steps)))
		}
	}
	p.CheckPrivileges(s, c.statements(p))
	if p.Refusal() == "" && len(p.Steps) == 0 {
		p.Reject(c.nothingToDo())
	}
	if old == nil && len(p.Steps) > 0 {
		p.Title = c.titleOn(stepNodes(s, p.Steps))
	} else if old != nil {
		p.Title = old.Title
	}
	c.setConfirmation(p, dangers)
	c.predict(p, dangers)
	if !privacy.PrivateSetting(subject.name) { // its value is a statement, and in every sentence
		p.Split()
	}
	return p
}

func (c *settingCase) rejectImpossible(p *actions.Plan) {
	switch {
	case p.Session.ReadOnly:
		p.Reject(actions.NewRefusal(actions.CodeReadOnly, actions.ReadOnly))
	case forbidden(c.subject.name) != nil:
		p.Reject(forbidden(c.subject.name))
	case c.touchesSecret():
		p.Reject(secretRefusal(c.subject.name))
	case len(c.nodes) == 0 && c.subject.node != "":
		p.Reject(actions.NewRefusal(actions.CodeNodeGone, actions.ErrNodeGone.Error()))
	case len(c.nodes) == 0:
		p.Reject(actions.NewRefusal("no-primary", "no node that answers is in a Primary Component: choose one node"))
	}
}

func (c *settingCase) nothingToDo() *actions.Refusal {
	t, names := c.subject, actions.Names(c.nodes)
	if t.remove {
		return actions.NewRefusal(actions.CodeNothingToDo, "galeratop's own file on "+names+" does not have "+t.name)
	}
	return actions.NewRefusal(actions.CodeNothingToDo, t.name+" on "+names+" is already "+t.shown(t.value))
}

// statements returns the steps that change a running value.
func (c *settingCase) statements(p *actions.Plan) []actions.Step {
	return slices.DeleteFunc(slices.Clone(p.Steps), func(s actions.Step) bool { return c.subject.fileAt(&s) != nil })
}

func stepNodes(s *model.Snapshot, steps []actions.Step) []*model.Node {
	return model.NodesWhere(s.Nodes, func(n *model.Node) bool {
		return slices.ContainsFunc(steps, func(step actions.Step) bool { return step.Node == n.ID })
	})
}

// titleOn omits the value for an undo, where each node has its own.
func (c *settingCase) titleOn(nodes []*model.Node) string {
	t := c.subject
	where := "all nodes of the Primary Component"
	if len(nodes) == 1 {
		where = nodes[0].Name
	} else if len(nodes) > 0 {
		where = actions.Names(nodes) + ", one after the other"
	}
	switch {
	case t.undo:
		return fmt.Sprintf("Set %s back on %s", t.name, where)
	case t.remove:
		return fmt.Sprintf("Remove %s from galeratop's option file on %s", t.name, where)
	}
	return fmt.Sprintf("Set %s to %s on %s", t.name, t.shown(secret.Value(t.name, t.value)), where)
}

// check evaluates the preconditions. Each depends on the previous ones, so it stops at the first failure that cannot be
// waived.
func (c *settingCase) check(p *actions.Plan) (dangers []model.Finding) {
	if p.Refused != "" {
		return nil
	}
	checks := []func() actions.Check{c.answering, c.known}
	if c.setsValue() {
		checks = append(checks, c.validValue, c.dynamic)
	}
	if c.subject.files != nil {
		checks = append(checks, c.lasts)
	}
	if c.clusterWide() && !c.subject.undo {
		checks = append([]func() actions.Check{c.allReachable}, checks...)
	}
	for _, check := range checks {
		found := check()
		p.Add(found)
		if found.Verdict != actions.Met {
			return nil
		}
	}
	dangers = c.dangers()
	if c.subject.undo {
		return dangers // restoring the old value is allowed; its dangers are only shown
	}
	p.Add(c.harmless(dangers))
	if c.setsValue() {
		c.checkSize(p)
	}
	value, _ := c.valueAfter(c.nodes[0])
	for _, g := range effect.OfSetting(c.subject.name, value) {
		p.Add(guards[g](c))
	}
	switch class, why := settings.ClassOf(c.subject.name); class {
	case settings.ConfigEqual:
		p.Add(c.sameEverywhere(why))
	case settings.ConfigUnique:
		p.Add(c.distinct(why))
	case settings.ConfigFree, settings.ConfigLocal:
	}
	return dangers
}

// setsValue reports whether the order has a value for the servers, and not only a change for their files.
func (c *settingCase) setsValue() bool {
	return !c.subject.remove && (!c.subject.undo || len(c.subject.targets) > 0)
}

// addSteps builds the targets and their steps from the current values.
func (c *settingCase) addSteps(p *actions.Plan) {
	t := c.subject
	if !t.undo {
		t.targets = nil
	}
	for _, n := range c.nodes {
		a, ok := t.current(n)
		onlyFile := t.remove || (t.undo && t.target(n.ID) == nil)
		if !ok || onlyFile {
			continue
		}
		to, err := normalize(t.name, t.wanted(n.ID), a.Value)
		if err != nil {
			continue
		}
		if !t.undo {
			t.targets = append(t.targets, settingTarget{node: n.ID})
		}
		i := slices.IndexFunc(t.targets, func(t settingTarget) bool { return t.node == n.ID })
		t.targets[i].was, t.targets[i].to = a.Value, to
		if settings.Equivalent(t.name, a.Value, to) || settings.IsStatic(t.name, &a) {
			p.Excluded = append(p.Excluded, actions.Exclusion{
				What: n.Name, IsNode: true, Code: actions.CodeNothingToDo, Target: i,
				Reason: t.name + " is " + displayValue(a.Value) + " already",
			})
			continue
		}
		p.Steps = append(p.Steps, actions.Step{
			Node: n.ID, Name: n.Name, Text: assignment(n, t.name, to, a.Value), Target: i,
		})
	}
}

// joined refuses the plan if a node has joined the component since it was made.
func (c *settingCase) joined() *actions.Refusal {
	if !c.clusterWide() || c.subject.undo || len(c.subject.targets) == 0 {
		return nil
	}
	for _, n := range c.nodes {
		if c.subject.target(n.ID) == nil {
			return actions.NewRefusal("component-changed", n.Name+" has joined since this was chosen: start over")
		}
	}
	return nil
}

// changed refuses the plan if a node has left or its value has changed since it was made.
func (c *settingCase) changed(rest []actions.Step) *actions.Refusal {
	for i := range rest {
		if c.subject.fileAt(&rest[i]) != nil {
			continue // its step reads the host again
		}
		t := &c.subject.targets[rest[i].Target]
		n := c.Node(t.node)
		if n == nil || c.clusterWide() && !c.subject.undo && !slices.Contains(c.nodes, n) {
			return actions.NewRefusal("component-changed", rest[i].Name+" is no longer in the Primary Component")
		}
		if a, ok := c.subject.current(n); ok {
			if reason := t.changedSince(c.subject.name, n.Name, a.Value); reason != nil {
				return reason
			}
		}
	}
	return nil
}

// changedSince refuses the step if the value is no longer the one it was planned for.
func (t *settingTarget) changedSince(name, node, now string) *actions.Refusal {
	if settings.Equivalent(name, now, t.was) {
		return nil
	}
	return actions.NewRefusal(actions.CodeChangedByOther, fmt.Sprintf("%s on %s is now %s, it was %s when this was chosen: someone else has changed it", name, node, displayValue(now), displayValue(t.was)))
}

// setConfirmation asks for the node's name, or for the cluster's if all nodes change or a rule warns of the value.
func (c *settingCase) setConfirmation(p *actions.Plan, dangers []model.Finding) {
	level := actions.LevelNode
	switch {
	case slices.ContainsFunc(dangers, func(f model.Finding) bool { return f.Level >= model.LevelWarning }):
		level = actions.LevelCluster
	case c.subject.restarts: // the restart asks for the cluster's name
		level = actions.LevelYes
	case c.clusterWide():
		level = actions.LevelCluster
	}
	p.Level, p.Word = p.Session.Raise(level), p.Cluster
	if p.Level < actions.LevelCluster && len(c.nodes) > 0 {
		p.Word = actions.ConfirmName(c.Snapshot, c.nodes[0])
	}
}

// predict fills in the plan's effects, unknowns and undo.
func (c *settingCase) predict(p *actions.Plan, dangers []model.Finding) {
	if p.Refused != "" || len(p.Steps) == 0 {
		return
	}
	c.addRisks(p, dangers)
	if c.subject.restarts {
		p.AddEffect("It takes effect only by a restart. Nothing is changed yet: the plan of the rolling restart comes next.")
	}
	c.describeValues(p)
	c.describeFiles(p)
	c.nameOutsiders(p)
	statements := c.statements(p)
	if len(statements) == 0 {
		return
	}
	c.addConnectionMemory(p, statements)
	if !settings.IsOption(c.subject.name) {
		p.AddUnknown(
			"Open sessions may keep the old value, since many settings are copied into a session when it connects.")
	}
	var persisted []string
	for _, n := range c.nodes {
		if a, _ := c.subject.current(n); a.OverridesFiles() {
			persisted = append(persisted, n.Name)
		}
	}
	if len(persisted) > 0 {
		const text = "mysqld-auto.cnf of %s has a persisted value, which overrides the option files at the next " +
			"start. Run RESET PERSIST %s or SET PERSIST there."
		p.AddEffect(fmt.Sprintf(text, humanize.And(persisted), c.subject.name))
	}
	p.Undo = c.undoText(statements)
}

// describeValues shows the old and the new value, with their units.
func (c *settingCase) describeValues(p *actions.Plan) {
	t := c.subject
	var same lists.Groups[string, string]
	for _, n := range c.nodes {
		a, _ := t.current(n)
		if next, _ := c.valueAfter(n); c.setsValue() && !settings.Equivalent(t.name, a.Value, next) {
			same.Add("from "+t.shown(a.Value)+" to "+t.shown(next), n.Name)
		}
	}
	for _, change := range same.Keys {
		p.AddEffect("It changes " + change + " on " + humanize.And(same.Of[change]) + ".")
	}
}

// addRisks adds what the rules say against the value, and whether it shuts clients out.
func (c *settingCase) addRisks(p *actions.Plan, dangers []model.Finding) {
	slices.SortStableFunc(dangers, func(a, b model.Finding) int { return cmp.Compare(b.Level, a.Level) })
	for _, f := range dangers {
		p.AddRisk(humanize.Join(f.Title, f.Why))
	}
	value, _ := c.valueAfter(c.nodes[0])
	if slices.Contains(effect.OfSetting(c.subject.name, value), effect.ClientsServed) {
		p.AddRisk("Clients can no longer write on " + actions.Names(c.nodes) + ".")
	}
}

// addConnectionMemory says what a higher max_connections costs, and whether the host is known to have that.
func (c *settingCase) addConnectionMemory(p *actions.Plan, statements []actions.Step) {
	if c.subject.name != "max_connections" {
		return
	}
	var rooms lists.Groups[string, string] // by the cost
	for i := range statements {
		t := &c.subject.targets[statements[i].Target]
		n, more := c.Node(t.node), model.ParseNum(t.to).V-model.ParseNum(t.was).V
		if n == nil || more <= 0 {
			continue
		}
		cost := fmt.Sprintf("At work, %s can take %s with buffers of the default sizes.",
			humanize.Count(int(more), "more connection"), humanize.Bytes(more*model.SessionBytes))
		room := "an unknown amount"
		if left := n.MemoryLeft(); left.Known {
			room = humanize.Bytes(left.V)
		}
		rooms.Add(cost, room+" on "+n.Name)
	}
	for _, cost := range rooms.Keys {
		p.AddEffect(cost + " The memory that is left is " + humanize.And(rooms.Of[cost]) + ".")
	}
}

func (c *settingCase) undoText(steps []actions.Step) string {
	var same lists.Groups[string, string]
	for i := range steps {
		t := &c.subject.targets[steps[i].Target]
		if n := c.Node(t.node); n != nil {
			same.Add(assignment(n, c.subject.name, t.was, t.to), n.Name)
		}
	}
	all := make([]string, 0, len(same.Keys))
	for _, sql := range same.Keys {
		all = append(all, "On "+humanize.And(same.Of[sql])+", run "+sql+";")
	}
	return strings.Join(all, " ")
}
