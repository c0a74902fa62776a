package inventory_test

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/actiontest"
)

// An old transfer's directory may remain next to newer data, which must not be called incomplete and replaced without
// asking.
func TestDataIsIncompleteUntilACleanShutdown(t *testing.T) {
	for name, c := range map[string]struct {
		left  []string
		seqno int64
		want  bool
	}{
		"a running or crashed server, and a transfer's directory": {[]string{".sst"}, -1, true},
		"a server that ended in order":                            {[]string{".sst"}, 6, false},
		"a transfer that says that it is not done":                {[]string{"sst_in_progress"}, 6, true},
		"nothing left": {nil, -1, false},
	} {
		r := actiontest.CrashedReading()
		r.State.Leftovers.Value, r.State.Grastate.Value.Seqno = c.left, c.seqno
		if got := r.IncompleteSST(); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
