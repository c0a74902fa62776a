package cli

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

// pastInterrupt returns a context that outlives the first Ctrl-C, so that a procedure can still be undone. A second one
// ends it, and so does any other signal: then nobody is there to ask.
func (a *app) pastInterrupt(ctx context.Context) (context.Context, context.CancelFunc) {
	signals := a.signals
	if signals == nil && !a.onTerminal() {
		return context.WithCancel(ctx)
	}
	if signals == nil {
		signals = make(chan os.Signal, 2)
		signal.Notify(signals, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
		a.cleanups = append(a.cleanups, func() { signal.Stop(signals) })
	}
	lasting, cancel := context.WithCancel(context.WithoutCancel(ctx))
	go func() {
		defer cancel()
		for range 2 {
			select {
			case got := <-signals:
				if got != os.Interrupt {
					return
				}
			case <-lasting.Done():
			}
		}
	}()
	return lasting, cancel
}
