// Package verify proves that all servers have the same rows while they are in use: without locks or writes, and
// throttled for peak hours. Wording belongs to verify/summary, progress display and exit codes to cli, connections to
// collector/ask. Start at run.go, then table.go.
package verify
