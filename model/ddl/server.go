package ddl

import (
	"cmp"
	"maps"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Server is the session that would run a statement.
type Server struct {
	Flavour   model.Flavour
	Release   model.Release
	Variables map[string]string // see Variables; a missing one has its usual default
}

// Variables are those that predictions depend on. No server has all of them.
var Variables = []string{
	"alter_algorithm", "character_set_collations", "collation_database", "default_storage_engine",
	"explicit_defaults_for_timestamp", "foreign_key_checks", "innodb_default_row_format",
	"innodb_force_primary_key", "innodb_instant_alter_column_allowed", "innodb_page_size", "innodb_strict_mode",
	"old_alter_table", "sql_mode", "sql_require_primary_key", "system_versioning_alter_history",
}

// With returns the session after a SET.
func (s Server) With(name, value string) Server {
	variables := map[string]string{}
	maps.Copy(variables, s.Variables)
	variables[strings.ToLower(name)] = value
	s.Variables = variables
	return s
}

func (s Server) mariaDB() bool { return s.Flavour == model.FlavourMariaDB }

// since reports whether the server has reached the release of its family.
func (s Server) since(mariaDB, mySQL model.Release) bool {
	if s.mariaDB() {
		return s.Release >= mariaDB
	}
	return s.Release >= mySQL
}

// HidesIndexes reports whether an index can be IGNORED or INVISIBLE.
func (s Server) HidesIndexes() bool { return s.since(100600, 80000) }

const never model.Release = 1 << 30

func (s Server) value(name, usual string) string {
	return strings.ToLower(cmp.Or(s.Variables[name], usual))
}

func (s Server) on(name string, usual bool) bool {
	if usual {
		return !among(s.Variables[name], "0", "off", "false")
	}
	return among(s.Variables[name], "1", "on", "true")
}

func (s Server) mode(part string) bool { return strings.Contains(s.value("sql_mode", ""), part) }

// Strict reports whether the server refuses values that do not fit.
func (s Server) Strict() bool {
	_, known := s.Variables["sql_mode"]
	return !known || s.mode("strict_") || s.mode("traditional")
}
