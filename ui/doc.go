// Package ui is the live console: a Bubble Tea shell that handles snapshots, keys and background results, and lays out
// header, body and footer. Panes, dialogs and procedures belong in its subpackages. Start at shell.go; registry.go
// lists the panes.
package ui
