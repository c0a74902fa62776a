package checks

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

type countedLogin struct{ open *atomic.Int64 }

func (l countedLogin) Close() { l.open.Add(-1) }

func TestChecksShareALoginUnlessOneIsSlowOrBreaksIt(t *testing.T) {
	for name, c := range map[string]struct {
		takes  time.Duration
		usable bool
		logins int64
	}{"quick": {time.Millisecond, true, 1}, "slow": {time.Minute, true, 3}, "broken": {time.Millisecond, false, 3}} {
		synctest.Test(t, func(t *testing.T) {
			var shared logins[countedLogin]
			var opened, open atomic.Int64
			var checks sync.WaitGroup
			for range 3 {
				checks.Go(func() {
					_ = shared.use("db1",
						func() (countedLogin, error) { opened.Add(1); open.Add(1); return countedLogin{&open}, nil },
						func(countedLogin) (bool, error) { time.Sleep(c.takes); return c.usable, nil })
				})
			}
			checks.Wait()
			if opened.Load() != c.logins || open.Load() != 0 {
				t.Errorf("%s: %d logins, %d left open", name, opened.Load(), open.Load())
			}
		})
	}
}
