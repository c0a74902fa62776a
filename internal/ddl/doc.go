// Package ddl reads table definitions and schema changes, and predicts how a server makes them. It does no I/O:
// catalog reads tables from servers, script splits migration files, and impact judges a change for a cluster.
package ddl
