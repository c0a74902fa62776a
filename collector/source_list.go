package collector

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/source"
)

// allSources returns Options.Sources, followed by those that always run, or that need the assembler.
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
