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
func (std *streams) spoolOutput() {
	// Unlike Ignore, Notify is not inherited by the programs that we start.
	signal.Notify(brokenPipes, syscall.SIGPIPE)
	warnings, out := spool.New(std.err, "standard error", std.warn), spool.New(std.out, "standard output", std.warn)
	std.out, std.err = out, warnings
	ended := make(chan struct{})
	std.lastSteps = append(std.lastSteps, func() { close(ended) }, out.Close, warnings.Close)
	safe.Go(func() {
		for {
			select {
			case <-ended:
				return
			case <-time.After(time.Second):
				std.warnOfRepairs()
			}
		}
	})
}

func (std *streams) warnOfRepairs() {
	for _, text := range statefile.TakeRepairs() {
		std.warn(model.Printable(text, 1000))
	}
}
