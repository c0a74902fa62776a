package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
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
	std, code := streams{os.Stdin, os.Stdout, os.Stderr}, make(chan int, 1)
	command := func(ctx context.Context) { code <- run(ctx, args, std) }
	if err := safe.Supervise(context.Background(), closeLimit+5*time.Second, command); err != nil {
		return (&app{streams: std, err: err}).printError()
	}
	return <-code
}

// streams are stdin, stdout and stderr; tests replace them.
type streams struct {
	in  io.Reader
	out io.Writer
	err io.Writer
}

// app is one run of the command line.
type app struct {
	streams
	err     error
	dial    func(ctx context.Context, network, address string) (net.Conn, error) // nil except in tests
	signals chan os.Signal                                                       // likewise

	// settings returns the command's target once that is resolved, and until then the global settings.
	settings func() (*config.Target, error)

	inFleet  bool                 // it serves one cluster of several
	apart    *splitbrain.Store    // of a dry run; nil for that of the state directory
	onMember func(address string) // set in a fleet; see collector.Options
	cleanups []func()             // run when the command has finished
	// lastSteps run after the last line was printed.
	lastSteps []func()

	environment *config.Env // nil for that of the process
	opening     sync.Once
	opened      stateDir
}

func run(ctx context.Context, args []string, s streams) int { return (&app{streams: s}).run(ctx, args) }

func (a *app) run(ctx context.Context, args []string) int {
	defer func() {
		for _, step := range a.lastSteps {
			step()
		}
	}()
	root := a.root() //nolint:contextcheck // a command gets its context when it is executed
	args = splitSSHFlag(expandPasswordFlag(args))
	a.yieldToCluster(root, args) //nolint:contextcheck // likewise
	root.SetArgs(args)
	root.SetIn(a.in)
	root.SetOut(a.out)
	root.SetErr(a.streams.err)
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	var err error
	bug := safe.Try("the command", func() { err = root.ExecuteContext(ctx) })
	a.err = cmp.Or(bug, a.err)
	stop()
	a.close()
	// Only command line syntax errors arrive here. A command's own error is stored in the app.
	if err != nil {
		a.err = err
		if _, ok := errors.AsType[*exitError](err); !ok {
			a.err = &exitError{exitUsage, err}
		}
	}
	a.warnOfRepairs()
	a.warnOfPartings(a.state().partings)
	if where, diverted := statefile.Diverted(); diverted {
		a.warn(where)
	}
	if bug, is := errors.AsType[*safe.Panic](context.Cause(ctx)); is && errors.Is(a.err, bug) {
		return bug.ExitCode() // Main prints it
	}
	if a.err == nil {
		return exitOK
	}
	return a.printError()
}

// warnOfPartings tells if the record of diverged data could not be written or read during this run.
func (a *app) warnOfPartings(store *splitbrain.Store) {
	if err := store.Unsaved(); err != nil {
		a.warn("what was seen of diverged data is not stored, so later runs will not know it: " + model.Printable(err.Error(), 300))
	} else if err := store.Trouble(); err != nil {
		a.warn("earlier split brains are unknown to this run: " + model.Printable(err.Error(), 300))
	}
}

// printError prints the error as one line and returns its exit code.
func (a *app) printError() int {
	code := exitFailed
	if e, ok := errors.AsType[interface {
		error
		ExitCode() int
	}](a.err); ok {
		code = e.ExitCode()
	}
	if text := a.err.Error(); text != "" {
		line := model.Printable(strings.ReplaceAll(text, "\n", "; "), 2000)
		a.warn(line)
	}
	return code
}

// command adapts do to cobra and stores its error for printError.
func (a *app) command(do func(ctx context.Context, args []string) error) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		a.err = do(c.Context(), args)
		return nil
	}
}

// clusterCommand is like command, for arguments that are hosts, a cluster name or files. It completes f first.
func (a *app) clusterCommand(f *config.Flags, do func(context.Context) error) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		finishFlags(c.Flags(), f, args)
		// Not read ahead: an option file may be a pipe, which a target could not read again.
		a.settings = func() (*config.Target, error) { return config.ResolveGlobal(*f, a.env()) }
		a.err = do(c.Context())
		return nil
	}
}

// private reports whether privacy is on. Ask after the source is open, since a cluster has a setting of its own.
func (a *app) private() bool {
	t, err := a.settings()
	if err != nil {
		a.warn("warning: privacy is on, because the settings cannot be read: " + model.Printable(err.Error(), 500))
	}
	return t.Privacy
}

// warn prints a line to stderr.
func (a *app) warn(text string) { _, _ = fmt.Fprintln(a.streams.err, "galeratop: "+text) }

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

func (a *app) close() {
	for _, cleanup := range a.cleanups {
		cleanup()
	}
}
