// Package answer implements the SQL statements that galeratop sends to simulated servers. Cluster behaviour belongs in
// package group, the wire format in package protocol. Start with table.go, which lists everything that can be queried:
// a new statement needs at most a table or a column there.
package answer
