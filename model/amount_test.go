package model

import "testing"

func TestAmountsAreGroupedOrRounded(t *testing.T) {
	for n, want := range map[int64]string{
		0: "0", 999: "999", 36912: "36,912", 235083648: "235 million", 2147483647: "2.1 billion", 1 << 62: "4.6e+18",
	} {
		if got := Amount(n); got != want {
			t.Errorf("%d is written %q", n, got)
		}
	}
}
