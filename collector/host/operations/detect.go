package operations

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/container"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// Detect finds the init system and unit of the server. Configured commands remain usable even if it returns an error.
func Detect(
	ctx context.Context, w transport.Transport, name string, flavour model.Flavour, own map[Operation][]string,
) (*Service, error) {
	s := &Service{Flavour: flavour, Custom: own}
	if c, err := w.ServerContainer(ctx, name); err != nil {
		return s, err
	} else if c != nil {
		s.Init, s.engine, s.paused = NoInit, w.Engine(name), c.Status == container.Paused
		return s, nil
	}
	facts := host.Facts{Flavour: flavour, Unit: StartedUnit(own)}
	u, err := host.NewReader(ctx, w, name, facts).UnitState(len(own[Start]) > 0)
	if err == nil {
		s.Init, s.Unit, s.Bootstrapped, s.Stopping = Systemd, u.Name, u.Bootstrapped, u.Stopping
		s.scriptOnly, s.unitActive, s.state, s.loaded = u.ScriptOnly, u.Active, u.Server, u.Loaded
		return s, nil
	}
	var e *transport.Error
	if !errors.As(err, &e) || e.Kind != transport.Missing && e.Kind != transport.Failed {
		return s, err
	}
	// systemd is not installed, or not running.
	out, err := w.Run(ctx, name, transport.Reading("ls", "-1", "/etc/init.d"))
	if err != nil && (!errors.As(err, &e) || e.Kind != transport.Failed && e.Kind != transport.Missing) {
		return s, err
	}
	s.Init = NoInit
	if err == nil {
		scripts := strings.Fields(string(out.Stdout))
		for _, unit := range host.UnitNames[flavour] {
			if slices.Contains(scripts, unit) {
				s.Init, s.Unit = SysV, unit
				break
			}
		}
	}
	return s, nil
}

// StartedUnit returns the unit that the configured start command names, or "".
func StartedUnit(own map[Operation][]string) string {
	words := own[Start]
	at := slices.IndexFunc(words, func(word string) bool { return path.Base(word) == "systemctl" })
	if at < 0 || len(words) < at+3 || !host.IsUnitName(words[len(words)-1]) {
		return ""
	}
	return words[len(words)-1]
}

// Complete adds to an inspection what only the unit tells: a server that systemd is about to start is not a stopped
// one. Inspect cannot do that, since it also serves the unit's own ExecStartPre.
func (s *Service) Complete(state *host.State) {
	byUnit := len(s.Custom[Start]) == 0 || StartedUnit(s.Custom) != ""
	s.positionless = byUnit && state.Unit.Value.Positionless && s.Flavour == model.FlavourMariaDB
	s.held = state.Hold
	if s.state.Masked() && !state.Bootstraps.Known() {
		state.Bootstraps.Unknown = s.whyMasked()
	}
	if !s.state.Starting() || !state.Server.Known() {
		return
	}
	server := &state.Server.Value
	server.Starting = true
	if !server.Running {
		server.Running, server.Awaited, server.PID = true, true, "1 (systemd, about to start it)"
	}
}
