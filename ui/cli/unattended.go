package cli

import (
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/internal/spool"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

// brokenPipes is never read: the write that caused the signal gets an error.
var brokenPipes = make(chan os.Signal, 1)

// spoolOutput keeps a full disk and a closed or blocked pipe from ending or stopping a command that runs for months.
// Each stream has its own queue, so that the one that works can tell of the other. Such a command also reports
// damaged state files as they are found, and not only at its end.
func (a *app) spoolOutput() {
	// Unlike Ignore, Notify is not inherited by the programs that we start.
	signal.Notify(brokenPipes, syscall.SIGPIPE)
	warnings, out := spool.New(a.streams.err, "standard error", a.warn), spool.New(a.out, "standard output", a.warn)
	a.out, a.streams.err = out, warnings
	ended := make(chan struct{})
	a.lastSteps = append(a.lastSteps, func() { close(ended) }, out.Close, warnings.Close)
	safe.Go(func() {
		for {
			select {
			case <-ended:
				return
			case <-time.After(time.Second):
				a.warnOfRepairs()
			}
		}
	})
}

func (a *app) warnOfRepairs() {
	for _, text := range statefile.TakeRepairs() {
		a.warn(model.Printable(text, 1000))
	}
}
