// Package rolling restarts the servers of a cluster one at a time, optionally upgrading each, or changes an index on
// each. It renders nothing and keeps no progress in memory: the next move follows from the snapshot and the journal,
// so any console can resume where another left off. Start at Next in next.go.
package rolling
