package transport

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/galeratop/galeratop/collector/tunnel"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model/access"
)

// A login may print a banner, a greeting and a farewell, and may speak any language. So a command over ssh runs in a
// frame: that sets the locale, and prints a mark on both streams before and after it. Only what is between counts.

// frameSetup also adds where servers are, which the PATH of a login may lack.
const frameSetup = "LC_ALL=C LANGUAGE= PATH=$PATH:/usr/sbin:/sbin:/usr/libexec; export LC_ALL LANGUAGE PATH; "

// launch is the local process that runs a command on a host.
type launch struct {
	argv, env []string
	input     string // precedes that of the command
	mark      string // of its frame; "" without one
}

// route is the way to a host's shell.
type route struct {
	login  []string       // the prefix up to the destination of its last ssh
	rest   []string       // what follows there, such as sudo -n
	access *tunnel.Access // nil without Logins
}

// routeTo returns nil if commands do not pass through ssh.
func (w Transport) routeTo(ctx context.Context, name string, c Command) (*route, error) {
	argv, err := w.Argv(name, c)
	login := name
	if err == nil && w.Admit != nil {
		login, err = w.Admit(access.WithIntent(ctx, !c.OnlyReads), name)
	}
	if refused, ok := errors.AsType[*Error](err); ok && w.Admit != nil {
		own := *refused // of a command that was to show who the host is
		own.Command, own.Begun, own.MayStillRun = quote.ShellLine(c.Argv), false, false
		return nil, &own
	}
	if err != nil || w.Through != nil || w.shells() == 0 {
		return nil, err
	}
	at := w.loginLength()
	r := &route{login: argv[:at:at], rest: argv[at : len(argv)-len(c.Argv)]}
	if w.Logins == nil {
		return r, nil
	}
	r.access, err = w.Logins.Access(ctx, login)
	if failed, ok := errors.AsType[*tunnel.LoginError](err); ok {
		e := &Error{Host: name, Command: quote.ShellLine(c.Argv), Text: failed.Text}
		e.setUnreachable(failed.Text)
		e.Begun = false
		return nil, e
	}
	if err == nil && r.access.NoRoot == nil {
		r.rest = slices.DeleteFunc(r.rest, func(word string) bool { return word == "sudo" || word == "-n" })
		if len(r.rest) > 0 && r.rest[0] == "-u" {
			r.rest = []string{"runuser", "-u", c.As, "--"}
		}
	}
	return r, err
}

// loginLength counts the words of the prefix up to where the command line of its last ssh begins.
func (w Transport) loginLength() (length int) {
	for i := 0; i < len(w.Prefix); i++ {
		if programs[path.Base(w.Prefix[i])] == shellProgram {
			length = sshHostIndex(w.Prefix, sshHostIndex(w.Prefix, i)) // ssh also takes options after the host
			i = length - 1
		}
	}
	return min(length, len(w.Prefix))
}

// line returns a command as the host's shell reads it.
func (r *route) line(c Command) string {
	return strings.Join(slices.Concat(r.rest, quoted(c.Argv)), " ")
}

// frame returns the process that runs a line in a frame. That of a stream has no end, so that any bytes may follow.
func (w Transport) frame(r *route, line string, stream bool) launch {
	l := launch{mark: rand.Text()}
	marks := "echo " + l.mark + "; echo " + l.mark + " >&2; "
	script := frameSetup + marks + line
	if !stream {
		script += "; code=$?; " + marks + "exit $code"
	}
	login, shell := r.login, []string{"sh", "-c", script}
	if r.access != nil {
		login, l.env = r.access.Argv, r.access.Env
		shell, l.input = r.access.Shell(script)
	}
	shell, _ = w.escape("", shell) // Argv has accepted its words
	l.argv = slices.Concat(login, shell)
	return l
}

// allowsFrames holds a bool for each login that was tried. A forced command in authorized_keys may refuse sh.
var allowsFrames sync.Map

func (r *route) key() string { return strings.Join(r.login, " ") }

// launchOf returns the process for a command. s is the session that it is to serve, or nil.
func (w Transport) launchOf(ctx context.Context, name string, c Command, s *Session) (launch, error) {
	r, err := w.routeTo(ctx, name, c)
	if err != nil {
		return launch{}, err
	}
	framed := r != nil
	if framed && r.access == nil {
		framed, err = w.tryFrame(ctx, r, name, c)
	}
	switch {
	case framed && s != nil:
		return w.frame(r, behindFilter(r.line(c), s.linger), true), nil
	case framed:
		return w.frame(r, r.line(c), false), nil
	}
	argv, _ := w.Argv(name, c)
	return launch{argv: argv}, err
}

// tryFrame finds out with an empty frame whether a host runs one, so that no command is ever sent twice.
func (w Transport) tryFrame(ctx context.Context, r *route, name string, c Command) (bool, error) {
	if allowed, tried := allowsFrames.Load(r.key()); tried {
		return allowed == true, nil
	}
	probe := Command{Argv: c.Argv, Timeout: min(c.timeout(), DefaultTimeout), OnlyReads: true}
	out, err := w.runAlone(ctx, name, probe, w.frame(r, ":", false))
	if e, ok := errors.AsType[*Error](err); ok && IsUnreachable(e) {
		e.Begun, e.MayStillRun = false, false
		return false, e
	}
	if ctx.Err() == nil {
		allowsFrames.Store(r.key(), out.framed)
	}
	return out.framed, ctx.Err()
}

// unframer passes on what a stream has between its marks.
type unframer struct {
	mark         []byte // with its line end; nil if all is passed on
	held         []byte
	begun, ended bool
}

// take returns the part of the stream that is now known to be the command's.
func (u *unframer) take(p []byte) []byte {
	if u.mark == nil {
		return p
	}
	if u.ended {
		return nil
	}
	u.held = append(u.held, p...)
	if !u.begun {
		_, rest, found := bytes.Cut(u.held, u.mark)
		if !found {
			u.held = u.held[max(0, len(u.held)-answerLimit):]
			return nil
		}
		u.held, u.begun = rest, true
	}
	if own, _, found := bytes.Cut(u.held, u.mark); found {
		u.held, u.ended = nil, true
		return own
	}
	sure := max(bytes.LastIndexByte(u.held, '\n')+1, len(u.held)-len(u.mark))
	own := u.held[:sure]
	u.held = u.held[sure:]
	return own
}
