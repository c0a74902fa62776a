package host

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions/host/container"
	"github.com/galeratop/galeratop/model"
)

// Detect finds the init system and unit of the server. Configured commands remain usable even if it returns an error.
func Detect(ctx context.Context, w Transport, name string, flavour model.Flavour, own map[Operation][]string) (*Service, error) {
	s := &Service{Flavour: flavour, Custom: own}
	if c, err := (&reader{ctx: ctx, transport: w, host: name}).container(); err != nil {
		return s, err
	} else if c != nil {
		s.Init, s.engine, s.paused = NoInit, w.engine(name), c.Status == container.Paused
		return s, nil
	}
	argv := append([]string{"systemctl", "show", "--no-pager", "--property=Id,LoadState,ActiveState", bootstrapUnit}, units[flavour]...)
	out, err := w.Run(ctx, name, reading(argv...))
	if err == nil {
		s.Init = Systemd
		s.readUnits(string(out.Stdout))
		return s, nil
	}
	var e *Error
	if !errors.As(err, &e) || e.Kind != Missing && e.Kind != Failed {
		return s, err
	}
	// systemd is not installed, or not running.
	out, err = w.Run(ctx, name, reading("ls", "-1", "/etc/init.d"))
	if err != nil && (!errors.As(err, &e) || e.Kind != Failed && e.Kind != Missing) {
		return s, err
	}
	s.Init = NoInit
	if err == nil {
		scripts := strings.Fields(string(out.Stdout))
		for _, unit := range units[flavour] {
			if slices.Contains(scripts, unit) {
				s.Init, s.Unit = SysV, unit
				break
			}
		}
	}
	return s, nil
}

// readUnits parses systemctl show: one KEY=VALUE block per unit, with aliases resolved.
func (s *Service) readUnits(text string) {
	for block := range strings.SplitSeq(text, "\n\n") {
		is := map[string]string{}
		for line := range strings.Lines(block) {
			key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
			is[key] = value
		}
		active := is["ActiveState"] != "inactive" && is["ActiveState"] != "failed"
		switch unit := strings.TrimSuffix(is["Id"], ".service"); {
		case is["Id"] == bootstrapUnit:
			s.Bootstrapped = s.Flavour == model.FlavourPXC && active
			s.scriptOnly = s.Flavour == model.FlavourPXC && is["LoadState"] == "not-found"
		case is["LoadState"] == "loaded" && s.Unit == "" && slices.Contains(units[s.Flavour], unit):
			s.Unit, s.unitActive = unit, active
		}
		s.Stopping = s.Stopping || is["ActiveState"] == "deactivating"
	}
}
