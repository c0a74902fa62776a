// Package replication tests sources and replicas, on real servers.
package replication
