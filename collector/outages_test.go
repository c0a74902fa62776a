package collector

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
)

func TestTheCauseFollowsEachAttemptWhileANodeStaysDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var lastError atomic.Pointer[string]
		log := func(context.Context, *model.Node) (*splitbrain.Log, error) {
			h := &errorlog.Host{Gone: true}
			h.AddLog("2026-11-23  9:00:01 0 [ERROR] "+*lastError.Load()+"\n2026-11-23  9:00:01 0 [ERROR] Aborting\n", time.UTC)
			return &splitbrain.Log{Host: h}, nil
		}
		lastError.Store(new("unknown variable 'x=1'"))
		driver, _ := simulated(t, model.FlavourMariaDB)
		w := watch(t, Options{Seeds: []string{"127.0.0.1:1"}, Driver: driver, Log: log, Interval: time.Second})
		names := func(cause string) func(*model.Snapshot) bool {
			return func(s *model.Snapshot) bool { return len(s.Outages) == 1 && s.Outages[0].Cause == cause && !s.Looking }
		}
		w.within(10, "the first cause", names(model.CauseOptions))
		lastError.Store(new("No space left on device"))
		w.within(10, "the second cause", names(model.CauseSpace))
	})
}
