// Package accountlimit limits the connections of an account that overloads the cluster, and lifts that limit.
package accountlimit

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// Survey is the load of an account, with what its limit depends on.
type Survey struct {
	*kill.Survey
	// Accounts have the name of the user.
	Accounts []Account

	globalLimit int64 // the lowest max_user_connections of any node; 0 for none
	definers    []string
}

// Look reads the nodes of a hint, which must name the user.
func Look(ctx context.Context, r *actions.Runner, hint kill.Selector) *Survey {
	var v Survey
	var mutex sync.Mutex
	v.Survey = kill.Look(ctx, r, hint, func(ctx context.Context, s *db.Session) error {
		var one Survey
		err := one.read(ctx, s, hint.User)
		mutex.Lock()
		defer mutex.Unlock()
		v.add(&one)
		return err
	})
	return &v
}

func (v *Survey) read(ctx context.Context, s *db.Session, user string) (err error) {
	if v.globalLimit, err = readGlobalLimit(ctx, s); err != nil {
		return err
	}
	if v.Accounts, err = readAccounts(ctx, s, user); db.Broken(err) { // without them, a limit is refused
		return err
	}
	const sql = "SELECT DISTINCT DEFINER FROM information_schema.ROUTINES WHERE SECURITY_TYPE = 'DEFINER'"
	err = s.Each(ctx, sql, 1, func(r db.Row) { v.definers = append(v.definers, r.Text(0, 400)) })
	if db.Broken(err) {
		return err
	}
	return nil
}

// add adds what one node has told.
func (v *Survey) add(one *Survey) {
	v.definers = append(v.definers, one.definers...)
	if one.Accounts != nil {
		v.Accounts = one.Accounts
	}
	if one.globalLimit != 0 {
		v.globalLimit = min(cmp.Or(v.globalLimit, one.globalLimit), one.globalLimit)
	}
}

// inRoutine reports whether a copy may name the definer of a routine or trigger in place of the client. It then has
// the host of that account, which is often a pattern.
func (v *Survey) inRoutine() bool {
	return slices.ContainsFunc(v.Clients, func(client string) bool {
		host := model.WithoutPort(client)
		return strings.ContainsAny(host, "%/") || slices.Contains(v.definers, v.User+"@"+host)
	})
}

// Account is a row of mysql.user. The process list does not tell apart the accounts of one name.
type Account struct {
	Host  string
	Limit int64 // 0: none
}

func readAccounts(ctx context.Context, s *db.Session, user string) (all []Account, err error) {
	sql := "SELECT Host, max_user_connections FROM mysql.user WHERE Host <> '' AND User = " + quote.Literal(user)
	err = s.Each(ctx, sql, 2, func(r db.Row) { all = append(all, Account{r.Text(0, 256), r.Num(1).V}) })
	return all, err
}

// readGlobalLimit returns the limit of the accounts that have none of their own, or 0. MariaDB's -1 lets nobody in.
func readGlobalLimit(ctx context.Context, s *db.Session) (limit int64, err error) {
	err = s.Each(ctx, "SHOW GLOBAL VARIABLES LIKE 'max_user_connections'", 2, func(r db.Row) { limit = r.Num(1).V })
	return limit, err
}

// inTotalOrder comes before ALTER USER, which under a global wsrep_OSU_method of RSU would change one node only.
const inTotalOrder = "SET SESSION wsrep_OSU_method = 'TOI'"

// alterUser has IF EXISTS, so that it does not stop a replica that lacks the account.
func alterUser(l model.AccountLimit, to int64) string {
	const sql = "ALTER USER IF EXISTS %s@%s WITH MAX_USER_CONNECTIONS %d"
	return fmt.Sprintf(sql, quote.Plain(l.User), quote.Plain(l.Host), to)
}

// change replaces a limit, unless somebody else has, and reads it back.
func change(ctx context.Context, r *actions.Run, step int, l model.AccountLimit, from, to int64) actions.Outcome {
	ctx, cancel := context.WithTimeout(ctx, kill.Patience+actions.ApplyTimeout)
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
		return actions.NotRun(err)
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
