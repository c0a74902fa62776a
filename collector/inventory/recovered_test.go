package inventory_test

import (
	"errors"
	"testing"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model/history"
)

func TestARecoveredPositionCountsUntilAServerHasRunOnTheData(t *testing.T) {
	at := history.Position{UUID: "6d0a2a1e-e792-11f1-a0f5-824a4f6df442", Seqno: 7}
	for name, c := range map[string]struct {
		change   func(*inventory.Reading)
		outdated string
	}{
		"nothing happened":                       {func(*inventory.Reading) {}, ""},
		"whether it runs is unknown for a while": {func(r *inventory.Reading) { r.State.Server.Unknown = "process 9 is a server" }, ""},
		"its flag was set":                       {func(r *inventory.Reading) { r.State.Grastate.Value.SafeToBootstrap = true }, ""},
		"it runs": {
			func(r *inventory.Reading) { r.State.Server.Value.Running = true },
			"its server is running",
		},
		"it ran": {func(r *inventory.Reading) {
			r.State.Log.Value.Lines = []string{
				"killed",
				"started",
			}
		}, "its server has been started since"},
		"it ran and stopped well": {
			func(r *inventory.Reading) { r.State.Grastate.Value.Seqno = 9 },
			"its server has been started since",
		},
		"its history went": {
			func(r *inventory.Reading) { r.State.Grastate.Value = nil },
			"its server has been started since",
		},
		"its log cannot be read": {
			func(r *inventory.Reading) { r.State.Log.Unknown = "permission denied" },
			"its error log cannot be read",
		},
		"its host is out of reach": {
			func(r *inventory.Reading) { r.Err = errors.New("no route") },
			"its host could not be read",
		},
	} {
		before, now := actiontest.CrashedReading(), actiontest.CrashedReading()
		before.Recovered = &at
		c.change(now)
		got := now.CarryOver(before)
		if got.Outdated != c.outdated || (got.Recovered != nil) != (c.outdated == "") || now.Recovered != nil {
			t.Errorf("%s: %+v, outdated %q", name, got.Recovered, got.Outdated)
		}
	}
	newer := actiontest.CrashedReading()
	newer.Recovered = &history.Position{UUID: at.UUID, Seqno: 8}
	older := actiontest.CrashedReading()
	older.Recovered = &at
	if newer.CarryOver(older).Recovered.Seqno != 8 || newer.CarryOver(nil) != newer {
		t.Error("an older position takes the place of a newer one")
	}
}
