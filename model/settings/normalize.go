package settings

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/hostport"
)

// Equivalent reports whether two values mean the same to a server: PT5S is 5 s, 64M is 67108864, ON is 1, and lists of
// modes or members are unordered.
func Equivalent(name, a, b string) bool {
	if a == b {
		return true
	}
	return Normalize(name, a) == Normalize(name, b)
}

// Normalize returns the canonical form of a value.
func Normalize(name, value string) string {
	value = strings.TrimSpace(value)
	switch {
	case orderless[name]:
		return orderedList(value)
	case verbatim[name]:
		// Servers append a slash to directories.
		return strings.TrimRight(value, "/")
	}
	folded := strings.ToLower(value)
	if word, ok := switches[folded]; ok {
		return word
	}
	if d, ok := ParsePeriod(value); ok {
		return number(d.Seconds())
	}
	if n, ok := quantity(value); ok {
		return number(n)
	}
	if mask, err := strconv.ParseUint(strings.TrimPrefix(folded, "0x"), 16, 64); err == nil && strings.HasPrefix(folded, "0x") {
		return number(float64(mask))
	}
	return folded
}

// switches maps booleans to 1 and 0, which servers also use and which look like any other number.
var switches = map[string]string{"on": "1", "yes": "1", "true": "1", "off": "0", "no": "0", "false": "0"}

// orderless lists the settings that are unordered lists.
var orderless = map[string]bool{
	"sql_mode": true, "wsrep_cluster_address": true, "wsrep_mode": true, "optimizer_switch": true, "old_mode": true,
	"ssl_cipher": true, "tls_version": true,
}

// verbatim lists the case-sensitive settings.
var verbatim = map[string]bool{
	"datadir": true, "wsrep_cluster_name": true, "wsrep_node_name": true, "wsrep_provider": true, "init_connect": true,
	"wsrep_sst_auth": true, "plugin_dir": true, "tmpdir": true, "socket": true,
}

// orderedList sorts a list, keeping the scheme and options of a gcomm address out of the sort.
func orderedList(value string) string {
	group := hostport.ParseGroup(strings.ToLower(value))
	slices.Sort(group.Entries)
	return strings.Join(group.Entries, ",") + "?" + group.Options
}

func number(v float64) string { return strconv.FormatFloat(v, 'g', -1, 64) }

var periodForm = regexp.MustCompile(`^P(?:(\d+(?:\.\d+)?)D)?(?:T(?:(\d+(?:\.\d+)?)H)?(?:(\d+(?:\.\d+)?)M)?(?:(\d+(?:\.\d+)?)S)?)?$`)

// ParsePeriod reads a duration as the provider writes it: PT5S, PT0.5S, P1DT2H.
func ParsePeriod(text string) (d time.Duration, ok bool) {
	parts := periodForm.FindStringSubmatch(strings.ToUpper(text))
	if parts == nil || strings.Join(parts[1:], "") == "" {
		return 0, false
	}
	total := 0.0
	for i, unit := range []time.Duration{24 * time.Hour, time.Hour, time.Minute, time.Second} {
		if parts[i+1] == "" {
			continue
		}
		v, err := strconv.ParseFloat(parts[i+1], 64)
		if err != nil {
			return 0, false
		}
		total += v * float64(unit)
	}
	if total > math.MaxInt64/2 {
		return 0, false
	}
	return time.Duration(total), true
}

var sizeUnits = map[byte]float64{'k': 1 << 10, 'm': 1 << 20, 'g': 1 << 30, 't': 1 << 40}

// quantity reads a number with an optional unit: 64M is 67108864.
func quantity(text string) (n float64, ok bool) {
	text = strings.ToLower(strings.TrimSpace(text))
	if text == "" {
		return 0, false
	}
	scale := 1.0
	if unit, known := sizeUnits[text[len(text)-1]]; known {
		scale, text = unit, text[:len(text)-1]
	}
	// Only plain numbers: ParseFloat takes "inf" and "0x1p4" as well.
	if text == "" || strings.Trim(text, "+-.0123456789") != "" {
		return 0, false
	}
	n, err := strconv.ParseFloat(text, 64)
	return n * scale, err == nil
}
