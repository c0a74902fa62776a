package variables

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// query reads the setting from a node's server.
func (t *settingSubject) query(ctx context.Context, r *actions.Run, n *model.Node) (value string, err error) {
	l, err := r.Link(ctx, n)
	if err != nil {
		return "", err
	}
	server := t.name
	if settings.IsOption(t.name) {
		server = settings.ProviderList
	}
	ctx, cancel := context.WithTimeout(ctx, actions.ApplyTimeout) // on a full node, it waits for a connection
	defer cancel()
	all, err := l.Session.Globals(ctx, server)
	if err = l.DropIfBroken(err); err != nil {
		return "", fmt.Errorf("%s: %s", n.Name, model.Printable(err.Error(), 300))
	}
	value, ok := all[server]
	if ok && settings.IsOption(t.name) {
		value, ok = model.ProviderOption(value, t.name)
	}
	if !ok {
		return "", fmt.Errorf("%s: its server has no %s", n.Name, t.name)
	}
	value = strings.TrimSpace(value)
	t.remember(n.ID, value, r.Runner.Options.Clock())
	return value, nil
}

const notRun = "The statement was not run."

// refuseInsteadOfLimiting makes an error of the warning with which a server takes another value than it was given.
const refuseInsteadOfLimiting = "SET SESSION sql_mode = 'STRICT_ALL_TABLES'"

// execute sets the value on one node, provided it still has the old one, or changes its file.
func execute(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	st, subject := &r.Plan.Steps[step], r.Plan.Subject.(*settingSubject)
	if subject.restarts {
		return actions.NotRun(errors.New("this value is set by a rolling restart"))
	}
	if edit := subject.fileAt(st); edit != nil {
		return edit.write(ctx, r.Runner)
	}
	t := &subject.targets[st.Target]
	n := r.Runner.Latest().Node(st.Node)
	now, err := subject.query(ctx, r, n)
	if err != nil {
		text := humanize.Join(notRun, "The value cannot be read again.", err.Error())
		return actions.Outcome{Stage: actions.Stopped, Text: text}
	}
	if reason := t.changedSince(subject.name, n.Name, now); reason != nil {
		return actions.Outcome{Stage: actions.Stopped, Code: reason.Code, Text: humanize.Join(notRun, reason.Text)}
	}
	l, err := r.Link(ctx, n)
	if err != nil {
		return actions.Outcome{Stage: actions.Wrong, Text: humanize.Join(notRun, err.Error())}
	}
	if out := l.Prepare(ctx, refuseInsteadOfLimiting); out.Stage != actions.Done {
		return actions.Outcome{Stage: actions.Wrong, Text: humanize.Join(notRun, out.Text)}
	}
	out := l.Apply(ctx, actions.ApplyTimeout, st.Text)
	t.sent = out.Stage != actions.Wrong
	return out
}

// verify polls the value until it changes.
func verify(ctx context.Context, r *actions.Run, steps []int) {
	subject := r.Plan.Subject.(*settingSubject)
	r.Watch(steps, r.Runner.Options.VerifyTimeout, func(i int) (actions.Stage, string) {
		return subject.verifyStep(ctx, r, &r.Plan.Steps[i])
	})
}

// verifyStep checks once for the new value on a node.
func (t *settingSubject) verifyStep(ctx context.Context, r *actions.Run, st *actions.Step) (actions.Stage, string) {
	target := &t.targets[st.Target]
	n := r.Runner.Latest().Node(st.Node)
	if n == nil || n.Sample == nil {
		return actions.Verifying, st.Name + " is no longer known."
	}
	now, err := t.query(ctx, r, n)
	if err != nil {
		return actions.Verifying, humanize.Join("The value cannot be checked.", err.Error())
	}
	target.got, target.known = now, true
	changed := fmt.Sprintf("%s is %s, and was %s.", t.name, t.shown(now), t.shown(target.was))
	wanted := t.shown(target.to)
	switch {
	case settings.Equivalent(t.name, now, target.to), settings.HasExpanded(t.name, now, target.to):
		return actions.Done, changed
	case settings.Equivalent(t.name, now, target.was):
		return actions.Verifying, t.name + " is still " + displayValue(now) + "."
	case settings.IsAsTyped(t.name, now, target.to):
		return actions.Done, changed + " The server has rounded " + wanted + "."
	case t.undo:
		return actions.Wrong, changed + " The server has not taken " + wanted + "."
	}
	return t.putBack(ctx, r, n, target)
}

// putBack gives a node its old value, since it has taken another than the typed one.
func (t *settingSubject) putBack(
	ctx context.Context, r *actions.Run, n *model.Node, target *settingTarget,
) (actions.Stage, string) {
	taken := fmt.Sprintf("The server made %s of %s.", t.shown(target.got), t.shown(target.to))
	sql := assignment(n, t.name, target.was, target.got)
	if l, err := r.Link(ctx, n); err == nil {
		l.Apply(ctx, actions.ApplyTimeout, sql) // the value tells how it went
	}
	if now, err := t.query(ctx, r, n); err != nil || !settings.Equivalent(t.name, now, target.was) {
		return actions.NotYet, taken + " The old value is not back: press u, or run " + sql + "."
	}
	target.sent = false
	return actions.Wrong, taken + " So it was set back with " + sql + "."
}

// undo plans restoring the old value on every node that was changed.
func undo(s *model.Snapshot, session actions.Session, p *actions.Plan) *actions.Plan {
	subject := p.Subject.(*settingSubject)
	next := &settingSubject{name: subject.name, node: subject.node, undo: true, readBack: maps.Clone(subject.readBack)}
	for i := range subject.targets {
		if t := &subject.targets[i]; t.sent {
			next.targets = append(next.targets, settingTarget{node: t.node, to: t.was})
		}
	}
	for _, edit := range subject.edits {
		if f := edit.written; f != nil {
			back := Edit{Name: subject.name, back: &f.before}
			next.edits = append(next.edits, &fileTarget{node: edit.node, edit: back, undoes: f})
		}
	}
	if len(next.targets)+len(next.edits) == 0 {
		return nil
	}
	undo := planSetting(s, session, next, nil, 0)
	for i := range subject.targets {
		t := &subject.targets[i]
		n := s.Node(t.node)
		if !t.sent || n == nil {
			continue
		}
		now, ok := next.current(n)
		if ok && !settings.Equivalent(subject.name, now.Value, t.was) && !settings.Equivalent(subject.name, now.Value, t.to) && !settings.Equivalent(subject.name, now.Value, t.got) {
			undo.Reject(actions.NewRefusal(actions.CodeChangedByOther, fmt.Sprintf("%s on %s is now %s, this had set it to %s: someone else has changed it since", subject.name, n.Name, displayValue(now.Value), displayValue(t.to))))
		}
	}
	return undo
}
