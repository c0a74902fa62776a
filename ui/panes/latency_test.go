package panes

import (
	"testing"
)

func TestLatencyIsReadFromTheProvidersFiveNumbers(t *testing.T) {
	for text, want := range map[string]string{
		"0.00021/0.00043/0.0021/0.0001/830": "430us mean, 210us to 2ms", "0/0/0/0/0": "not measured lately", "": "", "a/b/c/d/e": "a/b/c/d/e",
	} {
		if got := Latency(text); got != want {
			t.Errorf("%q: %q, not %q", text, got, want)
		}
	}
}
