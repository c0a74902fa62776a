package recovery

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model/history"
)

func TestARecoveredPositionOutlivesANewerReadingThatCameFirst(t *testing.T) {
	for _, running := range []bool{false, true} {
		recovered, newer := actiontest.CrashedReading(), actiontest.CrashedReading()
		recovered.Recovered = &history.Position{Seqno: 7}
		newer.At, newer.State.Server.Value.Running = recovered.At.Add(time.Second), running
		var a Assistant
		a.store([]*inventory.Reading{newer, recovered})
		if got := a.readings[newer.Node]; !got.At.Equal(newer.At) || (got.Recovered == nil) != running {
			t.Errorf("running %t: %+v", running, got)
		}
	}
}
