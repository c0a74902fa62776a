// Package nodes has the actions that change a node over SQL, from desync to replication, and their preconditions.
// Arbitrary settings belong in variables, and anything that needs host access in service. Start at rows.go: each action
// is a row of data, listed there by section.
package nodes
