package ui

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/term"

	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/tty"
)

// ErrTerminalLost is returned by Run when the terminal went away.
var ErrTerminalLost = errors.New("the terminal went away")

// errStopped signals a clean exit on SIGTERM or SIGINT.
var errStopped = errors.New("stopped by a signal")

// exitTimeout is how long a blocked terminal may delay the exit.
const exitTimeout = 900 * time.Millisecond

// framesPerSecond limits only a burst, such as a held key: a single change is drawn at once. After each frame, Bubble Tea
// wakes at this rate for half a second to look for more.
const framesPerSecond = 10

// Run shows the console until the user quits, which returns nil, ctx is
// cancelled, the terminal is lost or something breaks. The terminal is restored
// in every case.
func Run(ctx context.Context, feed console.Feed, opt console.Options) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	options := []tea.ProgramOption{tty.GuardSequences()}
	if opt.Output == nil {
		restore, err := terminal(ctx, cancel, &options)
		if err != nil {
			return err
		}
		defer restore()
	} else {
		options = append(options, tea.WithOutput(opt.Output), tea.WithInput(opt.Input))
	}
	if opt.Output == nil || opt.Output == os.Stdout { // the console is what this process is for
		defer oneProcessor()()
	}
	return run(ctx, feed, opt, options...)
}

// oneProcessor keeps Go on one processor, unless GOMAXPROCS says otherwise. A refresh is many short steps that wait for
// each other. With more processors each step wakes a thread that finds nothing to do.
func oneProcessor() (restore func()) {
	if os.Getenv("GOMAXPROCS") != "" {
		return func() {}
	}
	runtime.GOMAXPROCS(1)
	return runtime.SetDefaultGOMAXPROCS
}

// run is Run without the terminal setup.
func run(ctx context.Context, feed console.Feed, opt console.Options, options ...tea.ProgramOption) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s, err := newShell(ctx, feed, opt)
	if err != nil {
		return err
	}
	options = append(options, tea.WithContext(ctx), tea.WithFPS(framesPerSecond), tea.WithoutSignalHandler())
	if opt.NoColor {
		options = append(options, tea.WithColorProfile(colorprofile.ASCII))
	}
	p := tea.NewProgram(s, options...)
	done := make(chan error, 1)
	safe.Go(func() {
		_, err := p.Run()
		done <- err
	})
	select {
	case err = <-done:
		return errors.Join(outcome(ctx, s, err), s.watch.Close())
	case <-ctx.Done():
	}
	select {
	case err = <-done:
		return errors.Join(outcome(ctx, s, err), s.watch.Close())
	case <-time.After(exitTimeout):
		// The program is blocked writing to the terminal; abandon it.
		return contextError(ctx)
	}
}

// outcome turns the way the program ended into the error for the caller.
func outcome(ctx context.Context, s *shell, err error) error {
	switch {
	case s.err != nil:
		return s.err
	case ctx.Err() != nil:
		return contextError(ctx)
	case errors.Is(err, tea.ErrInterrupted):
		return nil
	}
	return err
}

// contextError returns the result of Run after cancellation.
func contextError(ctx context.Context) error {
	if cause := context.Cause(ctx); !errors.Is(cause, errStopped) {
		return cause
	}
	return nil
}

// terminal checks that the terminal can show the console, and cancels ctx on a signal or a failed read or write.
func terminal(ctx context.Context, cancel context.CancelCauseFunc, options *[]tea.ProgramOption) (restore func(), err error) {
	if err := tty.Unfit(term.IsTerminal(os.Stdout.Fd())); err != nil {
		return nil, err
	}
	lost := func() { cancel(ErrTerminalLost) }
	*options = append(*options, tea.WithOutput(&watchedTerminal{os.Stdout, lost}))
	restore = func() {}
	if term.IsTerminal(os.Stdin.Fd()) {
		*options = append(*options, tea.WithInput(&watchedTerminal{os.Stdin, lost}))
		if before, err := term.GetState(os.Stdin.Fd()); err == nil {
			// The program may be blocked and never restore the terminal; doing it twice is harmless.
			restore = func() { _ = term.Restore(os.Stdin.Fd(), before) }
		}
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGHUP, syscall.SIGTERM, syscall.SIGINT)
	safe.Go(func() {
		defer signal.Stop(signals)
		select {
		case <-ctx.Done():
		case sig := <-signals:
			if sig == syscall.SIGHUP {
				lost()
				return
			}
			cancel(errStopped)
		}
	})
	return restore, nil
}

// watchedTerminal detects a lost terminal. Bubble Tea itself ignores EOF on input and failed writes.
type watchedTerminal struct {
	*os.File
	lost func()
}

// Read treats EOF or an error as a hangup.
func (t *watchedTerminal) Read(p []byte) (int, error) {
	n, err := t.File.Read(p)
	if err != nil || (n == 0 && len(p) > 0) {
		t.lost()
	}
	return n, err
}

// Write treats an error as a hangup.
func (t *watchedTerminal) Write(p []byte) (int, error) {
	n, err := t.File.Write(p)
	if err != nil {
		t.lost()
	}
	return n, err
}
