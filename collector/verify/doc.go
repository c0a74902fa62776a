// Package verify proves that all servers have the same rows while they are in use: without locks or writes, and
// throttled for peak hours. The display of progress and the exit codes belong to ui/cli. Start at run.go, then
// table.go; text.go words the result.
package verify
