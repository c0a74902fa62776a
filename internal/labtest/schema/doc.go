// Package schema tests schema changes, and the statements that galeratop prints, on real servers.
package schema
