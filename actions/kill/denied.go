package kill

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/server/permit"
	"github.com/galeratop/galeratop/internal/server/privilege"
	"github.com/galeratop/galeratop/model"
)

// explainDenied explains errors 1095 and 1979. Servers use them both for a missing privilege and for protected threads;
// PXC even uses the same message for both, so the account's privileges decide.
func explainDenied(s *model.Server, has ask.Privileges, code uint16, text string) string {
	mayKill := s.Flavour != model.FlavourMariaDB && privilege.Kill.MetBy(s, has.Has)
	switch {
	case !strings.Contains(strings.ToLower(text), "not owner"):
	case !mayKill:
		const text = "not killed: the account may not kill other accounts' threads: GRANT %s ON *.* TO the account (error %d)"
		return fmt.Sprintf(text, privilege.Kill.Name(s), code)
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

// checkPrivileges adds what the account needs for the threads of other accounts.
func (k *killPlanner) checkPrivileges() {
	foreign := slices.DeleteFunc(slices.Clone(k.plan.Steps), func(st actions.Step) bool {
		return st.Target < 0 || isOwn(k.snapshot.Node(st.Node), k.subject.targets[st.Target].seen)
	})
	permit.Check(k.plan, k.snapshot, foreign)
	if slices.ContainsFunc(foreign, func(st actions.Step) bool { return maySpare(k.snapshot.Node(st.Node).Sample) }) {
		k.plan.Unknowns = append(k.plan.Unknowns, "whether a thread's account has SYSTEM_USER, which this one lacks")
	}
}

// isOwn reports whether a thread is of galeratop's account, which may kill it without any privilege.
func isOwn(n *model.Node, p *model.Process) bool { return p.User == n.Sample.Server.User }

// maySpare reports whether MySQL keeps this account from killing the threads of system accounts.
func maySpare(s *model.Sample) bool {
	mySQL8 := s.Server.Flavour != model.FlavourMariaDB && s.Server.Release >= 80000
	return mySQL8 && s.Slow.Grants != nil && !ask.Privileges(s.Slow.Grants.Global).Has("SYSTEM_USER")
}
