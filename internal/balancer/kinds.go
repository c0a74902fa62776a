package balancer

import "github.com/galeratop/galeratop/model"

// New returns the client for a balancer. It connects when it is first used.
func New(s *Settings) Client {
	return newHAProxy(s)
}

// Commands returns what Apply sends for a change to one server, given by its backends.
func Commands(_ model.BalancerKind, change Change, backends []model.Backend) []string {
	return haproxyCommands(change, backends)
}
