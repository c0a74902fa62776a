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
		"my_print_defaults ": sameAnswerFor, "mariadbd --version": sameAnswerFor, "mysqld --version": sameAnswerFor,
		"journalctl --no-pager -o short-iso ": time.Second,
		"ps -A ":                              250 * time.Millisecond, // less than the pause before a second look
	}
)

const sameAnswerFor = 3 * time.Second

type sharedAnswer struct {
	done chan struct{}
	at   time.Time
	out  *Output // nil after an error
}

// runSparingly runs a command with as little sudo as it can.
func (w Transport) runSparingly(ctx context.Context, name string, c Command) (*Output, error) {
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
		if begins(start) && access.AnswersOf(ctx) != nil {
			return w.runOrReuse(ctx, name, c, lasts)
		}
	}
	return w.runUnlessSilent(ctx, name, c)
}

func (w Transport) runOrReuse(ctx context.Context, name string, c Command, lasts time.Duration) (*Output, error) {
	answers := access.AnswersOf(ctx)
	// Admit may run the same command, and must not wait for this one.
	if _, err := w.routeTo(ctx, name, c); err != nil {
		return &Output{}, err
	}
	key, own := [...]string{name, c.As, quote.ShellLine(c.Argv)}, &sharedAnswer{done: make(chan struct{}), at: time.Now()}
	defer close(own.done)
	stored, _ := answers.LoadOrStore(key, own)
	if earlier, ok := stored.(*sharedAnswer); ok && earlier != own {
		if out := earlier.await(ctx, lasts); out != nil {
			return out, nil
		}
		answers.Store(key, own)
	}
	out, err := w.runUnlessSilent(ctx, name, c)
	if err == nil {
		own.out = new(*out)
	}
	return out, err
}

func (a *sharedAnswer) await(ctx context.Context, lasts time.Duration) *Output {
	left := lasts - time.Since(a.at)
	select {
	case <-a.done:
		if a.out != nil && left > 0 {
			return new(*a.out)
		}
	case <-time.After(left):
	case <-ctx.Done():
	}
	return nil
}
