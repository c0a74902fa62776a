package load

import "testing"

func TestManyRowsAreCountedAsPeopleSayThem(t *testing.T) {
	for n, want := range map[int64]string{1_234_567: "1.2 million rows", 800_000: "800,000 rows", 12: "12 rows"} {
		if got := formatRows(n); got != want {
			t.Errorf("%d is %q, not %q", n, got, want)
		}
	}
}
