// Package pileup tests the whole program on real servers where thousands of clients wait for one lock.
package pileup
