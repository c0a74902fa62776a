// Package panes holds the panes about the cluster and its nodes: Overview, Nodes, Flow control, Configuration, Events
// and Health. Panes about statements belong in package statements. Start at overview.go.
package panes
