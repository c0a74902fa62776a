package humanize

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Count formats a number with its noun: 1 node, 3 nodes.
func Count(n int, one string) string { return Number(n, one, one+"s") }

// Number is Count for irregular plurals.
func Number(n int, one, many string) string { return grouped(n) + " " + Agree(n, one, many) }

// And joins names as people do: db1, db2 and db3.
func And(names []string) string { return join(names, " and ") }

// Or joins alternatives: db1, db2 or db3.
func Or(names []string) string { return join(names, " or ") }

func join(names []string, last string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	end := len(names) - 1
	return strings.Join(names[:end], ", ") + last + names[end]
}

// Agree picks the singular or the plural.
func Agree(n int, one, many string) string {
	if n == 1 {
		return one
	}
	return many
}

// Int writes a whole number.
func Int(n int64) string { return strconv.FormatInt(n, 10) }

// Some is And for long lists: db1, db2, db3 and 6 more.
func Some(names []string) string {
	const most = 4
	if len(names) <= most {
		return And(names)
	}
	return strings.Join(names[:most-1], ", ") + fmt.Sprintf(" and %d more", len(names)-most+1)
}

// Cardinal writes a small number as a word.
func Cardinal(n int) string {
	if n < 6 {
		return [...]string{"no", "one", "two", "three", "four", "five"}[n]
	}
	return Int(int64(n))
}

// Percent formats a fraction as a percentage.
func Percent(share float64) string { return fmt.Sprintf("%.0f%%", share*100) }

// Roughly formats an estimate in its largest useful unit.
func Roughly(d time.Duration) string {
	switch {
	case d < 2*time.Minute:
		return Span(d)
	case d < 2*time.Hour:
		return Count(int(d.Minutes()), "minute")
	case d < 48*time.Hour:
		return Count(int(d.Hours()), "hour")
	}
	return Count(int(d.Hours()/24), "day")
}

// Span writes a duration for people: 4s, 3m20s, 2h5m, 3d4h.
func Span(d time.Duration) string {
	d = d.Round(time.Second)
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%ds", int(d.Seconds()))
	case d < time.Hour:
		return fmt.Sprintf("%dm%ds", int(d.Minutes()), int(d.Seconds())%60)
	case d < 24*time.Hour:
		return fmt.Sprintf("%dh%dm", int(d.Hours()), int(d.Minutes())%60)
	}
	return fmt.Sprintf("%dd%dh", int(d.Hours())/24, int(d.Hours())%24)
}

// Bytes writes a number of bytes for a sentence: 812 bytes, 1.2 GiB, 34 GiB.
func Bytes(n int64) string {
	if n < 1024 {
		return Count(int(n), "byte")
	}
	figure, prefix := ScaleBytes(float64(n))
	return figure + " " + prefix + "iB"
}

// ScaleBytes returns a size of 1024 bytes or more in its binary unit: "1.2" and "K", or "34" and "M".
func ScaleBytes(size float64) (figure, prefix string) {
	const prefixes = "KMGTP"
	size, unit := size/1024, 0
	for size >= 1023.5 && unit < len(prefixes)-1 {
		size, unit = size/1024, unit+1
	}
	digits := 0
	if size < 9.95 {
		digits = 1
	}
	return strconv.FormatFloat(size, 'f', digits, 64), prefixes[unit : unit+1]
}

// Millis writes a short time: 0.4 ms, 120 ms, 2.8 s.
func Millis(seconds float64) string {
	switch {
	case seconds >= 1:
		return fmt.Sprintf("%.1f s", seconds)
	case seconds < 0.01:
		return fmt.Sprintf("%.1f ms", seconds*1000)
	}
	return fmt.Sprintf("%.0f ms", seconds*1000)
}

// grouped formats a number with thousands separators.
func grouped(n int) string {
	text := strconv.Itoa(n)
	for i := len(text) - 3; i > 0 && text[i-1] != '-'; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}
