// Package modeltest builds nodes for tests: healthy, unreachable, busy or non-Primary. Simulating a cluster's behaviour
// belongs in package demo. Start with Synced for one node and Healthy for a cluster.
package modeltest
