package variables

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// edit returns what the order asks of a node's file. A size stays as it was typed, which is easier to read there.
func (t *settingSubject) edit(n *model.Node) Edit {
	e := Edit{Name: t.name, Value: t.value, Remove: t.remove}
	a, _ := t.current(n)
	if value, err := normalize(t.name, t.value, a.Value); err == nil && !sizeForm.MatchString(t.value) {
		e.Value = value
	}
	return e
}

// fileAt returns the edit of a step, or nil if that is a statement. Their targets follow those of the statements.
func (t *settingSubject) fileAt(step *actions.Step) *fileTarget {
	if i := step.Target - len(t.targets); i >= 0 {
		return t.edits[i]
	}
	return nil
}

// lasts requires that the value would be in effect after a restart, and that the server would start.
func (c *settingCase) lasts() actions.Check {
	const text = "preflight accepts the option files, and none overrides the value"
	for _, n := range c.nodes {
		i := slices.IndexFunc(c.subject.files, func(f *File) bool { return f.Node == n.ID })
		if i < 0 {
			return actions.Require(false, text, n.Name+" has joined since this was chosen: start over").
				RefusedAs("component-changed")
		}
		if why := c.subject.files[i].Refusal; why != nil {
			return actions.Require(false, text, why.Text).RefusedAs(why.Code)
		}
	}
	return actions.Require(true, text, "on "+actions.Names(c.nodes))
}

// addFileSteps appends the edits. They come last, so that no file gets a value that a server has refused.
func (c *settingCase) addFileSteps(p *actions.Plan) {
	t := c.subject
	if !t.undo {
		t.edits = nil
	}
	for _, f := range t.files {
		if n := c.Node(f.Node); n != nil && f.Own != nil && f.changes(t.edit(n)) {
			t.edits = append(t.edits, &fileTarget{node: n.ID, edit: t.edit(n), shown: f})
		}
	}
	for i, edit := range t.edits {
		if n := c.Node(edit.node); n != nil {
			p.Steps = append(p.Steps, edit.step(n, len(t.targets)+i))
		}
	}
}

// describeFiles says how long the value lasts.
func (c *settingCase) describeFiles(p *actions.Plan) {
	t := c.subject
	switch {
	case t.undo && len(t.edits) > 0:
		p.AddEffect("The change to " + settings.OwnFile + " is taken back too.")
	case t.files == nil && t.manager != "":
		p.AddEffect(t.manager + " manages the option files, so none is changed. Its lines are shown afterwards, and the " +
			"change is pending until the files agree.")
	case t.files == nil:
		p.AddEffect("The value lasts until the next restart of " + actions.Names(c.nodes) +
			". The lines for the option files are shown afterwards.")
	case len(t.edits) == 0:
		p.AddEffect("The option files say so already.")
	case t.remove:
		next := cmp.Or(t.edits[0].shown.after.Value, "the default")
		p.AddEffect("The running value stays. The next restart makes it " + displayValue(next) + ".")
	default:
		c.describeOwnFile(p, t.edits[0].shown)
	}
}

func (c *settingCase) describeOwnFile(p *actions.Plan, f *File) {
	if manager, sign := c.subject.files.Manager(); manager != "" {
		p.AddRisk(manager + " manages the option files, as " + sign + " shows. It may remove this file, and its own " +
			"value has no effect until then.")
	}
	p.AddEffect("The value lasts: it is written to " + f.Own.Path + ". No other file is changed.")
	if f.before.Set && !f.Own.Text.Has(c.subject.name) {
		p.AddEffect("It overrides " + displayValue(f.before.Value) + " in the other option files.")
	}
	if settings.IsOption(c.subject.name) {
		p.AddEffect("That file has to repeat the other files' wsrep_provider_options. If you change those, set this again.")
	}
	p.Verify = humanize.Join(p.Verify, verifyFile)
}

// Restarts returns the edit of a plan whose value needs a restart, and the nodes that lack the value. Such a plan is
// not run: a rolling restart of those nodes makes the edit on each in its turn.
func Restarts(p *actions.Plan) (e Edit, nodes []string) {
	t, ok := p.Subject.(*settingSubject)
	if !ok || !t.restarts {
		return e, nil
	}
	for i := range p.Steps {
		e, nodes = t.fileAt(&p.Steps[i]).edit, append(nodes, p.Steps[i].Node)
	}
	return e, nodes
}

// addRestartSteps has a step for each node that runs with another value, or whose files would give it one.
func (c *settingCase) addRestartSteps(p *actions.Plan) {
	t := c.subject
	t.targets, t.edits = nil, nil
	for _, f := range t.files {
		n := c.Node(f.Node)
		if n == nil || f.Own == nil {
			continue
		}
		if a, _ := t.current(n); settings.Agrees(t.name, a.Value, t.value) && !f.changes(t.edit(n)) {
			continue
		}
		edit := &fileTarget{node: n.ID, edit: t.edit(n), shown: f}
		step := edit.step(n, len(t.edits))
		step.Text += ", and restart"
		t.edits, p.Steps = append(t.edits, edit), append(p.Steps, step)
	}
}

// needsRestart reports whether any node can get the value only by a restart.
func (c *settingCase) needsRestart() bool {
	t := c.subject
	return !t.remove && !t.undo && slices.ContainsFunc(c.nodes, func(n *model.Node) bool {
		a, _ := t.current(n)
		return !settings.Agrees(t.name, a.Value, t.wanted(n.ID)) && (settings.IsStatic(t.name, &a) || t.outgrowsPool(n))
	})
}

// outgrowsPool reports whether a buffer pool would exceed what its server has reserved at the start. The server would
// take the statement, and keep the old size.
func (t *settingSubject) outgrowsPool(n *model.Node) bool {
	most, _, _ := settings.AssignmentOf(n, "innodb_buffer_pool_size_max")
	limit := settings.ParseSize(most.Value)
	return t.name == bufferPool && limit.Known && settings.ParseSize(t.wanted(n.ID)).V > limit.V
}
