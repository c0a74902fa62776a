// Package statements holds the Queries, Top queries and Locks panes and the thread detail view. Panes about nodes
// belong in package panes. Start at queries.go.
package statements
