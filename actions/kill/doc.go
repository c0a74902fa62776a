// Package kill plans the kills of queries and connections that are selected by hand or by a watch rule, and follows
// them to their end. Package actions/kill sends every KILL. Start at Plan in plan.go.
package kill
