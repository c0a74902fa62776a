// Package safe starts every goroutine of galeratop, so that no panic kills the process with the terminal raw or an
// action half done. Work that can fail by itself runs in Try. Any other panic ends the command in order: see Supervise.
package safe

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sourcegraph/conc"
	"github.com/sourcegraph/conc/panics"
)

// Group is for the parts of one piece of work. Its Wait passes their first panic on to the caller.
type Group = conc.WaitGroup

// Workers is for goroutines that last. A panic ends the command at once, since Wait may be hours away.
type Workers struct{ running sync.WaitGroup }

// Go starts a worker.
func (w *Workers) Go(work func()) { w.running.Go(Guarded(work)) }

// Wait waits for all of them.
func (w *Workers) Wait() { w.running.Wait() }

// Go starts a goroutine that nobody waits for. A panic ends the command.
func Go(work func()) { go Guarded(work)() }

// Guarded is Go for work that a timer or a library starts.
func Guarded(work func()) func() {
	return func() {
		if err := Try("a background task", work); err != nil {
			Fail(err)
		}
	}
}

// Panic is a bug in galeratop. Its message leaves the panic's value to the file, since that may quote a client.
type Panic struct {
	In   string
	File string // has the value and the stack; "" if it could not be written
}

func (p *Panic) Error() string {
	return "internal error in " + p.In + "; please report it with " + cmp.Or(p.File, "galeratop --version")
}

// ExitCode means unknown to a monitoring system.
func (p *Panic) ExitCode() int { return 3 }

// Before is called at the start of all work. Only the test of panics sets it.
var Before = func(string) {}

// Try runs work, and returns a *Panic if it panics.
func Try(what string, work func()) error {
	caught := panics.Try(func() {
		Before(what)
		work()
	})
	if caught == nil {
		return nil
	}
	// A panic that comes back with each refresh gets one file.
	key := fmt.Sprint(what, caught.Callers)
	file, _ := files.LoadOrStore(key, sync.OnceValue(func() string { return save(caught) }))
	return &Panic{In: what, File: file.(func() string)()}
}

var files sync.Map

func save(caught *panics.Recovered) (path string) {
	f, err := os.CreateTemp("", "galeratop-panic-*.txt")
	if err != nil {
		return ""
	}
	_, err = f.WriteString(caught.String())
	if cmp.Or(err, f.Close()) != nil {
		return ""
	}
	return f.Name()
}

// failures receives what ends the command. It is nil in a program that imports our packages.
var failures atomic.Pointer[chan error]

// Fail ends the command. Without Supervise it panics.
func Fail(err error) {
	to := failures.Load()
	if to == nil {
		panic(err)
	}
	select {
	case *to <- err:
	default: // it is ending already
	}
}

// Supervise runs the one command of this process. After a panic in any goroutine it cancels the command's context,
// gives it so long to clean up, and returns the panic.
func Supervise(ctx context.Context, limit time.Duration, command func(context.Context)) error {
	failed, ended := make(chan error, 1), make(chan error, 1)
	failures.Store(&failed)
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() { ended <- Try("the command", func() { command(ctx) }) }()
	select {
	case err := <-ended:
		if len(failed) > 0 {
			return <-failed
		}
		return err
	case err := <-failed:
		cancel(err)
		select {
		case <-ended: //nolint:errcheck // the first panic is the one to report
		case <-time.After(limit): // it may wait for the goroutine that has died
		}
		return err
	}
}
