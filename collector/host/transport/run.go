package transport

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/collector/host/container"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model/access"
)

// Command is what to run on a host.
type Command struct {
	Argv    []string
	Timeout time.Duration // DefaultTimeout if 0
	// OnlyReads declares that the command changes nothing. It may then share a login or a shell with others, be run
	// twice, and end with this process. Any other command runs once, on its own, and is left to finish.
	OnlyReads bool
	// As is the user to run as instead of root if the transport uses sudo. Set it for files in directories where that
	// user could plant symlinks.
	As string
	// AnyUser declares that it needs no sudo, and so no rule in sudoers.
	AnyUser bool
	// Input is what it reads, if it is not OnlyReads.
	Input string
	// OnLine, if set, receives each sanitised line of output as it arrives, from one goroutine at a time.
	OnLine func(string)

	// Stdout, if set, gets all the output, of which none is kept.
	Stdout io.Writer
	// Stopped, if set, makes it run in a helper for this container, even if that was started meanwhile.
	Stopped *container.Container
	// Volume is NAME:PATH of one more volume for the helper.
	Volume string

	runtime bool // Argv is a command line of docker or podman
}

// Reading returns a command that changes nothing.
func Reading(argv ...string) Command { return Command{Argv: argv, OnlyReads: true} }

// ReadingAs is like Reading, for files in a directory of that user.
func ReadingAs(user string, argv ...string) Command {
	return Command{Argv: argv, As: user, OnlyReads: true}
}

// DefaultTimeout applies to a command that has none of its own.
const DefaultTimeout = 15 * time.Second

// grace is how long a command has to exit after SIGTERM. Bootstrap scripts need it to remove their marker, which would
// otherwise make every later start bootstrap a new cluster.
const grace = 5 * time.Second

func (c *Command) timeout() time.Duration {
	if c.Timeout > 0 {
		return c.Timeout
	}
	return DefaultTimeout
}

// Output is what a command printed.
type Output struct {
	Stdout    []byte // raw; at most 1 MiB
	Stderr    []byte
	Truncated bool
	Took      time.Duration

	framed bool // the host has begun a frame
}

// Run runs a command on a host and waits for it. The command has no terminal, so nothing can prompt for a
// password. On timeout or cancellation the local process gets SIGTERM, then SIGKILL five seconds later; a remote
// process keeps running unless the prefix uses {limit}. The error is an *Error or the context's.
func (w Transport) Run(ctx context.Context, name string, c Command) (*Output, error) {
	if c.AnyUser {
		w = w.WithoutSudo()
	}
	if c.Stopped != nil {
		return w.Engine(name).runInHelper(ctx, c.Stopped, c)
	}
	out, err := w.runSparingly(ctx, name, c)
	if e := w.Engine(name); e != nil && !w.exact {
		if ended := e.endedUnder(ctx, c, err); ended != nil {
			return e.runInHelper(ctx, ended, c)
		}
	}
	if e, ok := errors.AsType[*Error](err); ok && e.Kind == Denied && !e.Begun && w.OnDenied != nil {
		w.OnDenied(c)
	}
	if KindOf(err) == "" && errors.Is(err, context.DeadlineExceeded) {
		err = lateError{name}
	}
	return out, err
}

func (w Transport) runUnlessSilent(ctx context.Context, name string, c Command) (*Output, error) {
	if w.suspects == nil || !c.OnlyReads {
		return w.runOnce(ctx, name, c)
	}
	if err := w.suspects.check(ctx, w, name, c); err != nil {
		return &Output{}, err
	}
	out, err := w.runOnce(ctx, name, c)
	w.suspects.note(name, err)
	return out, err
}

func (w Transport) runOnce(ctx context.Context, name string, c Command) (*Output, error) {
	w.measureWrapper(ctx, name, c.Argv)
	if _, err := w.Argv(name, c); err != nil {
		return nil, err
	}
	if !w.PerHost() && !isLocalHost(ctx, name) {
		return nil, notThisHost(name)
	}
	if out, ok, err := w.runShared(ctx, name, c); ok {
		return out, err
	}
	if w.suspects != nil && w.pool != nil && c.OnlyReads { // the shared login may just have waited in vain
		if err := w.suspects.check(ctx, w, name, c); err != nil {
			return &Output{}, err
		}
	}
	l, err := w.launchOf(ctx, name, c, nil)
	if err != nil {
		return &Output{}, err
	}
	return w.runAlone(ctx, name, c, l)
}

func notThisHost(name string) error {
	const why = "galeratop has access to its own host only; for the others, " + access.UseSSH
	return &Error{Host: name, Kind: BadName, Code: access.CodeOtherHost, Text: why}
}

// runAlone runs a command in a process of its own.
func (w Transport) runAlone(ctx context.Context, name string, c Command, l launch) (_ *Output, err error) {
	limit := c.timeout()
	if w.has(limitMark) {
		limit += 2 * grace // let the remote timeout fire first
	}
	bounded, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	streams := newCaptures(c.OnLine, l.mark)
	streams.out.sink = c.Stdout
	begin := time.Now()
	killed := false
	if w.Through != nil {
		err = w.through(bounded, name, c.Argv, streams)
	} else {
		cmd := w.newCmd(l, streams)
		if input := l.input + c.Input; input != "" {
			cmd.Stdin = strings.NewReader(input)
		}
		if c.OnlyReads {
			tieToParent(cmd.SysProcAttr)
		}
		killed, err = awaitOutput(bounded, cmd)
	}
	out := &Output{Took: time.Since(begin)}
	out.Stdout, out.Stderr, out.Truncated = streams.finish()
	out.framed = streams.out.frame.begun
	if err == nil {
		return out, nil
	}
	if ctx.Err() != nil {
		return out, ctx.Err()
	}
	f := failure{transport: w, host: name, command: c, out: out, err: err, timedOut: bounded.Err() != nil, killed: killed}
	f.ended = streams.out.frame.ended
	return out, f.explain()
}

var namesJumpHost = regexp.MustCompile(`^-J|(?i)Proxy(Jump|Command)`)

// runShared runs a command together with others. ok is false if it must be run on its own.
func (w Transport) runShared(ctx context.Context, name string, c Command) (out *Output, ok bool, err error) {
	if !c.OnlyReads || c.Stdout != nil {
		return nil, false, nil
	}
	if w.visit != nil {
		out, ok, err = w.visit.run(ctx, w, name, c)
	}
	if !ok && w.pool != nil {
		return w.pool.of(name).run(ctx, w, name, c)
	}
	return out, ok, err
}

func (w Transport) newCmd(l launch, streams *captures) *exec.Cmd {
	argv := l.argv
	if w.Proxy != "" && path.Base(argv[0]) == "ssh" && !slices.ContainsFunc(w.Prefix, namesJumpHost.MatchString) {
		argv = slices.Insert(slices.Clone(argv), 1, "-o", "ProxyCommand="+w.Proxy)
	}
	cmd := exec.Command(argv[0], argv[1:]...) //nolint:noctx // await ends it, gently first
	cmd.Env = slices.Concat(os.Environ(), []string{"SSH_ASKPASS_REQUIRE=never", "LC_ALL=C"}, l.env)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Stdout, cmd.Stderr = &streams.out, &streams.err
	return cmd
}

// exited is a non-zero exit code.
type exited int

func (e exited) Error() string { return "exit code " + strconv.Itoa(int(e)) }

func (w Transport) through(ctx context.Context, name string, argv []string, streams *captures) error {
	code, err := w.Through(ctx, name, slices.Clone(argv), &streams.out, &streams.err)
	if err == nil && code != 0 {
		return exited(code)
	}
	return err
}

// exitCode returns the exit code of a real or simulated command.
func exitCode(err error) (code int, is bool) {
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return exit.ExitCode(), true
	}
	exit, ok := errors.AsType[exited](err)
	return int(exit), ok
}

// terminator stops commands that time out.
type terminator struct {
	kill  func(pid int, signal syscall.Signal) error
	grace time.Duration // between SIGTERM and SIGKILL
	reap  time.Duration // between SIGKILL and giving up
}

var graceful = terminator{syscall.Kill, grace, grace}

// await runs a command. It returns even if the command cannot be killed, as under sudo; killed is then false.
func (e terminator) await(ctx context.Context, cmd *exec.Cmd) (killed bool, err error) {
	if err := cmd.Start(); err != nil {
		return true, err
	}
	done := make(chan error, 1)
	safe.Go(func() { done <- cmd.Wait() })
	select {
	case err := <-done:
		return true, err
	case <-ctx.Done():
	}
	group := -cmd.Process.Pid
	_ = e.kill(group, syscall.SIGTERM)
	gone := false
	select {
	case err = <-done:
		gone = true
	case <-time.After(e.grace):
	}
	// Kill whatever ignored SIGTERM, including children.
	refused := errors.Is(e.kill(group, syscall.SIGKILL), syscall.EPERM)
	if !gone {
		select {
		case err = <-done:
		case <-time.After(e.reap):
			refused = true
		}
	}
	return !refused, cmp.Or(err, ctx.Err())
}
