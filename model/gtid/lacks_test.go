package gtid

import "testing"

func TestWhatAServerLacksIsReportedOnlyWhereItKnowsTheDomain(t *testing.T) {
	for _, c := range []struct {
		done, written string
		want          bool
	}{
		{"0-1-5", "0-1-5", false},
		{"0-1-5", "0-1-6", true},
		{"0-1-5", "0-2-4,7-1-9", false},
		{"0-1-5,7-1-8", "0-1-5,7-1-9", true},
		{"", "0-1-6", false},
		{"0-1-5,0-2-6", "0-2-6", false},
		{"u:1-5", "u:1-5", false},
		{"u:1-5", "u:1-6", true},
		{"u:1-5", "v:1-6", false},
		{"u:1-5,v:1", "u:1-3,v:1-6", true},
		{"u:1-5", "", false},
	} {
		if got := Lacks(c.done, c.written); got != c.want {
			t.Errorf("%q lacks a part of %q: %t", c.done, c.written, got)
		}
	}
}
