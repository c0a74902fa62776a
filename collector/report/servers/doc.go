// Package servers checks status counters, settings, statement digests and accounts for capacity and security problems.
// It queries no server; package gather does. Start at counters.go.
package servers
