package host

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host/container"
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
	err := s.readUnits(ctx, w, name, StartedUnit(own))
	if err == nil {
		s.Init = Systemd
		return s, nil
	}
	var e *Error
	if !errors.As(err, &e) || e.Kind != Missing && e.Kind != Failed {
		return s, err
	}
	// systemd is not installed, or not running.
	out, err := w.Run(ctx, name, reading("ls", "-1", "/etc/init.d"))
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
