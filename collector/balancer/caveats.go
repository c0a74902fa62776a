package balancer

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// Caveats returns what a plan must say beside the Commands of a change, in whole sentences. They name no server, so that a
// plan can say each of them once.
func Caveats(kind model.BalancerKind, change Change, backends []model.Backend) []string {
	switch {
	case kind == model.BalancerProxySQL:
		return proxySQLCaveats(change, backends)
	case kind == model.BalancerMaxScale && change == Drain:
		return []string{"MaxScale cannot drain its Master, which is put into maintenance instead: readwritesplit lets open " +
			"transactions finish, readconnroute closes each client at its next statement."}
	case kind == model.BalancerHAProxy && change != Return:
		return []string{"A reload of HAProxy puts the node back, unless it keeps a server-state file."}
	}
	return nil
}

// EndsDrainWithCut reports whether a Cut must follow a Drain even if no client is left. MaxScale's monitor may choose a
// server that is only drained as its Master, and then no server takes writes.
func EndsDrainWithCut(kind model.BalancerKind) bool { return kind == model.BalancerMaxScale }

// Dismissal returns the changes that end the connections of a spare writer after a failback; none where the balancer does
// that itself. HAProxy's stick table would send the clients back to a server that is in.
func Dismissal(kind model.BalancerKind) []Change {
	switch kind {
	case model.BalancerHAProxy:
		return []Change{Cut, Return}
	case model.BalancerProxySQL:
		return []Change{Dismiss}
	}
	return nil
}

func proxySQLCaveats(change Change, backends []model.Backend) []string {
	var caveats []string
	shared := slices.ContainsFunc(backends, func(b model.Backend) bool { return b.Shared })
	switch {
	case change == Return && byScript(backends):
		caveats = append(caveats, "The node is ONLINE in all its hostgroups until ProxySQL's script next chooses the writers.")
	case change == Return:
	case byScript(backends):
		caveats = append(caveats, "The script in ProxySQL's scheduler may put the node back.")
	case shared:
		caveats = append(caveats, weightZero+" That can outlast a restart: only an undrain ends it.")
	default:
		caveats = append(caveats, weightZero+" Nothing is saved to disk, so a restart of ProxySQL puts it back.")
	}
	if shared {
		caveats = append(caveats, "The peers in its ProxySQL Cluster take over all servers, in the hostgroups that they are in now, "+
			"and by default save them to disk. Their own pending edits of servers are lost.")
	}
	return caveats
}

const weightZero = "The node gets weight 0 in all of ProxySQL's hostgroups; its comment keeps the old weight."

func checkedBy(check model.HealthCheck, backends []model.Backend) bool {
	return slices.ContainsFunc(backends, func(b model.Backend) bool { return b.Check == check })
}
