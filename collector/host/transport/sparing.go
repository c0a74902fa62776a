package transport

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model/access"
)

// sudo takes longer than most commands, and writes three lines to the journal for each.
var (
	// forAnyUser are the beginnings of commands that tell any user the same, unless they fail. ps, journalctl and
	// my_print_defaults are not: they leave out in silence what a user may not see.
	forAnyUser = []string{
		"cat /proc/sys/net/", "date +%z", "df -P", "grep -aoE ", "grep -hE local_address", "ls -1 /run", "ls -1 /usr/",
		"ls -1A ", "readlink -f ", "stat -c ", "stat -L -c %d:%i /var/", "systemctl show", "test -e ",
	}
	// askedOften are those that several checks need at about the same time, and how long one stands for the next.
	askedOften = map[string]time.Duration{
		"my_print_defaults ": sameAnswerFor, "mariadbd --version": time.Minute, "mysqld --version": time.Minute,
		"journalctl --no-pager -o short-iso ": time.Second, "dmesg ": time.Second,
		"ps -A ": 250 * time.Millisecond, // less than the pause before a second look
	}
)

const (
	sameAnswerFor = 3 * time.Second
	// sameRefusalFor is longer, since each refusal is a line in someone's security log.
	sameRefusalFor = time.Minute
)

type sharedAnswer struct {
	done chan struct{}
	at   time.Time
	out  *Output // nil after an error other than a refusal
	err  error
}

// runSparingly runs a command with as little sudo as it can.
func (w Transport) runSparingly(ctx context.Context, name string, c Command) (*Output, error) {
	answers := access.AnswersOf(ctx)
	if answers != nil && !c.OnlyReads {
		defer answers.Clear()
	}
	if sudoEachTime := w.MakesRoot() && w.Logins == nil; !c.OnlyReads || !sudoEachTime {
		return w.runUnlessSilent(ctx, name, c)
	}
	line := strings.Join(c.Argv, " ")
	begins := func(start string) bool { return strings.HasPrefix(line, start) }
	if c.As == "" && !w.InContainer() && slices.ContainsFunc(forAnyUser, begins) {
		if out, err := w.WithoutSudo().runUnlessSilent(ctx, name, c); err == nil || IsUnreachable(err) {
			return out, err
		}
	}
	for start, lasts := range askedOften {
		if answers != nil && begins(start) {
			return w.runOrReuse(ctx, name, c, lasts)
		}
	}
	return w.runUnlessSilent(ctx, name, c)
}

func (w Transport) runOrReuse(ctx context.Context, name string, c Command, lasts time.Duration) (*Output, error) {
	// Admit may run the same command, and must not wait for this one.
	if _, err := w.routeTo(ctx, name, c); err != nil {
		return &Output{}, err
	}
	answers := access.AnswersOf(ctx)
	key, own := [...]string{name, c.As, quote.ShellLine(c.Argv)}, &sharedAnswer{done: make(chan struct{}), at: time.Now()}
	defer close(own.done)
	stored, _ := answers.LoadOrStore(key, own)
	if earlier, ok := stored.(*sharedAnswer); ok && earlier != own {
		if earlier.stands(ctx, lasts) {
			return new(*earlier.out), earlier.err
		}
		answers.Store(key, own)
	}
	out, err := w.runUnlessSilent(ctx, name, c)
	if out != nil && (err == nil || KindOf(err) == Denied) {
		own.out, own.err = new(*out), err
	}
	return out, err
}

// stands waits for a command that is under way, and reports whether its answer is recent enough.
func (a *sharedAnswer) stands(ctx context.Context, lasts time.Duration) bool {
	age := time.Since(a.at)
	ctx, cancel := context.WithTimeout(ctx, max(min(lasts, sameAnswerFor)-age, time.Millisecond))
	defer cancel()
	select {
	case <-a.done:
		return a.out != nil && (age < lasts || (a.err != nil && age < sameRefusalFor))
	case <-ctx.Done():
		return false
	}
}
