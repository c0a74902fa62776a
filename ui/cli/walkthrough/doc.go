// Package walkthrough guides an operator at a terminal through a procedure: it prints each step, reads the answers and
// runs what was confirmed. The next step is decided in actions/recovery and actions/rolling; flags and exit codes
// belong to cli. Start at Run in run.go.
package walkthrough
