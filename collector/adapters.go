package collector

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/model"
)

// LogNews returns the end of an error log at first, and then the lines that were added, with the zone of their times.
type LogNews func(ctx context.Context) (text string, zone *time.Location, err error)

// allSources returns Options.Sources, followed by those that the other options stand for.
func (a *assembler) allSources() []source.Source {
	o := &a.c.options
	all := slices.Concat(o.Sources, source.Statements(), []source.Source{
		source.Certificates(o.Tunnel, o.Presented), source.Managers(o.Manager, o.NextStart), source.DataSize(o.Driver),
	})
	if o.Log != nil {
		all = append(all, a.logs.source(a.handleLog))
	}
	if o.Resources != nil {
		all = append(all, hostUsageSource)
	}
	if o.Size != nil {
		all = append(all, source.Transfers(o.Size))
	}
	if o.FollowLog != nil {
		follow := func(ctx context.Context, n *model.Node) (source.LogNews, error) { return o.FollowLog(ctx, n) }
		all = append(all, source.Aborts(follow))
	}
	if o.Backups != nil {
		all = append(all, source.Backups(o.Backups, o.BackupMaxAge))
	}
	if o.IndexChange != nil {
		all = append(all, source.Journal(o.IndexChange, o.OwnDesyncs))
	}
	return all
}

// background starts a read at once. take then runs on the assembler's goroutine, with the read's panic, if any.
func (a *assembler) background(what string, timeout time.Duration, read func(context.Context), take func(bug error)) {
	a.spawn(func(ctx context.Context) {
		limited, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		bug := a.failures.try(what, func() { read(limited) })
		select {
		case a.callbacks <- func() { take(bug) }:
		case <-ctx.Done():
		}
	})
}
