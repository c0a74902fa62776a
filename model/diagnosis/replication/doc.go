// Package replication has the rules about asynchronous replication: into a cluster, out of it, and between servers
// without Galera. Galera's own replication does not belong here. Start with Rules, and with faultOf for the meaning of
// replica errors.
package replication
