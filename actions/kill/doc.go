// Package kill kills queries and connections, selected by hand or by a watch rule. Package threads decides which
// threads are protected, and package actions runs the plans. Start at Plan in plan.go.
package kill
