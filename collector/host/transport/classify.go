package transport

import (
	"bytes"
	"cmp"
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
)

// failure holds the details of a failed command.
type failure struct {
	transport        Transport
	host             string
	command          Command
	out              *Output
	err              error
	timedOut, killed bool
	ended            bool // its frame is complete, so the exit code is not that of ssh
	inner            bool // the exit code and the output are the command's own, not those of what leads to it
}

// Reserved exit codes: ssh uses 255, shells and container runtimes 126 and 127, timeout(1) 124.
const (
	exitSSH      = 255
	exitNotRun   = 126
	exitNotFound = 127
	exitTimeout  = 124
	exitKilled   = 137
)

// explainExit returns the error of a command that has ended in a shell, or nil.
func (w Transport) explainExit(name string, c Command, out *Output, code int, inner bool) error {
	if code == 0 {
		return nil
	}
	f := failure{transport: w, host: name, command: c, out: out, err: exited(code), inner: inner, ended: true}
	return f.explain()
}

// explain converts the failure to an *Error.
func (f *failure) explain() error {
	e := &Error{
		Host: f.host, Command: quote.ShellLine(f.command.Argv), Limit: f.command.timeout(), Text: lastLine(f.out),
		Begun: true,
	}
	e.inner = f.inner
	if !f.transport.PerHost() {
		e.Host = ""
	}
	code, exit := exitCode(f.err)
	switch {
	case f.timedOut:
		e.Kind, e.MayStillRun = TimeOut, f.transport.PerHost() || !f.killed
	case errors.Is(f.err, exec.ErrNotFound) || errors.Is(f.err, os.ErrNotExist):
		e.Kind, e.Host, e.Text, e.Begun = Missing, "", "", false
		if !f.transport.Local() {
			e.Command, e.Code = f.transport.Prefix[0], access.CodeLoginRefused
		}
	case errors.Is(f.err, os.ErrPermission):
		e.Kind, e.Text, e.Begun = Denied, "permission denied", false
	case exit:
		f.classify(e, code)
	default:
		e.Kind, e.Text = Failed, model.Printable(f.err.Error(), LineLimit)
	}
	return e
}

// classify derives the error's kind from the exit code and stderr.
func (f *failure) classify(e *Error, code int) {
	e.Exit = code
	stderr := string(f.out.Stderr)

	runtime, gone := findSign(stderr+f.runtimeRemark(), containerSigns)
	switch {
	case gone && f.viaRuntime() && !f.inner:
		e.Kind, e.Begun = cmp.Or(runtime.kind, Unreachable), false
		e.suspended = runtime.suspended
		e.addHint(runtime)
	case code == exitSSH && f.transport.program() == shellProgram && !f.ended:
		e.setUnreachable(stderr)
	case (code == exitTimeout || code == exitKilled) && f.transport.has(limitMark) && f.out.Took >= f.command.timeout():
		e.Kind = TimeOut
	default:
		e.setRefusedOrFailed(stderr)
	}
}

func (e *Error) addHint(s sign) {
	if s.hint != "" {
		e.Text = strings.TrimSuffix(e.Text, ".") + "; " + s.hint
	}
}

// setRefusedOrFailed tells a command that was not run from one that has failed. Only the latter says anything about
// the host.
func (e *Error) setRefusedOrFailed(stderr string) {
	code := e.Exit
	if refusal := sudoRefusal(stderr); refusal != "" && code == 1 {
		code, stderr = exitNotRun, refusal
	}
	denied, refused := findSign(stderr, deniedSigns)
	_, missing := findSign(stderr, missingSigns)
	switch {
	case code == exitNotFound, code == exitNotRun && missing:
		e.Kind, e.Begun = Missing, false
	case code == exitNotRun, refused:
		e.Kind, e.Begun = Denied, denied.ran && code != exitNotRun
		e.addHint(denied)
	default:
		e.Kind = Failed
	}
}

// viaRuntime reports whether a container runtime's errors can be among the command's.
func (f *failure) viaRuntime() bool {
	return f.transport.program() == directProgram || f.transport.InContainer() || f.command.runtime
}

// kubectlsExit is what kubectl adds after a failed command's own error.
const kubectlsExit = "command terminated with exit code"

// runtimeRemark returns the error that docker prints to stdout when it cannot start a program in a container.
func (f *failure) runtimeRemark() string {
	if !bytes.HasPrefix(f.out.Stdout, []byte("OCI runtime exec failed")) {
		return ""
	}
	return string(f.out.Stdout)
}

// lastLine returns the last non-empty line of stderr, or else of stdout.
func lastLine(out *Output) string {
	for _, text := range [][]byte{out.Stderr, out.Stdout} {
		lines := strings.Split(string(text), "\n")
		for _, line := range slices.Backward(lines) {
			if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, kubectlsExit) {
				return model.Printable(line, LineLimit)
			}
		}
	}
	return ""
}

// setUnreachable completes the error of an ssh that has failed with these words.
func (e *Error) setUnreachable(said string) {
	reach, known := findSign(said, reachSigns)
	e.Kind, e.Begun = Unreachable, !known // without a known connection error, the command may have started
	_, e.silent = findSign(said, silenceSigns)
	if reach.hint != "" { // only what is wrong on our side has one
		e.Code, e.Text = access.CodeLoginRefused, strings.TrimSuffix(e.Text, ".")+"; "+reach.hint
	} else if e.silent {
		e.Code = access.CodeSilent
	}
}
