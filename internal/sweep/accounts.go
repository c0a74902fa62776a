package sweep

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/process/statefile"
	"github.com/galeratop/galeratop/internal/server/quote"
	"github.com/galeratop/galeratop/model"
)

// Account is a row of mysql.user. The process list does not tell apart the accounts of one name.
type Account struct {
	Host  string
	Limit int64 // 0: none
}

func readAccounts(ctx context.Context, s *ask.Session, user string) (all []Account, err error) {
	sql := "SELECT Host, max_user_connections FROM mysql.user WHERE Host <> '' AND User = " + quote.Literal(user)
	err = s.Each(ctx, sql, 2, func(r ask.Row) { all = append(all, Account{r.Text(0, 256), r.Num(1).V}) })
	return all, err
}

func alterUser(l clue.AccountLimit, to int64) string {
	return fmt.Sprintf("ALTER USER %s@%s WITH MAX_USER_CONNECTIONS %d", quote.Plain(l.User), quote.Plain(l.Host), to)
}

// change replaces a limit, unless somebody else has, and reads it back.
func change(ctx context.Context, r *actions.Run, step int, l clue.AccountLimit, from, to int64) actions.Outcome {
	ctx, cancel := context.WithTimeout(ctx, patience+actions.ApplyTimeout)
	defer cancel()
	n := r.Runner.Latest().Node(r.Plan.Steps[step].Node)
	var link *actions.Link
	is := func(limit int64) (_ bool, err error) {
		if link, err = r.Link(ctx, n); err != nil {
			return false, err
		}
		all, err := readAccounts(ctx, link.Session, l.User)
		return slices.Contains(all, Account{l.Host, limit}), link.DropIfBroken(err)
	}
	switch unchanged, err := is(from); {
	case err != nil:
		return notRun(err)
	case !unchanged:
		const text = "not run: somebody has changed the account meanwhile"
		return actions.Outcome{Stage: actions.Stopped, Code: actions.CodeChangedByOther, Text: text}
	}
	out := link.Apply(ctx, actions.ApplyTimeout, alterUser(l, to))
	if out.Stage != actions.Verifying {
		return out
	}
	out.Stage, out.Text = actions.Done, fmt.Sprint("max_user_connections is now ", to)
	if changed, err := is(to); err != nil || !changed {
		out.Stage, out.Text = actions.NotYet, "it was sent, but the server does not show the new limit yet"
	}
	return out
}

func notRun(err error) actions.Outcome {
	return actions.Outcome{Stage: actions.Wrong, Text: "not run: " + model.Printable(err.Error(), 300)}
}

// limitsIn has the limits that were set from this machine, by cluster. The journal would forget them after 50 runs.
func limitsIn(dir string) statefile.File[map[string][]clue.AccountLimit] {
	return statefile.File[map[string][]clue.AccountLimit]{Path: statefile.In(dir, "account-limits.json")}
}

// remember is called before a limit is set. If it replaces one of ours, the way back still leads to the site's own.
func remember(r *actions.Run, l clue.AccountLimit) error {
	return update(r, func(all []clue.AccountLimit) []clue.AccountLimit {
		for _, old := range all {
			if old.SameAccount(l) && old.Limit == l.Before {
				l.Before = old.Before
				break
			}
		}
		l.Since = time.Now().UTC()
		repeated := func(old clue.AccountLimit) bool { return old.SameAccount(l) && old.Limit == l.Limit }
		return append(slices.DeleteFunc(all, repeated), l)
	})
}

func forget(r *actions.Run, l clue.AccountLimit) error {
	lifted := func(old clue.AccountLimit) bool { return old.SameAccount(l) && old.Limit != l.Before }
	return update(r, func(all []clue.AccountLimit) []clue.AccountLimit { return slices.DeleteFunc(all, lifted) })
}

func update(r *actions.Run, edit func([]clue.AccountLimit) []clue.AccountLimit) error {
	return updateIn(filepath.Dir(r.Runner.Options.Audit.Path), r.Plan.Cluster, edit)
}

func updateIn(dir, cluster string, edit func([]clue.AccountLimit) []clue.AccountLimit) error {
	_, err := limitsIn(dir).Update(func(all *map[string][]clue.AccountLimit) bool {
		if *all == nil {
			*all = map[string][]clue.AccountLimit{}
		}
		(*all)[cluster] = edit((*all)[cluster])
		return true
	})
	return err
}

// StoredLimits returns the limits that were set from a state directory.
func StoredLimits(dir, cluster string) ([]clue.AccountLimit, error) {
	all, err := limitsIn(dir).Read()
	return all[cluster], err
}

// Standing returns the limits that a server may still have, and those that somebody has lifted by hand.
func Standing(ctx context.Context, s *ask.Session, stored []clue.AccountLimit) (standing, lifted []clue.AccountLimit) {
	const settled = 10 * time.Minute // before that, its ALTER USER may still be on the way
	for _, l := range stored {
		switch accounts, err := readAccounts(ctx, s, l.User); {
		case err != nil, slices.Contains(accounts, Account{l.Host, l.Limit}):
			standing = append(standing, l)
		case time.Since(l.Since) > settled:
			lifted = append(lifted, l)
		}
	}
	return standing, lifted
}

// Prune forgets limits that were lifted. If that fails, they are only looked up again.
func Prune(dir, cluster string, lifted []clue.AccountLimit) {
	_ = updateIn(dir, cluster, func(all []clue.AccountLimit) []clue.AccountLimit {
		return slices.DeleteFunc(all, func(l clue.AccountLimit) bool { return slices.Contains(lifted, l) })
	})
}
