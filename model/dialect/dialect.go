// Package dialect spells statements and variables, mostly those of replication, as a server takes them. It also knows
// the statements that can crash a release, and those that switch the trace of errors.
package dialect

import (
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// Words are the statements and variables that differ between releases.
type Words struct {
	Status    string // shows all links
	Change    string // changes a link
	Workers   string // the number of appliers
	LogExpiry string // how long binary logs are kept
	// Dictionary begins the names of InnoDB's own tables in information_schema.
	Dictionary string

	replica string
	mariaDB bool
}

// SetProviderOption returns the statement that gives a provider option a number on a node. With the provider plugin of
// MariaDB 11, wsrep_provider_options is read-only.
func SetProviderOption(n *model.Node, option string, value int) string {
	variable := model.PluginVariable(option)
	if _, plugin := n.Variable(variable); plugin {
		return fmt.Sprintf("SET GLOBAL %s=%d", variable, value)
	}
	return "SET GLOBAL wsrep_provider_options=" + quote.Literal(fmt.Sprintf("%s=%d", option, value))
}

// Of returns the words of a server.
func Of(s *model.Server) Words {
	w := Words{
		Status: "SHOW SLAVE STATUS", Change: "CHANGE MASTER", Workers: "slave_parallel_workers",
		LogExpiry: "expire_logs_days", Dictionary: "INNODB_SYS_", replica: "SLAVE",
	}
	if s.Flavour == model.FlavourMariaDB {
		w.Status, w.Workers, w.mariaDB = "SHOW ALL SLAVES STATUS", "slave_parallel_threads", true
		return w
	}
	if s.Release >= 80000 {
		w.LogExpiry, w.Dictionary = "binlog_expire_logs_seconds", "INNODB_"
	}
	if s.Release >= 80022 {
		w.Status, w.replica = "SHOW REPLICA STATUS", "REPLICA"
	}
	if s.Release >= 80023 {
		w.Change = "CHANGE REPLICATION SOURCE"
	}
	if s.Release >= 80026 {
		w.Workers = "replica_parallel_workers"
	}
	return w
}

// Link returns a statement for one link: RESET SLAVE 'name' ALL, or RESET REPLICA ALL FOR CHANNEL 'name'. MySQL gets
// even an empty name, since without one it means all links.
func (w Words) Link(verb, name, rest string) string {
	statement, quoted := verb+" "+w.replica, quote.Plain(name)
	if !w.mariaDB {
		return strings.TrimSpace(statement+" "+rest) + " FOR CHANNEL " + quoted
	}
	if name != "" {
		statement += " " + quoted
	}
	return strings.TrimSpace(statement + " " + rest)
}
