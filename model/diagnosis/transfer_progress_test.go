package diagnosis

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func TestACopyIsReportedWithItsRateAndTheTimeLeft(t *testing.T) {
	for want, c := range map[string]model.Copying{
		"2.0 GiB of about 8.0 GiB, 100 MiB a second, about 1m1s left":               {Bytes: model.N(2 << 30), Whole: model.N(8 << 30), Pace: model.R(100 << 20)},
		"9.0 GiB of about 8.0 GiB, 100 MiB a second, about 0s left":                 {Bytes: model.N(9 << 30), Whole: model.N(8 << 30), Pace: model.R(100 << 20)},
		"unknown: servers do not report it, and their hosts did not (host_command)": {Bytes: model.N(2 << 30), Whole: model.N(8 << 30)},
	} {
		if got := galera.DescribeCopying(&c); got != want {
			t.Errorf("%q, not %q", got, want)
		}
	}
	var transfer model.Transfer
	transfer.SetCopying(model.Copying{Bytes: model.N(2 << 30), Whole: model.N(8 << 30), Pace: model.R(1 << 20)})
	if transfer.Progress != model.R(25) {
		t.Errorf("%v", transfer.Progress)
	}
}

// An IST makes the donor busy for a moment only, and then the joiner opens its port.
func TestATransferThatGoesOnBehindAClosedPortIsAFullCopy(t *testing.T) {
	d := NewDiagnosis()
	for second := range 9 {
		nodes := modeltest.Healthy(second)
		modeltest.Donate(nodes[0])
		modeltest.Down(nodes[2])
		s := &model.Snapshot{Tick: uint64(second), At: modeltest.HealthyStart.Add(time.Duration(second) * time.Second), Nodes: nodes}
		galera.Complete(s)
		d.Next(s)
		if full := second >= 5; len(s.Transfers) != 1 || (s.Transfers[0].Kind == model.SST) != full {
			t.Errorf("after %d s: %+v", second, s.Transfers)
		}
	}
}
