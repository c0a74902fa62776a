package host

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// This file reads what crm_mon says about the resource that runs a database server. It runs no commands.

// PacemakerStatus is the part of crm_mon's XML that concerns database servers.
type PacemakerStatus struct {
	maintenance bool     // of the whole cluster
	parked      []string // nodes in maintenance
	resources   []resource
	attributes  map[attribute]string
}

// attribute identifies an attribute of a node.
type attribute struct{ node, name string }

// resource is an instance of a primitive.
type resource struct {
	name, agent string // in a bundle, name is the bundle's: only that stops its containers from being managed too
	primitive   string
	leftAlone   bool
}

// Manager returns Pacemaker as the manager of the server on the node member, which may be "". It returns nil if no
// resource runs a server, as where Pacemaker only moves an address.
func (s PacemakerStatus) Manager(member string) *model.Manager {
	servers := slices.DeleteFunc(slices.Clone(s.resources), func(r resource) bool { return !runsServer(r.agent) })
	if len(servers) == 0 {
		return nil
	}
	first := servers[max(0, slices.IndexFunc(servers, func(r resource) bool { return strings.HasSuffix(r.agent, ":galera") }))]
	m := &model.Manager{
		Kind: model.ManagerPacemaker, Resource: first.name, Member: member,
		Evidence: "crm_mon lists " + first.name + " (" + first.agent + ")",
	}
	if strings.HasSuffix(first.agent, ":galera") {
		m.Primitive, m.Record = first.primitive, s.record(member, first.primitive)
	}
	// Which of several resources is this server's cannot be told, so all of them count.
	managed := slices.ContainsFunc(s.resources, func(r resource) bool {
		return !r.leftAlone && slices.ContainsFunc(servers, func(server resource) bool { return server.name == r.name })
	})
	switch {
	case slices.Contains(s.parked, member):
		m.Suspended, m.Evidence = true, m.Evidence+", and the node "+member+" in maintenance"
	case !managed && s.maintenance:
		m.Suspended, m.Evidence = true, m.Evidence+", and the cluster in maintenance mode"
	case !managed:
		m.Suspended, m.Evidence = true, m.Evidence+" as unmanaged"
	}
	return m
}

// runsServer reports whether an agent, such as ocf:heartbeat:galera or systemd:mariadb, starts a database server.
func runsServer(agent string) bool {
	kind, _, _ := strings.Cut(strings.TrimSuffix(agent[strings.LastIndex(agent, ":")+1:], ".service"), "@")
	return slices.Contains(strings.Split(pacemakerAgents, "|"), kind)
}

// pacemakerAgents are the types of resources that start a server, as alternatives of a regular expression.
const pacemakerAgents = "galera|mariadb|mysql|mysqld|mysql-wss"
