package variables

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// The actions by which a rolling restart changes the option file of one node, and takes that back.
const (
	WriteFile   = model.WriteOptionFile
	RestoreFile = "restore-option-file"
)

func init() {
	replan := func(s *model.Snapshot, session actions.Session, p *actions.Plan, _ int) *actions.Plan {
		t := p.Subject.(*fileTarget)
		return t.plan(s, session, p.Action)
	}
	write := func(ctx context.Context, r *actions.Run, _ int) actions.Outcome {
		return r.Plan.Subject.(*fileTarget).write(ctx, r.Runner)
	}
	restore := func(ctx context.Context, r *actions.Run, _ int) actions.Outcome {
		return r.Plan.Subject.(*fileTarget).restore(ctx, r.Runner)
	}
	actions.Register(
		&actions.Action{ID: WriteFile, Replan: replan, Execute: write, Exclusive: true},
		&actions.Action{ID: RestoreFile, Replan: replan, Execute: restore, Exclusive: true},
	)
}

// fileTarget is an edit on the host of one node.
type fileTarget struct {
	node    string // ID
	edit    Edit
	shown   *File // what the plan has shown, or nil
	written *File // what was sent to the host, or nil. After a lost connection, it may not have arrived.
	undoes  *File // for an undo: the write that it takes back
}

// PlanFile returns the plan of WriteFile or RestoreFile. Its step reads the host, and checks all that it depends on.
func PlanFile(s *model.Snapshot, session actions.Session, id, node string, e Edit) *actions.Plan {
	return (&fileTarget{node: node, edit: e}).plan(s, session, id)
}

func (t *fileTarget) plan(s *model.Snapshot, session actions.Session, id string) *actions.Plan {
	node, e := t.node, t.edit
	p := &actions.Plan{
		Action: id, Cluster: cmp.Or(session.Cluster, s.Cluster), Subject: t, Tick: s.Tick, Session: session, Host: node,
		Level: session.Raise(actions.LevelNode), Verify: verifyFile,
	}
	n := s.Node(node)
	if n == nil {
		p.Reject(actions.NewRefusal(actions.CodeNodeGone, actions.ErrNodeGone.Error()))
		return p
	}
	if session.ReadOnly {
		p.Reject(actions.NewRefusal(actions.CodeReadOnly, actions.ReadOnly))
	}
	p.Title, p.Word, p.Steps = "Change the option file of "+n.Name, actions.ConfirmName(s, n), []actions.Step{t.step(n, 0)}
	if id == RestoreFile {
		p.Title = "Give " + n.Name + " its old option file back"
		p.Steps[0].Text = Edit{Name: e.Name, back: &said{}}.String()
	}
	if f := t.shown; f != nil {
		p.Add(f.check(n.Name))
		describeRewrites(s, p, []*fileTarget{t})
		p.AddEffect("No running value changes. What was hidden in your lines takes effect at the next restart.")
	}
	return p
}

const verifyFile = "The option files are read back as the server reads them."

func (t *fileTarget) step(n *model.Node, target int) actions.Step {
	return actions.Step{Node: n.ID, Name: n.Name, Text: t.edit.String(), Target: target}
}

func notWritten(why *actions.Refusal) actions.Outcome {
	return actions.Outcome{Stage: actions.Stopped, Code: why.Code, Text: humanize.Join("No file was changed.", why.Text)}
}

// write begins by reading what is there, so it can be repeated after any failure. It takes the edit back unless the
// server then shows it.
func (t *fileTarget) write(ctx context.Context, r *actions.Runner) actions.Outcome {
	n := r.Latest().Node(t.node)
	f := readFile(ctx, r, n, t.edit)
	switch {
	case f.Refusal != nil:
		return notWritten(f.Refusal)
	case len(f.rewrites) == 0:
		return actions.Outcome{Stage: actions.Done, Text: "The option files say so already."}
	case t.isOvertaken(f):
		why := "someone else has changed " + cmp.Or(t.edit.Name, "a value") + " in the option files of " + n.Name
		return notWritten(actions.NewRefusal(actions.CodeChangedByOther, why))
	}
	t.written = f
	ran, err := install(ctx, r, n, f.rewrites, settings.Kept)
	switch {
	case errors.Is(err, host.ErrFileChanged) && len(ran) == 1: // the first file, so that none is written
		t.written = nil
		return notWritten(actions.NewRefusal(actions.CodeChangedByOther, err.Error()+": try again"))
	case err != nil:
		const unknown = "The file is whole, but may be the old or the new one. Repeat the change, or undo it."
		return actions.Outcome{Stage: actions.NotYet, Text: humanize.Join(err.Error(), unknown), Ran: ran}
	}
	effective := f.resolved(ctx, r.Hosts(), n)
	if !effective.Known() {
		text := humanize.Join("The file is written, but cannot be read back.", effective.Unknown)
		return actions.Outcome{Stage: actions.NotYet, Text: text, Ran: ran}
	}
	if why := f.whyIneffective(&effective.Value); why != "" {
		return t.takeBack(ctx, r, n, why, ran)
	}
	return actions.Outcome{Stage: actions.Done, Text: describeWritten(f.rewrites), Ran: ran}
}

// isOvertaken reports whether the lines are no longer those that the person has seen.
func (t *fileTarget) isOvertaken(now *File) bool {
	sameLines := func(a, b settings.Rewrite) bool { return slices.Equal(a.Gone, b.Gone) }
	switch {
	case t.undoes != nil:
		return !t.undoes.after.equals(now.before)
	case t.shown == nil:
		return false
	case t.edit.moves:
		return !slices.EqualFunc(t.shown.rewrites, now.rewrites, sameLines)
	}
	return t.shown.before != now.before
}

// install replaces files, up to the first that fails. kept says where an old file goes.
func install(
	ctx context.Context, r *actions.Runner, n *model.Node, all []settings.Rewrite, kept func(string) string,
) (ran []string, _ error) {
	name, _ := r.Hosts().Of(n)
	for _, rewrite := range all {
		ran = append(ran, "replace "+rewrite.File)
		if err := operations.ReplaceOptionFile(ctx, r.Hosts().Transport, name, rewrite, kept(rewrite.File)); err != nil {
			return ran, err
		}
	}
	return ran, nil
}

// keepsNone leaves the kept file as it is, so that a return to it can be repeated.
func keepsNone(string) string { return "" }

func (f *File) whyIneffective(now *host.Effective) string {
	if len(now.Faults) > 0 {
		return "the server rejects its option files: " + now.Faults[0]
	}
	if got := now.All[f.option()]; f.line != "" && got != f.start {
		return "a line with another name overrides the value, so that a start would give " + displayValue(got)
	}
	return ""
}

func (t *fileTarget) takeBack(
	ctx context.Context, r *actions.Runner, n *model.Node, why string, ran []string,
) actions.Outcome {
	var back []settings.Rewrite
	for _, w := range slices.Backward(t.written.rewrites) {
		back = append(back, settings.Rewrite{File: w.File, Old: w.New, New: w.Old})
	}
	undone, err := install(ctx, r, n, back, keepsNone)
	if err != nil {
		text := humanize.Join(why, "The old file is not back.", err.Error())
		return actions.Outcome{Stage: actions.Wrong, Text: text, Ran: append(ran, undone...)}
	}
	t.written = nil
	text := humanize.Join(why, "The old file is back.")
	return actions.Outcome{Stage: actions.Wrong, Text: text, Ran: append(ran, undone...)}
}

// restore gives the setting the line that it has in the kept file. Whatever else has changed since stays.
func (t *fileTarget) restore(ctx context.Context, r *actions.Runner) actions.Outcome {
	n, name := r.Latest().Node(t.node), t.edit.Name
	failed := func(err error, ran []string) actions.Outcome {
		text := humanize.Join("The old "+name+" of "+n.Name+" is not back.", err.Error())
		return actions.Outcome{Stage: actions.Wrong, Text: text, Ran: ran}
	}
	f := &File{Node: n.ID}
	if err := f.read(ctx, r.Hosts(), n, t.edit); err != nil {
		return failed(err, nil)
	}
	old, err := f.keptSays(name)
	if err != nil {
		return failed(err, nil)
	}
	f.apply(Edit{Name: name, back: &old})
	if err := f.checkOwners(); err != nil {
		return failed(err, nil)
	}
	ran, err := install(ctx, r, n, f.rewrites, keepsNone)
	if err != nil {
		return failed(err, ran)
	}
	return actions.Outcome{Stage: actions.Done, Text: name + " is as it was before.", Ran: ran}
}

// keptSays returns what the line in effect said before our last change of its file.
func (f *File) keptSays(name string) (old said, _ error) {
	p, _ := f.files.InEffect(name)
	file, err := f.files.RealPath(p.File)
	if err != nil {
		return old, err
	}
	kept, err := f.files.Text(settings.Kept(file))
	if err != nil {
		return old, err
	}
	var last settings.Line
	for text := range strings.Lines(kept) {
		if line := settings.Line(strings.TrimRight(text, "\r\n")); line.Sets(name, f.files.Table) {
			last = line
		}
	}
	if last == "" && !settings.IsOurs(file) { // we add no line to the files of others
		return old, errors.New(settings.Kept(file) + " does not have it")
	}
	old.text, old.isSet = last.Says(name)
	return old, nil
}
