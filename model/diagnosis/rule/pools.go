package rule

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
)

// Pool is the connections of one account.
type Pool struct {
	User              string
	Connections, Idle int64
}

// Pools returns a reachable node's client connections by account, the largest first.
func Pools(n *model.Node) []Pool {
	var out []Pool //nolint:prealloc // nil if there are none
	counts, _ := n.ClientsByAccount()
	for user, c := range counts {
		out = append(out, Pool{User: user, Connections: c.Connections, Idle: c.Connections - c.Running})
	}
	slices.SortFunc(out, func(a, b Pool) int {
		return cmp.Or(cmp.Compare(b.Connections, a.Connections), cmp.Compare(a.User, b.User))
	})
	return out
}

// Draft returns the pool as evidence for a finding; see package mark.
func (p Pool) Draft(n *model.Node) model.Evidence {
	text := fmt.Sprintf("%s has %d, %d of them idle", mark.User(p.User), p.Connections, p.Idle)
	if _, whole := n.ClientsByAccount(); !whole {
		text += fmt.Sprintf(", among the %d threads that were read", len(n.Sample.Processes.Rows))
	}
	return Reported(n, "connections", text)
}
