package checks

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestOnlyACounterThatStandsStillIsAStall(t *testing.T) {
	for perSecond, stalled := range map[int64]bool{0: true, 300: true, 16 << 10: false, 100 << 20: false} {
		var m meter
		for second := int64(0); second <= 48; second += 4 {
			m.add(model.NodeWork{}, point{time.Unix(second, 0), 1<<30 + second*perSecond}, leastWork)
		}
		if m.work.Stalled() != stalled || m.work.Moves() == stalled {
			t.Errorf("%d bytes a second: %+v", perSecond, m.work)
		}
	}
}
