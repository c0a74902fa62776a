package kill

import (
	"context"
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/model"
)

// explainDenied explains errors 1095 and 1979. Servers use them both for a missing privilege and for protected threads;
// PXC even uses the same message for both, so the account's privileges decide.
func explainDenied(s *model.Server, has ask.Privileges, code uint16, text string) string {
	mayKill := s.Flavour != model.FlavourMariaDB && (has.Has("SUPER") || has.Has("CONNECTION_ADMIN"))
	switch {
	case !strings.Contains(strings.ToLower(text), "not owner"):
	case !mayKill:
		return fmt.Sprintf("not killed: the account may not kill other accounts' threads: it lacks %s (error %d)", killGrant(s), code)
	case s.Release >= 80000 && !has.Has("SYSTEM_USER"):
		return fmt.Sprintf("not killed: either the thread has high priority, as a schema change does, or its account has SYSTEM_USER "+
			"and this one does not (error %d)", code)
	default:
		text = "it has high priority, as a schema change does"
	}
	return fmt.Sprintf("not killed: the server protects this thread: %s (error %d)", text, code)
}

// privileges returns the account's global privileges; none if they cannot be read.
func (k *killer) privileges(ctx context.Context) ask.Privileges {
	ctx, cancel := context.WithTimeout(ctx, actions.StatementTimeout)
	defer cancel()
	has := ask.Privileges{}
	_ = k.link.DropIfBroken(k.link.Session.Each(ctx, "SHOW GRANTS", 1, has.AddGrant))
	return has
}

// killGrant returns the privilege needed to kill other accounts' threads.
func killGrant(s *model.Server) string {
	switch {
	case s.Flavour == model.FlavourMariaDB && s.Release >= 100502:
		return "CONNECTION ADMIN: GRANT CONNECTION ADMIN ON *.* TO the account"
	case s.Flavour != model.FlavourMariaDB && s.Release >= 80000:
		return "CONNECTION_ADMIN, and SYSTEM_USER against accounts that have it: GRANT CONNECTION_ADMIN ON *.* TO the account"
	}
	return "SUPER: GRANT SUPER ON *.* TO the account"
}
