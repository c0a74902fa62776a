package servers

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// An operator writes the option files itself, and needs some accounts as they are.

const restartsPods = " That restarts all pods, one after the other."

// operatorFields has the advice that replaces that of a check, by its ID.
var operatorFields = map[model.ManagerKind]map[string]string{
	model.ManagerMariaDBOperator: {
		SSTInClear:       "Set spec.tls.galeraSSTEnabled: true in the MariaDB resource.",
		"no-tls":         "Set spec.tls.enabled: true in the MariaDB resource.",
		"group-in-clear": "Set spec.tls.enabled: true in the MariaDB resource.",
	},
	model.ManagerPerconaOperator: {
		SSTInClear:       "Set spec.tls.enabled: true in the PerconaXtraDBCluster resource.",
		"group-in-clear": "Set spec.tls.enabled: true in the PerconaXtraDBCluster resource.",
	},
}

var operatorUsers = map[model.ManagerKind][]string{
	model.ManagerMariaDBOperator: {"root"},
	model.ManagerPerconaOperator: {"root", "operator", "xtrabackup"},
}

// operatorsAccount returns the advice about an account that an operator logs in with, or "".
func (s *Server) operatorsAccount(a *Account) string {
	if a.Host != "%" || a.NoPassword || !slices.Contains(operatorUsers[s.Manager], a.User) {
		return ""
	}
	return "Leave it as it is: " + s.Manager.Name() + " logs in with it, and pods that fail its checks are killed. " +
		"Use a NetworkPolicy to limit who reaches the servers."
}
