package transport

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"os"
	"os/exec"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/safe"
)

// Session is one shell on a host that answers many questions for the price of one login. It runs as the user who logs in,
// or as root with Logins, and does nothing unasked. It ends with its input, and so with this process or the connection.
// It is not safe for concurrent use, and of no use after an error.
type Session struct {
	transport Transport
	name      string
	in, out   *os.File
	lines     *bufio.Reader
	mark      string    // ends an answer
	frameMark string    // what precedes it is the login's; "" once it has come
	answered  time.Time // when a command last ended
	defined   string    // the command that the shell knows as its function
	linger    string    // as in behindFilter
	stop      context.CancelFunc
	ended     chan struct{}
	failure   error  // why it ended; set before ended is closed
	space     string // what df has printed and nobody has fetched
}

// Search selects lines of small files that never make a reader wait, as those of /proc and /sys.
type Search struct {
	Pattern string // an extended regular expression
	Files   []string
	Glob    string // more files; a shell expands it, so it must be a constant
	Most    int    // lines of each file; 0 for all
}

const (
	// answerLimit and answerLineLimit bound what a host can make us hold.
	answerLimit     = 256 << 10
	answerLineLimit = 4096
	spaceTag        = "df:" // after the mark, before what df printed
)

// ErrSilent means that no answer came before the context ended.
var ErrSilent = errors.New("the host does not answer")

// ErrNoInput means that the shell ended at once, without an answer or a complaint.
var ErrNoInput = errors.New("host_command passes no input to sh: remove -n or StdinNull from ssh, or allow sh on the host")

// Open starts a session; a failed login shows in the first answer. Close it when done.
func (w Transport) Open(ctx context.Context, name string) (*Session, error) {
	w = w.forSession()
	shell := Command{Argv: []string{"sh"}, Timeout: time.Hour}
	if _, err := w.Argv(name, shell); err != nil {
		return nil, err
	}
	if !w.PerHost() && !isLocalHost(ctx, name) {
		return nil, notThisHost(name)
	}
	s := &Session{transport: w, name: name, mark: rand.Text()[:12]}
	if w.Through != nil {
		return s, nil
	}
	return s, s.start(ctx, shell)
}

// start runs a command that outlasts the context.
func (s *Session) start(ctx context.Context, c Command) error {
	l, err := s.transport.launchOf(ctx, s.name, c, s)
	if err != nil {
		return err
	}
	return s.spawn(ctx, l, c)
}

// skipLogin reads up to the beginning of the frame.
func (s *Session) skipLogin() error {
	for s.frameMark != "" {
		line, err := s.lines.ReadSlice('\n')
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return err
		}
		if bytes.HasSuffix(line, []byte(s.frameMark+"\n")) {
			s.frameMark = ""
		}
	}
	return nil
}

// spawn starts the process. If it has a frame, its line must be behind the filter.
func (s *Session) spawn(ctx context.Context, l launch, shell Command) error {
	input, in, err := os.Pipe()
	if err != nil {
		return err
	}
	out, output, err := os.Pipe()
	if err != nil {
		return errors.Join(err, input.Close(), in.Close())
	}
	s.in, s.out, s.lines, s.ended = in, out, bufio.NewReaderSize(out, answerLineLimit), make(chan struct{})
	s.frameMark = l.mark
	streams := newCaptures(nil, l.mark)
	cmd := s.transport.newCmd(l, streams)
	if !shell.runtime { // a runtime has to pass on the end of the input, and then removes its container
		tieToParent(cmd.SysProcAttr)
	}
	cmd.Stdout, cmd.WaitDelay = output, lingering
	if l.mark == "" {
		cmd.Stdin = input
	} else {
		filter, err := cmd.StdinPipe()
		if err != nil {
			return errors.Join(err, input.Close(), in.Close(), out.Close(), output.Close())
		}
		safe.Go(func() { feedFilter(filter, l.input, input, heartbeatInterval) })
	}
	ctx, s.stop = context.WithCancel(context.WithoutCancel(ctx))
	safe.Go(func() {
		// The shell has nothing to clean up, so nobody is kept waiting for it.
		_, err := terminator{graceful.kill, lingering / 4, lingering / 4}.await(ctx, cmd)
		s.failure = ErrNoInput
		if err != nil && !errors.Is(err, exec.ErrWaitDelay) {
			f := failure{transport: s.transport, host: s.name, command: shell, out: &Output{}, err: err}
			_, f.out.Stderr, _ = streams.finish()
			s.failure = f.explain()
		}
		close(s.ended)
		_, _ = input.Close(), output.Close()
		_ = out.SetReadDeadline(time.Now().Add(lingering)) // a child may keep it open
	})
	return nil
}

// last returns the index of the last of these programs in the prefix, or -1.
func (w Transport) last(programs ...string) int {
	for i, word := range slices.Backward(w.Prefix) {
		if slices.Contains(programs, path.Base(word)) {
			return i
		}
	}
	return -1
}

// WithoutSudo returns the transport for commands that any user may run. A refusal of those calls for no rule in
// sudoers.
func (w Transport) WithoutSudo() Transport {
	if w.MakesRoot() {
		w.Prefix = w.Prefix[:w.last("sudo", "doas")]
	}
	w.OnDenied = nil
	return w
}

// forSession returns the transport without a final timeout and sudo, and with the input that container runtimes pass on only
// if asked.
func (w Transport) forSession() Transport {
	if at := w.last("timeout"); at >= 0 && strings.Contains(w.Prefix[len(w.Prefix)-1], limitMark) {
		w.Prefix = w.Prefix[:at]
	}
	w = w.WithoutSudo()
	if at := slices.Index(w.Prefix, "exec"); at > 0 && (w.InContainer() || w.last("crictl") >= 0) {
		w.Prefix = slices.Insert(slices.Clone(w.Prefix), at+1, "-i")
	}
	return w
}

// Close ends the shell, and waits for the process on this host.
func (s *Session) Close() {
	if s.stop == nil {
		return
	}
	_, _ = s.in.Close(), s.out.Close()
	select {
	case <-s.ended:
	case <-time.After(lingering / 10): // a container's runtime must pass on the end of the input first
	}
	s.stop()
	<-s.ended
}

// Grep returns the matching lines as "file:line". Files that are missing or forbidden have none.
func (s *Session) Grep(ctx context.Context, search Search) (string, error) {
	argv := []string{"grep", "-sHE", "-e", search.Pattern}
	if search.Most > 0 {
		argv = append(argv, "-m", strconv.Itoa(search.Most))
	}
	return s.ask(ctx, append(argv, search.Files...), search.Glob)
}

// Link returns where a symbolic link of /proc leads, or "" if that is forbidden.
func (s *Session) Link(ctx context.Context, name string) (string, error) {
	target, err := s.ask(ctx, []string{"readlink", name}, "")
	return strings.TrimSpace(target), err
}

// Sockets returns what ss says about the TCP sockets that match a filter, or "" if there is no ss. It sends nothing.
func (s *Session) Sockets(ctx context.Context, filter []string) (string, error) {
	return s.ask(ctx, append([]string{"ss", "-tinea"}, filter...), "")
}

// Script returns what a constant script that only reads prints within three seconds: a file system can hang.
func (s *Session) Script(ctx context.Context, script string, args ...string) (string, error) {
	return s.ask(ctx, append([]string{"timeout", "-s", "KILL", "3", "sh", "-c", script, "sh"}, args...), "")
}

// AskSpace starts df for an absolute path, in the background and for five seconds at most: a file system can hang.
func (s *Session) AskSpace(ctx context.Context, dir string) error {
	argv := []string{"df", "-Pk", dir}
	if s.transport.Through != nil {
		var err error
		s.space, err = s.ask(ctx, argv, "")
		return err
	}
	// A broken pipe shows in the next answer, with its cause.
	_, _ = io.WriteString(s.in,
		"(set -f; echo "+s.mark+spaceTag+" $(timeout -s KILL 5 "+quote.ShellLine(argv)+")) 2>/dev/null &\n")
	return nil
}

// Space returns the words that df printed, once, after a later answer has brought them.
func (s *Session) Space() []string {
	words := strings.Fields(s.space)
	s.space = ""
	return words
}

func (s *Session) ask(ctx context.Context, argv []string, glob string) (string, error) {
	if s.transport.Through != nil {
		return s.simulate(ctx, argv, glob)
	}
	request := "ask\n" // most questions repeat the last one
	if command := quote.ShellLine(argv) + " " + glob; command != s.defined {
		s.defined = command
		request = "ask() { LC_ALL=C " + command + " 2>/dev/null </dev/null; echo " + s.mark + "; jobs >/dev/null; }; ask\n"
	}
	return s.exchange(ctx, request)
}

// exchange sends a request, and waits for its answer.
func (s *Session) exchange(ctx context.Context, request string) (string, error) {
	defer context.AfterFunc(ctx, func() { _, _ = s.in.SetDeadline(time.Now()), s.out.SetDeadline(time.Now()) })()
	_, _ = io.WriteString(s.in, request)
	answer, err := s.answer()
	if err == nil {
		return answer, nil
	}
	select {
	case <-s.ended:
		return "", s.failure
	default:
	}
	if ctx.Err() != nil {
		return "", ErrSilent
	}
	return "", err
}

var errLongAnswer = errors.New("the host's answer is too long")

// answer reads up to the mark. It drops overlong lines.
func (s *Session) answer() (string, error) {
	if err := s.skipLogin(); err != nil {
		return "", err
	}
	var text, line []byte
	for size := 0; size < answerLimit; {
		part, err := s.lines.ReadSlice('\n')
		size, line = size+len(part), append(line, part...)
		if errors.Is(err, bufio.ErrBufferFull) {
			continue
		}
		if err != nil {
			return "", err
		}
		// grep writes in blocks, so df can speak in the middle of one of its lines.
		if before, space, found := bytes.Cut(line, []byte(s.mark+spaceTag)); found {
			s.space, line = string(space), before
			continue
		}
		if bytes.HasSuffix(bytes.TrimSpace(line), []byte(s.mark)) {
			return string(text), nil
		}
		if len(line) <= answerLineLimit {
			text = append(text, line...)
		}
		line = line[:0]
	}
	return "", errLongAnswer
}

// simulate runs a command of the session in a simulator, where no login is to be saved.
func (s *Session) simulate(ctx context.Context, argv []string, glob string) (string, error) {
	if glob != "" {
		argv = append(argv, glob)
	}
	out, err := s.transport.runOnce(ctx, s.name, Reading(argv...))
	if err != nil && KindOf(err) != Failed {
		return "", err
	}
	return string(out.Stdout), nil
}
