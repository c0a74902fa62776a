package model

import "time"

// Settings holds all global variables of a server by lower-case name, with their origins if the server reports them.
type Settings struct {
	Reading
	// Traced is true if the server reports where values come from.
	Traced bool                  `json:"traced"`
	Rows   map[string]Assignment `json:"rows"`
}

// Assignment is one global variable of one server.
type Assignment struct {
	Value   string `json:"value"`
	Default string `json:"default,omitempty"` // compiled-in value; "" if not reported
	Origin  Origin `json:"origin,omitempty"`
	Path    string `json:"path,omitempty"` // the option file that sets it, if any
	// Since and By record when and by whom it was set at runtime; zero if not reported, as on MariaDB.
	Since time.Time `json:"since,omitzero"`
	By    string    `json:"by,omitempty"`
	Fixed bool      `json:"fixed,omitempty"` // cannot be changed while the server runs
	// Persisted is in MySQL's mysqld-auto.cnf, if IsPersisted. Origin no longer says so after any SET.
	Persisted   string `json:"persisted,omitempty"`
	IsPersisted bool   `json:"is_persisted,omitempty"`
}

// OverridesFiles reports whether the next start takes a persisted value, whatever the option files say.
func (a *Assignment) OverridesFiles() bool { return a.IsPersisted || a.Origin == OriginPersisted }

// Origin is where a value comes from.
type Origin string

// The origins. A value set at runtime is lost at the next restart; a persisted one
// is in mysqld-auto.cnf and overrules the option files.
const (
	OriginUnknown   Origin = ""
	OriginCompiled  Origin = "default"
	OriginFile      Origin = "file"
	OriginCommand   Origin = "command line"
	OriginEnv       Origin = "environment"
	OriginPersisted Origin = "persisted"
	OriginRuntime   Origin = "runtime"
	OriginAuto      Origin = "computed" // derived by the server from other variables
)

// origins maps the values of SYSTEM_VARIABLES.GLOBAL_VALUE_ORIGIN (MariaDB) and
// performance_schema.variables_info.VARIABLE_SOURCE (MySQL).
var origins = map[string]Origin{
	"COMPILE-TIME": OriginCompiled, "CONFIG": OriginFile, "COMMAND-LINE": OriginCommand, "AUTO": OriginAuto,
	"SQL": OriginRuntime, "ENVIRONMENT": OriginEnv,

	"COMPILED": OriginCompiled, "GLOBAL": OriginFile, "SERVER": OriginFile, "EXPLICIT": OriginFile, "EXTRA": OriginFile,
	"USER": OriginFile, "LOGIN": OriginFile, "COMMAND_LINE": OriginCommand, "PERSISTED": OriginPersisted, "DYNAMIC": OriginRuntime,
}

// ParseOrigin converts a server's name for the origin of a value.
func ParseOrigin(word string) Origin { return origins[word] }

// SnapshotIsolation is on by default from MariaDB 11.6.2.
const SnapshotIsolation = "innodb_snapshot_isolation"

// IsolatesSnapshots reports whether a transaction fails with error 1020 if it changes a row that another has changed
// since its first read, even on the same node.
func (n *Node) IsolatesSnapshots() bool { return ParseFlag(n.Setting(SnapshotIsolation)) == On }
