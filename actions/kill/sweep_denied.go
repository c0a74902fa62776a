package kill

import (
	"context"
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/privilege"
	"github.com/galeratop/galeratop/model"
)

// Errors with which a server refuses a KILL.
const (
	errUnready     = 1047 // "WSREP has not yet prepared node for application use"
	errKillDenied  = 1095
	errInterrupted = 1317
	errQueryDenied = 1979 // MariaDB: 1095 for KILL QUERY ID
)

// denials explains why one server has refused KILLs.
type denials struct {
	session *db.Session
	name    string
	has     db.Privileges // nil until they are needed
}

func (d *denials) explain(ctx context.Context, err error) string {
	code, text, _ := db.ServerError(err)
	switch code {
	case errKillDenied, errQueryDenied:
		return explainDenied(&d.session.Server, d.privileges(ctx), code, text)
	case errInterrupted:
		return "somebody killed this console's own statement (error 1317)"
	case errUnready:
		return d.name + " is not ready and refuses KILL (error 1047); refresh, then try again"
	}
	return model.Printable(err.Error(), 300)
}

// privileges returns the account's global privileges; none if they cannot be read.
func (d *denials) privileges(ctx context.Context) db.Privileges {
	if d.has == nil {
		ctx, cancel := context.WithTimeout(ctx, actions.StatementTimeout)
		defer cancel()
		d.has = db.Privileges{}
		_ = d.session.Each(ctx, "SHOW GRANTS", 1, d.has.AddGrant)
	}
	return d.has
}

// explainDenied explains errors 1095 and 1979. Servers use them both for a missing privilege and for protected threads;
// PXC even uses the same message for both, so the account's privileges decide.
func explainDenied(s *model.Server, has db.Privileges, code uint16, text string) string {
	mayKill := s.Flavour != model.FlavourMariaDB && privilege.Kill.MetBy(s, has.Has)
	switch {
	case !strings.Contains(strings.ToLower(text), "not owner"):
	case !mayKill:
		const text = "the account may not kill other accounts' threads: GRANT %s ON *.* TO the account (error %d)"
		return fmt.Sprintf(text, privilege.Kill.Name(s), code)
	case s.Release >= 80000 && !has.Has("SYSTEM_USER"):
		return fmt.Sprintf("either the thread has high priority, as a schema change does, or its account has "+
			"SYSTEM_USER and this one does not (error %d)", code)
	default:
		text = "it has high priority, as a schema change does"
	}
	return fmt.Sprintf("the server protects this thread: %s (error %d)", text, code)
}
