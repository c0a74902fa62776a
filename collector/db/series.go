package db

import (
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/model"
)

const (
	// keptPoints is the width of a graph. Only variables that have changed take room for it.
	keptPoints = 120
	// changingFor keeps a variable that moves now and then from coming and going.
	changingFor = time.Minute
)

// CounterSeries is the recent readings of one node's status.
type CounterSeries struct {
	Last    CounterReading
	times   []time.Time
	points  map[string][]float64 // as many as times
	changed map[string]time.Time
}

// number returns NaN for a text.
func number(text string) float64 {
	v, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsInf(v, 0) {
		return math.NaN()
	}
	return v
}

// Add takes the next reading. An error, a restart or FLUSH STATUS begins a new series.
func (s *CounterSeries) Add(r CounterReading) {
	fell := func(name string) bool { return number(r.Values[name]) < number(s.Last.Values[name]) }
	if len(s.Last.Values) == 0 || r.Err != nil || fell("Uptime") || fell("Uptime_since_flush_status") {
		*s = CounterSeries{Last: r, points: map[string][]float64{}, changed: map[string]time.Time{}}
	}
	for name, value := range r.Values {
		if value != s.Last.Values[name] {
			s.changed[name], s.points[name] = r.At, s.numbers(name)
		}
	}
	drop := max(len(s.times)+1-keptPoints, 0)
	for name, points := range s.points {
		s.points[name] = append(points[drop:], number(r.Values[name]))
	}
	s.Last, s.times = r, append(s.times[drop:], r.At)
}

func (s *CounterSeries) numbers(name string) []float64 {
	if points := s.points[name]; points != nil {
		return points
	}
	return slices.Repeat([]float64{number(s.Last.Values[name])}, len(s.times))
}

// Changing reports whether a variable has changed lately.
func (s *CounterSeries) Changing(name string) bool {
	at, ever := s.changed[name]
	return ever && s.Last.At.Sub(at) < changingFor
}

// Points returns the last n values of a variable, or its changes per second, the oldest first. Missing ones are unknown.
func (s *CounterSeries) Points(name string, rate bool, n int) []model.Real {
	out, all := make([]model.Real, n), s.numbers(name)
	for i := max(len(all)-n, 0); i < len(all); i++ {
		v := all[i]
		switch {
		case rate && i == 0:
			continue
		case rate:
			v = (v - all[i-1]) / s.times[i].Sub(s.times[i-1]).Seconds()
		}
		if !math.IsNaN(v) {
			out[n-len(all)+i] = model.R(v)
		}
	}
	return out
}
