package membership

import (
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
)

// asLocalhost reports whether the server takes us for a client on its own host.
func asLocalhost(n *model.Node) bool {
	host, _, _ := net.SplitHostPort(n.Address)
	return strings.HasPrefix(n.Address, "/") || slices.Contains([]string{"localhost", "127.0.0.1", "::1"}, host)
}

// refusesLocalAccount reports whether a member refuses over the network a login that works locally. Members have the same
// accounts, so it is not the password.
func refusesLocalAccount(v *rule.View, n *model.Node) bool {
	if !LockedOut(n) || n.Failure.Kind != model.FailAccess || !judge.IsMember(n) || asLocalhost(n) {
		return false
	}
	up := v.Select((*model.Node).Up)
	return len(up) == 1 && asLocalhost(up[0]) && up[0].Status().InPrimary()
}

func findLocalAccount(v *rule.View) []model.Finding {
	hidden := v.NodesWhere(func(n *model.Node) bool { return refusesLocalAccount(v, n) })
	if len(hidden) == 0 {
		return nil
	}
	own := v.Select((*model.Node).Up)[0]
	status := own.Status()
	denied := model.Evidence{Node: v.JoinNames(hidden), Variable: "login over the network", Value: string(model.FailAccess)}
	return []model.Finding{{
		Nodes: hidden,
		Title: fmt.Sprintf("This login is local only: create an account to see %s; %s is %s, Primary with %s",
			humanize.Some(v.SortedNames(hidden)), own.Name, status.State(), humanize.Count(int(status.ClusterSize.V), "member")),
		Evidence: []model.Evidence{denied, rule.Reported(own, "wsrep_incoming_addresses", status.IncomingAddrs)},
		Why: "The account works on this host only, as root does through the socket. Of the other members, " + own.Name +
			" knows only that they are in the group. Their state and their clients are not seen.",
		Do: []string{"Create an account for the network; \"galeratop help start\" has the statements.", "Then run: galeratop -u ACCOUNT -p"},
	}}
}
