// Package pacemaker runs three MariaDB nodes under real Pacemaker and corosync, with the resource agent
// ocf:heartbeat:galera. Each host is a set of namespaces with the usual paths, and ends with the process that made it.
//
// It needs root, and Debian's pacemaker, corosync, pcs and resource-agents besides MariaDB and Galera.
package pacemaker
