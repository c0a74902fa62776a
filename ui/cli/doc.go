// Package cli is the command line: it turns flags and files into a target, and wires that to a collector and to the
// console or a command's output. Decisions about a cluster belong to diagnosis and actions, screens to ui. Start at
// root.go, which lists the commands.
package cli
