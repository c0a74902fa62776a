package variables

import (
	"cmp"
	"context"
	"errors"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// The actions by which a rolling restart changes the option file of one node, and takes that back.
const (
	WriteFile   = "write-option-file"
	RestoreFile = "restore-option-file"
)

func init() {
	replan := func(s *model.Snapshot, session actions.Session, p *actions.Plan, _ int) *actions.Plan {
		t := p.Subject.(*fileTarget)
		return PlanFile(s, session, p.Action, t.node, t.edit)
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
	written *File // what was installed, or nil
}

// PlanFile returns the plan of WriteFile or RestoreFile. Its step reads the host, and checks all that it depends on.
func PlanFile(s *model.Snapshot, session actions.Session, id, node string, e Edit) *actions.Plan {
	t := &fileTarget{node: node, edit: e}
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
		p.Steps[0].Text = "restore " + settings.OwnFile + operations.KeptSuffix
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

// write installs the edit if preflight accepts it, and takes it back unless the server's own tools then show it.
func (t *fileTarget) write(ctx context.Context, r *actions.Runner) actions.Outcome {
	n := r.Latest().Node(t.node)
	f := readFile(ctx, r, n, t.edit)
	switch {
	case f.Refusal != nil:
		return notWritten(f.Refusal)
	case t.shown != nil && t.shown.before != f.before:
		why := "someone else has changed " + t.edit.Name + " in the option files of " + n.Name
		return notWritten(actions.NewRefusal(actions.CodeChangedByOther, why))
	}
	name, _ := r.Hosts().Of(n)
	ran, err := operations.InstallOwnFile(ctx, r.Hosts().Transport, name, f.Own, f.text)
	if err != nil {
		return actions.Outcome{Stage: actions.Wrong, Text: humanize.Sentence(err.Error()), Ran: ran}
	}
	if err := f.readBack(ctx, r, n, t.edit); err != nil {
		undone := t.restore(ctx, r)
		text := humanize.Join(err.Error(), undone.Text)
		return actions.Outcome{Stage: actions.Wrong, Text: text, Ran: append(ran, undone.Ran...)}
	}
	t.written = f
	text := f.Own.Path + " has " + t.edit.Name + " = " + displayValue(t.edit.Value) + "."
	if t.edit.Remove {
		text = f.Own.Path + " no longer has " + t.edit.Name + "."
	}
	return actions.Outcome{Stage: actions.Done, Text: text, Ran: ran}
}

func (f *File) readBack(ctx context.Context, r *actions.Runner, n *model.Node, e Edit) error {
	way := r.Hosts().Transport
	name, facts := r.Hosts().Of(n)
	written, effective := host.ReadFileOptions(ctx, way, name, facts), host.ReadEffective(ctx, way, name, facts)
	said := settings.FileSettingOf(written.Value.Values, e.Name)
	switch {
	case !written.Known() || !effective.Known():
		return errors.New("the option files cannot be read back: " + cmp.Or(written.Unknown, effective.Unknown))
	case len(effective.Value.Faults) > 0:
		return errors.New("the server rejects its option files: " + effective.Value.Faults[0])
	case !e.Remove && (!said.Set || !settings.Agrees(e.Name, e.Value, said.Value)):
		return errors.New("the server would not take the value from " + f.Own.Path + ", but " + displayValue(said.Value))
	}
	return nil
}

// restore installs the file that the last change has kept.
func (t *fileTarget) restore(ctx context.Context, r *actions.Runner) actions.Outcome {
	n := r.Latest().Node(t.node)
	failed := func(err error, ran []string) actions.Outcome {
		text := humanize.Join("The old "+settings.OwnFile+" of "+n.Name+" is not back.", err.Error())
		return actions.Outcome{Stage: actions.Wrong, Text: text, Ran: ran}
	}
	way := r.Hosts().Transport
	name, facts := r.Hosts().Of(n)
	own, err := host.ReadOwnFile(ctx, way, name, facts)
	if err != nil {
		return failed(err, nil)
	}
	kept, err := host.NewReader(ctx, way, name, facts).ReadOwnText(own.Path + operations.KeptSuffix)
	if err != nil {
		return failed(err, nil)
	}
	if kept == "" {
		return failed(errors.New(own.Path+operations.KeptSuffix+" is gone"), nil)
	}
	own.Text = kept // the copy stays as it is, so that this can be repeated
	ran, err := operations.InstallOwnFile(ctx, way, name, own, kept)
	if err != nil {
		return failed(err, ran)
	}
	return actions.Outcome{Stage: actions.Done, Text: own.Path + " is as it was before.", Ran: ran}
}
