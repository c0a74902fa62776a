// Package console holds what panes, dialogs and procedures share: snapshots, the open mode, key bindings, redaction and
// node state labels. It has no panes or dialogs of its own, except the prompt to accept an unknown server. Start at
// console.go.
package console
