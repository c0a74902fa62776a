package testkit

import (
	"testing"
	"time"
)

// patience is long, so that a busy machine slows a test down and does not fail it.
const patience = 2 * time.Minute

// Eventually waits for a condition, and reports whether it came true. It asks often at first.
func Eventually(ok func() bool) bool {
	began := time.Now()
	for !ok() {
		waited := time.Since(began)
		if waited > patience {
			return false
		}
		time.Sleep(min(max(waited/10, time.Millisecond), 50*time.Millisecond))
	}
	return true
}

// Await ends the test unless a condition comes true.
func Await(tb testing.TB, what string, ok func() bool) {
	tb.Helper()
	if !Eventually(ok) {
		tb.Fatalf("waited in vain for %s", what)
	}
}

// AwaitValue ends the test, with the last value, unless the wanted one comes.
func AwaitValue[T comparable](tb testing.TB, what string, want T, get func() T) {
	tb.Helper()
	var got T
	if !Eventually(func() bool { got = get(); return got == want }) {
		tb.Fatalf("%s: got %v, want %v", what, got, want)
	}
}
