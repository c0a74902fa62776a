package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/collector/tunnel"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

// Exit codes. check has codes of its own, see its help.
const (
	exitOK       = 0
	exitFailed   = 1 // something broke
	exitUsage    = 2 // wrong flags, files or terminal
	exitNoAnswer = 3 // no server could be reached
)

// Main runs the command line of this process and returns its exit code.
func Main() int {
	if tunnel.RunsForSSH() {
		if tunnel.AnswerSSH(context.Background(), strings.Join(os.Args[1:], " "), os.Stdout) != nil {
			return exitFailed
		}
		return exitOK
	}
	args := takeArgs(os.Args)
	setup, code := Setup{In: os.Stdin, Out: os.Stdout, Err: os.Stderr}, make(chan int, 1)
	command := func(ctx context.Context) { code <- New(setup).Run(ctx, args) }
	if err := safe.Supervise(context.Background(), closeLimit+5*time.Second, command); err != nil {
		return (&streams{err: os.Stderr}).printError(err)
	}
	return <-code
}

// streams are the standard streams of a run, which may be a terminal.
type streams struct {
	in        io.Reader
	out, err  io.Writer
	signals   chan os.Signal // set by pastInterrupt, or by a test
	lastSteps []func()       // run after the last line was printed
}

// Setup is what a run has as its terminal, network and environment.
type Setup struct {
	In       io.Reader
	Out, Err io.Writer
	Dial     dialFunc    // nil for the network
	Env      *config.Env // nil for that of the process
}

// App is one run of the command line. It only holds the parts, of which each command is given those that it needs.
type App struct {
	std      *streams
	res      *resolver
	sessions sessionBuilder
}

// New returns a run. It opens nothing yet.
func New(s Setup) *App {
	if s.Env == nil {
		s.Env = new(config.OSEnv())
	}
	std := &streams{in: s.In, out: s.Out, err: s.Err}
	state := func() stateDir { return joinState(std, *s.Env) }
	return &App{std, &resolver{std: std, env: *s.Env, dial: s.Dial}, sessionBuilder{state: sync.OnceValue(state)}}
}

// Run runs a command line, closes what that has opened, and returns the exit code.
func (a *App) Run(ctx context.Context, args []string) int {
	defer func() {
		for _, step := range a.std.lastSteps {
			step()
		}
	}()
	root := newRootCommand(a.std, a.res, a.sessions) //nolint:contextcheck // a command gets its context later
	root.SetArgs(splitSSHFlag(expandPasswordFlag(args)))
	root.SetIn(a.std.in)
	root.SetOut(a.std.out)
	root.SetErr(a.std.err)

	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	var err error
	bug := safe.Try("the command", func() { err = root.ExecuteContext(ctx) })
	stop()
	a.Close()
	if own, ok := errors.AsType[commandError](err); ok {
		err = own.error
	} else if _, hasCode := errors.AsType[*exitError](err); err != nil && !hasCode {
		err = &exitError{exitUsage, err}
	}
	err = cmp.Or(bug, err)
	a.std.warnOfRepairs()
	warnOfPartings(a.std, a.sessions.state().partings)
	if where, diverted := statefile.Diverted(); diverted {
		a.std.warn(where)
	}
	if bug, is := errors.AsType[*safe.Panic](context.Cause(ctx)); is && errors.Is(err, bug) {
		return bug.ExitCode() // Main prints it
	}
	if err == nil {
		return exitOK
	}
	return a.std.printError(err)
}

// Close ends the tunnels, forwards and logins that lead to the targets, and stops catching signals.
func (a *App) Close() {
	for _, cleanup := range a.res.cleanups {
		cleanup()
	}
	signal.Stop(a.std.signals)
}

// warnOfPartings tells if the record of diverged data could not be written or read during this run.
func warnOfPartings(std *streams, store *splitbrain.Store) {
	if err := store.Unsaved(); err != nil {
		std.warn("what was seen of diverged data is not stored, so later runs will not know it: " +
			model.Printable(err.Error(), 300))
	} else if err := store.Trouble(); err != nil {
		std.warn("earlier split brains are unknown to this run: " + model.Printable(err.Error(), 300))
	}
}

// printError prints the error as one line and returns its exit code.
func (std *streams) printError(err error) int {
	code := exitFailed
	if e, ok := errors.AsType[interface {
		error
		ExitCode() int
	}](err); ok {
		code = e.ExitCode()
	}
	if text := strings.ReplaceAll(err.Error(), context.Canceled.Error(), "interrupted"); text != "" {
		line := model.Printable(strings.ReplaceAll(text, "\n", "; "), 2000)
		std.warn(line)
	}
	return code
}

// commandError sets a command's own error apart from those of the syntax, which cobra returns in the same way.
type commandError struct{ error }

type runFunc = func(*cobra.Command, []string) error

// command adapts do to cobra.
func command(do func(ctx context.Context, args []string) error) runFunc {
	return func(c *cobra.Command, args []string) error {
		if err := do(c.Context(), args); err != nil {
			return commandError{err}
		}
		return nil
	}
}

// clusterCommand is like command, for arguments that are hosts, a cluster name or files. It completes f first.
func (res *resolver) clusterCommand(f *config.Flags, do func(context.Context) error) runFunc {
	return func(c *cobra.Command, args []string) error {
		finishFlags(c.Flags(), f, args)
		// Not read ahead: an option file may be a pipe, which a target could not read again.
		res.settings = func() (*config.Target, error) { return config.ResolveGlobal(*f, res.env) }
		return command(func(ctx context.Context, _ []string) error { return do(ctx) })(c, args)
	}
}

// private reports whether privacy is on. Ask after the source is open, since a cluster has a setting of its own.
func (res *resolver) private() bool {
	t, err := res.settings()
	if err != nil {
		res.std.warn("warning: privacy is on, because the settings cannot be read: " +
			model.Printable(err.Error(), 500))
	}
	return t.Privacy
}

// warn prints a line to stderr.
func (std *streams) warn(text string) { _, _ = fmt.Fprintln(std.err, "galeratop: "+text) }

// exitError is an error with an exit code.
type exitError struct {
	code int
	err  error
}

// Error returns the message of the wrapped error.
func (e *exitError) Error() string { return e.err.Error() }

// Unwrap returns the wrapped error.
func (e *exitError) Unwrap() error { return e.err }

// ExitCode returns the exit code for the process.
func (e *exitError) ExitCode() int { return e.code }

func usage(format string, args ...any) error {
	return &exitError{exitUsage, fmt.Errorf(format, args...)}
}

func noAnswer(format string, args ...any) error {
	return &exitError{exitNoAnswer, fmt.Errorf(format, args...)}
}
