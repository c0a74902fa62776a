// Package actions is the engine for every change to a cluster: a plan is built from a snapshot, checked, confirmed, run
// step by step, verified against new samples and written to the audit log. The actions themselves live in kill, nodes,
// variables and service, which register them here. Start with Run.run in run.go.
package actions
