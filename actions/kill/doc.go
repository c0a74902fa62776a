// Package kill plans and sends every KILL, and follows the threads to their end. A selector is a statement, the idle
// connections of a host, a filter, or threads that a person has picked. Each pass of a sweep reads the process list
// anew, and kills what the selector covers then; safeEnding decides how. Start at Plan in plan.go, and then pass.go.
package kill
