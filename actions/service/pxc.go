package service

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// startDelay returns how long the plan's ordinary start has to wait for the unit.
func (c *hostCase) startDelay() time.Duration {
	r := c.reading()
	switch {
	case r.Service != nil && len(r.Service.Custom[operations.Start]) > 0 && operations.StartedUnit(r.Service.Custom) == "":
		return 0 // it does not go through the unit
	case c.subject.row.replaces:
		return c.state().StartDelay.Value
	}
	return c.state().StartRefused()
}

func delayText(left time.Duration) string {
	return "The host has just been booted, and the unit refuses a server without a seqno for another " +
		humanize.Span(left) + "."
}

func delayEffects(c *hostCase) []string {
	if left := c.startDelay(); left > 0 {
		return []string{delayText(left) + " The start waits for that, and everything is checked again."}
	}
	return nil
}

// delayPoll is the longest pause between two inspections of a host whose unit refuses.
const delayPoll = 20 * time.Second

// awaitUnit inspects the hosts for a task, and goes on doing so until the unit would not refuse it.
func awaitUnit(ctx context.Context, r *actions.Run, subject *hostSubject, step int) (*hostCase, error) {
	for {
		c, err := reinspect(ctx, r, subject, step)
		if err != nil || !subject.row.tasks[step].joins || c.startDelay() == 0 {
			return c, err
		}
		r.Publish(actions.Progress{Step: step, Stage: actions.Running, Text: delayText(c.startDelay())})
		select {
		case <-time.After(min(c.startDelay(), delayPoll)):
		case <-r.Stopping():
			return nil, context.Canceled
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// recreatesEngineFiles requires a server that starts without InnoDB's system files. MySQL 8 makes them only when a data
// directory is initialised, and PXC's unit starts no server whose position it cannot recover.
func recreatesEngineFiles(c *hostCase) actions.Check {
	const text = "its server starts without the system files of InnoDB"
	r := c.reading()
	if r.Flavour != model.FlavourPXC || r.Installed.Release != 0 && r.Installed.Release < 80000 {
		return actions.Require(true, text, "it is "+r.Flavour.Name())
	}
	return actions.Require(false, text,
		"PXC 8 does not recreate these files. Move everything out of its data directory, and start it. If "+
			"its certificates (*.pem) were there, put them back after that start has failed, and start it again").
		RefusedAs("needs-empty-directory")
}
