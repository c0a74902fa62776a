package transport

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"path"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/galeratop/galeratop/collector/host/container"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/safe"
)

// A stopped container runs no commands. They run in a helper instead: a short-lived container of the same image with the
// same volumes and no network.

// Engine is docker or podman, for one node's container.
type Engine struct {
	way     Transport // to the host that it runs on
	at      string    // that host; "" for this one
	program []string  // with the options that come before a verb
	name    string    // of the container
}

// Engine returns the runtime of a node's container, or nil unless commands run through docker exec or podman exec.
func (w Transport) Engine(name string) *Engine {
	runtime, target := w.container()
	first := slices.IndexFunc(runtime.Prefix, func(word string) bool { return path.Base(word) == "docker" || path.Base(word) == "podman" })
	if len(target) != 1 || first < 0 || w.Through != nil || CheckName(name) != "" {
		return nil
	}
	way := Transport{Prefix: runtime.Prefix[:first:first], OnDenied: w.OnDenied, Proxy: w.Proxy, Logins: w.Logins}
	e := &Engine{way: way, name: w.fill(target[0], name, 0)}
	for _, word := range runtime.Prefix[first:] {
		e.program = append(e.program, w.fill(word, name, 0))
	}
	if e.way.PerHost() {
		e.at = name
	}
	if CheckName(e.name) != "" {
		return nil
	}
	return e
}

func (e *Engine) argv(words ...string) []string { return slices.Concat(e.program, words) }

// Route returns how c.Argv, a verb of the runtime with its options, is run on the container. local says that the
// runtime is on this host.
func (e *Engine) Route(c Command) (way *Transport, _ Command, local bool) {
	c.Argv, c.runtime = append(e.argv(c.Argv...), e.name), true
	return &e.way, c, e.at == ""
}

// Detach starts a command in a helper for a stopped container, and does not wait for its end.
func (e *Engine) Detach(ctx context.Context, c *container.Container, command Command) error {
	command.Argv, command.runtime = append(e.helper(c, "--detach"), command.Argv...), true
	_, err := e.way.Run(ctx, e.at, command)
	return err
}

// Run returns what a verb of the runtime prints. The verb must change nothing.
func (e *Engine) Run(ctx context.Context, words ...string) ([]byte, error) {
	out, err := e.way.Run(ctx, e.at, Command{Argv: e.argv(words...), OnlyReads: true, runtime: true})
	if err != nil {
		return nil, err
	}
	return out.Stdout, nil
}

// Inspect asks the runtime about the container as it is now.
func (e *Engine) Inspect(ctx context.Context) (*container.Container, error) {
	text, err := e.Run(ctx, "container", "inspect", e.name)
	if err != nil {
		return nil, err
	}
	return container.Parse(text)
}

// endedUnder returns the container if a command has failed for lack of a running one, and a helper can stand in; else nil. One
// that ends at that very moment makes the runtime say all sorts of things, with the exit codes of a lost connection, a missing
// program or a kill. So for those the runtime is asked.
func (e *Engine) endedUnder(ctx context.Context, command Command, err error) *container.Container {
	failed, ok := errors.AsType[*Error](err)
	if !ok {
		return nil
	}
	stopped := failed.Kind == ContainerStopped
	doubtful := command.OnlyReads && !failed.silent && (failed.Exit == exitKilled || failed.Exit > exitTimeout && !failed.inner)
	if !stopped && !doubtful {
		return nil
	}
	c, _ := e.Inspect(ctx)
	if c == nil || NoHelper(c) != "" || !stopped && c.Status == container.Running && !c.Loops(time.Now()) {
		return nil
	}
	return c
}

// InspectContainer asks docker or podman about a node's container.
func InspectContainer(ctx context.Context, w Transport, name string) (*container.Container, error) {
	e := w.Engine(name)
	if e == nil {
		return nil, &Error{Host: name, Kind: BadName, Text: "it is not a container of docker or podman"}
	}
	return e.Inspect(ctx)
}

// StaysStopped reports whether a node's container does not run at any time during a while.
func StaysStopped(ctx context.Context, w Transport, name string, while time.Duration) (bool, error) {
	first, err := InspectContainer(ctx, w, name)
	for now, end := first, time.Now().Add(while); err == nil; now, err = InspectContainer(ctx, w, name) {
		if now.Status != container.Stopped || now.Started != first.Started {
			return false, nil
		}
		if time.Now().After(end) {
			return true, nil
		}
		time.Sleep(while / 10)
	}
	return false, err
}

// helper returns the command line that runs a command in a helper, which follows it. Of the environment it passes on only
// what finds programs and option files: the rest may be secret.
func (e *Engine) helper(c *container.Container, options ...string) []string {
	// Under SELinux, a private volume is open to its own container only.
	argv := e.argv("run", "--rm", "--no-healthcheck", "--security-opt=label=disable", "--volumes-from="+c.ID)
	if !slices.Contains(options, hostNetwork) {
		argv = slices.Insert(argv, len(e.program)+2, "--network=none")
	}
	for _, option := range [][2]string{{"--user=", c.User}, {"--hostname=", c.Hostname}, {"--userns=", c.UserMap}} {
		if option[1] != "" {
			argv = append(argv, option[0]+option[1])
		}
	}
	for _, name := range []string{"PATH", "TZ", "MYSQL_HOME", "MARIADB_HOME", "MYSQL_GROUP_SUFFIX", "MARIADB_GROUP_SUFFIX"} {
		if value := c.Env[name]; value != "" {
			argv = append(argv, "--env="+name+"="+value)
		}
	}
	return slices.Concat(argv, options, []string{"--entrypoint=env", c.Image})
}

// WithoutHelper returns a transport on which a command fails if its container is stopped.
func (w Transport) WithoutHelper() Transport {
	w.exact = true
	return w
}

// hostNetwork is for a helper that only reads, and needs the addresses and ports that its container would have.
const hostNetwork = "--network=host"

// NoHelper returns why no helper can stand in for a container, or "".
func NoHelper(c *container.Container) string {
	switch {
	case c.IsHost():
		return "the server is not its command"
	case c.Image == "":
		return "it has no image"
	case c.UserMap != "" && c.UserMap != "host":
		return "it has a user namespace of its own"
	}
	return ""
}

// ReaderPrefix names helpers that only read; any other may run a server.
const ReaderPrefix = "galeratop-read-"

func readerName() string { return "--name=" + ReaderPrefix + rand.Text()[:12] }

// readerLifetime, in seconds, ends one that never sees the end of its input, as when the runtime's client is killed.
const readerLifetime = "60"

// runInHelper runs a command in a helper of its own.
func (e *Engine) runInHelper(ctx context.Context, c *container.Container, command Command) (*Output, error) {
	var options []string
	if command.Volume != "" {
		options = append(options, "--volume="+command.Volume)
	}
	if command.OnlyReads {
		options = append(options, readerName())
	}
	if command.OnlyReads && c.HostNetwork {
		options = append(options, hostNetwork)
	}
	inner := quote.ShellLine(command.Argv)
	argv := e.helper(c, options...)
	if command.OnlyReads { // a runtime that is killed on the way leaves the helper behind, so that has to end by itself
		ctx = context.WithoutCancel(ctx)
		argv = append(argv, "timeout", "-s", "KILL", strconv.Itoa(int((command.timeout() + grace).Seconds())), "env")
	}
	argv = append(argv, command.Argv...)
	out, err := e.way.Run(ctx, e.at, Command{
		Argv: argv, Timeout: command.Timeout, OnLine: command.OnLine, Stdout: command.Stdout, runtime: true,
	})
	if failed, ok := err.(*Error); ok { //nolint:errorlint // it is changed, so it must not be a wrapped one
		failed.Host, failed.Command = e.name, inner
	}
	return out, err
}

// visit is one look into a container. Its commands share a shell, since starting a process there costs far more than they
// do. The shell ends when nothing has been asked for a moment, or with this process.
type visit struct {
	mutex     sync.Mutex
	container *container.Container // as of the shell's start
	shell     *Session
	idle      *time.Timer
	single    bool // the shell did not work
}

const visitIdle = time.Second

// Visiting returns a transport on which commands in a container share a shell. Use it for one host and one context only.
func (w Transport) Visiting() Transport {
	if w.visit == nil && w.InContainer() {
		w.visit = &visit{}
	}
	return w
}

// ServerContainer returns a node's container if docker or podman runs the server as its command, and else nil. While
// Visiting, the runtime is asked once for each shell.
func (w Transport) ServerContainer(ctx context.Context, name string) (*container.Container, error) {
	e, v := w.Engine(name), cmp.Or(w.visit, &visit{})
	if e == nil {
		return nil, nil //nolint:nilnil // as on any host
	}
	v.mutex.Lock()
	defer v.mutex.Unlock()
	c, err := v.look(ctx, e)
	if err != nil || c.IsHost() {
		return nil, err
	}
	return c, nil
}

// look returns the container, which it inspects once for each shell. The caller holds the mutex.
func (v *visit) look(ctx context.Context, e *Engine) (_ *container.Container, err error) {
	if v.container == nil {
		v.container, err = e.Inspect(ctx)
	}
	if err == nil && v.container.IsAboutToEnd(time.Now()) { // a command in it would end with it, or hang
		v.container.Status = container.Restarting
	}
	return v.container, err
}

// run runs a command in the shell. ok is false if it must be run on its own.
func (v *visit) run(ctx context.Context, w Transport, name string, c Command) (_ *Output, ok bool, _ error) {
	if w.Through != nil || c.OnLine != nil || w.MakesRoot() {
		return nil, false, nil
	}
	v.mutex.Lock()
	defer v.mutex.Unlock()
	if v.single || v.shell == nil && v.open(ctx, w, name) != nil {
		v.single = true
		return nil, false, nil
	}
	v.idle.Stop()
	out, code, err := v.shell.run(ctx, "env "+quote.ShellLine(c.Argv), c.timeout())
	if err != nil {
		v.single = true
		v.close()
		return nil, false, nil
	}
	v.idle.Reset(visitIdle)
	return out, true, w.explainExit(name, c, out, code, true)
}

func (v *visit) open(ctx context.Context, w Transport, name string) error {
	way, at, shell := w.forSession(), name, Command{Argv: []string{"sh"}}
	if e := w.Engine(name); e != nil { // a pod has no helpers
		c, err := v.look(ctx, e)
		if err != nil {
			return err
		}
		if c.Status != container.Running && NoHelper(c) == "" {
			helper := e.helper(c, "--interactive", readerName())
			way, at = e.way, e.at
			shell = Command{Argv: append(helper, "timeout", "-s", "KILL", readerLifetime, "sh"), runtime: true}
		}
	}
	s := &Session{transport: way, name: at, mark: rand.Text()}
	if err := s.start(ctx, shell); err != nil {
		return err
	}
	v.shell = s
	v.idle = time.AfterFunc(visitIdle, safe.Guarded(func() {
		v.mutex.Lock()
		defer v.mutex.Unlock()
		v.close()
	}))
	return nil
}

// close gives the runtime time to remove the helper, without keeping anybody waiting.
func (v *visit) close() {
	s := v.shell
	v.shell, v.container = nil, nil
	if s == nil {
		return
	}
	_ = s.in.Close()
	safe.Go(func() {
		select {
		case <-s.ended:
		case <-time.After(DefaultTimeout):
		}
		s.Close()
	})
}
