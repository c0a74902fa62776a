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

func proxySQLCaveats(change Change, backends []model.Backend) []string {
	caveats := []string{"Loading ProxySQL's servers to runtime also applies others' pending edits, and a ProxySQL Cluster spreads them."}
	if checkedBy(model.CheckMonitor, backends) {
		caveats = append(caveats, "Until its Galera monitor's next check (5 s by default) ProxySQL then routes by mysql_servers alone: "+
			"there may be several writers, unhealthy ones too, or none, and reads may wait or fail.")
	}
	switch {
	case change == Return && byScript(backends):
		caveats = append(caveats, "The node is ONLINE in all its hostgroups until ProxySQL's script next chooses the writers.")
	case change == Return:
	case byScript(backends):
		caveats = append(caveats, "The script in ProxySQL's scheduler may put the node back.")
	default:
		caveats = append(caveats, "The node gets weight 0 in all of ProxySQL's hostgroups; its comment keeps the old weight. "+
			"Nothing is saved to disk, so a restart of ProxySQL puts it back.")
	}
	return caveats
}

func checkedBy(check model.HealthCheck, backends []model.Backend) bool {
	return slices.ContainsFunc(backends, func(b model.Backend) bool { return b.Check == check })
}
