package transport

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/internal/safe"
)

// Bundled returns a transport on which commands that read share ssh logins. Use it for one host and one context only.
// A login costs more than most commands, and an inspection runs dozens.
func (w Transport) Bundled() Transport { return w.withShells().Visiting() }

func (w Transport) withShells() Transport {
	if w.Through == nil && w.shells() > 0 && w.pool == nil {
		w.pool = &shellPool{hosts: map[string]*hostShells{}}
	}
	return w
}

// shellPool has the shells that are open on hosts. Each ends when it has been idle for a while, or with this process.
type shellPool struct {
	mutex sync.Mutex
	hosts map[string]*hostShells
}

type hostShells struct {
	idle    chan *Session // has shellsPerHost entries while none is in use; nil stands for one that is not open
	closing *time.Timer
	memo    atomic.Value
	refused atomic.Bool // the host runs no shell, or ssh passes it no input
}

const (
	// shellsPerHost leaves room for other sessions, of which sshd allows ten for each connection.
	shellsPerHost = 3
	shellIdle     = 10 * time.Second
	// shellWait is how long a command waits for a shell that is busy, or that does not take it.
	shellWait = 3 * time.Second
	// loginTimeout is long enough for ssh to give up.
	loginTimeout = 8 * time.Second
)

func (p *shellPool) of(name string) *hostShells {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	h := p.hosts[name]
	if h == nil {
		h = &hostShells{idle: make(chan *Session, shellsPerHost)}
		for range shellsPerHost {
			h.idle <- nil
		}
		h.closing, p.hosts[name] = time.AfterFunc(shellIdle, h.closeIdle), h
	}
	return h
}

// Memo returns the place for one value about a host, which all users of the same shells share. Without shared shells,
// each call returns an empty one.
func (w Transport) Memo(name string) *atomic.Value {
	if w.pool == nil {
		return new(atomic.Value)
	}
	return &w.pool.of(name).memo
}

func (h *hostShells) closeIdle() {
	for range shellsPerHost {
		select {
		case s := <-h.idle:
			if s != nil {
				safe.Go(s.Close)
			}
			h.idle <- nil
		default:
		}
	}
}

// run runs a command in one of the host's shells. ok is false if it must be run on its own.
func (h *hostShells) run(ctx context.Context, w Transport, name string, c Command) (_ *Output, ok bool, _ error) {
	if c.OnLine != nil || c.timeout() > DefaultTimeout || h.refused.Load() {
		return nil, false, nil
	}
	r, err := w.routeTo(ctx, name, c)
	if err != nil || r == nil {
		return &Output{}, err != nil, err
	}
	var s *Session
	select {
	case s = <-h.idle:
	case <-time.After(shellWait):
		return nil, false, nil
	case <-ctx.Done():
		return &Output{}, true, ctx.Err()
	}
	defer func() {
		h.idle <- s
		h.closing.Reset(shellIdle)
	}()
	s, err = h.ready(ctx, w, name, r, s, c)
	if err != nil {
		return &Output{}, KindOf(err) == Unreachable, err
	}
	out, code, err := s.run(ctx, r.line(c), c.timeout())
	if err == nil {
		return out, true, w.explainExit(name, c, out, code, !w.InContainer() && !c.runtime)
	}
	s.Close()
	s = nil
	f := failure{transport: w, host: name, command: c, out: &Output{}, timedOut: true}
	return f.out, errors.Is(err, os.ErrDeadlineExceeded), cmp.Or(ctx.Err(), f.explain())
}

// ready returns a shell that has just answered. One that is open hangs if its host has lost power.
func (h *hostShells) ready(
	ctx context.Context, w Transport, name string, r *route, s *Session, c Command,
) (*Session, error) {
	patience, fresh := shellWait, s == nil
	if fresh {
		s, patience = &Session{transport: w, name: name, mark: rand.Text()}, loginTimeout
		if err := s.spawn(ctx, w.frame(r, behindFilter("sh", ""), true), Command{Argv: c.Argv}); err != nil {
			return nil, err
		}
	} else if time.Since(s.answered) < lingering {
		return s, nil
	}
	waiting, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	_, err := s.exchange(waiting, "echo "+s.mark+"\n")
	switch {
	case err == nil:
		allowsFrames.Store(r.key(), true)
		return s, nil
	case errors.Is(err, ErrSilent) || !fresh:
		h.closeIdle()
		err = ErrSilent
		if w.suspects != nil && ctx.Err() == nil {
			w.suspects.note(name, context.DeadlineExceeded)
		}
	case !IsUnreachable(err):
		h.refused.Store(true)
	}
	s.Close()
	return nil, err
}

// run runs any command in the shell. The answer is its output, the mark, its errors, the mark, and its exit code.
func (s *Session) run(ctx context.Context, line string, limit time.Duration) (out *Output, code int, err error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _, _ = s.in.SetDeadline(time.Now()), s.out.SetDeadline(time.Now()) })()
	begin, mark := time.Now(), []byte("\n"+s.mark+"\n")
	_, _ = io.WriteString(s.in, "{ e=$(exec 2>&1 >&3 </dev/null; export LC_ALL=C; "+line+"); c=$?; } 3>&1; "+
		`printf '\n`+s.mark+`\n%s\n`+s.mark+`\n%s\n`+s.mark+`\n' "$e" $c`+"\n")
	if err := s.skipLogin(); err != nil {
		return nil, 0, err
	}
	var parts [3][]byte
	for i := range parts {
		for !bytes.HasSuffix(parts[i], mark) {
			line, err := s.lines.ReadSlice('\n')
			if len(line) == 0 || len(parts[i]) > outputLimit {
				return nil, 0, cmp.Or(err, io.ErrShortBuffer)
			}
			parts[i] = append(parts[i], line...)
		}
		parts[i] = bytes.TrimSuffix(parts[i], mark)
	}
	s.answered = time.Now()
	code, err = strconv.Atoi(string(parts[2]))
	return &Output{Stdout: parts[0], Stderr: parts[1], Took: time.Since(begin)}, code, err
}
