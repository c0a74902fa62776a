package topsql

import (
	"regexp"
	"time"
)

// looksAtServer matches the normal forms of what galeratop sends to watch a server.
var looksAtServer = regexp.MustCompile(
	`(?i)^(show|set session|set names) |^(select|set) @@|^select (connection_id|unix_timestamp|utc_timestamp)\b|` +
		`^select .*\b(information_schema|performance_schema|mysql)\.`)

// heavyMonitoring is the load, in busy threads, from which monitoring is listed like any other statement.
const heavyMonitoring = 0.1

// lightMonitoring reports whether a digest is most likely ours, and costs little. Digests name no account, so ours are
// known by their text and by having no default schema; those of other monitors look the same.
func (u *topUse) lightMonitoring(m *Measure, covered time.Duration) bool {
	d := u.digest
	return d.monitoring && len(d.schemas) == 0 && (m.Total+m.Waited).Seconds() <= heavyMonitoring*covered.Seconds()
}
