// Package variables changes a setting at runtime, on one node or on all, and generates the configuration lines that
// persist it. Settings with an action of their own in package nodes are refused here. Start at Plan in plan.go.
package variables
