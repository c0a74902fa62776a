package cli

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

// nextLoginAfter is how long a server may be silent before the next one is tried too.
const nextLoginAfter = time.Second

// refusesLogin reports whether the first server that answers wants another password. If none answers, it is whether
// they are likely to want one once they are started: nothing can be asked then.
func refusesLogin(ctx context.Context, t *config.Target) bool {
	refused, answered := firstLogin(ctx, t.Site.Entered(), func(ctx context.Context, name string) error {
		s, err := db.Dial(ctx, t.Driver, name, model.Num{})
		if err == nil {
			s.Close()
		}
		return err
	})
	if answered {
		return refused
	}
	return t.Site.MayNeedPassword(ctx, t.User)
}

// firstLogin tries the servers in turn, until one accepts or refuses the account. A slow attempt goes on beside the
// next: the server may hang, or all hosts may be overloaded.
func firstLogin(
	ctx context.Context, names []string, login func(context.Context, string) error,
) (refused, answered bool) {
	var attempts safe.Workers
	defer attempts.Wait() // they read the password, which may be set next
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	results := make(chan error, len(names))
	for open := len(names); open > 0; {
		if len(names) > 0 {
			name := names[0]
			names = names[1:]
			attempts.Go(func() { results <- login(ctx, name) })
		}
		select {
		case err := <-results:
			if err == nil || db.KindOf(err) == model.FailAccess {
				return err != nil, true
			}
			open--
		case <-time.After(nextLoginAfter):
		case <-ctx.Done():
			return false, false
		}
	}
	return false, false
}
