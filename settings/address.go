package settings

import "strings"

// IsBootstrapAddress reports whether a wsrep_cluster_address bootstraps a cluster instead of joining one. Galera checks
// only whether the first member is empty or 0.0.0.0. Templates that join names with commas produce gcomm://,db1,db2
// when the first is missing.
func IsBootstrapAddress(address string) bool {
	hosts, ok := strings.CutPrefix(strings.ToLower(strings.TrimSpace(address)), "gcomm://")
	if end := strings.IndexAny(hosts, "/?#"); end >= 0 {
		hosts = hosts[:end]
	}
	first, _, _ := strings.Cut(hosts, ",")
	if _, host, named := strings.Cut(first, "@"); named {
		first = host
	}
	if port := strings.LastIndexByte(first, ':'); port >= 0 {
		first = first[:port]
	}
	return ok && (first == "" || first == "0.0.0.0")
}
