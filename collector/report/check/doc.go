// Package check has the types and the runner that all checks of the health report share. The checks themselves are in
// schema and servers. Start at Run in check.go.
package check
