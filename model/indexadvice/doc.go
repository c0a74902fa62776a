// Package indexadvice says why a statement is slow, and which index would cure it. It does no I/O: collector/inspect
// reads the plan, the tables and a sample of their rows. Start at advice.go.
package indexadvice
