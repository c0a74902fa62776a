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

// Whole reports whether nothing may be left out, as in .ci/run, which has installed all programs.
func Whole() bool { return os.Getenv("GALERATOP_ALL") != "" }

// Lacks skips a test for want of a program, unless nothing may be left out.
func Lacks(t *testing.T, why string) {
	t.Helper()
	if Whole() {
		t.Fatal(why)
	}
	t.Skip(why)
}

// stride is how many cases of a long series one stands for.
func stride() int {
	if Whole() {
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
