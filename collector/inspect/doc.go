// Package inspect examines one thread on request: its full statement, locks, recent statements and plan. It does not
// poll, and never executes a client's statement. Start at inspector.go.
package inspect
