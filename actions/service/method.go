package service

import (
	"context"
	"errors"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/sudoers"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/quote"
)

// hasMethod reports whether our option is in effect, and no other that would be removed with it.
func hasMethod(u host.Unit) bool {
	return len(u.Arguments) == 1 && u.Arguments[0].Text == sudoers.MethodOption && u.Arguments[0].Transient
}

func (c *hostCase) joinCommands() ([]string, error) {
	lines, err := c.startCommands(operations.Start)
	switch {
	case c.subject.byBackup:
		lines = append(slices.Insert(lines, 0, quote.ShellLine(sudoers.SetMethod)), quote.ShellLine(sudoers.UnsetMethod))
	case hasMethod(c.state().Unit.Value):
		lines = slices.Insert(lines, 0, quote.ShellLine(sudoers.UnsetMethod))
	}
	return lines, err
}

// join starts the server with the SST method that its plan has named.
func join(ctx context.Context, w *hostWork) error {
	if w.subject.byBackup {
		return joinByBackup(ctx, w)
	}
	if hasMethod(w.state().Unit.Value) {
		if err := w.setEnvironment(ctx, sudoers.UnsetMethod); err != nil {
			return err
		}
	}
	return lifting(operations.Start)(ctx, w)
}

func joinByBackup(ctx context.Context, w *hostWork) error {
	if len(w.state().Unit.Value.Arguments) > 0 {
		return errors.New("somebody else has changed the options of its unit")
	}
	if err := w.setEnvironment(ctx, sudoers.SetMethod); err != nil {
		return err
	}
	if !hasMethod(host.ReadUnit(ctx, w.hosts.Transport, w.host, w.facts).Value) {
		err := w.setEnvironment(ctx, sudoers.UnsetMethod)
		return errors.Join(errors.New("its unit does not pass MYSQLD_OPTS on"), err)
	}
	// The option stays for as long as systemd may start the server again, which must not lock the donor either.
	err := lifting(operations.Start)(ctx, w)
	over := err == nil
	if failure, ok := errors.AsType[*transport.Error](err); ok && failure.Kind == transport.Failed {
		over = runOperation(operations.Stop)(ctx, w) == nil
	}
	if !over || w.setEnvironment(ctx, sudoers.UnsetMethod) != nil {
		text := "Once " + w.node.Name + " has joined, run on its host: " + quote.ShellLine(sudoers.UnsetMethod)
		w.leave(actions.LeftItem{Parts: []string{w.node.ID, sudoers.MethodOption}, Text: text})
	}
	return err
}

func (w *hostWork) setEnvironment(ctx context.Context, argv []string) error {
	w.ran = append(w.ran, quote.ShellLine(argv))
	_, err := w.hosts.Transport.Run(ctx, w.host, transport.Command{Argv: argv})
	return err
}

// attemptName is the Action of this plan's start, should it fail.
func (c *hostCase) attemptName() string {
	if c.subject.byBackup {
		return BackupMethod
	}
	return c.subject.row.id
}
