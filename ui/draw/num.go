package draw

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Unknown is shown for values no server reported.
const Unknown = "-"

// Short formats a quantity in at most five characters: 0, 0.3, 12, 1.2k, 123k.
func Short(v float64) string {
	switch {
	case v < 0:
		return "-" + Short(-v)
	case v == 0:
		return "0"
	case v < 0.05:
		return "<0.1"
	case v < 9.95:
		return strings.TrimSuffix(strconv.FormatFloat(v, 'f', 1, 64), ".0")
	case v < 999.5:
		return strconv.FormatFloat(v, 'f', 0, 64)
	}
	for _, unit := range []string{"k", "M", "G", "T", "P"} {
		v /= 1000
		switch {
		case v < 9.95:
			return strconv.FormatFloat(v, 'f', 1, 64) + unit
		case v < 999.5:
			return strconv.FormatFloat(v, 'f', 0, 64) + unit
		}
	}
	return "huge"
}

// Rate is Short for a value that may be unknown.
func Rate(r model.Real) string {
	if !r.Known {
		return Unknown
	}
	return Short(r.V)
}

// Count formats an integer in full.
func Count(n model.Num) string {
	if !n.Known {
		return Unknown
	}
	return strconv.FormatInt(n.V, 10)
}

// ShortCount formats an integer in at most five characters.
func ShortCount(n model.Num) string {
	if !n.Known {
		return Unknown
	}
	if n.V > -10000 && n.V < 10000 {
		return strconv.FormatInt(n.V, 10)
	}
	return Short(float64(n.V))
}

// Seqno formats a sequence number in full, and Galera's -1 as "none".
func Seqno(n model.Num) string {
	if n.Undefined() {
		return "none"
	}
	return Count(n)
}

// Percent formats a fraction as a percentage.
func Percent(r model.Real) string {
	switch {
	case !r.Known:
		return Unknown
	case r.V <= 0:
		return "0%"
	case r.V < 0.01:
		return "<1%"
	}
	return strconv.Itoa(int(r.V*100+0.5)) + "%"
}

// Bytes formats a size in binary units: 0, 812, 1.2K, 34M.
func Bytes(v float64) string {
	if v < 1024 {
		return Short(v)
	}
	if !(v < 1023.5*(1<<50)) { // also for NaN
		return "huge"
	}
	figure, prefix := humanize.ScaleBytes(v)
	return figure + prefix
}

// BytesPerSecond formats a throughput.
func BytesPerSecond(r model.Real) string {
	if !r.Known {
		return Unknown
	}
	return Bytes(r.V) + "B/s"
}

// Duration formats d in at most two units and whole seconds, so that it changes at most once a second: <1s, 7s, 2m03s,
// 1h04m, 3d04h.
func Duration(d time.Duration) string {
	s := int64(d / time.Second)
	switch {
	case d < 0:
		return Unknown
	case d == 0:
		return "0s"
	case s == 0:
		return "<1s"
	case s < 60:
		return fmt.Sprintf("%ds", s)
	case s < 3600:
		return fmt.Sprintf("%dm%02ds", s/60, s%60)
	case s < 86400:
		return fmt.Sprintf("%dh%02dm", s/3600, s/60%60)
	}
	return fmt.Sprintf("%dd%02dh", s/86400, s/3600%24)
}

// Roughly formats a latency: 340us, 12ms, 1.2s, then like Duration.
func Roughly(d time.Duration) string {
	switch {
	case d < time.Millisecond:
		return strconv.FormatInt(d.Microseconds(), 10) + "us"
	case d < time.Second:
		return strconv.FormatInt(d.Milliseconds(), 10) + "ms"
	case d < 10*time.Second:
		return strconv.FormatFloat(d.Seconds(), 'f', 1, 64) + "s"
	}
	return Duration(d)
}

// Coarse formats d in a single unit: 40s, 19m, 5h, 12d.
func Coarse(d time.Duration) string {
	switch {
	case d < 2*time.Minute:
		return strconv.Itoa(int(d.Seconds())) + "s"
	case d < 2*time.Hour:
		return strconv.Itoa(int(d.Minutes())) + "m"
	case d < 48*time.Hour:
		return strconv.Itoa(int(d.Hours())) + "h"
	}
	return strconv.Itoa(int(d.Hours()/24)) + "d"
}

// Interval formats a refresh interval: 0.5s, 10s.
func Interval(d time.Duration) string {
	return strconv.FormatFloat(d.Seconds(), 'f', -1, 64) + "s"
}

// Seconds converts seconds to a duration.
func Seconds(v float64) time.Duration { return time.Duration(v * float64(time.Second)) }
