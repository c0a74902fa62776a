package standin

import (
	"encoding/json"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/model"
)

// The accounts of MaxScale.
const (
	Admin = "admin"
	Basic = "basic" // may only read
)

// Object is a JSON object.
type Object = map[string]any

// MaxScaleConfig is what maxscale.cnf would say.
type MaxScaleConfig struct {
	Servers  []MaxScaleServer // all are watched by one galeramon
	Services []Service
	Monitor  Object // its parameters
	// Old makes it release 2.5: a bad request gets 403, there are no state_details, and stickiness is part of the state.
	Old bool
	// WritersElsewhere means that admin_readwrite_hosts does not include this host.
	WritersElsewhere bool
}

// MaxScaleServer is a server's section.
type MaxScaleServer struct {
	Name, Address string
	Parameters    Object
}

// Service is a service's section. Without targets, it has the monitor as its cluster.
type Service struct {
	Name, Router string
	Parameters   Object
	Servers      []string
	Services     []string // that it has as targets
}

// MaxScale is the REST API of one. Its monitor sees every change at once.
type MaxScale struct {
	*port
	config MaxScaleConfig

	mu       sync.Mutex
	servers  map[string]*scaleState
	master   string
	requests []string
}

type scaleState struct {
	Node
	maintenance, draining bool
	connections           int
}

func (s *scaleState) synced() bool {
	return s.Error == "" && !s.NonPrimary && !s.Donor && !s.Desync && !s.Rejects && !s.Replica
}

// StartMaxScale starts one.
func StartMaxScale(tb testing.TB, config MaxScaleConfig) *MaxScale {
	tb.Helper()
	m := &MaxScale{port: newPort(), config: config, servers: map[string]*scaleState{}}
	for _, s := range config.Servers {
		m.servers[s.Name] = &scaleState{}
	}
	m.elect()
	routes := http.NewServeMux()
	routes.HandleFunc("GET /v1/{type}", m.list)
	routes.HandleFunc("PUT /v1/servers/{name}/{verb}", m.change)
	routes.HandleFunc("GET /v1/users/inet/{name}", func(w http.ResponseWriter, r *http.Request) {
		send(w, http.StatusOK, Object{"data": Object{"id": r.PathValue("name"), "attributes": Object{"account": r.PathValue("name")}}})
	})
	server := &http.Server{ReadHeaderTimeout: time.Minute}
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.requests = append(m.requests, r.Method+" "+r.RequestURI)
		user, password, _ := r.BasicAuth()
		changes, known := r.Method != http.MethodGet, (user == Admin || user == Basic) && password == Password
		switch {
		case !known, changes && config.WritersElsewhere, changes && user == Basic && config.Old:
			sendError(w, http.StatusUnauthorized, "Access denied")
		case changes && user == Basic:
			sendError(w, http.StatusForbidden, "Administrative access required")
		default:
			routes.ServeHTTP(w, r)
		}
	})
	go func() { _ = server.Serve(m.port) }()
	tb.Cleanup(func() { _ = server.Close() })
	return m
}

// Settings returns the way to it.
func (m *MaxScale) Settings(user string) *balancer.Settings {
	return m.settings(model.BalancerMaxScale, "http://maxscale:8989", user)
}

// Set changes what the monitor finds on a server.
func (m *MaxScale) Set(name string, n Node) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.servers[name].Node = n
	m.elect()
}

// Check is a round of the monitor, which has nothing left to find.
func (*MaxScale) Check() {}

// Connect gives a server so many connections, which stay until they are cut.
func (m *MaxScale) Connect(name string, connections int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.servers[name].connections = connections
}

// Requests returns what it has been sent since the last call.
func (m *MaxScale) Requests() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	sent := m.requests
	m.requests = nil
	return sent
}

// elect chooses the Master. Being drained does not keep a server from it.
func (m *MaxScale) elect() {
	eligible := func(name string) bool { return name != "" && m.servers[name].synced() && !m.servers[name].maintenance }
	if m.config.Monitor["disable_master_failback"] == true && eligible(m.master) {
		return
	}
	m.master = ""
	for _, s := range m.config.Servers {
		if eligible(s.Name) && (m.master == "" || m.servers[s.Name].Index < m.servers[m.master].Index) {
			m.master = s.Name
		}
	}
}

func (m *MaxScale) change(w http.ResponseWriter, r *http.Request) {
	name, verb, state := r.PathValue("name"), r.PathValue("verb"), r.FormValue("state")
	s, bad := m.servers[name], map[bool]int{true: http.StatusForbidden, false: http.StatusBadRequest}[m.config.Old]
	switch set := verb == "set"; {
	case s == nil || (!set && verb != "clear"):
		w.WriteHeader(http.StatusNotFound)
		return
	case state == "maintenance":
		s.maintenance = set
		if set && r.FormValue("force") == "yes" {
			s.connections = 0
		}
	case state != "drain":
		sendError(w, bad, "Invalid or missing value for the `state` parameter")
		return
	case set && name == m.master:
		sendError(w, bad, "The server is master, so it cannot be set to draining mode.")
		return
	default:
		s.draining = set
	}
	m.elect()
	w.WriteHeader(http.StatusNoContent)
}

func (m *MaxScale) stateOf(name string) string {
	s := m.servers[name]
	var words []string
	for _, word := range []struct {
		text  string
		holds bool
	}{
		{"Maintenance", s.maintenance},
		{map[bool]string{true: "Drained", false: "Draining"}[s.connections == 0], s.draining && !s.maintenance},
		{"Master", name == m.master},
		{"Slave", name != m.master && (s.synced() || s.Replica)},
		{"Synced", s.synced()},
		{"Master Stickiness", m.config.Old && name == m.master && s.Index > 0},
		{"Auth Error", strings.HasPrefix(s.Error, "Access denied")},
		{map[bool]string{true: "Running", false: "Down"}[s.Error == ""], true},
	} {
		if word.holds {
			words = append(words, word.text)
		}
	}
	return strings.Join(words, ", ")
}

func (m *MaxScale) server(config MaxScaleServer) Object {
	s := m.servers[config.Name]
	host, port, _ := net.SplitHostPort(config.Address)
	parameters := Object{"address": host, "port": number(port), "socket": nil, "priority": 0, "rank": "primary", "monitorpw": nil}
	maps.Copy(parameters, config.Parameters)
	attributes := Object{
		"state": m.stateOf(config.Name), "parameters": parameters,
		"statistics": Object{"connections": s.connections, "persistent_connections": 7},
	}
	switch {
	case m.config.Old:
	case s.NonPrimary:
		attributes["state_details"] = "Initialized"
	case s.Donor || s.Desync:
		attributes["state_details"] = "Donor/Desynced"
	}
	return Object{"id": config.Name, "attributes": attributes}
}

func related(kind string, names ...string) Object {
	data := make([]Object, len(names))
	for i, name := range names {
		data[i] = Object{"id": name, "type": kind}
	}
	return Object{kind: Object{"data": data}}
}

func (m *MaxScale) list(w http.ResponseWriter, r *http.Request) {
	kind, data := r.PathValue("type"), []Object{}
	switch kind {
	case "servers":
		for _, s := range m.config.Servers {
			data = append(data, m.server(s))
		}
	case "services":
		for _, s := range m.config.Services {
			targets := related("servers", s.Servers...)
			maps.Copy(targets, related("services", s.Services...))
			if s.Servers == nil && s.Services == nil {
				targets = related("monitors", "Galera-Monitor")
			}
			parameters := Object{"master_reconnection": !m.config.Old}
			maps.Copy(parameters, s.Parameters)
			attributes := Object{"router": s.Router, "state": "Started", "parameters": parameters}
			data = append(data, Object{"id": s.Name, "attributes": attributes, "relationships": targets})
		}
	case "monitors":
		data = append(data, Object{
			"id": "Galera-Monitor", "attributes": Object{"module": "galeramon", "state": "Running", "parameters": m.config.Monitor},
			"relationships": related("servers", slices.Sorted(maps.Keys(m.servers))...),
		})
	default:
		w.WriteHeader(http.StatusNotFound)
		return
	}
	for _, resource := range data {
		resource["type"] = kind
		if fields := r.FormValue("fields[" + kind + "]"); fields != "" {
			for _, part := range []string{"attributes", "relationships"} {
				whole, _ := resource[part].(Object)
				resource[part] = sparse(whole, "", strings.Split(fields, ","))
			}
		}
	}
	send(w, http.StatusOK, Object{"data": data})
}

// sparse returns those parts of an object that the paths name.
func sparse(whole Object, prefix string, paths []string) Object {
	kept := Object{}
	for key, value := range whole {
		if slices.Contains(paths, prefix+key) {
			kept[key] = value
		} else if inner, isObject := value.(Object); isObject {
			kept[key] = sparse(inner, prefix+key+"/", paths)
		}
	}
	return kept
}

func send(w http.ResponseWriter, status int, body Object) {
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body)
}

func sendError(w http.ResponseWriter, status int, detail string) {
	send(w, status, Object{"errors": []Object{{"detail": detail}}})
}
