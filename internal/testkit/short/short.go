// Package short keeps go test -short quick.
package short

import "testing"

// Skip leaves out a test that takes more than about two seconds.
func Skip(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("too slow for -short")
	}
}
