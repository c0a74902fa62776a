package cli

import (
	"strings"
	"testing"
)

func TestTheVersionIsTheTagOrTheCommitAndItsDate(t *testing.T) {
	for module, want := range map[string]string{
		"v0.1.0":                               "v0.1.0",
		"v1.0.0-rc.1":                          "v1.0.0-rc.1",
		"v0.1.0+dirty":                         "v0.1.0, modified",
		"v0.0.0-20260304050607-0123456789ab":   "0123456789ab (2026-03-04)",
		"v0.1.1-0.20260304050607-0123456789ab": "0123456789ab (2026-03-04)",
		"v1.0.0-rc.1.0.20260304050607-0123456789ab+dirty": "0123456789ab (2026-03-04), modified",
	} {
		if got := describeVersion(module); got != want {
			t.Errorf("%s: got %q, want %q", module, got, want)
		}
	}
	for _, module := range []string{"", "(devel)"} {
		if got := describeVersion(module); !strings.HasPrefix(got, "unknown") {
			t.Errorf("%q: got %q", module, got)
		}
	}
}
