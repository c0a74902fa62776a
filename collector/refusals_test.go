package collector

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
)

func TestARefusedLoginIsRareButNotGivenUp(t *testing.T) {
	testkit.SkipIfShort(t)
	synctest.Test(t, func(t *testing.T) {
		sim, err := demo.Start(t.Context(), demo.Options{Threads: 2, Portless: true})
		must(t, err)
		t.Cleanup(func() { _ = sim.Close() })
		var refused atomic.Int32
		var allowed atomic.Bool
		w := watch(t, Options{Seeds: sim.Addresses()[:1], Resolve: demo.NoSuchHost, Driver: func(address string) (*mysql.Config, error) {
			cfg, err := sim.Driver(address)
			if address == sim.Addresses()[2] && !allowed.Load() {
				refused.Add(1)
				cfg.Passwd = "wrong"
			}
			return cfg, err
		}})
		time.Sleep(10 * time.Minute)
		if got := refused.Load(); got < 2 || got > 4 {
			t.Errorf("%d refused logins in ten minutes", got)
		}
		allowed.Store(true)
		time.Sleep(refusedDelay.Last)
		w.shows("all nodes", synced(3))
	})
}
