package settings

import (
	"strings"

	"github.com/galeratop/galeratop/internal/hostport"
)

// IsBootstrapAddress reports whether a wsrep_cluster_address bootstraps a cluster instead of joining one. Galera checks
// only whether the first member is empty or 0.0.0.0. Templates that join names with commas produce gcomm://,db1,db2
// when the first is missing.
func IsBootstrapAddress(address string) bool {
	group := hostport.ParseGroup(address)
	first := group.Entries[0]
	if end := strings.IndexAny(first, "/#"); end >= 0 {
		first = first[:end]
	}
	if _, host, named := strings.Cut(first, "@"); named {
		first = host
	}
	first = hostport.Host(first)
	return group.HasScheme && (first == "" || first == "0.0.0.0")
}
