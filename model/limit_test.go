package model

import (
	"testing"
	"time"
)

func TestOnlyLastingGrowthWarnsBelowTheTightShare(t *testing.T) {
	for name, c := range map[string]struct {
		used  func(minute int64) int64
		tight bool
	}{
		"steady":                  {func(int64) int64 { return 85_000 }, false},
		"a backup":                {func(m int64) int64 { return 55_000 + 750*max(m-110, 0) }, false},
		"steady and nearly full":  {func(int64) int64 { return 91_000 }, true},
		"one jump":                {func(m int64) int64 { return 75_000 + m/125*10_000 }, false},
		"full in ten hours":       {func(m int64) int64 { return 75_000 + 40*m }, true},
		"full in nine days":       {func(m int64) int64 { return 75_000 + 2*m }, false},
		"an import on a new disk": {func(m int64) int64 { return 10_000 + 400*m }, false},
	} {
		var last []ResourceLimit
		for minute := range int64(140) {
			now := []ResourceLimit{{Of: Room, Used: c.used(minute), Most: 100_000}}
			Follow(now, last, time.Unix(60*minute, 0))
			last = now
		}
		if last[0].Tight() != c.tight {
			t.Error(name)
		}
	}
}
