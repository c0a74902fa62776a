package rule

import (
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// This file says whether ending a thread is safe, and would help.

// The IDs of the actions that kill.
const (
	KillQuery      = "kill-query"
	KillConnection = "kill-connection"
)

// KillRefusal returns why a KILL of a thread must not be advised, or "". local says that a client's schema change is
// known to run outside the total order, which its row does not show.
func KillRefusal(n *model.Node, thread uint64, local bool) string {
	p := n.Process(thread)
	if p == nil || !n.Up() {
		return "galeratop does not see it. First check in SHOW PROCESSLIST that it is still there, and a client's"
	}
	protected := threads.Protected(p, n.Sample)
	changesAlone := local && !p.System() && threads.RunsDDL(p)
	switch {
	case protected != "" && !changesAlone:
		return "it is protected (" + protected + ")"
	case threads.Ending(p):
		return "it is killed already"
	case RollsBack(n, p):
		return "it rolls back, and keeps its locks until that is done"
	case stall.AwaitsTurn(n, p):
		return "it is in its commit, where no KILL reaches it"
	case overload.CallsOn(n).Sign(p) != overload.NoSign:
		return "it may run inside a stored procedure, so a kill can leave half of the work done, or have it done twice. " +
			"If you accept that, select it in Queries"
	}
	return ""
}

// RollsBack reports whether a thread undoes its transaction.
func RollsBack(n *model.Node, p *model.Process) bool {
	t := threads.OpenTransaction(n, p.ID)
	byInnoDB := t != nil && strings.HasPrefix(t.State, "ROLLING")
	return byInnoDB || threads.PhaseOf(p.State, false) == threads.PhaseRollingBack
}
