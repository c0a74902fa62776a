package collector

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestEveryKindThatBurdensAServerWaitsLonger(t *testing.T) {
	for kind, p := range retryDelays {
		var b retries
		last := time.Duration(0)
		for range 50 {
			d := b.next(kind)
			if d < p.First*3/4 || d > p.Last {
				t.Fatalf("%s waits %v, outside of %v to %v", kind, d, p.First*3/4, p.Last)
			}
			last = d
		}
		if last < p.Last*3/4 {
			t.Errorf("%s ends at %v, not near %v", kind, last, p.Last)
		}
	}
	if retryDelays[model.FailRefused].Last > time.Second {
		t.Error("a node that returns must be seen within two refreshes of a second")
	}
	if retryDelays[model.FailAccess].Last < 10*time.Second {
		t.Error("a wrong password must not be tried every second: the server counts")
	}
}

func TestConnectTimeoutGrowsWithFailures(t *testing.T) {
	var b retries
	var got []time.Duration
	for range 4 {
		got = append(got, b.connectTimeout())
		b.next(model.FailTimeout)
	}
	if got[0] != 3*time.Second || got[1] != 6*time.Second || got[3] != 10*time.Second {
		t.Errorf("patience is %v", got)
	}
	b.reset()
	if b.connectTimeout() != 3*time.Second {
		t.Errorf("after success it is %v", b.connectTimeout())
	}
}

func TestALongOutageDoesNotLengthenTheDelayForANewKindOfFailure(t *testing.T) {
	var b retries
	for range 20 {
		b.next(model.FailRefused)
	}
	if d := b.next(model.FailOther); d > defaultRetryDelay.First {
		t.Errorf("waits %v after one error of a starting server", d)
	}
}

func TestAlternatingFailuresStillBackOff(t *testing.T) {
	var b retries
	for range 10 {
		b.next(model.FailFull)
		b.next(model.FailRefused) // its spare port
	}
	if d := b.next(model.FailFull); d < retryDelays[model.FailFull].Last*3/4 {
		t.Errorf("waits only %v", d)
	}
}
