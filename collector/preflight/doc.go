// Package preflight predicts what starting a node would do (join by IST or SST, bootstrap, be refused, wait or fail),
// and answers Unknown wherever an unchecked fact could change that. Host.Read and package gather collect the Facts.
// Start with Decide, which does no I/O, and returns the verdict of the first rule that applies.
package preflight
