package cli

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

const (
	defaultStopTimeout = 10 * time.Minute
	// discoveryTicks is how many snapshots it takes to hear of the members that are down: only settings name them.
	discoveryTicks = 4
)

// awaitStoppable returns nil only once the node may be stopped. The timeout includes connecting, so that a caller knows
// the latest moment of a yes.
func awaitStoppable(
	ctx context.Context, std *streams, sessions sessionBuilder, t *config.Target, hosts inventory.Hosts,
	o RollingOptions, audit *actions.Audit,
) error {
	ctx, cancel := context.WithTimeout(ctx, o.timeout)
	defer cancel()
	audit = &actions.Audit{Path: audit.Path, ReadOnly: true}
	const unread = "not all members have been read yet"
	why := unread
	w, _, stop, err := startWalkthrough(ctx, std, sessions, t, hosts, audit, false, withLinks)
	if err != nil && ctx.Err() != nil {
		return notStoppable(ctx, o, why)
	}
	if err != nil {
		return err
	}
	defer stop()
	guide := &rolling.Assistant{Runner: w.Runner, Hosts: &hosts, Audit: audit, Session: w.Runner.Options.Session}
	guide.Request(rolling.Order{Upgrade: o.upgrade, Settle: o.Settle})
	for {
		s, updated := w.Runner.Observed()
		discovered := s.Tick >= discoveryTicks
		guide.Refresh(ctx)
		refusal := guide.StopRefusal(o.stoppable)
		switch {
		case ctx.Err() != nil: // the hosts may have been read only in part
			return notStoppable(ctx, o, why)
		case refusal == nil && discovered:
			w.Print(model.Printable(o.stoppable, 300) + " may be stopped now")
			return nil
		case refusal == nil:
			why = unread
		case refusal.Code == actions.CodeNodeGone && discovered:
			return usage("--wait-stoppable: %s", refusal.Text)
		default:
			why = w.Mask(refusal.Text)
		}
		select {
		case <-updated:
		case <-ctx.Done():
		}
	}
}

func notStoppable(ctx context.Context, o RollingOptions, why string) error {
	if !errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return &exitError{exitFailed, fmt.Errorf("interrupted; do not stop %s: %s", o.stoppable, why)}
	}
	return &exitError{exitRefused, fmt.Errorf("after %v, %s may not be stopped: %s", o.timeout, o.stoppable, why)}
}
