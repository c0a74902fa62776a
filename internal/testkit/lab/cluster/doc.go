// Package cluster starts real MariaDB Galera nodes on 127.0.0.0/8 and injects failures, for tests and manual use. It
// knows nothing of galeratop itself; package service connects the two. Start with Start in start.go, then Node.
package cluster
