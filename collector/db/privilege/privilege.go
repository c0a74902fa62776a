// Package privilege knows which privilege a statement that changes a server needs, by flavour and release. What an
// account has is read by collector/db, and what follows for a plan is in actions.
package privilege

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// Need is a global privilege. Both families of servers have split SUPER into smaller ones, each under its own names.
type Need struct {
	mariaDB string // since 10.5.2
	mySQL   string // since 8.0
	// leftSuper is the MariaDB release since which SUPER no longer includes it; 0 if it never did, on any server.
	leftSuper model.Release
	also      []string // what MySQL accepts as well
}

const super = "SUPER"

// The privileges that doctor lists. Kill is for the threads of other accounts.
var (
	Kill        = Need{mariaDB: "CONNECTION ADMIN", mySQL: "CONNECTION_ADMIN", leftSuper: 110000}
	Settings    = setting(super)
	SkipBinlog  = setting("BINLOG ADMIN")
	Shutdown    = Need{mariaDB: "SHUTDOWN", mySQL: "SHUTDOWN"}
	Replication = Need{mariaDB: "REPLICATION SLAVE ADMIN", mySQL: "REPLICATION_SLAVE_ADMIN", leftSuper: 110000}
)

// The privileges for stored programs: to name another account as their DEFINER, and to create some while log_bin is on.
var (
	Definer = Need{mariaDB: "SET USER", mySQL: "SET_USER_ID", leftSuper: 110000, also: []string{"SET_ANY_DEFINER"}}
	Super   = Need{mariaDB: super, mySQL: super}
)

// setting returns the need of a SET GLOBAL, for which MariaDB asks by variable.
func setting(mariaDB string) Need {
	return Need{mariaDB: mariaDB, mySQL: "SYSTEM_VARIABLES_ADMIN", leftSuper: 110000}
}

// Name returns the privilege to grant on a server.
func (n Need) Name(s *model.Server) string {
	name, split := n.mySQL, model.Release(80000)
	if s.Flavour == model.FlavourMariaDB {
		name, split = n.mariaDB, 100502
	}
	if n.leftSuper > 0 && s.Release < split {
		return super
	}
	return name
}

// MetBy reports whether an account's global privileges meet the need.
func (n Need) MetBy(s *model.Server, has func(name string) bool) bool {
	if has(n.Name(s)) {
		return true
	}
	if s.Flavour == model.FlavourMariaDB {
		return s.Release < n.leftSuper && has(super)
	}
	return (n.leftSuper > 0 && has(super)) || slices.ContainsFunc(n.also, has)
}

// ProcessProbe fails without PROCESS. Its table has five rows of counters, and reading it takes none of InnoDB's
// latches.
const ProcessProbe = "SELECT page_size FROM information_schema.INNODB_CMP LIMIT 1"
