package actions

import (
	"cmp"
	"context"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/model"
)

// ManagerOf returns who manages a node's server now, or nil if that is unknown. It also works without access to hosts.
func (h *Hosts) ManagerOf(ctx context.Context, n *model.Node) *model.Manager {
	name, facts := h.Of(n)
	way := h.Transport.Bundled()
	return h.manager(ctx, way, n, func() *host.Service {
		service, _ := host.Detect(ctx, way, name, cmp.Or(facts.Flavour, model.FlavourMariaDB), h.Custom)
		return service
	})
}

// manager asks, in this order: the configuration or Kubernetes, Pacemaker on the host, the server's settings, and what
// starts servers on the host.
func (h *Hosts) manager(ctx context.Context, way host.Transport, n *model.Node, service func() *host.Service) *model.Manager {
	var told *model.Manager
	if h.Manager != nil {
		told = h.Manager(ctx, n)
	}
	if told != nil && told.Kind != model.ManagerPacemaker {
		return withNames(told, galera.RevealedManager(n))
	}
	name, facts := h.Of(n)
	found, err := host.ReadPacemaker(ctx, way, name)
	if err != nil && n.Manager != nil {
		earlier := *n.Manager
		earlier.Suspended = false // it may have been resumed since
		return &earlier
	}
	if m := cmp.Or(found, told, galera.RevealedManager(n)); m != nil || !way.Known() {
		return m
	}
	if way.InContainer() {
		return &model.Manager{Kind: model.ManagerContainer, Evidence: "commands run in its container", Resource: name}
	}
	if s := service(); s != nil && s.Init == host.Systemd && cmp.Or(facts.Unit, s.Unit) != "" {
		unit := cmp.Or(facts.Unit, s.Unit)
		return &model.Manager{Kind: model.ManagerSystemd, Evidence: "its host has the unit " + unit, Resource: unit}
	}
	return nil
}

// withNames returns revealed in place of a configured kind of manager, if it is of that kind and so knows more.
func withNames(told, revealed *model.Manager) *model.Manager {
	if told.Resource == "" && revealed != nil && revealed.Kind == told.Kind {
		return revealed
	}
	return told
}
