package balancer

import "github.com/galeratop/galeratop/model"

// New returns the client for a balancer. It connects when it is first used.
func New(s *Settings) Client {
	switch s.Kind {
	case model.BalancerProxySQL:
		return newProxySQL(s)
	case model.BalancerMaxScale:
		return &maxScale{web: newWeb(s)}
	}
	return newHAProxy(s)
}

// Commands returns what Apply sends for a change to one server, given by its backends.
func Commands(kind model.BalancerKind, change Change, backends []model.Backend) []string {
	switch kind {
	case model.BalancerProxySQL:
		return proxySQLCommands(change, backends)
	case model.BalancerMaxScale:
		return maxScaleCommands(change, backends)
	}
	return haproxyCommands(change, backends)
}
