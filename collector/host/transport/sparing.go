package transport

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model/access"
)

// sudo writes three lines to the journal for each command, which adds up when cron runs a check every minute.
var (
	// forAnyUser are the beginnings of commands that tell any user the same, unless they fail.
	forAnyUser = []string{
		"cat /proc/sys/net/", "grep -hE local_address", "ls -1 /run", "ls -1 /usr/", "systemctl show", "df -P",
		"test -e ",
	}
	// askedOften are those that several checks need at about the same time.
	askedOften = []string{"my_print_defaults ", "mariadbd --version", "mysqld --version"}
)

// sameAnswerFor is how long one of those stands for the next.
const sameAnswerFor = 3 * time.Second

type sharedAnswer struct {
	done chan struct{}
	at   time.Time
	out  *Output // nil after an error
}

// runSparingly runs a command of a monitor with as little sudo as it can.
func (w Transport) runSparingly(ctx context.Context, name string, c Command) (*Output, error) {
	answers, line := access.AnswersOf(ctx), strings.Join(c.Argv, " ")
	begins := func(start string) bool { return strings.HasPrefix(line, start) }
	sudoEachTime := w.MakesRoot() && w.Logins == nil
	switch {
	case answers == nil, !c.OnlyReads, !sudoEachTime:
	case slices.ContainsFunc(forAnyUser, begins):
		if out, err := w.WithoutSudo().runUnlessSilent(ctx, name, c); err == nil || IsUnreachable(err) {
			return out, err
		}
	case slices.ContainsFunc(askedOften, begins):
		return w.runOrReuse(ctx, name, c, answers)
	}
	return w.runUnlessSilent(ctx, name, c)
}

func (w Transport) runOrReuse(ctx context.Context, name string, c Command, answers *sync.Map) (*Output, error) {
	// Admit may run the same command, and must not wait for this one.
	if _, err := w.routeTo(ctx, name, c); err != nil {
		return &Output{}, err
	}
	key, own := [...]string{name, c.As, quote.ShellLine(c.Argv)}, &sharedAnswer{done: make(chan struct{}), at: time.Now()}
	defer close(own.done)
	stored, _ := answers.LoadOrStore(key, own)
	if earlier, ok := stored.(*sharedAnswer); ok && earlier != own {
		if out := earlier.await(ctx); out != nil {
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

func (a *sharedAnswer) await(ctx context.Context) *Output {
	left := sameAnswerFor - time.Since(a.at)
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
