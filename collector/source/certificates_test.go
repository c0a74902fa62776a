package source

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestCertificatesAreAskedSeldomUntilTheyEnd(t *testing.T) {
	now := time.Now()
	for left, want := range map[time.Duration]time.Duration{
		1000 * time.Hour: certificateInterval, 10 * time.Minute: 5 * time.Minute, time.Second: time.Second, -time.Hour: certificateUrgent,
	} {
		var c certificateState
		if c.record(&model.Certificate{NotAfter: now.Add(left)}, now); c.due.Sub(now) != want {
			t.Errorf("with %s left: again in %s, not %s", left, c.due.Sub(now), want)
		}
	}
}

func TestAFailedLookDoesNotHideAnExpiredCertificate(t *testing.T) {
	now := time.Now()
	var c certificateState
	c.record(&model.Certificate{NotAfter: now.Add(-time.Hour)}, now)
	c.record(&model.Certificate{Unknown: true}, now)
	if !c.found.ExpiredAt(now) {
		t.Errorf("%+v", c.found)
	}
}
