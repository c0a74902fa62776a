package checks

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestAPortThatOpensBetweenTwoLoginsIsNotBlocked(t *testing.T) {
	for refusals := range 5 {
		tried := 0
		login := func() bool {
			tried++
			return tried > refusals
		}
		if got := whereOpen(login, login, login); got != model.PortUnknown {
			t.Errorf("open after %d refusals: %v", refusals, got)
		}
	}
}

func TestABlockedPortIsFoundWhereItAnswers(t *testing.T) {
	open, closed := func() bool { return true }, func() bool { return false }
	if got := whereOpen(closed, open, closed); got != model.PortOwn {
		t.Errorf("behind a firewall: %v", got)
	}
	if got := whereOpen(closed, closed, open); got != model.PortLoopback {
		t.Errorf("bound to the loopback: %v", got)
	}
}
