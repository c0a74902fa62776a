// Package short keeps go test quick, and go test -short quicker.
package short

import (
	"iter"
	"os"
	"testing"
)

// Skip leaves out a test that takes more than about two seconds.
func Skip(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("too slow for -short")
	}
}

// stride is how many cases of a long series one stands for. .ci/run asks for all.
func stride() int {
	if os.Getenv("GALERATOP_ALL") != "" {
		return 1
	}
	return 8
}

// Count returns how many of n cases are played.
func Count(n int) int { return (n + stride() - 1) / stride() }

// Sample yields the cases that are played, with their indexes in all.
func Sample[T any](all []T) iter.Seq2[int, T] {
	return func(yield func(int, T) bool) {
		for i := 0; i < len(all); i += stride() {
			if !yield(i, all[i]) {
				return
			}
		}
	}
}
