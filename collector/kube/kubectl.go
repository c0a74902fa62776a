package kube

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/internal/safe"
)

// callTimeout bounds one question to the API server, the login plugin included.
const callTimeout = 10 * time.Second

// maxAnswer bounds what is read from one run of kubectl.
const maxAnswer = 64 << 20

// leashScript runs a program until its own input ends without a line. Only galeratop holds that pipe, so kubectl and its
// login plugin end even if galeratop is killed, on every system.
const leashScript = `exec 3<&0 </dev/null
{ read -r _ <&3 || kill -s KILL 0; } >/dev/null 2>&1 &
exec "$@" 3<&-`

// kubectl runs the user's program for one namespace of one context.
type kubectl struct {
	program, context, namespace string
}

// options returns the words that choose the cluster and the namespace.
func (k *kubectl) options() []string {
	if k.context == "" {
		return []string{"--namespace=" + k.namespace}
	}
	return []string{"--context=" + k.context, "--namespace=" + k.namespace}
}

// run runs kubectl until it or ctx ends. It has no terminal and no input, so a login plugin cannot prompt.
func (k *kubectl) run(ctx context.Context, stdout io.Writer, stderr *tail, args ...string) error {
	argv := append(append([]string{"-c", leashScript, "galeratop", k.program}, k.options()...), args...)
	cmd := exec.CommandContext(ctx, "/bin/sh", argv...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Stdout, cmd.Stderr = stdout, stderr
	leash, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	cmd.Cancel, cmd.WaitDelay = leash.Close, time.Second
	err = cmd.Run()
	switch {
	case err == nil || errors.Is(err, exec.ErrWaitDelay):
		return nil
	case ctx.Err() != nil:
		return k.silent(ctx.Err(), stderr.String())
	}
	return k.explain(stderr.String(), err)
}

// stream runs kubectl and hands its output to read as it comes. kubectl is ended when read returns.
func (k *kubectl) stream(ctx context.Context, read func(io.Reader) error, args ...string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r, w := io.Pipe()
	var running safe.Workers
	running.Go(func() { _ = w.CloseWithError(k.run(ctx, w, &tail{}, args...)) })
	err := read(io.LimitReader(r, maxAnswer))
	cancel()
	_ = r.Close()
	running.Wait()
	return err
}

// output returns what a short command prints.
func (k *kubectl) output(ctx context.Context, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	var out tail
	err := k.run(ctx, &out, &tail{}, args...)
	return strings.TrimSpace(out.String()), err
}

// get reads a path of the API. Asking by path spares kubectl the discovery of all resources.
func get[T any](ctx context.Context, k *kubectl, path string) (*T, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	into := new(T)
	err := k.stream(ctx, func(r io.Reader) error { return json.NewDecoder(r).Decode(into) }, "get", "--raw", path)
	if _, ours := errors.AsType[*Error](err); err != nil && !ours {
		// The decoder's own words may quote a secret.
		return nil, &Error{Kind: Failed, Text: "kubectl's answer for " + path + " cannot be read as JSON"}
	}
	return into, err
}

// path returns where the API keeps the namespace's resources of a kind.
func (k *kubectl) path(group, resource string) string {
	return group + "/namespaces/" + k.namespace + "/" + resource
}

// tail keeps the end of what is written to it. It may be read meanwhile.
type tail struct {
	mu   sync.Mutex
	text []byte
}

func (t *tail) Write(p []byte) (int, error) {
	const keep = 4096
	t.mu.Lock()
	defer t.mu.Unlock()
	t.text = append(t.text, p...)
	t.text = t.text[max(0, len(t.text)-keep):]
	return len(p), nil
}

func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(t.text)
}
