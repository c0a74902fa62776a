package testkit

import (
	"iter"
	"os"
	"testing"
)

// This file keeps go test quick, and go test -short quicker.

// SkipIfShort leaves out a test that takes more than about two seconds.
func SkipIfShort(t *testing.T) {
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

// ShortCount returns how many of n cases are played.
func ShortCount(n int) int { return (n + stride() - 1) / stride() }

// ShortSample yields the cases that are played, with their indexes in all.
func ShortSample[T any](all []T) iter.Seq2[int, T] {
	return func(yield func(int, T) bool) {
		for i := 0; i < len(all); i += stride() {
			if !yield(i, all[i]) {
				return
			}
		}
	}
}
