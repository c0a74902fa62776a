// Package host inspects a node's host and changes nothing there: its option files, unit, processes, logs and data
// directory. What cannot be read is unknown, and never taken for absent: see Part. Commands reach the host through
// package transport, and all that changes one is in package operations. Start with Inspect and State.
package host
