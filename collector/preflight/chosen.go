package preflight

import (
	"time"

	"github.com/galeratop/galeratop/collector/host"
)

// BootstrapHere names the lock of the one node that a run is about to bootstrap. The run has then proved what a guard on
// that host cannot: that the others are stopped or declared lost, and that none is ahead.
const BootstrapHere = "bootstrap-here"

// permitLasts limits a lock whose console was cut off, and leaves room for clocks that differ.
const permitLasts = 15 * time.Minute

// IsChosen reports whether the holder of a data directory's lock is bootstrapping that node now.
func IsChosen(h host.Holder, now time.Time) bool {
	return h.What == BootstrapHere && now.Sub(h.Since).Abs() < permitLasts
}
