package variables

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/model/secret"
	"github.com/galeratop/galeratop/model/settings"
)

// edit returns what the order asks of a node's file. A size stays as it was typed, which is easier to read there.
func (t *settingSubject) edit(n *model.Node) Edit {
	e := Edit{Name: t.name, Value: t.value, Remove: t.remove, moves: t.moves}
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
	for _, n := range c.nodes {
		i := slices.IndexFunc(c.subject.files, func(f *File) bool { return f.Node == n.ID })
		if i < 0 {
			return actions.Require(false, lastsText, n.Name+" has joined since this was chosen: start over").
				RefusedAs("component-changed")
		}
		f := c.subject.files[i]
		if f.Refusal != nil {
			return f.check(n.Name)
		}
		isLimited := numeralForm.MatchString(f.start) && !settings.IsAsTyped(c.subject.name, f.start, f.line.Value())
		if c.subject.restarts && isLimited && !settings.FollowsFileLimit(c.subject.name) {
			why := n.Name + " would start with " + c.subject.shown(f.start) + " instead"
			return actions.Require(false, lastsText, why).RefusedAs(codeLimited)
		}
	}
	return actions.Require(true, lastsText, "on "+actions.Names(c.nodes))
}

const lastsText = "preflight accepts the option files, and nothing overrides the value"

func (f *File) check(name string) actions.Check {
	if f.Refusal != nil {
		return actions.Require(false, lastsText, f.Refusal.Text).RefusedAs(f.Refusal.Code)
	}
	return actions.Require(true, lastsText, "on "+name)
}

// outsiders returns the members that "all nodes" includes, although no statement is sent to them.
func (t *settingSubject) outsiders(s *model.Snapshot) []*model.Node {
	if t.node != "" || t.undo {
		return nil
	}
	primary := s.PrimaryIDs()
	return model.NodesWhere(s.Members().Nodes, func(n *model.Node) bool {
		return !slices.Contains(primary, n.ID) && !n.Plain()
	})
}

// nameOutsiders says what becomes of the nodes outside the Primary Component.
func (c *settingCase) nameOutsiders(p *actions.Plan) {
	t := c.subject
	for _, n := range t.outsiders(c.Snapshot) {
		f := lists.Find(t.files, func(f *File) bool { return f.Node == n.ID })
		switch {
		case f != nil && f.Refusal != nil:
			p.AddRisk(humanize.Join(n.Name+" is left out, and keeps its old value.", f.Refusal.Text))
		case f == nil || t.restarts:
			p.AddRisk(n.Name + " is left out, and keeps its old value: it is not in the Primary Component.")
		default:
			p.AddEffect(n.Name + " is not in the Primary Component. It gets the change at its next start.")
		}
	}
}

// addFileSteps appends the edits. They come last, so that no file gets a value that a server has refused.
func (c *settingCase) addFileSteps(p *actions.Plan) {
	t := c.subject
	if !t.undo {
		t.edits = nil
	}
	for _, f := range t.files {
		if f.Refusal == nil && len(f.rewrites) > 0 {
			t.edits = append(t.edits, &fileTarget{node: f.Node, edit: f.edit, shown: f})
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
		p.AddEffect("The change to the option files is taken back too.")
	case t.files == nil && t.manager != "":
		p.AddEffect(t.manager + " manages the option files, so none is changed. Its lines are shown afterwards.")
	case t.files == nil:
		p.AddEffect("The value lasts until the next restart of " + actions.Names(c.nodes) +
			". The lines for the option files are shown afterwards.")
	case len(t.edits) == 0:
		p.AddEffect("The option files say so already.")
	case t.remove:
		next := cmp.Or(t.edits[0].shown.nextValue(), "the default")
		p.AddEffect("The running value stays. The next restart makes it " + t.shown(next) + ".")
	default:
		if m := t.files.Manager(); m.Name != "" {
			p.AddRisk(m.Name + " manages option files here, as " + m.Sign + " shows. It may take the value away.")
		}
		describeRewrites(c.Snapshot, p, t.edits)
		p.Verify = humanize.Join(p.Verify, verifyFile)
	}
}

// nextValue returns what the line in effect gives the setting after the edit, or "".
func (f *File) nextValue() string {
	if settings.IsOption(f.edit.Name) {
		return f.after.text
	}
	return f.line.Value()
}

// describeRewrites shows each line that changes.
func describeRewrites(s *model.Snapshot, p *actions.Plan, edits []*fileTarget) {
	var same lists.Groups[string, string]
	for _, t := range edits {
		for _, r := range t.shown.rewrites {
			same.Add(describeRewrite(r), humanize.And(s.NamesOf([]string{t.node})))
		}
	}
	for _, text := range same.Keys {
		p.AddEffect("On " + humanize.And(same.Of[text]) + ", " + text)
	}
}

func describeRewrite(r settings.Rewrite) string {
	switch {
	case r.New == "":
		return r.File + " is removed, and kept as " + path.Base(settings.Kept(r.File)) + "."
	case r.Gone == nil:
		return r.File + " gets " + shownLines(r.Added) + "."
	case r.Added == nil:
		return r.File + " loses " + shownLines(r.Gone) + "."
	}
	return r.File + " gets " + shownLines(r.Added) + " in place of " + shownLines(r.Gone) + "."
}

func describeWritten(all []settings.Rewrite) string {
	sentences := make([]string, len(all))
	for i, r := range all {
		sentences[i] = r.File + " is changed."
		if r.New == "" {
			sentences[i] = r.File + " is removed."
		}
		if r.Old != "" {
			sentences[i] += " The old one is " + path.Base(settings.Kept(r.File)) + "."
		}
	}
	return strings.Join(sentences, " ")
}

// shownLines leaves out comments, which may say anything.
func shownLines(lines []settings.Line) string {
	shown := make([]string, len(lines))
	for i, line := range lines {
		option, _, _ := strings.Cut(line.Argument(), "=")
		value := privacy.MaskSetting(line.Option(), secret.Value(line.Option(), line.Value()))
		shown[i] = "`" + model.Printable(strings.TrimSuffix(option+" = "+value, " = "), 300) + "`"
	}
	return humanize.And(shown)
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
		if n == nil || f.Refusal != nil || f.isOptional {
			continue
		}
		if a, _ := t.current(n); settings.Agrees(t.name, a.Value, t.value) && len(f.rewrites) == 0 {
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
		isFixed := settings.IsStatic(t.name, &a) || t.outgrowsPool(n) || t.countsNoAccounts(n)
		return isFixed && !settings.Agrees(t.name, a.Value, t.wanted(n.ID))
	})
}

// countsNoAccounts reports whether a MariaDB was started without max_user_connections, and so refuses any value.
func (t *settingSubject) countsNoAccounts(n *model.Node) bool {
	a, _ := t.current(n)
	wasOff := t.name == "max_user_connections" && a.Value == "0" && a.Origin != model.OriginRuntime
	return wasOff && n.Sample.Server.Flavour == model.FlavourMariaDB
}

// outgrowsPool reports whether a buffer pool would exceed what its server has reserved at the start. The server would
// take the statement, and keep the old size.
func (t *settingSubject) outgrowsPool(n *model.Node) bool {
	most, _, _ := settings.AssignmentOf(n, "innodb_buffer_pool_size_max")
	limit := settings.ParseSize(most.Value)
	return t.name == bufferPool && limit.Known && settings.ParseSize(t.wanted(n.ID)).V > limit.V
}
