package model

import "strings"

// Latency is wsrep_evs_repl_latency in seconds: how long messages of this node
// take to reach the whole group. Nodes that write nothing have no samples.
type Latency struct {
	Min, Avg, Max, StdDev float64
	Samples               float64
}

// ParseLatency reads "min/avg/max/stddev/samples"; ok is false for any other text.
func ParseLatency(text string) (l Latency, ok bool) {
	parts := strings.Split(text, "/")
	fields := []*float64{&l.Min, &l.Avg, &l.Max, &l.StdDev, &l.Samples}
	if len(parts) != len(fields) {
		return Latency{}, false
	}
	for i, p := range parts {
		r := ParseReal(p)
		if !r.Known {
			return Latency{}, false
		}
		*fields[i] = r.V
	}
	return l, true
}
