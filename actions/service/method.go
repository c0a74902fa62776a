package service

import (
	"context"
	"errors"
	"slices"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/actions/internal/left"
	"github.com/galeratop/galeratop/actions/internal/sst"
)

// One start gets another SST method through systemd's environment. No file changes, so Puppet has nothing to undo.
const methodOption = "--wsrep-sst-method=" + sst.Method

var (
	setMethod   = host.Command{Argv: []string{"systemctl", "set-environment", "MYSQLD_OPTS=" + methodOption}}
	unsetMethod = host.Command{Argv: []string{"systemctl", "unset-environment", "MYSQLD_OPTS"}}
)

// hasMethod reports whether setMethod is in effect, with nothing else that unsetMethod could remove.
func hasMethod(u host.Unit) bool {
	return len(u.Arguments) == 1 && u.Arguments[0].Text == methodOption && u.Arguments[0].Transient
}

func (c *hostCase) joinCommands() ([]string, error) {
	lines, err := c.startCommands(host.Start)
	switch {
	case c.subject.byBackup:
		lines = append(slices.Insert(lines, 0, host.Line(setMethod.Argv)), host.Line(unsetMethod.Argv))
	case hasMethod(c.state().Unit.Value):
		lines = slices.Insert(lines, 0, host.Line(unsetMethod.Argv))
	}
	return lines, err
}

// join starts the server with the SST method that its plan has named.
func join(ctx context.Context, w *hostWork) error {
	if w.subject.byBackup {
		return joinByBackup(ctx, w)
	}
	if hasMethod(w.state().Unit.Value) {
		if err := w.setEnvironment(ctx, unsetMethod); err != nil {
			return err
		}
	}
	return lifting(host.Start)(ctx, w)
}

func joinByBackup(ctx context.Context, w *hostWork) error {
	if len(w.state().Unit.Value.Arguments) > 0 {
		return errors.New("somebody else has changed the options of its unit")
	}
	if err := w.setEnvironment(ctx, setMethod); err != nil {
		return err
	}
	if !hasMethod(host.ReadUnit(ctx, w.hosts.Transport, w.host, w.facts).Value) {
		return errors.Join(errors.New("its unit does not pass MYSQLD_OPTS on"), w.setEnvironment(ctx, unsetMethod))
	}
	// After a failure the option stays: systemd may start the server again, which must not lock the donor either.
	err := lifting(host.Start)(ctx, w)
	if err != nil || w.setEnvironment(ctx, unsetMethod) != nil {
		text := "once " + w.node.Name + " has joined, run on its host: " + host.Line(unsetMethod.Argv)
		w.leave(left.Item{Parts: []string{w.node.ID, methodOption}, Text: text})
	}
	return err
}

func (w *hostWork) setEnvironment(ctx context.Context, c host.Command) error {
	w.ran = append(w.ran, host.Line(c.Argv))
	_, err := w.hosts.Transport.Run(ctx, w.host, c)
	return err
}
