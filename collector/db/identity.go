package db

import (
	"cmp"
	"net"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db/privilege"
	"github.com/galeratop/galeratop/model"
)

var identityVariables = []string{
	"version", "version_comment", "hostname", "port", "server_uuid", "server_uid", "pid_file", "datadir",
	"performance_schema", "wsrep_on", "wsrep_node_name", "wsrep_cluster_name", "wsrep_node_incoming_address",
	"wsrep_node_address", "wsrep_provider", "extra_port", "admin_port", "wsrep_cluster_address", "report_host",
	"max_connections", "max_prepared_stmt_count",
}

// identity runs first on every connection: it determines which forms are used.
var identity = &Statement{
	Name: "identity",
	Forms: []Form{{
		SQL:     "SHOW GLOBAL VARIABLES WHERE Variable_name IN " + inList(identityVariables),
		Columns: []string{"Variable_name", "Value"},
	}},
	Start: func(s *model.Sample) { s.Server = model.Server{Flavour: model.FlavourPlain} },
	Row: func(s *model.Sample, r Row) {
		if set, ok := identityOf[strings.ToLower(r.Raw(0))]; ok {
			set(&s.Server, r.Text(1, 512))
		}
	},
}

var identityOf = map[string]func(*model.Server, string){
	"version": func(s *model.Server, v string) {
		s.Version, s.Release = v, model.ParseRelease(v)
		if strings.Contains(strings.ToLower(v), "mariadb") {
			s.Flavour = model.FlavourMariaDB
		}
	},
	"version_comment":             func(s *model.Server, v string) { s.Comment = v },
	"hostname":                    func(s *model.Server, v string) { s.Hostname = v; addToFingerprint(s, v) },
	"port":                        func(s *model.Server, v string) { s.Port = model.ParseNum(v); addToFingerprint(s, v) },
	"server_uuid":                 func(s *model.Server, v string) { s.UID = v; addToFingerprint(s, v) },
	"server_uid":                  func(s *model.Server, v string) { s.UID = v; addToFingerprint(s, v) },
	"pid_file":                    func(s *model.Server, v string) { s.PIDFile = v; addToFingerprint(s, v) },
	"datadir":                     addToFingerprint,
	"performance_schema":          func(s *model.Server, v string) { s.PerfSchema = model.ParseFlag(v) },
	"wsrep_node_name":             func(s *model.Server, v string) { s.NodeName = v; addToFingerprint(s, v) },
	"wsrep_cluster_name":          func(s *model.Server, v string) { s.ClusterName = v },
	"wsrep_node_incoming_address": func(s *model.Server, v string) { s.Incoming = v },
	"wsrep_node_address":          addToFingerprint,
	"wsrep_on":                    func(s *model.Server, v string) { s.WsrepOn = model.ParseFlag(v) },
	"wsrep_provider":              func(s *model.Server, v string) { s.Provider = v },
	"wsrep_cluster_address":       func(s *model.Server, v string) { s.Peers = v },
	"report_host":                 func(s *model.Server, v string) { s.ReportHost = v },
	"max_connections":             func(s *model.Server, v string) { s.MaxConnections = model.ParseNum(v) },
	"max_prepared_stmt_count":     func(s *model.Server, v string) { s.MaxPrepared = model.ParseNum(v) },
	"extra_port":                  func(s *model.Server, v string) { s.SparePort = model.ParseNum(v) },
	"admin_port":                  func(s *model.Server, v string) { s.SparePort = model.ParseNum(v) },
}

// addToFingerprint adds a value to the server's identity. No single variable is unique: server_uid is derived from
// machine and port, server_uuid is cloned with disk images, and containers share host names.
func addToFingerprint(s *model.Server, v string) { s.UUID += v + "\x1f" }

// HasProvider reports whether wsrep_provider is set. Only Galera-capable servers have that variable.
func HasProvider(s *model.Server) bool {
	return s.Provider != "" && !strings.EqualFold(s.Provider, "none")
}

// DetectFlavour distinguishes PXC and MySQL-wsrep from plain MySQL; galera is whether the server has a wsrep provider.
func DetectFlavour(s *model.Server, galera bool) {
	if s.Flavour == model.FlavourMariaDB || !galera {
		return
	}
	s.Flavour = model.FlavourMySQL
	if c := strings.ToLower(s.Comment); strings.Contains(c, "percona") || strings.Contains(c, "pxc") {
		s.Flavour = model.FlavourPXC
	}
}

// CompleteIdentity derives the flavour and the node's incoming address from its variables and status.
func CompleteIdentity(s *model.Sample) {
	server := &s.Server
	DetectFlavour(server, s.Status.Galera())
	server.Incoming = server.FillPorts(server.Incoming)
	server.Incoming = cmp.Or(ownEntry(server.Incoming, &s.Status), server.Incoming)
	if strings.EqualFold(server.Incoming, "AUTO") {
		server.Incoming = "" // the default, not an address
	}
}

// ownEntry returns the node's entry in wsrep_incoming_addresses, or "". The variable may be AUTO or lack the port.
// wsrep_local_index is the last resort: while a node joins or leaves, index and list briefly belong to different views.
func ownEntry(variable string, s *model.Status) string {
	if s.HasMember(func(entry string) bool { return entry == variable }) {
		return variable
	}
	entries, _ := s.Members()
	at := slices.DeleteFunc(entries, func(e string) bool {
		host, _, err := net.SplitHostPort(e)
		return err != nil || host != strings.Trim(variable, "[]")
	})
	if len(at) == 1 {
		return at[0]
	}
	places := strings.Split(s.IncomingAddrs, ",")
	i := s.LocalIndex
	if !s.InPrimary() || s.ClusterSize.V != int64(len(places)) || !i.Known || i.V < 0 || i.V >= int64(len(places)) {
		return ""
	}
	return strings.TrimSpace(places[i.V])
}

// self reads this connection's thread ID, which samples leave out.
var self = &Statement{
	Name: "self", Dirty: true,
	Forms: []Form{{SQL: "SELECT CONNECTION_ID() AS ID", Columns: []string{"ID"}}},
	Start: func(s *model.Sample) { s.Processes = model.Processes{} },
	Row: func(s *model.Sample, r Row) {
		s.Processes.Rows = append(s.Processes.Rows, model.Process{ID: thread(r, 0)})
	},
}

// access tests for PROCESS by reading a table that requires it. Parsing the grants would miss privileges from roles.
var access = &Statement{
	Name:  "access",
	Grant: "PROCESS",
	Forms: []Form{{
		SQL:     privilege.ProcessProbe,
		Columns: []string{"page_size"},
	}},
	Start: func(s *model.Sample) { s.Server.CanSeeAll = true },
	Row:   func(*model.Sample, Row) {},
}
