package topsql

import (
	"time"
)

// heavyMonitoring is the load, in busy threads, from which monitoring is listed like any other statement.
const heavyMonitoring = 0.1

// lightMonitoring reports whether a digest is most likely ours, and costs little. Digests name no account, so ours are
// known by their text and by having no default schema; those of other monitors look the same.
func (u *topUse) lightMonitoring(m *Measure, covered time.Duration) bool {
	d := u.digest
	return d.monitoring && len(d.schemas) == 0 && m.elapsed().Seconds() <= heavyMonitoring*covered.Seconds()
}
