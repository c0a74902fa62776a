package inventory

import (
	"cmp"
	"context"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// ManagerOf returns who manages a node's server now, or nil if that is unknown. It also works without access to hosts.
func (h *Hosts) ManagerOf(ctx context.Context, n *model.Node) *model.Manager {
	name, facts := h.Of(n)
	way := h.Transport.Bundled()
	return h.manager(ctx, way, n, func() *operations.Service {
		service, _ := operations.Detect(ctx, way, name, cmp.Or(facts.Flavour, model.FlavourMariaDB), h.Custom)
		return service
	})
}

// NextStart returns what the next start of a running member would do, or nil if its host cannot tell. A server that is
// still alone is not asked: the command that bootstraps it may not have cleaned up yet.
func (h *Hosts) NextStart(ctx context.Context, n *model.Node) *model.NextStart {
	if !n.Up() || n.Status().ClusterSize.Or(0) < 2 || writesItsOwnOptions(n.Manager) {
		return nil
	}
	name, facts := h.Of(n)
	files, passed := host.ReadBootstraps(ctx, h.Transport.Bundled(), name, facts)
	return nextStart(n.Manager, files, passed)
}

// writesItsOwnOptions reports whether what is on the host now has no bearing on whether the next start bootstraps.
func writesItsOwnOptions(m *model.Manager) bool {
	isOperator := m != nil && (m.Kind == model.ManagerMariaDBOperator || m.Kind == model.ManagerPerconaOperator)
	return isOperator || m.InCharge() && m.Primitive != ""
}

// nextStart picks the sources that count under a manager. m may be nil.
func nextStart(m *model.Manager, files, passed host.Part[string]) *model.NextStart {
	switch {
	case m == nil && passed.Value != "": // whoever passed it may not do so again
		passed = host.Part[string]{Unknown: passed.Value + ", and what starts it is unknown"}
	case m == nil:
	case m.Kind == model.ManagerBitnami: // the image rewrites the files
		files = host.Part[string]{}
	case m.Kind == model.ManagerPacemaker && (m.Primitive != "" || m.Resource == ""): // the agent makes the command line
		passed = host.Part[string]{}
	}
	if why := cmp.Or(files.Value, passed.Value); why != "" {
		return &model.NextStart{Bootstraps: why}
	}
	return &model.NextStart{Unknown: cmp.Or(files.Unknown, passed.Unknown)}
}

// manager asks, in this order: the configuration or Kubernetes, Pacemaker on the host, the server's settings, and what
// starts servers on the host.
func (h *Hosts) manager(ctx context.Context, way transport.Transport, n *model.Node, service func() *operations.Service) *model.Manager {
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
		earlier.Record = nil
		if earlier.Suspended {
			earlier.Suspended, earlier.Evidence = false, "it was suspended, and may have been resumed since: "+err.Error()
		}
		return &earlier
	}
	revealed := galera.RevealedManager(n)
	if revealed != nil && revealed.Kind == model.ManagerBitnami && operations.ContainerService(way, name, nil) != nil {
		revealed = nil // its image, under docker or podman
	}
	if m := cmp.Or(found, told, revealed); m != nil || !way.Known() {
		return m
	}
	if way.InContainer() {
		return &model.Manager{Kind: model.ManagerContainer, Evidence: "commands run in its container", Resource: name}
	}
	if s := service(); s != nil && s.Init == operations.Systemd && cmp.Or(facts.Unit, s.Unit) != "" {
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
