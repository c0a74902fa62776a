// Package longterm is the summary of 90 days: what a minute, an hour or a day was like. Snapshots become minutes in
// Summarizer, and Sum makes longer intervals of them. Everything that looks back asks a Source.
package longterm

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/topsql"
)

// Spans of time. Intervals end at their multiples, in UTC.
const (
	Day  = 24 * time.Hour
	Week = 7 * Day
	// Kept is how far the history reaches.
	Kept = 90 * Day
)

// HowToGet is what to say where there is no history.
const HowToGet = "there is no history: run galeratop record (galeratop help keep history)"

// Interval is the summary of some time. Time that nobody watched has no interval, or counts in none of its figures.
// Its JSON form is stored.
type Interval struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
	// Watched is the seconds that snapshots stand for. In Stopped of them no write could succeed, and in Unseen no node
	// answered or was known to be down.
	Watched float32 `json:"watched_s"`
	Stopped float32 `json:"stopped_s,omitempty"`
	Unseen  float32 `json:"unseen_s,omitempty"`
	// Nodes is by name, since addresses differ with the way to them.
	Nodes map[string]Values `json:"nodes"`
	// Busiest is the minute in which all nodes together used most CPU, or else had most connections. A single minute has
	// none.
	Busiest *Interval `json:"busiest,omitempty"`
	Edits   []Edit    `json:"edits,omitempty"`
	// Incidents are the warnings and worse. Lasted reaches to when each was last seen.
	Incidents []model.Event `json:"incidents,omitempty"`
	// DataBytes is the sum of Tables.
	DataBytes int64 `json:"data_bytes,omitempty"`

	// Work and Tables are large, so they are stored apart and read only on request.
	Work `json:"-"`
	// Tables has the last sizes in bytes that were read in the interval. That happens once a day.
	Tables map[string]int64 `json:"-"`
}

// Values has a node's metrics, by their names. One that is missing was not known.
type Values map[string]Value

// Value is a metric of a node in an interval.
type Value struct {
	Mean    float32 `json:"mean"`
	Seconds float32 `json:"s"` // in which it was known; 0 if the source does not tell
	// Peak is the mean of the minute that begins at PeakAt, in seconds since 1970. A single minute has none.
	Peak   float32 `json:"peak,omitempty"`
	PeakAt int64   `json:"peak_at,omitempty"`
}

// Value returns a metric of a node, and whether it is known.
func (i *Interval) Value(node string, m metrics.Metric) (Value, bool) {
	v, known := i.Nodes[node][m.String()]
	return v, known
}

// Total returns the sum of a metric's means over the nodes. A node counts only for the time in which it answered,
// since the others have its clients for the rest.
func (i *Interval) Total(m metrics.Metric) (sum model.Real) {
	for node := range i.Nodes {
		v, known := i.Value(node, m)
		if !known {
			continue
		}
		share := 1.0
		if v.Seconds > 0 && i.Watched > i.Unseen {
			share = min(float64(v.Seconds/(i.Watched-i.Unseen)), 1)
		}
		sum = model.R(sum.V + share*float64(v.Mean))
	}
	return sum
}

// Work is what the clients had the cluster do.
type Work struct {
	// Covered is the seconds that the figures stand for. In Blind of them, a statement could run without being listed.
	// In Uncounted of those, a node had no counters.
	Covered    float32     `json:"covered_s"`
	Blind      float32     `json:"blind_s,omitempty"`
	Uncounted  float32     `json:"uncounted_s,omitempty"`
	Statements []Statement `json:"statements,omitempty"`
	Accounts   []Account   `json:"accounts,omitempty"`
}

// mostly is the share of the time from which sampled figures spoil counted ones.
const mostly = 0.25

// MayMiss reports whether a statement can have run without being listed.
func (w *Work) MayMiss() bool { return w.Blind > mostly*w.Covered }

// Counted reports whether the nodes counted calls and errors, for nearly all of the time.
func (w *Work) Counted() bool { return w.Covered > 0 && w.Uncounted <= mostly*w.Covered }

// Statement is the calls of one normal form, on all nodes.
type Statement struct {
	Text     string   `json:"text"` // empty for the sum of those that are not listed
	Schema   string   `json:"schema,omitempty"`
	Accounts []string `json:"accounts,omitempty"` // that samples saw run it
	// Partial says that Text may be only the start.
	Partial bool    `json:"partial,omitempty"`
	Seconds float32 `json:"s"`
	// Guessed is the part of Seconds that comes from samples, which caught Sightings calls.
	Guessed   float32 `json:"guessed_s,omitempty"`
	Sightings float32 `json:"sightings,omitempty"`
	// These were counted.
	Calls    float32 `json:"calls,omitempty"`
	Failed   float32 `json:"failed,omitempty"`
	Examined float32 `json:"examined,omitempty"`
	Sent     float32 `json:"sent,omitempty"`
	Changed  float32 `json:"changed,omitempty"`

	Nodes []NodeTime `json:"nodes,omitempty"`
}

// Sampled reports whether the statement's figures are estimates.
func (s *Statement) Sampled() bool { return s.Guessed > mostly*s.Seconds }

// Usage returns its figures for a period of so many seconds.
func (s *Statement) Usage(seconds float64) topsql.Usage {
	u := topsql.Usage{Length: seconds, Time: float64(s.Seconds), Failed: float64(s.Failed), Sampled: s.Sampled()}
	switch {
	case u.Sampled:
		u.Calls = max(1, float64(s.Sightings)*u.Time/float64(s.Guessed))
	case s.Guessed > 0: // The calls of the time that was only sampled were like the others.
		u.Calls = float64(s.Calls * s.Seconds / (s.Seconds - s.Guessed))
	default:
		u.Calls = float64(s.Calls)
	}
	return u
}

// NodeTime is a node's part of a statement's time.
type NodeTime struct {
	Name    string  `json:"name"`
	Seconds float32 `json:"s"`
}

// Account is the statements of one user name.
type Account struct {
	Name string `json:"name"`
	// Seconds is estimated from samples, which caught Sightings calls.
	Seconds   float32 `json:"s,omitempty"`
	Sightings float32 `json:"sightings,omitempty"`
	// These need performance_schema.
	Calls  float32 `json:"calls,omitempty"`
	Failed float32 `json:"failed,omitempty"`
}
