// Package pacemaker reads what crm_mon says about the resource that runs a database server. It runs no commands.
package pacemaker

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Status is the part of crm_mon's XML that concerns database servers.
type Status struct {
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

const nameLimit = 128

// Parse reads the output of crm_mon --inactive as XML, of Pacemaker 1.1 or later. ok is false unless it lists the
// resources completely.
func Parse(text string) (s Status, ok bool) {
	bundle := ""
	for part := range strings.SplitSeq(text, "<") {
		t := tag(part)
		switch t.name() {
		case "cluster_options":
			s.maintenance = t.is("maintenance-mode")
		case "node":
			if t.is("maintenance") {
				s.parked = append(s.parked, t.value("name"))
			}
		case "bundle":
			bundle = t.value("id")
		case "/bundle":
			bundle = ""
		case "resource":
			s.resources = append(s.resources, t.resource(bundle))
		case "/resources", "resources/":
			s.attributes = attributesIn(text)
			return s, true
		}
	}
	return Status{}, false
}

// Manager returns Pacemaker as the manager of the server on the node member, which may be "". It returns nil if no
// resource runs a server, as where Pacemaker only moves an address.
func (s Status) Manager(member string) *model.Manager {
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
	return slices.Contains(strings.Split(ServerAgents, "|"), kind)
}

// ServerAgents are the types of resources that start a server, as alternatives of a regular expression.
const ServerAgents = "galera|mariadb|mysql|mysqld|mysql-wss"

// tag is the text after a "<". Pacemaker writes attributes in double quotes, and escapes both characters in values.
type tag string

func (t tag) name() string {
	if end := strings.IndexAny(string(t), " >\r\n"); end >= 0 {
		return string(t[:end])
	}
	return ""
}

func (t tag) value(name string) string {
	_, rest, _ := strings.Cut(string(t), " "+name+`="`)
	value, _, _ := strings.Cut(rest, `"`)
	return model.Printable(value, nameLimit)
}

func (t tag) is(name string) bool { return t.value(name) == "true" }

func (t tag) resource(bundle string) resource {
	name, _, _ := strings.Cut(t.value("id"), ":") // instances of a unique clone are numbered
	// A failed stop also makes a resource unmanaged, until its node is fenced. An operation that has begun runs to its end.
	busy := t.value("pending") != "" && t.value("pending") != "Monitoring"
	return resource{
		name: cmp.Or(bundle, name), primitive: name, agent: t.value("resource_agent"),
		leftAlone: t.value("managed") == "false" && !t.is("blocked") && !busy,
	}
}
