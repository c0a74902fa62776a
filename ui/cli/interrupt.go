package cli

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/galeratop/galeratop/internal/safe"
)

// pastInterrupt returns a context that outlives the first Ctrl-C, so that a procedure can still be undone. A second one
// ends it, and so does any other signal: then nobody is there to ask.
func (std *streams) pastInterrupt(ctx context.Context) (context.Context, context.CancelFunc) {
	if std.signals == nil && !std.onTerminal() {
		return context.WithCancel(ctx)
	}
	if std.signals == nil {
		std.signals = make(chan os.Signal, 2)
		signal.Notify(std.signals, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	}
	lasting, cancel := context.WithCancel(context.WithoutCancel(ctx))
	safe.Go(func() {
		defer cancel()
		for range 2 {
			select {
			case got := <-std.signals:
				if got != os.Interrupt {
					return
				}
			case <-lasting.Done():
			}
		}
	})
	return lasting, cancel
}

// pastSignals returns the context for a collector, which ends with ctx only until started is called. From then on it
// outlives any signal: a process that ends may still have to return a node to its clients.
func pastSignals(ctx context.Context) (polling context.Context, started func() bool) {
	polling, cancel := context.WithCancel(context.WithoutCancel(ctx))
	return polling, context.AfterFunc(ctx, cancel)
}
