package model

// State is a value of wsrep_local_state.
type State int8

// The provider's states (galera/src/replicator.hpp). A node reports Inconsistent after the group has voted it out.
const (
	StateUnknown      State = -1
	StateInitialized  State = 0
	StateJoining      State = 1
	StateDonor        State = 2
	StateJoined       State = 3
	StateSynced       State = 4
	StateInconsistent State = 5
)

var stateWords = map[State]string{
	StateUnknown:      "unknown",
	StateInitialized:  "Initialized",
	StateJoining:      "Joining",
	StateDonor:        "Donor/Desynced",
	StateJoined:       "Joined",
	StateSynced:       "Synced",
	StateInconsistent: "Inconsistent",
}

// String returns the state as SHOW STATUS prints it.
func (s State) String() string {
	if w, ok := stateWords[s]; ok {
		return w
	}
	return stateWords[StateUnknown]
}

// The values of wsrep_cluster_status.
const (
	Primary      = "Primary"
	NonPrimary   = "non-Primary"
	Disconnected = "Disconnected"
)

// Flavour is a server family; it determines the SQL dialect.
type Flavour string

// The supported flavours.
const (
	FlavourMariaDB Flavour = "mariadb"
	FlavourPXC     Flavour = "pxc"
	FlavourMySQL   Flavour = "mysql-wsrep"
	FlavourPlain   Flavour = "mysql" // MySQL or Percona Server without wsrep
)

// Name returns the flavour's display name.
func (f Flavour) Name() string {
	switch f {
	case FlavourMariaDB:
		return "MariaDB"
	case FlavourPXC:
		return "PXC"
	case FlavourMySQL:
		return "MySQL-wsrep"
	case FlavourPlain:
		return "MySQL"
	}
	return "unknown"
}

// Level is a severity.
type Level uint8

// The levels, in increasing severity.
const (
	LevelOK Level = iota
	LevelNotice
	LevelWarning
	LevelCritical
)

// String returns the level's name.
func (l Level) String() string {
	return [...]string{"ok", "notice", "warning", "critical"}[l]
}
