package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/statefile"
)

// A lock is flock(1) on the data directory itself, so it leaves no file. Its child copies its input, and so ends with
// galeratop or the connection. The holder is an argument, which any console can read in the process table.
const (
	lockProgram  = "flock"
	leaderOption = "-s"
	holderMark   = "galeratop"
	holderTime   = "20060102T150405.000Z"
	lockTimeout  = 24 * time.Hour // for a prefix with {limit}; longer than any operation
)

// ErrLocked means that somebody else holds the lock of a data directory.
var ErrLocked = errors.New("somebody else is working on its data")

// Holder is who holds the lock of a data directory.
type Holder struct {
	Who   string    `json:"who"`  // user@machine
	What  string    `json:"what"` // the operation
	Since time.Time `json:"since"`
}

func (h Holder) String() string {
	return h.Who + " runs " + h.What + " since " + h.Since.Local().Format(time.TimeOnly)
}

func newHolder(what string) Holder {
	return Holder{Who: statefile.Who(), What: what, Since: time.Now().UTC().Truncate(time.Millisecond)}
}

func (h Holder) label() string {
	return strings.Join([]string{holderMark, h.Who, h.What, h.Since.Format(holderTime)}, "+")
}

func lockArgv(dir string, h Holder) []string {
	return []string{lockProgram, "-n", dir, "env", "-u", h.label(), "cat"}
}

var lockForm = lazy.Regexp(
	` -[nu] (/.*?)(?: env)? -u ` + holderMark + `\+([\w.@-]+)\+([\w-]+)\+([0-9TZ.]+) cat$`)

// parseLock reads the command line of a flock. The holder is zero if it is not that of a lock.
func parseLock(args []string) (dir string, h Holder) {
	found := lockForm().FindStringSubmatch(strings.Join(args, " "))
	if found == nil {
		return "", Holder{}
	}
	since, _ := time.Parse(holderTime, found[4])
	return found[1], Holder{Who: found[2], What: found[3], Since: since}
}

// lockable returns why the transport cannot keep a process beside a server, or nil.
func (w Transport) lockable() error {
	switch {
	case w.Through != nil:
		return errors.New("the host is simulated")
	case w.InContainer():
		return errors.New("no process outlasts the stop of a container")
	}
	return nil
}

// CanLock returns why TakeLock would not work on a host, or nil. It locks nothing that anybody needs.
func CanLock(ctx context.Context, w Transport, name string, facts Facts) error {
	if err := w.lockable(); err != nil {
		return err
	}
	_, err := w.Run(ctx, name, readingAs(facts.account(), lockProgram, "-s", "/dev/null", "true"))
	return err
}

// Lock keeps other consoles from a data directory until it is released, or this process or its connection ends.
// Over ssh, it ends within a minute even if the host is not told, but not before the commands that then run there.
type Lock struct {
	Holder  Holder
	session *Session
}

// TakeLock locks a data directory, which must exist, without waiting. what names the operation. The error is ErrLocked
// with the holder if somebody else has it; any other means that no lock can be taken.
func TakeLock(ctx context.Context, w Transport, name string, facts Facts, dir, what string) (*Lock, error) {
	if err := w.lockable(); err != nil {
		return nil, err
	}
	l := &Lock{Holder: newHolder(what), session: &Session{transport: w, name: name, mark: "locked"}}
	l.session.linger = awaitSteps
	c := Command{Argv: lockArgv(dir, l.Holder), As: facts.account(), Timeout: lockTimeout}
	if err := l.session.start(ctx, c); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, DefaultTimeout)
	defer cancel()
	_, err := l.session.exchange(ctx, l.session.mark+"\n") // only the child of a flock that has the lock echoes it
	if err == nil {
		return l, nil
	}
	l.Release()
	if e, ok := errors.AsType[*Error](err); !ok || e.Kind != Failed || e.Exit != 1 || !isQuiet(e.Text) {
		return nil, err
	}
	r := reader{ctx: ctx, transport: w, host: name, facts: facts}
	list, _ := r.processList() // the refusal stands without a name
	if s, _, _ := r.classify(list, known(DataDir{Path: dir})); s.Holder != (Holder{}) {
		return nil, fmt.Errorf("%w: %s", ErrLocked, s.Holder)
	}
	return nil, fmt.Errorf("%w: %s is locked", ErrLocked, dir)
}

var complaint = lazy.Regexp(`^[a-z/._-]+: `)

// isQuiet reports whether no program has complained. A login may print a farewell after a stream.
func isQuiet(lastLine string) bool {
	return !complaint().MatchString(lastLine) || sudoWarns.MatchString(lastLine)
}

// Lead shows on a host that this console leads a procedure for the node with a data directory, until it is released. It
// locks nothing, so it needs no sudo, and keeps no step from locking. Each console looks for the others after it has
// shown itself, so two never both succeed. The errors are those of TakeLock.
func Lead(ctx context.Context, w Transport, name, dir, what string) (*Lock, error) {
	if err := w.lockable(); err != nil {
		return nil, err
	}
	l := &Lock{Holder: newHolder(what), session: &Session{transport: w.withoutSudo(), name: name, mark: "shown"}}
	l.session.linger = awaitSteps
	argv := []string{lockProgram, leaderOption, "/", "env", "-u", dir, "-u", l.Holder.label(), "cat"}
	if err := l.session.start(ctx, Command{Argv: argv, Timeout: lockTimeout}); err != nil {
		return nil, err
	}
	_, err := l.session.exchange(ctx, l.session.mark+"\n")
	list, listErr := (&reader{ctx: ctx, transport: w, host: name}).processList()
	for _, p := range list {
		if p.leads && p.data == dir && p.holder != l.Holder {
			err = fmt.Errorf("%w: %s", ErrLocked, p.holder)
		}
	}
	if err := cmp.Or(err, listErr); err != nil {
		l.Release()
		return nil, err
	}
	return l, nil
}

// Held reports whether the lock has not been lost with its connection.
func (l *Lock) Held() bool {
	select {
	case <-l.session.ended:
		return false
	default:
		return true
	}
}

// Release frees the lock, and waits until the host has done so.
func (l *Lock) Release() {
	_ = l.session.in.Close()
	select {
	case <-l.session.ended:
	case <-time.After(grace):
	}
	l.session.Close()
}
