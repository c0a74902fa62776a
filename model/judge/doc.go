// Package judge answers two questions, for everyone who asks: may this node take reads, or writes, and which side of a
// split brain is kept. The third, whether a server may be started, is package preflight's.
//
// A Ruling is a function of one snapshot (ruling.go). What takes several snapshots to see is written into the snapshot
// beforehand, by Memory; what has to outlast the process is stored by package splitbrain, and returns in Partings.
// Start at Of.
package judge
