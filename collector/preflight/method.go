package preflight

import (
	"context"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/sudoers"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// TakesMethod reports whether a stopped server can be given an SST method through MYSQLD_OPTS.
func (h *Host) TakesMethod(state *host.State, service *operations.Service) bool {
	if h.Facts.Flavour != model.FlavourMariaDB || state.Server.Value.Running {
		return false
	}
	if service == nil || service.Init != operations.Systemd || len(service.Custom[operations.Start]) > 0 {
		return false
	}
	unit := &state.Unit.Value
	return unit.Name != "" && unit.Script == "" && len(unit.Arguments) == 0
}

// MaySetMethod reports whether sudo allows that.
func (h *Host) MaySetMethod(ctx context.Context) bool {
	_, err := h.Transport.Run(ctx, h.Name, transport.Command{Argv: sudoers.TryMethod, OnlyReads: true})
	return err == nil
}
