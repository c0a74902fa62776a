package kill

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

// checkPrivileges adds what the account needs for the threads of other accounts.
func (k *killPlanner) checkPrivileges() {
	foreign := slices.DeleteFunc(slices.Clone(k.plan.Steps), func(st actions.Step) bool {
		return st.Target < 0 || isOwn(k.snapshot.Node(st.Node), k.subject.targets[st.Target].Row)
	})
	k.plan.CheckPrivileges(k.snapshot, foreign)
	if slices.ContainsFunc(foreign, func(st actions.Step) bool { return maySpare(k.snapshot.Node(st.Node).Sample) }) {
		k.plan.AddUnknown(
			"The KILL fails if the thread's account has SYSTEM_USER, which galeratop's account lacks.")
	}
}

// isOwn reports whether a thread is of galeratop's account, which may kill it without any privilege.
func isOwn(n *model.Node, p *model.Process) bool { return p.User == n.Sample.Server.User }

// maySpare reports whether MySQL keeps this account from killing the threads of system accounts.
func maySpare(s *model.Sample) bool {
	mySQL8 := s.Server.Flavour != model.FlavourMariaDB && s.Server.Release >= 80000
	return mySQL8 && s.Slow.Grants != nil && !db.Privileges(s.Slow.Grants.Global).Has("SYSTEM_USER")
}
