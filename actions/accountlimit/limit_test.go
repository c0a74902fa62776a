package accountlimit

import (
	"testing"

	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
)

func TestMain(m *testing.M) { actiontest.Main(m) }

func TestALimitNeverRaisesTheGlobalOne(t *testing.T) {
	for _, c := range []struct{ global, own, limit, changes int64 }{
		{0, 0, 8, 1}, {20, 0, 8, 1}, {5, 0, 8, 0}, {-1, 0, 8, 0}, {5, 90, 8, 1}, {0, 4, 8, 0},
	} {
		v := &Survey{Survey: &kill.Survey{}, globalLimit: c.global, Accounts: []Account{{"%", c.own}}}
		if got := len(v.changes(c.limit)); got != int(c.changes) {
			t.Errorf("%+v: %d accounts are changed", c, got)
		}
	}
}
