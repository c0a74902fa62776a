// Package group simulates a Galera cluster: membership, quorum, state transfers, flow control, the workload of a shop,
// and each server's files. Sockets, SQL, shell commands and scenarios belong in the other demo packages. Start with
// Step in engine.go and Node in node.go.
package group
