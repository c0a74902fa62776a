package collector

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestSettleEndsOnceAllAnswerAndNothingIsSuspected(t *testing.T) {
	silent := &model.Snapshot{Nodes: []*model.Node{{Link: model.LinkConnecting}}}
	doubtful := &model.Snapshot{Suspected: model.LevelCritical, Pending: true}
	for name, c := range map[string]struct {
		then  *model.Snapshot
		after time.Duration
	}{
		"all answer":                     {&model.Snapshot{}, 3 * time.Second},
		"one never answers":              {silent, SettleLimit},
		"a suspicion is never confirmed": {doubtful, SettleLimit},
		"a notice is not confirmed yet":  {&model.Snapshot{Suspected: model.LevelNotice, Pending: true}, SettleLimit},
		"a forecast takes its time":      {&model.Snapshot{Suspected: model.LevelWarning}, 3 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			col, began := &Collector{out: make(chan *model.Snapshot)}, time.Now()
			go func() {
				for time.Since(began) < SettleLimit-time.Second {
					time.Sleep(time.Second)
					select {
					case col.out <- c.then:
					default:
					}
				}
			}()
			if last := col.Settle(t.Context(), silent); last != c.then || time.Since(began) != c.after {
				t.Errorf("%s: %+v after %v", name, last, time.Since(began))
			}
			time.Sleep(SettleLimit) // the feed has ended too
		})
	}
}

func TestAnInterruptedSettleKeepsTheLastSnapshot(t *testing.T) {
	col, seen := &Collector{out: make(chan *model.Snapshot)}, &model.Snapshot{Looking: true}
	close(col.out)
	if col.Settle(t.Context(), seen) != seen {
		t.Error("it is lost")
	}
}
