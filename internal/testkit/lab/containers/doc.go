// Package containers runs real MariaDB Galera nodes in podman containers, for tests. It needs root, podman with runc and
// the CNI plugins, and the Debian 13 root that internal/testkit/lab/release.sh makes. Each cluster has its own storage,
// configuration, bridge and subnet, and leaves none of them behind.
package containers
