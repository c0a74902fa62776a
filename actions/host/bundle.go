package host

import (
	"bytes"
	"context"
	"crypto/rand"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Bundled returns a transport on which concurrent commands share an ssh login. Use it for one host and one context
// only. A login costs more than most commands, and an inspection runs about twenty.
func (w Transport) Bundled() Transport {
	if w.Through == nil && w.shells() == 1 && w.bundle == nil {
		w.bundle = &bundle{limit: bundleTimeout}
	}
	return w.Visiting()
}

// bundle gathers the commands for one host.
type bundle struct {
	mutex   sync.Mutex
	waiting []*bundled
	logins  int  // in progress
	refused bool // the host only accepts single commands
	limit   time.Duration
}

// bundled is a command waiting for its result.
type bundled struct {
	Command
	remote string // quoted for the remote shell
	out    *Output
	err    error
	done   chan bool // false if it must be run on its own
}

const (
	// bundleDelay is how long a command waits for others; much less than a login takes.
	bundleDelay = 3 * time.Millisecond
	// bundleLogins limits concurrent logins. A slow command delays only its own batch.
	bundleLogins = 2
	bundleSize   = 12
	// bundleTimeout is long enough for small reads, and for ssh to give up.
	bundleTimeout = 8 * time.Second
)

// run runs a command in a batch. ok is false if it must be run on its own.
func (b *bundle) run(ctx context.Context, w Transport, name string, c Command) (out *Output, ok bool, err error) {
	if c.OnLine != nil || c.Timeout != 0 {
		return nil, false, nil
	}
	argv, err := w.Argv(name, c)
	if err != nil {
		return nil, true, err
	}
	at := w.hostIndex() + 1
	if strings.HasPrefix(argv[at], "-") {
		return nil, false, nil // ssh also accepts options after the host
	}
	one := &bundled{Command: c, remote: strings.Join(argv[at:], " "), done: make(chan bool, 1)}
	b.mutex.Lock()
	refused := b.refused
	if !refused {
		b.waiting = append(b.waiting, one)
	}
	b.mutex.Unlock()
	if refused {
		return nil, false, nil
	}
	go func() {
		time.Sleep(bundleDelay)
		b.login(ctx, w, name, argv[:at])
	}()
	select {
	case ok = <-one.done:
		return one.out, ok, one.err
	case <-ctx.Done():
		return nil, true, ctx.Err()
	}
}

// login runs batches until no command is waiting.
func (b *bundle) login(ctx context.Context, w Transport, name string, prefix []string) {
	for {
		b.mutex.Lock()
		if len(b.waiting) == 0 || b.logins == bundleLogins {
			b.mutex.Unlock()
			return
		}
		n := min(len(b.waiting), bundleSize)
		list := b.waiting[:n:n]
		b.waiting = b.waiting[n:]
		b.logins++
		b.mutex.Unlock()

		b.runScript(ctx, w, name, prefix, list)

		b.mutex.Lock()
		b.logins--
		b.mutex.Unlock()
	}
}

// runScript runs the commands in sequence in one remote shell, separating their output with an unpredictable marker.
func (b *bundle) runScript(ctx context.Context, w Transport, name string, prefix []string, list []*bundled) {
	if len(list) == 1 {
		list[0].done <- false
		return
	}
	word := rand.Text()
	var script strings.Builder
	script.WriteString("m() { printf '\\n%s %s\\n' " + word + " $1; printf '\\n%s %s\\n' " + word + " $1 >&2; }; m 0")
	for _, one := range list {
		script.WriteString("; " + one.remote + "; m $?")
	}
	ctx, cancel := context.WithTimeout(ctx, b.limit)
	defer cancel()
	streams, mark := newCaptures(nil), []byte("\n"+word+" ")
	begin := time.Now()
	cmd := w.newCmd(append(slices.Clip(prefix), "sh", "-c", quote(script.String())), streams)
	tieToParent(cmd.SysProcAttr)
	_, err := awaitOutput(ctx, cmd)
	took := time.Since(begin)
	stdout, stderr, _ := streams.finish()
	outs, errs := bytes.Split(stdout, mark), bytes.Split(stderr, mark)
	if code, exit := exitCode(err); len(outs) < 2 && exit && code == exitSSH { // the login failed
		for _, one := range list {
			one.out = &Output{Stdout: stdout, Stderr: stderr, Took: took}
			one.err = (&failure{transport: w, host: name, command: one.Command, out: one.out, err: err}).explain()
			one.done <- true
		}
		return
	}
	if len(outs) < 2 && ctx.Err() != nil && w.suspects != nil {
		w.suspects.note(name, ctx.Err())
	}
	b.mutex.Lock()
	b.refused = b.refused || len(outs) < 2
	b.mutex.Unlock()
	for i, one := range list {
		// A command without a result, perhaps because another used up the time, gets its own login.
		one.done <- one.takeOutput(w, name, took, outs, errs, i+1)
	}
}

// takeOutput extracts the command's share of the output and reports whether it is complete.
func (c *bundled) takeOutput(w Transport, name string, took time.Duration, outs, errs [][]byte, i int) bool {
	if i+1 >= len(outs) || i+1 >= len(errs) {
		return false
	}
	_, out, _ := bytes.Cut(outs[i], []byte("\n"))
	_, err, _ := bytes.Cut(errs[i], []byte("\n"))
	line, _, whole := bytes.Cut(outs[i+1], []byte("\n"))
	code, bad := strconv.Atoi(string(line))
	if !whole || bad != nil || code == exitSSH {
		return false
	}
	c.out = &Output{Stdout: out, Stderr: err, Took: took}
	if code != 0 {
		c.err = (&failure{transport: w, host: name, command: c.Command, out: c.out, err: exited(code)}).explain()
	}
	return true
}

// hostIndex returns the index of the destination of the prefix's only ssh.
func (w Transport) hostIndex() int {
	for i, word := range w.Prefix {
		if programs[path.Base(word)] == shellProgram {
			return sshHostIndex(w.Prefix, i)
		}
	}
	return 0
}
