package sweep

import (
	"context"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/prose"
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

// readGlobalLimit returns the limit of the accounts that have none of their own, or 0. MariaDB's -1 lets nobody in.
func readGlobalLimit(ctx context.Context, s *ask.Session) (limit int64, err error) {
	err = s.Each(ctx, "SHOW GLOBAL VARIABLES LIKE 'max_user_connections'", 2, func(r ask.Row) { limit = r.Num(1).V })
	return limit, err
}

// inTotalOrder comes before ALTER USER, which under a global wsrep_OSU_method of RSU would change one node only.
const inTotalOrder = "SET SESSION wsrep_OSU_method = 'TOI'"

// alterUser has IF EXISTS, so that it does not stop a replica that lacks the account.
func alterUser(l clue.AccountLimit, to int64) string {
	const sql = "ALTER USER IF EXISTS %s@%s WITH MAX_USER_CONNECTIONS %d"
	return fmt.Sprintf(sql, quote.Plain(l.User), quote.Plain(l.Host), to)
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
		const text = "The statement was not run, since somebody has changed the account meanwhile."
		return actions.Outcome{Stage: actions.Stopped, Code: actions.CodeChangedByOther, Text: text}
	}
	if !n.WithoutGalera() {
		if out := link.Prepare(ctx, inTotalOrder); out.Stage != actions.Done {
			return out
		}
	}
	out := link.Apply(ctx, actions.ApplyTimeout, alterUser(l, to))
	if out.Stage != actions.Verifying {
		return out
	}
	out.Stage, out.Text = actions.Done, fmt.Sprintf("max_user_connections is now %d.", to)
	if changed, err := is(to); err != nil || !changed {
		out.Stage, out.Text = actions.NotYet, "The statement was sent, but the server does not show the new limit yet."
	}
	return out
}

func notRun(err error) actions.Outcome {
	text := prose.Join("The statement was not run.", model.Printable(err.Error(), 300))
	return actions.Outcome{Stage: actions.Wrong, Text: text}
}
