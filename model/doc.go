// Package model holds the plain data of galeratop: what a node reported (a sample) and the cluster at one tick (a
// snapshot). It has no diagnosis, I/O, goroutines or clock. Start with Snapshot, Node and Sample.
package model
