package balancer

import (
	"cmp"
	"math"
	"net"
	"slices"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// scaleServer is a server with the monitor that watches it.
type scaleServer struct {
	*resource
	monitor *resource // an empty one if there is none
}

func (s scaleServer) is(state string) bool { return s.Attributes.State.has(state) }

// neverMaster reports whether its priority rules that out, or it is an asynchronous replica: galeramon calls one a Slave, but
// not Synced.
func (s scaleServer) neverMaster() bool {
	monitor := &s.monitor.Attributes
	replica := monitor.Module == "galeramon" && s.is("Slave") && !s.is("Synced")
	return replica || (monitor.Parameters.UsePriority.on() && s.Attributes.Parameters.Priority.num().V < 0)
}

// route is how a service chooses the servers for one kind of client.
type route struct {
	pool        string
	role        model.PoolRole
	states      scalar // a server needs one of them: master, slave, synced or running
	keepsMaster bool
}

// routesOf returns none for a router that serves no clients of the database, such as binlogrouter.
func routesOf(service *resource) []route {
	name, parameters := model.Printable(service.ID, maxName), &service.Attributes.Parameters
	switch service.Attributes.Router {
	case "readwritesplit":
		readers := scalar("slave")
		if parameters.MasterAcceptReads.on() {
			readers = "master,slave"
		}
		return []route{
			{pool: name, role: model.PoolWrites, states: "master", keepsMaster: !parameters.MasterReconnection.on()},
			{pool: name + " (reads)", role: model.PoolReads, states: readers},
		}
	case "readconnroute":
		states := cmp.Or(parameters.RouterOptions, "running")
		if onlySlaves := !states.has("master") && !states.has("synced") && !states.has("running"); onlySlaves {
			return []route{{pool: name, role: model.PoolReads, states: states}}
		}
		return []route{{pool: name, role: model.PoolWrites, states: states}}
	case "schemarouter", "smartrouter":
		return []route{{pool: name, role: model.PoolWrites, states: "running"}}
	}
	return nil
}

// wantedRoutes applies the names in the configuration. A readwritesplit that is named for writes keeps both its pools.
func wantedRoutes(s *Settings, service *resource) []route {
	routes := routesOf(service)
	role, wanted := s.roleOf(service.ID)
	switch {
	case !wanted || len(routes) == 0:
		return nil
	case role == model.PoolReads && (s.NamesPools() || len(routes) == 1):
		routes = routes[len(routes)-1:]
		routes[0].role = role
	case s.NamesPools():
		routes[0].role = role
	}
	return routes
}

func scaleBackends(s *Settings, setup *scaleSetup, list []resource) []model.Backend {
	const most = 50_000
	servers, unwatched := make(map[string]scaleServer, len(list)), &resource{}
	for i := range list {
		servers[list[i].ID] = scaleServer{&list[i], unwatched}
	}
	for i := range setup.monitors {
		for _, watched := range setup.monitors[i].Relationships.Servers.Data {
			if server, found := servers[watched.ID]; found {
				servers[watched.ID] = scaleServer{server.resource, &setup.monitors[i]}
			}
		}
	}
	named := *s
	named.Writes, named.Reads = withTargets(s.Writes, setup.services), withTargets(s.Reads, setup.services)
	var all []model.Backend
	for i := range setup.services {
		members := membersOf(&setup.services[i], list, servers)
		for _, r := range wantedRoutes(&named, &setup.services[i]) {
			if len(all) < most {
				all = append(all, r.backends(members)...)
			}
		}
	}
	countOnce(all)
	return all
}

// withTargets adds to the names of services those to which they pass their clients on. The last one chooses the server.
func withTargets(names []string, services []resource) []string {
	names = slices.Clone(names)
	for i := 0; i < len(names); i++ {
		at := slices.IndexFunc(services, func(s resource) bool { return s.ID == names[i] })
		if at < 0 {
			continue
		}
		for _, target := range services[at].Relationships.Services.Data {
			names = lists.AppendNew(names, target.ID)
		}
	}
	return names
}

// membersOf returns a service's servers: its own, or those of the monitor that it names as its cluster.
func membersOf(service *resource, list []resource, servers map[string]scaleServer) []scaleServer {
	own, cluster := map[string]bool{}, ""
	for _, server := range service.Relationships.Servers.Data {
		own[server.ID] = true
	}
	for _, monitor := range service.Relationships.Monitors.Data {
		cluster = monitor.ID
	}
	var members []scaleServer
	for i := range list {
		if server := servers[list[i].ID]; own[server.ID] || (cluster != "" && server.monitor.ID == cluster) {
			members = append(members, server)
		}
	}
	return members
}

func (r route) backends(members []scaleServer) []model.Backend {
	var pool []model.Backend
	for _, server := range members {
		if !server.neverMaster() || !r.masterOnly() {
			pool = append(pool, r.backend(server))
		}
	}
	firstChoice := slices.ContainsFunc(pool, func(b model.Backend) bool { return b.State == model.BackendActive && !b.Backup })
	anyActive := slices.ContainsFunc(pool, func(b model.Backend) bool { return b.State == model.BackendActive })
	for i := range pool {
		switch b := &pool[i]; {
		case b.State == model.BackendActive && b.Backup && firstChoice:
			b.State = model.BackendStandby
		case b.State == model.BackendStandby && b.Master && !anyActive: // both routers fall back on the Master
			b.State = model.BackendActive
		}
	}
	return pool
}

func (r route) masterOnly() bool {
	return r.states.has("master") && !r.states.has("slave") && !r.states.has("synced") && !r.states.has("running")
}

func (r route) backend(s scaleServer) model.Backend {
	parameters := &s.Attributes.Parameters
	b := model.Backend{
		Pool: r.pool, Role: r.role, Name: model.Printable(s.ID, maxName), Master: s.is("Master"), Check: r.checkOf(s),
		Connections: s.Attributes.Statistics.Connections.num(), Backup: parameters.Rank == "secondary" && !r.masterOnly(),
		KeepsMaster: r.keepsMaster,
	}
	if r.masterOnly() && s.monitor.Attributes.Parameters.UsePriority.on() {
		b.Preference = int(cmp.Or(parameters.Priority.num().V, math.MaxInt32)) // without one, it comes last
	}
	if parameters.Address != "" { // or it has a socket
		b.Address = net.JoinHostPort(string(parameters.Address), string(parameters.Port))
	}
	chosen := slices.ContainsFunc([]string{"master", "slave", "synced", "running"}, func(state string) bool {
		return r.states.has(state) && s.is(state)
	})
	switch {
	case s.is("Maintenance"):
		b.State = model.BackendMaintenance
	case s.is("Draining") || s.is("Drained"):
		b.State = model.BackendDraining
		if b.Master {
			b.Why = "it is the Master nonetheless, so no other takes its place: put it into maintenance, or back"
		}
	case !s.is("Running"):
		b.State, b.Why = model.BackendDown, s.whyOut()
	case chosen:
		b.State = model.BackendActive
	case b.Master || s.is("Slave"):
		b.State, b.Backup = model.BackendStandby, b.Master || !s.monitor.Attributes.Parameters.DisableMasterFailback.on()
	default:
		b.State, b.Why = model.BackendDown, s.whyOut()
	}
	return b
}

func (r route) checkOf(s scaleServer) model.HealthCheck {
	switch monitor := &s.monitor.Attributes; {
	case monitor.State != "Running":
		return model.CheckNothing
	case monitor.Module != "galeramon" || r.states.has("running"):
		return model.CheckLogin
	}
	return model.CheckMonitor
}

// whyOut tells the little that the monitor does: of its reasons, only the node's state reaches the API.
func (s scaleServer) whyOut() string {
	switch {
	case s.monitor.Attributes.State != "Running":
		return "no monitor watches it"
	case s.is("Auth Error"):
		return "the monitor's login is refused, or lacks a privilege"
	case !s.is("Running"):
		return "the monitor cannot connect"
	case s.is("Synced"):
		return "the monitor makes it neither Master nor Slave"
	case s.Attributes.StateDetails != "":
		return "not Synced: " + string(s.Attributes.StateDetails)
	}
	return "not Synced for the monitor: its state, wsrep_desync, rejected queries, or another cluster's UUID"
}

// countOnce leaves each server's connections with one backend, since MaxScale does not count them by service. A session of
// readwritesplit holds one to every server, so they are taken for writers' only where writes are sent.
func countOnce(all []model.Backend) {
	likelihood := func(b *model.Backend) int {
		switch {
		case b.Role == model.PoolWrites && b.State == model.BackendActive:
			return 3
		case b.Role == model.PoolReads:
			return 2
		case b.State != model.BackendStandby:
			return 1
		}
		return 0
	}
	holder := map[string]*model.Backend{}
	for i := range all {
		b, best := &all[i], 0
		if other := holder[b.Name]; other != nil {
			best = likelihood(other)
		}
		if likelihood(b) > best {
			holder[b.Name] = b
		}
	}
	for i := range all {
		if b := &all[i]; holder[b.Name] != b && b.Connections.Known {
			b.Connections = model.N(0)
		}
	}
}
