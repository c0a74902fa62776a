// Package verify proves that all servers have the same rows while they are in use: without locks or writes, and
// throttled for peak hours. Wording belongs to collector/verify, progress display and exit codes to cli, connections to
// collector/db. Start at run.go, then table.go.
package verify
