// Package preflight predicts what starting a node would do (join by IST or SST, bootstrap, be refused, wait or fail),
// and answers Unknown wherever an unchecked fact could change that. It does no I/O; package gather collects the Facts.
// Start with Decide, which returns the verdict of the first rule that applies.
package preflight
